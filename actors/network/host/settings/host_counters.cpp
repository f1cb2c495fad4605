#include "actors/network/host/settings/host_counters.hpp"

#include "actors/core/plan/update_tally.hpp"

namespace starling::actors {

std::vector<host_figure> figures(const host_counters& c) {
  std::vector<host_figure> all = {
      {"connections", "", c.connections.load()},
      {"connections_lost", "", c.connections_lost.load()},
      {"handshakes_failed", "", c.handshakes_failed.load()},
      {"turned_away", "", c.turned_away.load()},
      {"strangers", "", c.strangers.load()},
      {"banned", "", c.banned.load()},
      {"frames_sent", "", c.frames_sent.load()},
      {"frames_received", "", c.frames_received.load()},
      {"frames_dropped", "", c.frames_dropped.load()},
      {"chunks_spared", "", c.chunks_spared.load()},
      {"chunks_bare", "", c.chunks_bare.load()},
      {"bytes_saved", "", c.bytes_saved.load()},
      {"bytes_sent", "", c.bytes_sent.load()},
      {"died", "", c.hosts_died.load()},
      {"datagrams_sent", "", c.datagrams_sent.load()},
      {"datagrams_received", "", c.datagrams_received.load()},
      {"refused", "misaddressed", c.misaddressed.load()},
  };
  constexpr std::array<std::string_view, transports::nat_path_names.size()> paths = {
      "paths_direct", "paths_nat_pmp", "paths_upnp", "paths_punched", "paths_relayed"};
  for (std::size_t i = 0; i < paths.size(); ++i) all.push_back({paths[i], "", c.paths[i].load()});
  const auto add = [&all](const auto& names, const auto& counts, const char* of = "") {
    for (std::size_t i = 0; i < names.size(); ++i) {
      all.push_back({"refused", of + std::string(names[i]), counts[i].load()});
    }
  };
  add(messages::envelope_refusal_names, c.envelopes_refused);
  add(messages::codec_refusal_names, c.payloads_refused, "payload_");
  add(parcel_refusal_names, c.parcels_refused);
  add(bulk_refusal_names, c.bulk_refused);
  add(notice_refusal_names, c.notices_refused, "notice_");
  add(posting_refusal_names, c.postings_refused, "posting_");
  add(datagram_refusal_names, c.datagrams_refused);
  add(membership_refusal_names, c.rumours_refused, "rumour_");
  return all;
}

void note_slowest_host(host_counters& counters, std::uint64_t round) {
  std::uint64_t latest = 0;
  for (std::size_t i = 0; i < counters.each.size(); ++i) {
    const auto& host = counters.each[i];
    if (host.round != round || host.update_arrived <= latest) continue;
    latest = host.update_arrived;
    counters.slowest = i;
  }
}

void note_lagging_host(host_counters& counters, const update_tally& updates, std::uint64_t round) {
  const auto& hosts = updates.hosts();
  auto furthest_behind = round;
  for (std::size_t i = 0; i < counters.each.size(); ++i) {
    const auto& host = counters.each[i];
    if (hosts[i].last_missed < round || host.connected == 0 || host.round > furthest_behind)
      continue;
    furthest_behind = host.round;
    counters.slowest = i;
  }
}

}  // namespace starling::actors

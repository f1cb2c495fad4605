#include "actors/program/part/local_run.hpp"

#include <algorithm>
#include <utility>

#include "messages/types/timer_table.hpp"

namespace starling::programs {

namespace {

struct local_peer {
  std::string place;
  part running;
  bool is_due = true;
  bool finished = false;
};

/// Polls one peer and delivers what it sends.
std::optional<local_run_error> poll_local_peer(std::vector<local_peer>& peers, local_peer& peer,
                                               messages::time_point now,
                                               const local_run_options& options) {
  if (options.interrupted && options.interrupted()) {
    return local_run_error{peer.place, "the run was interrupted"};
  }
  auto effects = peer.running.poll(now);
  peer.is_due = effects.more;
  peer.finished = effects.finished;
  for (const auto& emitted : effects.emitted) {
    if (options.on_emit) options.on_emit(peer.place, emitted);
  }
  if (effects.failure) {
    return local_run_error{peer.place, effects.failure->message, {}, effects.failure->kind};
  }
  if (options.events && peer.running.post_from(options.events, peer.place)) peer.is_due = true;
  for (auto& message : effects.messages) {
    if (options.on_message) options.on_message(message);
    auto& receiver = peers.at(message.to.value);
    receiver.running.receive(std::move(message));
    receiver.is_due = true;
  }
  return std::nullopt;
}

std::optional<local_run_error> run_local_peers(std::vector<local_peer>& peers,
                                               const local_run_options& options) {
  messages::time_point now{};
  while (!std::ranges::all_of(peers, &local_peer::finished)) {
    if (std::ranges::none_of(peers, &local_peer::is_due)) {
      std::optional<messages::time_point> next;
      for (const auto& peer : peers) next = messages::earlier(next, peer.running.next_deadline());
      now = std::max(now + messages::duration(1), next.value_or(now));
      for (auto& peer : peers) peer.is_due = true;
    }
    for (auto& peer : peers) {
      if (!peer.is_due) continue;
      if (auto error = poll_local_peer(peers, peer, now, options)) return error;
    }
  }
  return std::nullopt;
}

}  // namespace

messages::result<local_run_result, local_run_error> run_parts(
    std::string_view file, const std::vector<local_site>& sites, const local_run_options& options,
    const std::function<std::string()>& permit) {
  roster everyone{{static_cast<std::uint32_t>(sites.size())}};
  for (const auto& site : sites) {
    everyone.sites.push_back({site.name, {static_cast<std::uint32_t>(everyone.sites.size())}});
  }
  std::vector<local_peer> peers;
  for (std::uint32_t i = 0; i <= sites.size(); ++i) {
    const bool is_site = i < sites.size();
    const std::string place = is_site ? sites[i].name : centre;
    auto installed = install({i}, everyone, file, is_site ? sites[i].settings : options.centre);
    if (!installed) {
      return messages::failure{
          local_run_error{place, installed.error().message, installed.error().kind}};
    }
    peers.push_back({place, std::move(*installed)});
  }
  if (auto why = permit ? permit() : ""; !why.empty()) {
    return messages::failure{
        local_run_error{.place = centre, .message = std::move(why), .is_unrecorded = true}};
  }
  if (const auto error = run_local_peers(peers, options)) return messages::failure{*error};
  local_run_result result{peers.back().running.outputs()};
  for (std::size_t i = 0; i < sites.size(); ++i) {
    const auto& site = peers[i].running;
    result.sites.push_back({sites[i].name, site.outputs(), site.tables(), site.counters(),
                            site.numbers_max(), site.withdrawals()});
    if (const auto& table = sites[i].settings.table) {
      result.sites.back().factors = table->factors();
      result.sites.back().reader = or_latest(table->reader());
    }
    result.rounds = std::max(result.rounds, site.counters().messages_sent);
  }
  return result;
}

}  // namespace starling::programs

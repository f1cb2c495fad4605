#include "actors/network/host/courier/guest_relay.hpp"

#include <vector>

namespace starling::actors {

void guest_relay::send(const courier_context& peer, messages::host_frame what) const {
  const auto here = static_cast<std::uint32_t>(peer.run->home->here());
  peer.io->to_courier(
      by, errand_under_way{by, {here, static_cast<std::uint32_t>(peer.host), std::move(what)}});
}

std::optional<std::size_t> relaying_host(const courier_context& peer, std::uint64_t attempt) {
  const auto& each = peer.totals().each;
  std::vector<std::size_t> members;
  for (std::size_t i = 0; i < each.size(); ++i) {
    if (!peer.run->options.hosts.list[i].is_seat() && each[i].connected != 0) members.push_back(i);
  }
  return members.empty() ? std::nullopt : std::optional(members[attempt % members.size()]);
}

void pass_errand(const courier_context& peer, messages::errand what) {
  const auto& hosts = peer.run->options.hosts.list;
  const auto here = peer.run->home->here();
  const bool between_guests = what.from < hosts.size() && what.to < hosts.size() &&
                              what.from != what.to && hosts[what.from].is_seat() &&
                              hosts[what.to].is_seat();
  if (!between_guests || (what.to == here) == (what.from == peer.host)) {
    return count(peer.totals().misaddressed);
  }
  const auto next = what.to == here ? what.from : what.to;
  peer.io->to_courier(next, errand_under_way{peer.host, std::move(what)});
}

}  // namespace starling::actors

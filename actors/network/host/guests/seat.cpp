#include "actors/network/host/guests/seat.hpp"

#include <algorithm>
#include <string_view>

#include "actors/network/host/guests/invitation.hpp"
#include "messages/security/octets.hpp"

namespace starling::actors {

namespace {

constexpr std::string_view mark = "invited by ";

const host_options* find_host(const swarm_options& o, const std::string& name) {
  const auto found = std::ranges::find(o.hosts.list, name, &host_options::name);
  return found == o.hosts.list.end() ? nullptr : &*found;
}

}  // namespace

std::vector<std::string> inviters_of(const host_options& host) {
  std::vector<std::string> out;
  if (!host.is_seat()) return out;
  std::string_view rest = std::string_view(host.peer).substr(mark.size());
  while (!rest.empty()) {
    const auto end = std::min(rest.find(','), rest.size());
    auto name = rest.substr(0, end);
    rest.remove_prefix(std::min(end + 1, rest.size()));
    while (name.starts_with(' ')) name.remove_prefix(1);
    while (name.ends_with(' ')) name.remove_suffix(1);
    out.emplace_back(name);
  }
  return out;
}

std::string refuse_seat(const swarm_options& o, const host_options& host) {
  if (!host.is_seat()) return {};
  for (const auto& name : inviters_of(host)) {
    const auto* inviter = find_host(o, name);
    if (inviter == nullptr || inviter->is_seat()) {
      return host.name + ": '" + name + "' is not a host that can invite (accepted: invited by " +
             "NAME, NAME)";
    }
  }
  if (!host.gateway.empty() || host.role != host_role::contributor || host.nodes == 0) {
    return host.name + ": a guest is a contributor with a node, and connects to all hosts";
  }
  if (&host != &o.hosts.list.back() && !(&host + 1)->is_seat()) {
    return host.name + ": slots stand behind all other hosts, for guests connect to these";
  }
  return {};
}

std::optional<std::string> guest_for(const swarm_options& o, const host_options& seat,
                                     const messages::registration& shown, std::int64_t now) {
  const auto permission = invitation_in(shown.capabilities);
  if (!permission) return std::nullopt;
  const auto by = messages::to_hex(messages::peer_id_of(permission->by).bytes());
  const bool may = std::ranges::any_of(inviters_of(seat), [&](const std::string& name) {
    const auto* inviter = find_host(o, name);
    return inviter != nullptr && inviter->peer == by;
  });
  if (!may || !holds(*permission, {o.name, seat.name, shown.id}, now)) return std::nullopt;
  return messages::to_hex(shown.id.bytes());
}

}  // namespace starling::actors

#include "deploy/fleet/provision/host_names.hpp"

#include <algorithm>
#include <string_view>

#include "actors/network/host/guests/seat.hpp"
#include "actors/network/host/wire/address.hpp"

namespace starling::deploy {

namespace {

using transports::channel_kind;
using transports::endpoint;

void add_hosts(const endpoint& at, std::vector<std::string>& all) {
  if (at.kind != channel_kind::nat && !at.host.empty()) all.push_back(at.host);
  for (const auto& part : at.parts) add_hosts(part, all);
}

bool by_wss(const endpoint& at) {
  return at.kind == channel_kind::wss || std::ranges::any_of(at.parts, by_wss);
}

/// Letters, digits and what stands between them, in names and IPv4 and IPv6 addresses.
bool is_plain_host_name(std::string_view name) {
  constexpr std::string_view allowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._:";
  return name.find_first_not_of(allowed) == name.npos;
}

}  // namespace

messages::result<std::vector<std::string>, std::string> names_of(const host_options& host) {
  std::vector<std::string> all;
  if (host.address.empty()) return all;  // it tells where it is, once it runs
  const auto at = actors::parse_address(host.address);
  if (!at) return messages::failure{host.name + ": " + at.error()};
  if (at->channel) {
    add_hosts(*at->channel, all);
  } else {
    all.push_back(at->host);
  }
  std::vector<std::string> once;
  for (auto& name : all) {
    name.resize(std::min(name.size(), name.find('%')));  // the interface is this machine's affair
    if (!is_plain_host_name(name)) {
      return messages::failure{host.name + ": '" + name +
                               "' is not a valid certificate name; write it in ASCII (xn--…)"};
    }
    if (std::ranges::find(once, name) == once.end()) once.push_back(name);
  }
  return once;
}

bool need_certificates(const std::vector<host_options>& hosts) {
  return std::ranges::any_of(hosts, [](const host_options& host) {
    if (host.is_seat()) return false;       // it has what the others listen with
    if (host.address.empty()) return true;  // it may turn out to be anywhere
    const auto at = actors::parse_address(host.address);
    return at && (actors::needs_tls(*at) || (at->channel && by_wss(*at->channel)));
  });
}

}  // namespace starling::deploy

#include "actors/network/host/wire/address.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <utility>

#include "messages/vocabulary/host_messages.hpp"
#include "transports/channel/traits.hpp"

namespace starling::actors {

namespace {

bool loopback(std::string_view host) {
  const bool number = host.find_first_not_of("0123456789.") == std::string_view::npos;
  return host == "localhost" || host == "::1" || (number && host.starts_with("127."));
}

bool within_machine(const transports::endpoint& at) {
  switch (at.kind) {
    case transports::channel_kind::shm:
      return true;
    case transports::channel_kind::multi:
      return std::ranges::all_of(at.parts, [](const auto& part) { return within_machine(part); });
    default:
      return loopback(at.host);
  }
}

void add_peer(transports::endpoint& at, const std::string& peer) {
  if (at.kind == transports::channel_kind::nat) at.path = "/" + peer;
  for (auto& part : at.parts) add_peer(part, peer);
}

}  // namespace

address toward(address where, const std::string& peer) {
  if (where.channel) add_peer(*where.channel, peer);
  return where;
}

messages::result<address, std::string> parse_address(std::string_view text) {
  if (text.find("://") != std::string_view::npos) {
    auto channel = transports::parse_endpoint(text);
    if (!channel) return messages::failure{std::move(channel).error()};
    return address{.channel = *std::move(channel)};
  }
  const auto wrong = [text](const char* why) {
    return messages::failure{"'" + std::string(text) + "' " + why};
  };
  const auto colon = text.rfind(':');
  if (colon == std::string_view::npos) return wrong("has no port: HOST:PORT");
  auto host = text.substr(0, colon);
  const auto digits = text.substr(colon + 1);
  std::uint16_t port = 0;
  const auto [end, problem] = std::from_chars(digits.data(), digits.data() + digits.size(), port);
  if (problem != std::errc() || end != digits.data() + digits.size() || port == 0) {
    return wrong("does not end with a port, 1 to 65535");
  }
  if (host.size() > 2 && host.front() == '[' && host.back() == ']') {
    host = host.substr(1, host.size() - 2);
  } else if (host.find(':') != std::string_view::npos) {
    return wrong("is IPv6 without brackets: [HOST]:PORT");
  }
  if (host.empty()) return wrong("names no host");
  return address{.host = std::string(host), .port = port};
}

std::string listening_text(std::string_view listed, std::string_view listen) {
  auto dialled = transports::parse_endpoint(listed);
  const auto own = parse_address(listen);
  const bool has_port =
      dialled && !dialled->host.empty() && dialled->kind != transports::channel_kind::nat;
  if (!has_port || !own || own->channel) return std::string(listen);
  dialled->host = own->host;
  dialled->port = own->port;
  return to_string(*dialled);
}

messages::result<transports::endpoint, std::string> parse_datagram_address(std::string_view text) {
  auto at = transports::parse_endpoint("udp://" + std::string(text));
  if (at && at->kind == transports::channel_kind::udp) return *std::move(at);
  return messages::failure{"'" + std::string(text) + "' is not a UDP address (HOST:PORT)"};
}

bool dialable(const transports::endpoint& at) {
  return at.port != 0 && at.host != "0.0.0.0" && at.host != "::";
}

bool within_machine(const address& where) {
  return where.channel ? within_machine(*where.channel) : loopback(where.host);
}

transports::channel_traits traits_of(const address& where) {
  if (where.channel) return transports::traits_of(where.channel->kind);
  transports::channel_traits caf{{messages::parcel_max}, true, true};
  caf.latency = std::chrono::microseconds(needs_tls(where) ? 80 : 50);
  caf.bytes_per_second = needs_tls(where) ? 4e8 : 6e8;
  caf.power = needs_tls(where) ? 0.5 : 0.2;
  return caf;
}

bool needs_tls(const address& where) {
  return !where.channel && !loopback(where.host);
}

}  // namespace starling::actors

#include "transports/discovery/announcement.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "transports/datagram/datagram_format.hpp"

namespace starling::transports {

namespace {

constexpr std::byte announcement_version{0xa1};
constexpr std::size_t announcement_header_bytes = 6;

bool names_loopback(const std::string& host) {
  return host.starts_with("127.") || host == "::1" || host == "localhost";
}

}  // namespace

std::vector<std::byte> encode_announcement(const announcement& message) {
  std::vector<std::byte> bytes{announcement_version};
  encode_number(static_cast<std::uint64_t>(message.lifetime.count()), 4, bytes);
  encode_number(message.service.size(), 1, bytes);
  for (const char c : message.service + to_string(message.address)) {
    bytes.push_back(static_cast<std::byte>(c));
  }
  return bytes;
}

std::optional<announcement> decode_announcement(std::span<const std::byte> bytes) {
  if (bytes.size() < announcement_header_bytes || bytes[0] != announcement_version) {
    return std::nullopt;
  }
  std::array<std::byte, 8> widened{};
  std::ranges::copy(bytes.subspan(1, 4), widened.begin());
  const std::chrono::milliseconds lifetime(decode_number(widened));
  const auto service_bytes = std::to_integer<std::size_t>(bytes[5]);
  const auto body = bytes.subspan(announcement_header_bytes);
  if (lifetime > announcement::lifetime_max || service_bytes == 0 ||
      service_bytes > announcement::service_bytes_max || service_bytes > body.size()) {
    return std::nullopt;
  }
  const std::string_view text(reinterpret_cast<const char*>(body.data()), body.size());
  const auto address = parse_endpoint(text.substr(service_bytes));
  if (!address) return std::nullopt;
  return announcement{std::string(text.substr(0, service_bytes)), *address, lifetime};
}

std::optional<endpoint> reachable_address(const endpoint& announced, const std::string& sender_ip) {
  auto address = announced;
  if (address.kind == channel_kind::multi) {
    address.parts.clear();
    for (const auto& part : announced.parts) {
      if (auto route = reachable_address(part, sender_ip))
        address.parts.push_back(*std::move(route));
    }
    if (address.parts.empty()) return std::nullopt;
    return address;
  }
  const bool local = address.kind == channel_kind::shm || names_loopback(address.host);
  if (local && !names_loopback(sender_ip)) return std::nullopt;
  if (address.host == "0.0.0.0" || address.host == "::") address.host = sender_ip;
  return address;
}

}  // namespace starling::transports

#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "transports/channel/endpoint.hpp"

namespace starling::transports {

/// States that a listener accepts channels. The format is in docs/protocols/links.md.
struct announcement {
  static constexpr std::size_t service_bytes_max = 64;
  static constexpr std::chrono::hours lifetime_max{24};

  std::string service;  ///< Not empty.
  endpoint address;
  std::chrono::milliseconds lifetime{};  ///< 0 withdraws the address.

  bool operator==(const announcement&) const = default;
};

/// The message must be within its limits.
std::vector<std::byte> encode_announcement(const announcement& message);
/// Returns nothing for bytes that are malformed or exceed a limit.
std::optional<announcement> decode_announcement(std::span<const std::byte> bytes);

/// Returns the address at which a receiver reaches a listener that `sender_ip` has announced.
///
/// A wildcard host becomes `sender_ip`. Routes through loopback or shared memory are left out
/// unless the sender is on loopback. Returns nothing if no route is left.
std::optional<endpoint> reachable_address(const endpoint& announced, const std::string& sender_ip);

}  // namespace starling::transports

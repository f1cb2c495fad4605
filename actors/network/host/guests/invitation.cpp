#include "actors/network/host/guests/invitation.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <string_view>

#include "messages/security/octets.hpp"
#include "messages/security/registration.hpp"

namespace starling::actors {

namespace {

constexpr std::string_view tag = "starling/invitation/1";
constexpr std::string_view guest_mark = "guest.";
constexpr std::size_t piece_max = messages::capability_max - guest_mark.size() - 2;  // "0."
using time_bytes = std::array<std::byte, 8>;

time_bytes bytes_of_time(std::int64_t until) {
  time_bytes out{};
  auto rest = static_cast<std::uint64_t>(until);
  for (auto& b : out) {
    b = static_cast<std::byte>(rest & 0xffU);
    rest >>= 8U;
  }
  return out;
}

std::int64_t time_of(std::span<const std::byte> bytes) {
  std::uint64_t out = 0;
  for (std::size_t i = bytes.size(); i-- > 0;) {
    out = out << 8U | std::to_integer<std::uint64_t>(bytes[i]);
  }
  return static_cast<std::int64_t>(out);
}

/// What the member signs. Texts end with a byte that neither a name of a swarm nor of a host has.
std::vector<std::byte> statement(const invited& whom, std::int64_t until) {
  std::vector<std::byte> out;
  const auto add = [&out](std::span<const std::byte> bytes) {
    out.insert(out.end(), bytes.begin(), bytes.end());
  };
  for (const std::string_view text :
       {tag, std::string_view(whom.swarm), std::string_view(whom.seat)}) {
    add(std::as_bytes(std::span(text)));
    out.push_back(std::byte{0});
  }
  add(whom.guest.bytes());
  add(bytes_of_time(until));
  return out;
}

}  // namespace

invitation invite(const messages::identity& by, const invited& whom, std::int64_t until) {
  return {by.signing().public_key(), until, by.signing().sign(statement(whom, until))};
}

bool holds(const invitation& shown, const invited& whom, std::int64_t now) {
  return now < shown.until && verify(shown.by, statement(whom, shown.until), shown.signature);
}

std::vector<std::string> capabilities_of(const invitation& shown) {
  const std::string digits = messages::to_hex(shown.by.bytes()) +
                             messages::to_hex(bytes_of_time(shown.until)) +
                             messages::to_hex(shown.signature.bytes());
  std::vector<std::string> out;
  for (std::size_t at = 0; at < digits.size(); at += piece_max) {
    out.push_back(std::string(guest_mark) + std::to_string(out.size()) + '.' +
                  digits.substr(at, piece_max));
  }
  return out;
}

std::optional<invitation> invitation_in(std::span<const std::string> capabilities) {
  std::string digits;
  for (const auto& one : capabilities) {  // in rising order
    if (one.starts_with(guest_mark))
      digits += one.substr(std::min(guest_mark.size() + 2, one.size()));
  }
  constexpr std::size_t key = messages::verification_key::size;
  constexpr std::size_t time = time_bytes().size();
  std::array<std::byte, key + time + messages::signature::size> bytes{};
  if (!messages::from_hex(digits, bytes)) return std::nullopt;
  const std::span<const std::byte> all(bytes);
  invitation out;
  out.by = *messages::verification_key::from(all.first(key));
  out.until = time_of(all.subspan(key, time));
  out.signature = *messages::signature::from(all.subspan(key + time));
  return out;
}

}  // namespace starling::actors

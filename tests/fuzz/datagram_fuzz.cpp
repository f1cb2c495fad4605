#include <algorithm>
#include <array>
#include <cstdint>
#include <span>
#include <vector>

#include "tests/fuzz/require.hpp"
#include "transports/datagram/datagram_format.hpp"
#include "transports/datagram/datagram_gate.hpp"

using namespace starling::transports;

namespace {

template <class Read>
void require_same(const datagram_head& head, const Read& read, std::span<const std::byte> bytes) {
  std::vector<std::byte> again;
  encode(head, read, again);
  require(std::ranges::equal(again, bytes));
}

/// The cookie with which the gate answers a hello at that time.
std::uint64_t cookie_for(const datagram_gate& gate, std::uint64_t nonce,
                         starling::messages::time_point now) {
  const std::array<std::byte, 8> padding{};
  std::vector<std::byte> hello;
  encode(datagram_head{.kind = datagram_kind::hello, .token = nonce}, std::span(padding), hello);
  const auto answer = gate.hear(hello, {}, now);
  const auto challenge = decode_datagram(answer.reply);
  return challenge ? decode_number(challenge->payload) : 0;
}

/// Whether `d` returns a cookie that is still valid. libFuzzer learns these from the comparisons.
bool has_cookie(const datagram_gate& gate, const datagram& d) {
  if (d.head.kind != datagram_kind::open || d.payload.size() != 8) return false;
  const auto nonce = decode_number(d.payload);
  const starling::messages::time_point now{};
  return d.head.token == cookie_for(gate, nonce, now) ||
         d.head.token == cookie_for(gate, nonce, now - datagram_gate::cookie_lifetime);
}

}  // namespace

/// What is read as a datagram is written as the same bytes, and a stranger's never costs a longer
/// answer than itself or opens a session without a cookie.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto bytes = std::as_bytes(std::span(data, size));
  const datagram_gate gate({1, 2, 3});
  const auto answer = gate.hear(bytes, {}, {});
  const auto d = decode_datagram(bytes);
  require(answer.reply.size() <= bytes.size());
  require(answer.granted.has_value() == (d && has_cookie(gate, *d)));
  const std::array other_address{std::byte{1}};
  require(!answer.granted || !gate.hear(bytes, other_address, {}).granted);
  if (!d) {
    require(answer.refused && answer.reply.empty());
    return 0;
  }
  require_same(d->head, d->payload, bytes);
  if (const auto f = decode_fragment(*d)) require_same(d->head, *f, bytes);
  if (const auto a = decode_acknowledgement(*d)) require_same(d->head, *a, bytes);
  return 0;
}

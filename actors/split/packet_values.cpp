#include "actors/split/packet_values.hpp"

#include <algorithm>
#include <cmath>

#include "messages/compression/compress.hpp"
#include "messages/types/random.hpp"

namespace starling::actors {

void put_values(messages::stage_packet& into, messages::tensor values,
                const messages::compression_chain& chain) {
  into.values = values;
  into.packed = 0;
  if (chain == messages::compression_chain{} || !values.all_finite()) return;
  // Gradients would vanish in fp16. A power of two scales them without rounding.
  float largest = 1e-30F;
  for (const float x : values.values()) largest = std::max(largest, std::abs(x));
  const float scale = std::ldexp(1.0F, std::ilogb(largest) - 14);
  for (float& x : values.mutate()) x /= scale;
  const auto bytes =
      messages::compress(values, chain, {.seed = messages::mix(into.round.value) + into.sequence});
  if (!bytes) return;
  into.number = static_cast<double>(scale);
  into.packed = bytes->size();
  into.values = messages::tensor((bytes->size() + sizeof(float) - 1) / sizeof(float));
  std::ranges::copy(*bytes, std::as_writable_bytes(into.values.mutate()).begin());
}

messages::tensor values_of(const messages::stage_packet& packet, std::size_t count) {
  auto values = packet.values;
  if (packet.packed > values.bytes().size()) return {};
  if (packet.packed > 0) {
    auto unpacked =
        messages::decompress(values.bytes().first(packet.packed), {packet.packed, count});
    if (!unpacked || !(std::abs(packet.number.value()) < 1e38)) return {};
    values = *std::move(unpacked);
  }
  if (values.size() != count || values.precision() != messages::precision::float32) return {};
  if (packet.packed > 0) {
    const auto scale = static_cast<float>(packet.number.value());
    for (float& x : values.mutate()) x *= scale;
  }
  return values.all_finite() ? values : messages::tensor();
}

}  // namespace starling::actors

#include "actors/network/host/wire/private_equality.hpp"

#include <sodium/crypto_core_ristretto255.h>
#include <sodium/crypto_hash_sha512.h>
#include <sodium/crypto_scalarmult_ristretto255.h>

#include "messages/text/hexadecimal.hpp"
#include "messages/types/octets.hpp"

namespace starling::actors {

namespace {

using group_element = std::array<unsigned char, crypto_core_ristretto255_BYTES>;

auto tagged_sha512(std::string text, std::span<const std::byte> bytes) {
  text.append(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  std::array<unsigned char, crypto_hash_sha512_BYTES> hash{};
  crypto_hash_sha512(hash.data(), reinterpret_cast<const unsigned char*>(text.data()), text.size());
  return hash;
}

/// None for an invalid encoding and for the identity.
std::optional<std::string> product_in_hex(std::span<const unsigned char> scalar,
                                          const group_element& element) {
  group_element product{};
  if (crypto_scalarmult_ristretto255(product.data(), scalar.data(), element.data()) != 0)
    return std::nullopt;
  return messages::to_hex(std::as_bytes(std::span(product)));
}

}  // namespace

private_equality::private_equality(std::string_view value, std::span<const std::byte> secret) {
  crypto_core_ristretto255_scalar_reduce(
      scalar_.data(), tagged_sha512("starling/equality scalar/1\n", secret).data());
  group_element hashed{};
  crypto_core_ristretto255_from_hash(
      hashed.data(),
      tagged_sha512("starling/equality value/1\n", std::as_bytes(std::span(value))).data());
  offer_ = product_in_hex(scalar_, hashed).value();
}

std::optional<std::string> private_equality::answer(std::string_view their_offer) {
  group_element element{};
  if (!messages::is_lowercase_hex(their_offer, 2 * element.size()) ||
      !messages::from_hex(their_offer, std::as_writable_bytes(std::span(element))))
    return std::nullopt;
  const std::string offer(their_offer);
  if (answered_.size() == offers_max && !answered_.contains(offer)) return std::nullopt;
  auto product = product_in_hex(scalar_, element);
  if (product) answered_.insert(offer);
  return product;
}

}  // namespace starling::actors

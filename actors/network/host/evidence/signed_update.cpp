#include "actors/network/host/evidence/signed_update.hpp"

#include <span>
#include <utility>
#include <variant>

#include "actors/network/host/bulk/bulk_tensor.hpp"
#include "messages/codec/decode.hpp"
#include "messages/security/envelope/evidence.hpp"

namespace starling::actors {

namespace {

using messages::failure;

/// Whether these are the numbers of which the host has signed the names.
bool named_by(const messages::outline& what, const messages::tensor& numbers) {
  return what.packed == 0 && numbers.size() == what.elements &&
         (numbers.precision() == messages::precision::float64) == what.wide &&
         names_of(numbers.bytes()) == what.chunks;
}

}  // namespace

messages::result<signed_dispatch, std::string> verify_signed(const signed_update& shown) {
  const auto refuse = [](const char* why) { return failure{std::string(why)}; };
  if (shown.format != signed_update::format_now) return refuse("it has another format");
  const messages::verification_key key{shown.key.value};
  const auto header = std::as_bytes(std::span(shown.header));
  const auto payload = std::as_bytes(std::span(shown.payload));
  const messages::evidence proof{{header.begin(), header.end()},
                                 messages::hash_payload(payload),
                                 messages::signature{shown.signature.value}};
  const auto said = messages::proven(proof, key);
  if (!said) return refuse("the owner of the key has not signed this");
  auto inside = messages::decode<messages::dispatch>(payload);
  if (!inside) return refuse("the signed content is not a message");
  return signed_dispatch{said->sender, std::string(said->swarm), said->time, *std::move(inside)};
}

messages::result<proven_update, std::string> examine(const signed_update& shown) {
  const auto refuse = [](const char* why) { return failure{std::string(why)}; };
  auto said = verify_signed(shown);
  if (!said) return failure{std::move(said).error()};
  auto* outline = std::get_if<messages::outline>(&said->what);
  auto* letter = outline != nullptr ? &outline->what : std::get_if<messages::letter>(&said->what);
  auto* update = letter == nullptr ? nullptr : std::get_if<messages::model_update>(&letter->what);
  if (update == nullptr) return refuse("the signed content is not a model update");
  if (!shown.numbers.empty()) {
    if (outline == nullptr || !named_by(*outline, shown.numbers)) {
      return refuse("the numbers are not those that were signed");
    }
    update->parameters = shown.numbers;
  }
  return proven_update{said->by,   std::move(said->swarm), said->at, letter->from,
                       letter->to, std::move(*update)};
}

}  // namespace starling::actors

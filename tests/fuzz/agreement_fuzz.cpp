#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>
#include <string>

#include "actors/core/identity/agreement_message.hpp"
#include "actors/exchange/buckets/survivor_log.hpp"
#include "actors/network/failover/root_message.hpp"
#include "actors/network/host/wire/admission.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;

/// What a host sends about its settings and its result, and what it stores about secure sums.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(data, data + size);
  require(actors::binding_differences({{"privacy.epsilon", "1"}}, text).size() < 8192);
  actors::survivor_log sums(text);
  require(!sums.allows(1, 0, "0,") || !sums.allows(1, 0, "1,"));
  if (const auto said = actors::decode_root_message(std::span(data, size)))
    require(actors::decode_root_message(encode_root_message(*said)) == said);
  messages::tensor rest(size / sizeof(float) + 1);
  std::memcpy(rest.mutate().data(), text.data(), size);
  if (const auto state = actors::root_state_in({messages::tensor(), messages::tensor(), rest}))
    require(actors::root_state_in(parts_of(*state)).has_value());
  const auto message = actors::decode_agreement(std::span(data, size), 1);
  if (!message) return 0;
  require(actors::decode_agreement(encode_agreement(*message), 1).has_value());
  if (const auto offer = actors::offer_in(*message)) require(offer->hash.size() <= 128);
  require(actors::signer_of_record(message->record, message->text).size() <= 64);
  return 0;
}

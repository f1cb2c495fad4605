#include "optimizers/core/federated/model_changes.hpp"

#include <functional>
#include <span>
#include <utility>

#include "messages/codec/decode.hpp"
#include "messages/compression/combine.hpp"
#include "messages/compression/compress.hpp"
#include "optimizers/core/federated/update_codec.hpp"

namespace starling::optimizers {

messages::tensor pack_changes(const model_changes& changes) {
  return tensor_of_bytes(messages::encode(changes).value());
}

std::optional<model_changes> unpack_changes(const messages::tensor& packed) {
  const auto bytes = bytes_in_tensor(packed);
  if (!bytes) return std::nullopt;
  auto changes = messages::decode<model_changes>(*bytes, {bytes->size(), model_changes_max});
  if (!changes) return std::nullopt;
  return *std::move(changes);
}

std::optional<messages::tensor> apply_change(const model_change& change, messages::tensor model) {
  constexpr auto float32 = messages::precision::float32;
  if (model.precision() != float32 || change.first >= model.size()) return std::nullopt;
  const auto added = messages::decompress(
      std::as_bytes(std::span(change.bytes)),
      {messages::compressed_size_max({}, model.size()), model.size() - change.first});
  if (!added || added->precision() != float32) return std::nullopt;
  const auto part = model.mutate().subspan(change.first, added->size());
  messages::combine(part, added->values(), part, std::plus<>());
  return model;
}

std::optional<std::size_t> steps_before(const model_changes& changes, const model_digest& model) {
  for (std::size_t count = changes.steps.size(); count > 0; --count) {
    if (changes.steps[count - 1].result == model) return count;
  }
  return changes.base == model ? std::optional<std::size_t>(0) : std::nullopt;
}

messages::result<messages::tensor, model_digest> apply_changes(const model_changes& changes,
                                                               const messages::tensor& own) {
  const model_digest held{own.digest()};
  const auto& wanted = changes.steps.empty() ? changes.base : changes.steps.back().result;
  if (held == wanted) return own;
  const auto first = steps_before(changes, held);
  if (!first) return messages::failure{held};
  std::optional model = own;
  for (const auto& step : std::span(changes.steps).subspan(*first)) {
    model = apply_change(step, *std::move(model));
    if (!model) return messages::failure{model_digest{}};
  }
  if (model_digest{model->digest()} != wanted) return messages::failure{model_digest{}};
  return *std::move(model);
}

}  // namespace starling::optimizers

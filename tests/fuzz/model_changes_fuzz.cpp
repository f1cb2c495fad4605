// Any bytes in place of a model give a model with the digest that they name, or none.

#include <cstdint>
#include <span>

#include "optimizers/core/federated/model_changes.hpp"
#include "optimizers/core/federated/update_codec.hpp"
#include "tests/fuzz/require.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace starling::optimizers;
  auto changes = unpack_changes(tensor_of_bytes(std::as_bytes(std::span(data, size))));
  if (!changes) return 0;
  require(changes->steps.size() <= model_changes_max);
  const starling::messages::tensor own(4);
  changes->base = {own.digest()};  // a fuzzer cannot guess it
  const auto model = apply_changes(*changes, own);
  if (!model || changes->steps.empty()) return 0;
  require(model->size() == own.size() && model->digest() == changes->steps.back().result.value);
  return 0;
}

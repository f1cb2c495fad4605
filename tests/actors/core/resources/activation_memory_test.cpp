#include "actors/core/resources/activation_memory.hpp"

#include <doctest/doctest.h>

#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/core/models/loss.hpp"
#include "optimizers/core/models/zoo.hpp"
#include "optimizers/networks/build_network.hpp"

using namespace starling;

namespace {

double activation_bytes(const model::options& kind, std::size_t examples) {
  const std::vector<std::size_t> shape{1, 64, 1};
  const auto network = *optimizers::build_network(optimizers::layers_of(kind).value(), shape, 64,
                                                  256, optimizers::loss_kind::cross_entropy,
                                                  {optimizers::storage_of(kind)});
  const auto memory = actors::activations_of(*network, examples);
  return memory.stored + memory.scratch;
}

}  // namespace

TEST_CASE("activations grow with the batch, and shrink with recomputation and with 16 bits") {
  const double whole = activation_bytes(model::transformer_tiny{}, 8);
  CHECK(activation_bytes(model::transformer_tiny{}, 16) == 2 * whole);
  CHECK(activation_bytes(model::transformer_tiny{.recompute = true}, 8) < 0.6 * whole);
  CHECK(activation_bytes(model::transformer_tiny{.precision = model::precision::fp16}, 8) < whole);
}

TEST_CASE("the logits of a decoder are counted for its whole vocabulary") {
  CHECK(activation_bytes(model::gpt_small{.recompute = true}, 1) > 64 * 50'257 * sizeof(float));
}

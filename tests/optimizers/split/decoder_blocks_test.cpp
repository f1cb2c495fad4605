#include "optimizers/split/decoder_blocks.hpp"

#include <doctest/doctest.h>

#include <stdexcept>
#include <string>
#include <vector>

#include "optimizers/networks/build_network.hpp"

using namespace starling::optimizers;

namespace {

std::shared_ptr<const model> decoder_from(const std::vector<std::string>& stack) {
  const std::vector<std::size_t> shape{1, 4, 1};
  return build_network(stack, shape, 4, 10, loss_kind::cross_entropy).value();
}

}  // namespace

TEST_CASE("a decoder is cut before each residual branch with attention, tied or not") {
  const auto tied = decoder_from(decoder_layers({3, 8, 2, 4, 16, 10}));
  const decoder_blocks of_tied(tied);
  CHECK(of_tied.is_tied);
  CHECK(of_tied.blocks.size() == 3);
  CHECK(of_tied.embedding.dimension() == (10 + 4) * 8);
  CHECK(of_tied.output.offset() == tied->dimension() - 2 * 8);

  const decoder_blocks plain(decoder_from(
      {"embed 8", "residual", "attention 2", "end", "residual", "linear 8", "end", "linear auto"}));
  CHECK_FALSE(plain.is_tied);
  CHECK(plain.blocks.size() == 1);
  CHECK(plain.output.dimension() == (8 + 1) * 10);
}

TEST_CASE("a decoder without attention in a residual branch cannot be cut") {
  CHECK_THROWS_AS(decoder_blocks{decoder_from(
                      {"embed 8", "attention 2", "residual", "linear 8", "end", "linear auto"})},
                  std::invalid_argument);
}

#include <cstdint>

#include "actors/network/agreement/masked_figures.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;

/// Any bytes are a key or none, and the figures of a single host never make a total.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  actors::masked_figures masks({0, {0U, 0U, 0U}, 2}, messages::agreement_seed());
  masks.hear_key(1, {data, size});
  require(masks.totals({{1, {data, data + size}}}).empty());
  require(masks.totals({{1, {data, data + size}}, {2, {data, data + size}}}).size() <= 1);
  return 0;
}

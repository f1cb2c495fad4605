#include "actors/exchange/ranges/range_result.hpp"

#include <doctest/doctest.h>

namespace range_result_test {

using namespace starling;

actors::jury::verdict part(const std::vector<float>& values, std::vector<float> shares) {
  actors::jury::verdict made;
  made.combined = messages::combination{messages::tensor(values), {7}, 0.25};
  for (std::uint32_t i = 0; i < shares.size(); ++i) made.counted.push_back({{i}, shares[i]});
  return made;
}

TEST_CASE("the results of ranges are joined, and shares are averaged where a rule reports them") {
  const actors::range_layout layout{7, 3};
  actors::range_result result;
  result.add(layout, 0, part({1, 2, 3}, {}));
  result.add(layout, 1, part({4, 5, 6}, {1, 0}));
  result.add(layout, 2, part({7}, {0, 1}));
  const auto whole = result.take();
  CHECK(whole.combined->parameters == messages::tensor(std::vector<float>{1, 2, 3, 4, 5, 6, 7}));
  CHECK(whole.combined->samples.value == 7);
  CHECK(whole.combined->score == 0.25);
  CHECK(whole.counted.at(0).share == 0.75F);
  CHECK(whole.counted.at(1).share == 0.25F);
}

}  // namespace range_result_test

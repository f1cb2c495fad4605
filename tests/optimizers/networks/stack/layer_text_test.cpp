#include "optimizers/networks/stack/layer_text.hpp"

#include <doctest/doctest.h>

#include <string>

using namespace starling::optimizers;

namespace {

std::string why(const std::vector<std::string>& text, const layer_shape& inputs = {8, 8, 3}) {
  const auto all = read_layers(text, inputs, 10);
  return all ? "" : all.error();
}

bool has(const std::string& text, const std::string& part) {
  return text.find(part) != text.npos;
}

}  // namespace

TEST_CASE("each layer is made for what the one before it says") {
  const std::vector<std::string> text{
      "conv 32 5 stride 2", "max_pool", "group_norm", "residual", "conv 64", "end", "relu",
      "mean_pool",          "dense 7",  "dense auto"};
  const auto all = read_layers(text, {28, 30, 1}, 10);
  REQUIRE_MESSAGE(all, all.error());
  REQUIRE(all->size() == 8);
  CHECK((*all)[0]->name() == "conv 32 5×5 stride 2");
  CHECK((*all)[1]->outputs() == layer_shape{7, 7, 32});
  CHECK((*all)[2]->name() == "group_norm 8");
  CHECK((*all)[3]->outputs() == layer_shape{7, 7, 64});
  CHECK((*all)[5]->outputs() == layer_shape{1, 1, 64});
  CHECK((*all)[7]->outputs() == layer_shape{1, 1, 10});
}

TEST_CASE("what cannot be built is refused with its place and what is accepted") {
  CHECK(has(why({}), "there is no layer (accepted: conv"));
  CHECK(has(why({"relu", "con 3"}), "layer 2, 'con 3': is not a layer (accepted: conv FILTERS"));
  CHECK(has(why({"conv"}), "layer 1, 'conv': the number of filters must be"));
  CHECK(has(why({"conv 0"}), "from 1 to 1000000"));
  CHECK(has(why({"conv 3 4"}), "must be odd"));
  CHECK(has(why({"conv 3 3 2"}), "'2' is not expected"));
  CHECK(has(why({"conv 3 3 stride"}), "the stride must be"));
  CHECK(has(why({"dense -1"}), "the number of units must be"));
  CHECK(has(why({"dense 3", "conv 3"}), "wants a picture, not 3 numbers"));
  CHECK(has(why({"max_pool 9"}), "wider than 8 × 8 × 3"));
  CHECK(has(why({"group_norm"}), "3 channels do not make 8 equal groups"));
  CHECK(has(why({"embed 8"}), "wants a text, not 8 × 8 × 3"));
  CHECK(has(why({"attention 2"}), "3 channels do not make 2 equal heads"));
  CHECK(has(why({"embed 8", "attention 2"}, {1, 5'000, 1}), "at most 4096 places"));
  CHECK(has(why({"end"}), "nothing that it could end"));
  CHECK(has(why({"residual", "relu"}), "no 'end' after it"));
  CHECK(has(why({"residual", "end"}), "nothing before it that it could end"));
  CHECK(has(why({"dropout 1"}), "from 0 to below 1"));
  CHECK(has(why({"tied 8", "gelu", "end"}), "wants a text, not 8 × 8 × 3"));
  CHECK(has(why({"tied 8 places 9", "gelu", "end"}, {1, 5, 1}), "'places' is not expected"));
  CHECK(has(why({"tied 8 positions 4", "gelu", "end"}, {1, 5, 1}), "from 5 to"));
  CHECK(has(why({"tied 8", "linear 9", "end"}, {1, 5, 1}), "not 8 numbers for each token"));
  CHECK(has(why({"linear 4 rank 2"}), "'rank' is not expected"));
  CHECK(has(why({"relu 3"}), "'3' is not expected"));
  CHECK(has(why({"residual", "dense 5", "end"}), "cannot be added"));
  CHECK(has(why({"dense 1000000", "dense 1000000"}), "too large"));
  CHECK(has(why(std::vector<std::string>(40, "residual")), "at most 16 in each other"));
}

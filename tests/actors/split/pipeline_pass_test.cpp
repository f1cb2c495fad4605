#include "actors/split/pipeline_pass.hpp"

#include <doctest/doctest.h>

#include <cmath>

#include "actors/split/packet_values.hpp"
#include "tests/support/counting_stage.hpp"

using namespace starling;
using messages::stage_packet;

namespace {

struct second_stage {
  support::counting_stage model;
  actors::pipeline_pass pass{{.part = 1, .activations = 2}, model};
  std::vector<stage_packet> sent;

  static stage_packet packet(stage_packet::kind what, std::uint64_t number) {
    return {.round = {},
            .sequence = number,
            .what = what,
            .micro_batch = number,
            .examples = 1,
            .values = messages::tensor(2)};
  }
  std::string work() {
    while (pass.work(sent)) {
    }
    return std::exchange(model.calls, "");
  }
};

}  // namespace

TEST_CASE_FIXTURE(second_stage, "pipeline pass: packets count once, in order, and backward first") {
  for (const unsigned number : {3U, 1U, 1U, 2U})
    pass.take(packet(stage_packet::activations, number));
  CHECK(work() == "");
  CHECK(pass.lacks(false) == 0);
  pass.take(packet(stage_packet::activations, 0));
  CHECK(work() == "F0F1F2");  // it holds no more
  for (const unsigned number : {1U, 0U, 0U}) pass.take(packet(stage_packet::gradients, number));
  pass.take(packet(stage_packet::activations, 0));
  CHECK(work() == "B0B1F3");
  CHECK(!pass.failure());
}

TEST_CASE_FIXTURE(second_stage, "pipeline pass: a bad packet never reaches the model") {
  auto bad = packet(stage_packet::activations, 0);
  SUBCASE("not finite") {
    bad.values.mutate()[1] = NAN;
  }
  SUBCASE("too long") {
    bad.values = messages::tensor(1000);
  }
  SUBCASE("too many examples") {
    bad.examples = 2;
    bad.values = messages::tensor(4);
  }
  SUBCASE("doubles") {
    bad.values = messages::tensor::uninitialised(2, messages::precision::float64);
  }
  SUBCASE("not compressed") {
    bad.packed = 8;
  }
  SUBCASE("another step") {
    bad.step = 1;
  }
  SUBCASE("a gradient of nothing") {
    bad.what = stage_packet::gradients;
  }
  SUBCASE("a step of nothing") {
    bad.what = stage_packet::apply;
  }
  pass.take(bad);
  CHECK(work() == "");
  CHECK(pass.failure().has_value());
  CHECK(sent.empty());
}

TEST_CASE("pipeline pass: stage 0 has at most two micro-batches for each stage in flight") {
  support::counting_stage model;
  actors::pipeline_pass pass({.activations = 2,
                              .micro_batches = 9,
                              .next_batch = [] { return std::vector<std::uint32_t>(9); }},
                             model);
  for (std::vector<stage_packet> sent; pass.work(sent);) {
  }
  CHECK(model.calls == "F0F1F2F3");
}

TEST_CASE("packet values: tiny gradients and huge activations survive compression") {
  for (const float size : {1e-12F, 1e9F}) {
    for (const auto& [chain, error] : {std::pair("fp16", 1e-3F), std::pair("int8:128", 1e-2F)}) {
      messages::tensor values(300);
      for (std::size_t i = 0; i < 300; ++i)
        values.mutate()[i] = size * std::sin(static_cast<float>(i));
      stage_packet packet;
      actors::put_values(packet, values, *messages::parse_chain(chain));
      CHECK(packet.values.size() < 170);
      CHECK(actors::values_of(packet, 299).empty());
      const auto back = actors::values_of(packet, 300);
      REQUIRE(back.size() == 300);
      for (std::size_t i = 0; i < 300; ++i)
        REQUIRE(std::abs(back.values()[i] - values.values()[i]) < error * size);
    }
  }
}

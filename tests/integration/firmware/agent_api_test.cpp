#include <doctest/doctest.h>

#include <cmath>
#include <utility>

#include "deploy/firmware/library/package/src/starling_agent.h"
#include "tests/actors/edge/gateway/test_rig.hpp"

using namespace starling;

namespace {

constexpr std::array<std::uint8_t, STARLING_AGENT_ENTROPY_BYTES> some_entropy{1}, no_entropy{};
std::vector<std::byte> sent;

void record(const std::uint8_t* bytes, std::size_t size) {
  for (const auto next : std::span(bytes, size)) sent.push_back(std::byte{next});
}

std::string start(const messages::agent_identity& page,
                  const std::uint8_t* entropy = some_entropy.data(),
                  std::size_t size = sizeof(messages::agent_identity)) {
  const char* error =
      starling_agent_start(reinterpret_cast<const std::uint8_t*>(&page), size, entropy, record);
  return error != nullptr ? error : "";
}

struct library_pipe final : transports::byte_pipe {
  void write(std::span<const std::byte> bytes) override {
    starling_agent_receive(reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
  }
  std::vector<std::byte> read() override { return std::exchange(sent, {}); }
};

}  // namespace

TEST_CASE("the library sends the same update as a native agent, and predicts with its model") {
  REQUIRE(start(test_rig::page).empty());
  std::array<float, 64> inputs{};
  CHECK(starling_agent_predict(inputs.data(), inputs.size()) == -1);
  const messages::train_agent order{3, 200, 5000, 1, 0, 1024};
  CHECK(test_rig(std::make_unique<library_pipe>()).work(order).at(0) ==
        test_rig(actors::make_native_agent(test_rig::page)).work(order).at(0));
  CHECK(starling_agent_round() == 3);
  CHECK(starling_agent_predict(inputs.data(), inputs.size()) >= 0);
  CHECK(starling_agent_predict(inputs.data(), 63) == -1);
}

TEST_CASE("the library does not start without keys of its profile and entropy") {
  CHECK(start({.signs = 1}).starts_with("no keys"));
  CHECK(start({.magic = {}}).starts_with("no keys"));
  CHECK(start({}, some_entropy.data(), 10).starts_with("the identity is too short"));
  CHECK(start({}, no_entropy.data()).starts_with("the entropy is all zeros"));
  CHECK(start({}, nullptr).ends_with("must not be null"));
  const float input = 0;
  CHECK_FALSE(starling_agent_receive(no_entropy.data(), 1));
  CHECK_FALSE(starling_agent_observe(&input, 1, 0));
}

TEST_CASE("the library rejects samples that it cannot represent") {
  REQUIRE(start(test_rig::page).empty());
  const std::array<float, 129> inputs{-4, 4};
  CHECK(starling_agent_observe(inputs.data(), 128, 15));
  for (const std::size_t count : {0, 129})
    CHECK_FALSE(starling_agent_observe(inputs.data(), count, 0));
  for (const int label : {-1, 16}) CHECK_FALSE(starling_agent_observe(inputs.data(), 2, label));
  for (const float input : {4.1F, -4.1F, NAN}) CHECK_FALSE(starling_agent_observe(&input, 1, 0));
}

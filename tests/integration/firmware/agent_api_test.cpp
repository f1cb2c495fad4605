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

TEST_CASE("the library saves its model, predicts with it after a reset, and sleeps in a session") {
  static std::array<std::vector<std::uint8_t>, 3> slots;
  const starling_agent_storage storage{
      [](unsigned slot, std::size_t offset, std::uint8_t* bytes, std::size_t size) {
        if (offset + size > slots.at(slot).size()) return false;
        std::copy_n(&slots[slot][offset], size, bytes);
        return true;
      },
      [](unsigned slot, std::size_t offset, const std::uint8_t* bytes, std::size_t size) {
        slots.at(slot).resize(offset + size);
        std::copy_n(bytes, size, &slots[slot][offset]);
        return true;
      }};
  std::array<float, 64> inputs{1, -2, 3};
  const auto predict = [&] { return starling_agent_predict(inputs.data(), inputs.size()); };
  REQUIRE(start(test_rig::page).empty());
  CHECK_FALSE((starling_agent_restore(&storage) || starling_agent_save(&storage)));
  test_rig rig(std::make_unique<library_pipe>());
  CHECK(rig.work({1, 20, 5000, 1, 1, 1024}).size() == 1);
  const int predicted = predict();
  CHECK((predicted >= 0 && starling_agent_models_received() == 1));
  CHECK_FALSE((starling_agent_save(nullptr) || starling_agent_restore(&storage)));

  REQUIRE(starling_agent_suspend(&storage));
  CHECK(predict() == -1);
  for (const std::uint32_t sessions : {1, 2}) {  // the second start finds no session
    const std::array<std::uint8_t, STARLING_AGENT_ENTROPY_BYTES> entropy{
        0, static_cast<std::uint8_t>(sessions)};
    REQUIRE(start(test_rig::page, entropy.data()).empty());
    REQUIRE(starling_agent_restore(&storage));
    CHECK(predict() == predicted);
    CHECK(rig.work({1 + sessions, 20, 5000, 1, 1, 1024}).size() == 1);
    CHECK(rig.talk.counts().at("sessions") == sessions);
  }
  REQUIRE(start({.secret = {8}}).empty());
  CHECK_FALSE(starling_agent_restore(&storage));
}

TEST_CASE("the library takes packets or bytes, as it was started") {
  const auto address = messages::agent_address::of_agent(test_rig::page.secret);
  std::array<std::uint8_t, 10> poll{};
  std::memcpy(poll.data(), &address, sizeof address);
  REQUIRE(start(test_rig::page).empty());
  CHECK_FALSE(starling_agent_receive_packet(poll.data(), poll.size()));
  REQUIRE(starling_agent_start_radio(reinterpret_cast<const std::uint8_t*>(&test_rig::page),
                                     sizeof test_rig::page, some_entropy.data(),
                                     record) == nullptr);
  CHECK_FALSE(starling_agent_receive(poll.data(), poll.size()));
  CHECK(starling_agent_receive_packet(poll.data(), poll.size()));
  CHECK(messages::agent_address::of_packet(sent) == address.uplink());
  CHECK(std::exchange(sent, {}).size() == 8);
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

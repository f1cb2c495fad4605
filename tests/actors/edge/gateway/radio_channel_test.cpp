#include "actors/edge/gateway/radio_channel.hpp"

#include <doctest/doctest.h>

#include <set>

#include "actors/core/plan/plug_ins.hpp"
#include "tests/actors/edge/gateway/test_field.hpp"

using namespace starling;

namespace {

constexpr std::size_t chunks = 12;      // 2,427 bytes, in packets with 219
constexpr float int8_error = 0.00081F;  // half a step for a change of up to 0.2

}  // namespace

TEST_CASE("a model that all boards need is sent once, and they hold the same bits") {
  test_field field(5);
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    CHECK(field.train(test_field::model_of(seed)) == 5);
    CHECK(field.error(0, test_field::model_of(seed)) < int8_error);
    for (const auto& board : field.boards) CHECK(board->model() == field.boards[0]->model());
  }
  const auto before = field.count("packets_broadcast");
  CHECK(field.train(test_field::model_of(4)) == 5);
  CHECK(field.count("packets_broadcast") - before == chunks);
  CHECK(field.count("broadcast_models") == 4 * 5);
}

TEST_CASE("each board's gaps are repaired, and the others profit from that") {
  test_field field(20, 0.2);
  for (std::uint64_t seed = 1; seed <= 5; ++seed)
    CHECK(field.train(test_field::model_of(seed)) == 20);
  CHECK(field.count("broadcast_models") == 5 * 20);
  for (const auto& board : field.boards) CHECK(board->model() == field.boards[0]->model());
  // The last of 20 boards needs a chunk 2.7 times on average; each by itself would cost 25 times.
  CHECK(field.count("packets_broadcast") < 5 * chunks * 4);
}

TEST_CASE("a board that has missed rounds or lost its model takes part in broadcasts again") {
  test_field field(3, 0, messages::change_coding::int4);
  CHECK(field.train(test_field::model_of(1)) == 3);
  field.boards[1]->is_deaf = true;
  CHECK(field.train(test_field::model_of(2)) == 2);
  CHECK(field.train(test_field::model_of(3)) == 2);
  field.boards[1]->is_deaf = false;
  field.boards[2]->power(true);
  CHECK(field.train(test_field::model_of(4)) == 3);
  const auto before = field.count("broadcast_models");
  CHECK(field.train(test_field::model_of(5)) == 3);
  CHECK(field.count("broadcast_models") == before + 3);
  for (const auto& board : field.boards) CHECK(board->model() == field.boards[0]->model());
}

TEST_CASE("a board that has the group's key cannot forge a broadcast for another") {
  test_field field(3);
  CHECK(field.train(test_field::model_of(1)) == 3);
  const auto session = field.boards[0]->device->suspend();
  field.boards[0]->device->resume(session);
  const auto forged = actors::model_broadcast::make(
      test_field::model_of(666), {}, {session.group, 2, messages::change_coding::int8, 222});
  auto& victim = *field.boards[2];
  victim.after_packet = [&] {
    for (std::size_t i = 0; i < forged->chunks(); ++i) {
      std::vector<std::byte> packet(4);
      std::memcpy(packet.data(), &session.group.address, 4);
      for (const auto b : forged->packet(i)) packet.push_back(b);
      victim.device->hear_packet(packet, true, [](auto) { FAIL("it answers a broadcast"); });
    }
    CHECK(field.error(2, test_field::model_of(666)) > 0.1);
  };
  CHECK(field.train(test_field::model_of(2)) == 3);
  CHECK(field.count("refused bad_broadcast", 2) == 1);
  CHECK(field.error(2, test_field::model_of(2)) < int8_error);
}

TEST_CASE("while a gateway restarts, a board holds only whole models, and no coarse one") {
  for (const unsigned char boards : std::array<unsigned char, 2>{1, 2}) {
    test_field field(boards, 0.1, messages::change_coding::int4);
    const auto model = test_field::model_of(1);
    for (int i = 0; i < 3; ++i) field.train(model);
    std::set<std::vector<messages::q20>> seen{field.boards[0]->model()};
    field.boards[0]->after_packet = [&] {
      seen.insert(field.boards[0]->model());
      REQUIRE(field.error(0, model) < int8_error);
    };
    field.start_gateway();
    CHECK(field.train(model) == boards);
    CHECK(seen.size() == 2);
    CHECK(field.channels.at(0).reports().at(0).loses_model);
  }
}

TEST_CASE("a board keeps its model through runs that fail, until one succeeds") {
  for (const unsigned char boards : std::array<unsigned char, 2>{1, 3}) {
    test_field_of<3214> field(boards, 0.1);  // a third more than the model's 2,410
    field.train(test_field::model_of(1));
    auto& board = *field.boards[0];
    const auto old = board.model();
    const auto received = board.member().models_received();
    board.after_packet = [&] { REQUIRE(board.model() == old); };
    for (const std::uint64_t run : {2U, 4U}) {
      field.start_gateway();
      CHECK(field.train(test_field::model_of(run)) == boards);
      CHECK(field.train(test_field::model_of(run + 1)) == boards);
      CHECK_FALSE(field.channels.at(0).reports().at(0).loses_model);
    }
    CHECK(board.member().models_received() == received);
    CHECK_FALSE(board.member().is_at_rest());

    board.after_packet = [] {};
    field.deliver(test_field::model_of(6));
    CHECK(field.channels.at(0).reports().at(0).has_final_model);
    CHECK(field.error(0, test_field::model_of(6)) <
          2 * int8_error);  // the change spans twice as much
    CHECK(board.member().models_received() == received + 1);
  }
}

TEST_CASE("a board ignores the packets of other boards and swarms, and bare ones once addressed") {
  test_field field(2);
  auto& device = field.boards[0]->device.value();
  const auto answers = [&](std::optional<messages::agent_address> to) {
    std::vector<std::byte> poll(to ? 10 : 6);
    if (to) std::memcpy(poll.data(), &*to, 4);
    int sent = 0;
    device.hear_packet(poll, to.has_value(), [&](auto) { ++sent; });
    return sent;
  };
  CHECK(answers(field.boards[1]->device->address()) == 0);
  CHECK(answers(device.address().uplink()) == 0);
  CHECK(answers(std::nullopt) == 1);
  CHECK(answers(device.address()) == 1);
  CHECK(answers(std::nullopt) == 0);
}

TEST_CASE("two boards of one modem with the same keys are rejected") {
  test_field field(2);
  field.boards[1]->key = field.boards[0]->key;
  CHECK_THROWS_AS(field.start_gateway(), invalid_swarm);
}

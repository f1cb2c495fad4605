#include "actors/edge/agent/agent_store.hpp"

#include <doctest/doctest.h>

#include <limits>

#include "messages/types/octets.hpp"
#include "tests/actors/edge/gateway/test_field.hpp"

using namespace starling;

namespace {

struct memory_chip {
  std::array<std::vector<std::byte>, 3> slots{};
  bool erases = true;  ///< As flash or a file. An EEPROM keeps the bytes that are not written.
  std::size_t power_left = std::numeric_limits<std::size_t>::max();  ///< In bytes.
};

struct chip_access {
  memory_chip* chip;

  [[nodiscard]] bool read(unsigned slot, std::size_t offset, std::span<std::byte> bytes) const {
    const auto& held = chip->slots.at(slot);
    if (offset + bytes.size() > held.size()) return false;
    std::ranges::copy(std::span(held).subspan(offset, bytes.size()), bytes.begin());
    return true;
  }
  [[nodiscard]] bool write(unsigned slot, std::size_t offset,
                           std::span<const std::byte> bytes) const {
    auto& held = chip->slots.at(slot);
    if (chip->erases && offset == 0) held.clear();
    const auto written = bytes.first(std::min(bytes.size(), chip->power_left));
    chip->power_left -= written.size();
    held.resize(std::max(held.size(), offset + written.size()));
    std::ranges::copy(written, std::span(held).subspan(offset).begin());
    return written.size() == bytes.size();
  }
};
using store = actors::agent_store<chip_access>;

/// Has a model of six parameters, which are 1 to 6 times `unit`; none for 0.
struct small_agent {
  actors::agent_memory<6> memory{};
  actors::agent member{memory};

  explicit small_agent(messages::q20 unit = 0) {
    if (unit == 0) return;
    member.load_model({2, 0, 2}, [unit](std::span<std::byte> bytes) {
      const std::array model{unit, 2 * unit, 3 * unit, 4 * unit, 5 * unit, 6 * unit};
      std::ranges::copy(std::as_bytes(std::span(model)), bytes.begin());
      return true;
    });
  }
};

messages::q20 restored_unit(memory_chip& chip, messages::agent_address owner = {2}) {
  small_agent fresh;
  if (!store({&chip}, owner).restore_model(fresh.member)) return 0;
  const auto unit = fresh.member.whole_model()[0];
  REQUIRE(std::ranges::equal(fresh.member.whole_model(), small_agent(unit).member.whole_model()));
  return unit;
}

}  // namespace

TEST_CASE("a power cut at any byte of a save leaves the old model or the new one") {
  constexpr std::size_t record_bytes = 20 + 6 * 4;
  for (const bool erases : {true, false}) {
    memory_chip chip{.erases = erases};
    for (messages::q20 unit = 1; unit <= 4; ++unit) {
      for (std::size_t cut = 0; cut < record_bytes; ++cut) {
        auto torn = chip;
        torn.power_left = cut;
        store({&torn}, {2}).save_model(small_agent(unit).member);
        const auto found = restored_unit(torn);
        REQUIRE((found == unit - 1 || found == unit));
        torn.power_left = cut;  // and once more, in the next save
        store({&torn}, {2}).save_model(small_agent(9).member);
        const auto later = restored_unit(torn);
        REQUIRE((later == found || later == 9));
      }
      REQUIRE(store({&chip}, {2}).save_model(small_agent(unit).member));
      REQUIRE(restored_unit(chip) == unit);
    }
    CHECK(restored_unit(chip, {4}) == 0);
  }
}

TEST_CASE("wherever the power fails, a saved session is handed out at most once") {
  const small_agent one(1);
  for (const bool erases : {true, false}) {
    for (std::size_t cut = 0; cut <= 232 + 4; ++cut) {
      memory_chip chip{.erases = erases, .power_left = cut};
      store saved({&chip}, {2});
      const bool is_saved = saved.save_session({.session = {.next = 7}}, one.member);
      int handed_out = saved.take_session(one.member) ? 1 : 0;
      chip.power_left = 1000;
      for (int restarts = 0; restarts < 2; ++restarts)
        handed_out += saved.take_session(one.member) ? 1 : 0;
      CHECK(handed_out <= (is_saved ? 1 : 0));
      if (cut == 232 + 4) CHECK(handed_out == 1);
    }
  }
}

TEST_CASE("a session is not continued with another model than it was saved with") {
  memory_chip chip;
  store saved({&chip}, {2});
  REQUIRE(saved.save_session({}, small_agent(1).member));
  CHECK_FALSE(saved.take_session(small_agent(2).member));
}

TEST_CASE("a board goes on after a deep sleep without a new session, and after a reset with one") {
  test_field field(2);
  memory_chip chip;
  auto& board = *field.boards[0];
  store saved({&chip}, board.device->address());
  CHECK(field.train(test_field::model_of(1)) == 2);
  for (const std::uint64_t sessions : {1, 2}) {
    const auto model = board.model();
    REQUIRE(saved.save_model(board.member()));
    if (sessions == 1) REQUIRE(saved.save_session(board.device->suspend(), board.member()));
    board.power(true);
    CHECK(board.model().empty());
    REQUIRE(saved.restore_model(board.member()));
    CHECK(board.model() == model);
    if (const auto session = saved.take_session(board.member())) board.device->resume(*session);
    CHECK(field.train(test_field::model_of(1 + sessions)) == 2);
    CHECK(field.count("sessions", 0) == sessions);
    CHECK(board.model() == field.boards[1]->model());
  }
}

TEST_CASE("records of version 1 are read") {
  memory_chip chip;
  chip.slots[1].resize(44);
  REQUIRE(
      messages::from_hex("53414d31020000000500000002000200780eb26e"
                         "0300000006000000090000000c0000000f00000012000000",
                         chip.slots[1]));
  CHECK(restored_unit(chip) == 3);

  chip.slots[2].resize(232);
  REQUIRE(messages::from_hex("53415331020000004ae087ff05", std::span(chip.slots[2]).first(13)));
  chip.slots[2][188] = std::byte{7};
  chip.slots[2][192] = std::byte{4};
  REQUIRE(messages::from_hex("af1655ca", std::span(chip.slots[2]).last(4)));
  const auto session = store({&chip}, {2}).take_session(small_agent(3).member).value();
  CHECK((session.session.key[0] == 5 && session.session.next == 7));
  CHECK(session.group.address.value == 4);
}

#include <doctest/doctest.h>

#include <array>

#include "deploy/firmware/boards/stm32f405/boot_counter.hpp"
#include "deploy/firmware/boards/stm32f405/clock.hpp"
#include "deploy/firmware/boards/stm32h743/clock.hpp"
#include "tests/integration/firmware/stm32_models.hpp"

using namespace starling::board;
using namespace starling::stm32_models;
namespace flash = stm32f405::flash;

namespace {

constexpr std::array clock_faults{clock_fault::none, clock_fault::pll, clock_fault::wait_states,
                                  clock_fault::clock_switch};
constexpr flash::sector sector_9{9, 0x080a0000, 0x080c0000};
constexpr word records = 16'384;  // in one sector

f405_flash after_boots(word boots) {
  f405_flash chip;
  for (word count = 1; count <= boots; ++count) {
    chip.cells.at(2 * count - 2) = count;
    chip.cells.at(2 * count - 1) = ~count;
  }
  return chip;
}

word boot(f405_flash& chip) {
  chip.power_on();
  return stm32f405::count_boot(chip).value_or(0);
}

/// A generator at address 0 whose output rises by `step`.
struct generator_model {
  word status, step, output = 0;
  word read(std::uintptr_t address) {
    if (address == 4) return status;
    expect(address == 8, "unknown register");
    output += step;
    return output;
  }
};

struct write_log {
  std::vector<std::pair<std::uintptr_t, word>> writes;
  static word read(std::uintptr_t) { return 0; }
  void write(std::uintptr_t address, word value) { writes.emplace_back(address, value); }
};

}  // namespace

TEST_CASE("the F405 reaches 168 MHz within its limits, and reports its true rates after a fault") {
  for (const auto fault : clock_faults) {
    f405_clocks chip(fault);
    const auto rates = stm32f405::start_clocks(chip);
    CHECK(chip.core() == (fault == clock_fault::none ? 168 : 16));
    CHECK(rates.core_hertz == chip.core() * 1e6);
    CHECK(rates.usart_hertz == chip.usart() * 1e6);
  }
}

TEST_CASE("the H743 reaches 400 MHz within its limits, and reports its true rates after a fault") {
  for (const auto fault : clock_faults) {
    h743_clocks chip(fault);
    const auto rates = stm32h743::start_clocks(chip);
    CHECK(chip.core() == (fault == clock_fault::none ? 400 : 64));
    CHECK(rates.core_hertz == chip.core() * 1e6);
    CHECK(rates.usart_hertz == chip.usart() * 1e6);
  }
}

TEST_CASE("the models reject what would break the chip") {
  f405_clocks clocks(clock_fault::none);
  stm32f405::start_clocks(clocks);
  CHECK_THROWS_WITH(clocks.write(f405_clocks::acr, 4), "one wait state per 30 MHz");
  f405_flash chip;
  CHECK_THROWS_WITH(chip.write(f405_flash::cr, 1), "CR is unlocked before it is written");
  CHECK_THROWS_AS(chip.write(sector_9.begin, 1), std::logic_error);
}

TEST_CASE("the flash driver changes only its target, and leaves the controller locked") {
  auto chip = after_boots(2 * records);
  chip.values[f405_flash::sr] = 0xf0;  // errors from before
  auto expected = chip.cells;
  std::fill_n(expected.begin(), f405_flash::sector_words, ~0U);
  expected[2] = 0x12345678;
  CHECK(flash::erase(chip, sector_9));
  CHECK(flash::program(chip, sector_9.begin + 8, 0x12345678));
  CHECK(chip.cells == expected);
  CHECK(chip.locked());
  CHECK(chip.read(f405_flash::acr) == 0x705);
}

TEST_CASE("the flash driver reports write protection and worn cells") {
  for (const bool worn : {false, true}) {
    auto chip = after_boots(1);
    chip.write_protected = !worn;
    chip.stuck_bits = worn ? 16 : 0;
    CHECK(boot(chip) == 0);
    CHECK_FALSE(flash::erase(chip, sector_9));
    CHECK(chip.locked());
  }
}

TEST_CASE("the boot counter counts up, and erases only when a sector is full") {
  for (const word before : {0U, records - 1, 2 * records - 1}) {
    auto chip = after_boots(before);
    for (word i = 1; i <= 4; ++i) CHECK(boot(chip) == before + i);
    CHECK(chip.erasures == (before == 0 ? 0 : 1));
  }
}

TEST_CASE("the boot counter starts on flash that another program has filled") {
  f405_flash chip;
  std::ranges::fill(chip.cells, 0x80000000);
  chip.cells[0] = 0x7fffffff;
  CHECK(boot(chip) == 1);
  CHECK(boot(chip) == 2);
}

TEST_CASE("no boot count repeats after a power cut in any flash operation") {
  for (const word before : {0U, 5U, records - 1, records, 2 * records}) {
    const int operations = before >= records ? 3 : 2;
    for (int operation = 0; operation < operations; ++operation) {
      for (const word changed : {0U, 1U, 0x55555555U, 0xffff0000U, ~0U}) {
        auto chip = after_boots(before);
        chip.cut_at = operation;
        chip.changed_at_cut = changed;
        CHECK_THROWS_AS(boot(chip), power_cut);
        const word next = boot(chip);
        CHECK((next == before + 1 || next == before + 2));
        CHECK(boot(chip) == next + 1);
      }
    }
  }
}

TEST_CASE("the random number generator is not used if it is silent, stuck or reports an error") {
  constexpr stm32::random_generator generator{0};
  std::array<unsigned char, 3> out{};
  generator_model working{.status = 1, .step = 1};
  CHECK(generator.fill(working, out));
  CHECK(out == std::array<unsigned char, 3>{2, 3, 4});
  for (auto broken : {generator_model{0, 1}, {1, 0}, {0x03, 1}, {0x05, 1}, {0x41, 1}})
    CHECK_FALSE(generator.fill(broken, out));
}

TEST_CASE("the watchdog is started and unlocked before its prescaler is set") {
  write_log bus;
  constexpr stm32::watchdog watchdog{0};
  watchdog.start(bus);
  watchdog.feed(bus);
  CHECK(bus.writes == decltype(bus.writes){{0, 0xcccc}, {0, 0x5555}, {4, 6}, {0, 0xaaaa}});
}

TEST_CASE("connecting a pin to the USART leaves the other pins alone") {
  register_file port{{{0, ~0U}, {0x0c, 0x100}, {0x20, 0}, {0x24, 0}}};
  stm32::connect_usart_pin(port, 0, 6);
  stm32::connect_usart_pin(port, 0, 9);
  CHECK(port.values ==
        decltype(port.values){{0, 0xfffbefff}, {0x0c, 0x41100}, {0x20, 0x07000000}, {0x24, 0x70}});
}

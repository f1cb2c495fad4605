// An STM32H743. USART3 transmits on PD8 and receives on PD9, which a Nucleo-144 board connects to
// the serial port of its ST-LINK.

#include "deploy/firmware/agent/log.hpp"
#include "deploy/firmware/boards/stm32/usart.hpp"
#include "deploy/firmware/boards/stm32h743/clock.hpp"

namespace starling::board {

namespace {

constexpr stm32::usart_layout usart3{.status = 0x4000481c,
                                     .receive = 0x40004824,
                                     .transmit = 0x40004828,
                                     .brr = 0x4000480c,
                                     .cr1 = 0x40004800,
                                     .cr1_ue = 1,
                                     .interrupt = 39};
using serial = stm32::usart<usart3>;
constexpr stm32::watchdog watchdog{0x58004800};
constexpr stm32::random_generator generator{0x48021800};
constexpr std::uintptr_t gpiod = 0x58020c00, usart3_cr3 = 0x40004808;
constexpr std::uint32_t gpioden = 1U << 3U, usart3en = 1U << 18U, rngen = 1U << 6U;
constexpr std::uint32_t ovrdis = 1U << 12U;

[[gnu::section(".vectors"), gnu::used]] constexpr auto vectors =
    cortex_m::vectors_with<usart3.interrupt>(serial::on_interrupt);

/// Not inlined, so that its buffers leave the stack before the agent runs.
[[gnu::noinline]] void start_peripherals(stm32::clock_rates clocks) {
  watchdog.start(hardware);
  stm32::enable_clock(hardware, stm32h743::rcc_ahb4enr, gpioden);
  stm32::enable_clock(hardware, stm32h743::rcc_ahb2enr, rngen);
  stm32::enable_clock(hardware, stm32h743::rcc_apb1lenr, usart3en);
  stm32::connect_usart_pin(hardware, gpiod, 8);
  stm32::connect_usart_pin(hardware, gpiod, 9);
  hardware.write(usart3_cr3, ovrdis);  // on this chip, a read would not clear the overrun flag
  serial::start(clocks.usart_hertz);
  firmware::log_line("STM32H743 at ", clocks.core_hertz / 1'000'000, " MHz");
}

}  // namespace

void put(std::byte next) {
  serial::put(next);
}

std::optional<std::byte> take() {
  return serial::take();
}

void feed_watchdog() {
  watchdog.feed(hardware);
}

void reset() {
  cortex_m::request_reset();
}

bool entropy(std::span<unsigned char> out) {
  return stm32h743::start_generator_clock(hardware) && generator.start(hardware) &&
         generator.fill(hardware, out);
}

extern "C" void on_reset() {
  // The core's supply must be configured before RAM is initialised.
  const auto clocks = stm32h743::start_clocks(hardware);
  cortex_m::start();
  cortex_m::enable_instruction_cache();
  start_peripherals(clocks);
  run();
}

}  // namespace starling::board

// An STM32F405 with 1 MiB of flash. USART1 transmits on PB6 and receives on PB7.

#include "deploy/firmware/agent/log.hpp"
#include "deploy/firmware/boards/runtime/semihosting.hpp"
#include "deploy/firmware/boards/stm32/usart.hpp"
#include "deploy/firmware/boards/stm32f405/boot_counter.hpp"
#include "deploy/firmware/boards/stm32f405/clock.hpp"

namespace starling::board {

namespace {

constexpr stm32::usart_layout usart1{.status = 0x40011000,
                                     .receive = 0x40011004,
                                     .transmit = 0x40011004,
                                     .brr = 0x40011008,
                                     .cr1 = 0x4001100c,
                                     .cr1_ue = 1U << 13U,
                                     .interrupt = 37};
using serial = stm32::usart<usart1>;
constexpr stm32::watchdog watchdog{0x40003000};
constexpr stm32::random_generator generator{0x50060800};
constexpr std::uintptr_t gpiob = 0x40020400;
constexpr std::uint32_t gpioben = 1U << 1U, usart1en = 1U << 4U, rngen = 1U << 6U;

[[gnu::section(".vectors"), gnu::used]] constexpr auto vectors =
    cortex_m::vectors_with<usart1.interrupt>(serial::on_interrupt);

std::uint32_t boot_count = 0;  ///< 0 if it could not be stored.

/// Not inlined, so that its buffers leave the stack before the agent runs.
[[gnu::noinline]] void start_peripherals() {
  watchdog.start(hardware);
  const auto clocks = stm32f405::start_clocks(hardware);
  boot_count = stm32f405::count_boot(hardware).value_or(0);
  stm32::enable_clock(hardware, stm32f405::rcc_ahb1enr, gpioben);
  stm32::enable_clock(hardware, stm32f405::rcc_ahb2enr, rngen);
  stm32::enable_clock(hardware, stm32f405::rcc_apb2enr, usart1en);
  stm32::connect_usart_pin(hardware, gpiob, 6);
  stm32::connect_usart_pin(hardware, gpiob, 7);
  serial::start(clocks.usart_hertz);
  firmware::log_line("STM32F405 at ", clocks.core_hertz / 1'000'000, " MHz, boot ", boot_count,
                     boot_count == 0 ? " (the flash is not writable)" : "");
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
  if (!generator.start(hardware)) return semihosting::read_entropy(out);
  if (!generator.fill(hardware, out)) return false;
  // Sessions then differ even if the generator repeats its output after a reset. The count goes at
  // the end, because a session increments its nonce from the front.
  for (std::size_t i = 0; i < sizeof boot_count && i < out.size(); ++i)
    out[out.size() - 1 - i] ^= static_cast<unsigned char>(boot_count >> (8 * i));
  return true;
}

extern "C" void on_reset() {
  cortex_m::start();
  start_peripherals();
  run();
}

}  // namespace starling::board

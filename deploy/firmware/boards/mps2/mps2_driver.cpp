// Arm's MPS2 with the peripherals of the CMSDK, which AN385, AN386 and AN500 have alike.

#include <array>
#include <cstdint>

#include "deploy/firmware/boards/runtime/cortex_m.hpp"
#include "deploy/firmware/boards/runtime/semihosting.hpp"

namespace starling::board {

namespace {

volatile std::uint32_t& at(std::uintptr_t address) {
  return *reinterpret_cast<volatile std::uint32_t*>(address);
}

constexpr std::uint32_t clock_hertz = 25'000'000;
enum : std::uintptr_t {
  uart_data = 0x40004000,
  uart_state = 0x40004004,
  uart_control = 0x40004008,
  uart_clear = 0x4000400c,
  uart_divider = 0x40004010,
  watchdog_load = 0x40008000,
  watchdog_control = 0x40008008,
  interrupts_pending = 0xe000e200,
};
constexpr std::uint32_t uart_busy = 1, uart_has_byte = 2;

std::array<volatile std::byte, 512> received;
volatile std::uint32_t written = 0;
volatile std::uint32_t taken = 0;

/// Without room a byte stays in the UART, until `take` has this called again.
void on_received() {
  at(uart_clear) = uart_has_byte;
  while ((at(uart_state) & uart_has_byte) != 0 && written - taken < received.size()) {
    received[written % received.size()] = static_cast<std::byte>(at(uart_data));
    written = written + 1;
  }
}

constexpr unsigned uart_interrupt = 0;
/// The watchdog's NMI resets the board, like a fault.
[[gnu::section(".vectors"), gnu::used]] constexpr auto vectors =
    cortex_m::vectors_with<uart_interrupt>(on_received);

}  // namespace

void put(std::byte next) {
  while ((at(uart_state) & uart_busy) != 0) {
  }
  at(uart_data) = std::to_integer<std::uint32_t>(next);
}

std::optional<std::byte> take() {
  if (taken != written) {
    const std::byte next = received[taken % received.size()];
    taken = taken + 1;
    return next;
  }
  asm volatile("cpsid i" ::: "memory");  // or a byte could come between the look and the sleep
  if ((at(uart_state) & uart_has_byte) != 0) at(interrupts_pending) = 1;
  if (taken == written) asm volatile("wfi");
  asm volatile("cpsie i" ::: "memory");
  return std::nullopt;
}

/// The board has no generator, so its emulator or debugger is asked.
bool entropy(std::span<unsigned char> out) {
  return semihosting::read_entropy(out);
}

void feed_watchdog() {
  at(watchdog_load) = 60 * clock_hertz;
  at(watchdog_control) = 3;
}

void reset() {
  cortex_m::request_reset();
}

extern "C" void on_reset() {
  cortex_m::start();
  at(uart_divider) = clock_hertz / 115'200;
  at(uart_control) = 0b1011;  // sends, receives, and interrupts then
  cortex_m::enable_interrupt(uart_interrupt);
  run();
}

}  // namespace starling::board

// QEMU's virt machine. It has no watchdog, so the timer interrupt stands in for one. The UART's
// interrupt only ends a sleep: QEMU holds input back until there is room for it.

#include <algorithm>
#include <array>

#include "deploy/firmware/boards/board.hpp"
#include "deploy/firmware/boards/runtime/memory_driver.hpp"
#include "deploy/firmware/boards/runtime/registers.hpp"
#include "deploy/firmware/boards/runtime/semihosting.hpp"

asm(".pushsection .start, \"ax\"; la sp, stack_top; tail on_reset; .popsection");
extern "C" void on_reset();

namespace starling::board {

namespace {

constexpr std::uint32_t uart_source = 10;
enum : std::uintptr_t {
  system_control = 0x00100000,
  mtimecmp = 0x02004000,
  mtime = 0x0200bff8,
  plic_uart_priority = 0x0c000000 + 4 * uart_source,
  plic_enable = 0x0c002000,
  plic_threshold = 0x0c200000,
  plic_claim = 0x0c200004,
  uart_data = 0x10000000,
  uart_interrupts = 0x10000001,
  uart_format = 0x10000003,
  uart_status = 0x10000005,
};
constexpr std::uint8_t data_ready = 1, transmitter_empty = 1U << 5U, format_8n1 = 3;
constexpr std::uint32_t mstatus_mie = 1U << 3U, mie_timer = 1U << 7U, mie_external = 1U << 11U;
constexpr std::uint64_t ticks_per_second = 10'000'000;

std::uint64_t watchdog_deadline = UINT64_MAX;

volatile std::uint8_t& uart(std::uintptr_t address) {
  return hardware.at<std::uint8_t>(address);
}

std::uint64_t now() {
  for (;;) {
    const std::uint64_t high = hardware.read(mtime + 4), low = hardware.read(mtime);
    if (high == hardware.read(mtime + 4)) return high << 32U | low;
  }
}

void set_timer(std::uint64_t deadline) {
  hardware.write(mtimecmp, UINT32_MAX);  // so that no intermediate value lies in the past
  hardware.write(mtimecmp + 4, static_cast<std::uint32_t>(deadline >> 32U));
  hardware.write(mtimecmp, static_cast<std::uint32_t>(deadline));
}

/// Waits for input, for at most a second. A pending interrupt ends WFI even while traps are off.
void wait_for_input() {
  asm volatile("csrc mstatus, %0" ::"r"(mstatus_mie) : "memory");
  set_timer(std::min(now() + ticks_per_second, watchdog_deadline));
  asm volatile("csrs mie, %0; wfi; csrc mie, %0" ::"r"(mie_external) : "memory");
  hardware.write(plic_claim, hardware.read(plic_claim));
  set_timer(watchdog_deadline);
  asm volatile("csrs mstatus, %0" ::"r"(mstatus_mie) : "memory");
}

/// A trap is either a fault or the watchdog.
[[gnu::aligned(4)]] void on_trap() {
  reset();
}

/// The processor does not read this table; it gives check_image.py the roots of the call graph.
[[gnu::section(".vectors"), gnu::used]] constexpr std::array vectors{on_reset, on_trap};

}  // namespace

void put(std::byte next) {
  while ((uart(uart_status) & transmitter_empty) == 0) {
  }
  uart(uart_data) = std::to_integer<std::uint8_t>(next);
}

std::optional<std::byte> take() {
  if ((uart(uart_status) & data_ready) != 0) return std::byte{uart(uart_data)};
  wait_for_input();
  return std::nullopt;
}

bool entropy(std::span<unsigned char> out) {
  return semihosting::read_entropy(out);
}

void feed_watchdog() {
  watchdog_deadline = now() + 60 * ticks_per_second;
  set_timer(watchdog_deadline);
}

void reset() {
  constexpr std::uint32_t reset_request = 0x7777;
  for (;;) hardware.write(system_control, reset_request);
}

extern "C" void on_reset() {
  asm volatile("csrw mtvec, %0" ::"r"(on_trap));
  initialize_ram();
  hardware.write(plic_uart_priority, 1);
  hardware.write(plic_enable, 1U << uart_source);
  hardware.write(plic_threshold, 0);
  uart(uart_format) = format_8n1;
  uart(uart_interrupts) = data_ready;
  set_timer(watchdog_deadline);
  asm volatile("csrw mie, %0; csrs mstatus, %1" ::"r"(mie_timer), "r"(mstatus_mie) : "memory");
  run();
}

}  // namespace starling::board

#pragma once

#include <array>

#include "deploy/firmware/boards/board.hpp"
#include "deploy/firmware/boards/runtime/memory_driver.hpp"
#include "deploy/firmware/boards/runtime/registers.hpp"

extern "C" {
extern const char vector_table[];  // from the linker script
void on_reset();
}

/// The system registers of Armv7-M.
namespace starling::board::cortex_m {

enum : std::uintptr_t {
  syst_csr = 0xe000e010,
  syst_rvr = 0xe000e014,
  nvic_iser = 0xe000e100,
  nvic_icer = 0xe000e180,
  vtor = 0xe000ed08,
  aircr = 0xe000ed0c,
  ccr = 0xe000ed14,
  cpacr = 0xe000ed88,
  iciallu = 0xe000ef50,
};

inline void synchronize() {
  asm volatile("dsb; isb" ::: "memory");
}

/// Prepares the FPU and RAM, and starts a tick that ends a sleep within a second from 16 MHz up.
inline void start() {
#ifdef __ARM_FP
  hardware.write(cpacr, 15U << 20U);  // full access to coprocessors 10 and 11
#endif
  hardware.write(vtor, reinterpret_cast<std::uintptr_t>(vector_table));
  synchronize();
  initialize_ram();
  hardware.write(syst_rvr, 16'000'000 - 1);
  hardware.write(syst_csr, 0b111);  // CLKSOURCE, TICKINT, ENABLE
}

/// Only the Cortex-M7 has this cache.
inline void enable_instruction_cache() {
  hardware.write(iciallu, 0);
  synchronize();
  set_bits(hardware, ccr, 1U << 17U);
  synchronize();
}

inline void enable_interrupt(unsigned number) {
  hardware.write(nvic_iser + 4 * (number / 32), 1U << (number % 32));
}

inline void disable_interrupt(unsigned number) {
  hardware.write(nvic_icer + 4 * (number / 32), 1U << (number % 32));
}

[[noreturn]] inline void request_reset() {
  for (;;) hardware.write(aircr, 0x05fa0004);  // VECTKEY, SYSRESETREQ
}

/// The vector table, after its stack pointer, of a board with one interrupt. Faults reset the
/// board.
template <unsigned Interrupt>
constexpr auto vectors_with(void (*handler)()) {
  constexpr unsigned tick = 14, first_interrupt = 15;
  std::array<void (*)(), first_interrupt + Interrupt + 1> table{};
  table.fill(reset);
  table.front() = on_reset;
  table[tick] = [] {};
  table.back() = handler;
  return table;
}

}  // namespace starling::board::cortex_m

#pragma once

#include "deploy/firmware/boards/runtime/registers.hpp"

/// The flash controller. It works on 32 bits at a time, which needs a supply of at least 2.7 V.
namespace starling::board::stm32f405::flash {

enum : std::uintptr_t {
  acr = 0x40023c00,
  keyr = 0x40023c04,
  sr = 0x40023c0c,
  cr = 0x40023c10,
};
enum : std::uint32_t {
  acr_latency = 7,
  acr_prften = 1U << 8U,
  acr_icen = 1U << 9U,
  acr_dcen = 1U << 10U,
  acr_dcrst = 1U << 12U,
  sr_errors = 0xf2,  ///< PGSERR, PGPERR, PGAERR, WRPERR and OPERR; writing 1 clears them.
  sr_bsy = 1U << 16U,
  cr_pg = 1,
  cr_ser = 1U << 1U,
  cr_snb_shift = 3,
  cr_psize_32 = 2U << 8U,
  cr_strt = 1U << 16U,
  cr_lock = 1U << 31U,
};
inline constexpr std::uint32_t erased_word = 0xffffffff;

struct sector {
  std::uint32_t number;
  std::uintptr_t begin, end;
};

/// Unlocks the controller, selects `mode`, calls `start`, waits, and locks the controller again.
bool run_operation(auto& bus, std::uint32_t mode, auto start) {
  if ((bus.read(cr) & cr_lock) != 0) {
    bus.write(keyr, 0x45670123);
    bus.write(keyr, 0xcdef89ab);
    if ((bus.read(cr) & cr_lock) != 0) return false;
  }
  const std::uint32_t access = bus.read(acr);
  bus.write(acr, access & ~acr_dcen);
  bus.write(sr, sr_errors);
  bus.write(cr, mode | cr_psize_32);
  bus.barrier();
  start();
  bus.barrier();
  // Instruction fetches stall while the flash is busy, so only the watchdog can limit this wait.
  while ((bus.read(sr) & sr_bsy) != 0) {
  }
  bus.write(cr, cr_lock);
  // The data cache may hold the old contents, and can be reset only while it is off.
  set_bits(bus, acr, acr_dcrst);
  bus.write(acr, access & ~acr_dcen);
  bus.write(acr, access);
  return (bus.read(sr) & sr_errors) == 0;
}

/// Returns whether the whole sector reads as erased afterwards.
[[nodiscard]] bool erase(auto& bus, const sector& target) {
  const std::uint32_t mode = cr_ser | target.number << cr_snb_shift;
  if (!run_operation(bus, mode, [&] { set_bits(bus, cr, cr_strt); })) return false;
  for (auto address = target.begin; address < target.end; address += 4) {
    if (bus.read(address) != erased_word) return false;
  }
  return true;
}

/// Programs an erased, aligned word, and returns whether it reads back as `value`.
[[nodiscard]] bool program(auto& bus, std::uintptr_t address, std::uint32_t value) {
  return run_operation(bus, cr_pg, [&] { bus.write(address, value); }) &&
         bus.read(address) == value;
}

}  // namespace starling::board::stm32f405::flash

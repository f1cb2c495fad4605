#pragma once

#include <optional>
#include <utility>

#include "deploy/firmware/boards/stm32f405/flash.hpp"

// Each boot appends a record to a flash sector: its count, then the complement. Interrupted
// programming or erasure leaves extra 1 bits, so a damaged record is never valid. When the sector
// is full, the other one is erased and takes over; the highest count is never erased.

namespace starling::board::stm32f405 {

inline constexpr std::uintptr_t boot_record_bytes = 8;
/// About what the two sectors endure. A higher count is data that another program left there.
inline constexpr std::uint32_t boots_max = 300'000'000;

struct boot_log {
  flash::sector sector;
  std::uint32_t highest;  ///< 0 if no record is valid.
  std::uintptr_t free;    ///< Everything from here to the sector's end is erased.
};

boot_log read_boot_log(auto& bus, const flash::sector& sector) {
  boot_log log{sector, 0, sector.begin};
  for (auto address = sector.begin; address < sector.end; address += boot_record_bytes) {
    const std::uint32_t count = bus.read(address), complement = bus.read(address + 4);
    if ((count & complement) != flash::erased_word) log.free = address + boot_record_bytes;
    if (count == ~complement && count > log.highest && count <= boots_max) log.highest = count;
  }
  return log;
}

/// Returns a number above all that it returned before, or none if the flash cannot be written.
std::optional<std::uint32_t> count_boot(auto& bus) {
  auto active = read_boot_log(bus, {9, 0x080a0000, 0x080c0000});
  auto spare = read_boot_log(bus, {10, 0x080c0000, 0x080e0000});
  if (spare.highest > active.highest) std::swap(active, spare);
  if (active.highest == boots_max) return std::nullopt;
  auto address = active.free;
  if (address == active.sector.end) {
    if (!flash::erase(bus, spare.sector)) return std::nullopt;
    address = spare.sector.begin;
  }
  const std::uint32_t count = active.highest + 1;
  if (!flash::program(bus, address, count) || !flash::program(bus, address + 4, ~count))
    return std::nullopt;
  return count;
}

}  // namespace starling::board::stm32f405

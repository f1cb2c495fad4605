#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <stdexcept>
#include <vector>

// Models of the STM32 registers that QEMU lacks. They share no constant with the drivers, and throw
// std::logic_error when a driver breaks a rule of the chip or uses an unknown address.

namespace starling::stm32_models {

using word = std::uint32_t;

inline void expect(bool holds, const char* rule) {
  if (!holds) throw std::logic_error(rule);
}

/// Registers without side effects.
struct register_file {
  std::map<std::uintptr_t, word> values;

  word read(std::uintptr_t address) const { return values.at(address); }
  void write(std::uintptr_t address, word value) { values.at(address) = value; }
  word field(std::uintptr_t address, unsigned first, unsigned width) const {
    return values.at(address) >> first & ((1U << width) - 1);
  }
  word apb_divider(std::uintptr_t address, unsigned first) const {
    const word code = field(address, first, 3);
    return code < 4 ? 1 : 2U << (code - 4);
  }
};

enum class clock_fault { none, pll, wait_states, clock_switch };

/// The F405's clock tree. The PLL locks at the third poll. Frequencies are in MHz.
struct f405_clocks : register_file {
  enum : std::uintptr_t { cr = 0x40023800, pll = cr + 4, cfgr = cr + 8, acr = 0x40023c00 };
  clock_fault fault;
  int polls = 0;

  explicit f405_clocks(clock_fault injected)
      : register_file{{{cr, 0x83}, {pll, 0x24003010}, {cfgr, 0}, {acr, 0}}}, fault(injected) {}

  double pll_input() const { return 16.0 / field(pll, 0, 6); }
  double vco() const { return pll_input() * field(pll, 6, 9); }
  double core() const { return field(cfgr, 2, 2) == 2 ? vco() / (2 + 2 * field(pll, 16, 2)) : 16; }
  double usart() const { return core() / apb_divider(cfgr, 13); }

  word read(std::uintptr_t address) {
    if (address == cr && field(cr, 24, 1) == 1 && fault != clock_fault::pll && ++polls == 3) {
      expect(field(pll, 22, 1) == 0, "the crystal is off");
      expect(pll_input() >= 1 && pll_input() <= 2 && vco() >= 192 && vco() <= 432, "PLL range");
      expect(vco() / field(pll, 24, 4) == 48, "the RNG needs 48 MHz");
      values[cr] |= 1U << 25U;
    }
    return values.at(address);
  }

  void write(std::uintptr_t address, word value) {
    if (address == acr && fault == clock_fault::wait_states) return;
    expect(address != pll || field(cr, 24, 1) == 0, "the PLL is configured while it is off");
    values.at(address) = value;
    if (address == cfgr && field(cfgr, 0, 2) != 0 && fault != clock_fault::clock_switch) {
      expect(field(cfgr, 0, 2) == 2 && field(cr, 25, 1) == 1, "the selected clock is ready");
      values[cfgr] |= 8U;
    }
    expect(field(cr, 0, 1) == 1 && field(pll, 28, 4) == 2, "HSION and reserved bits are kept");
    expect(field(cfgr, 4, 4) == 0, "the AHB divider is not modelled");
    expect(core() <= 30 * (1 + field(acr, 0, 3)), "one wait state per 30 MHz");
    expect(core() <= 168 && usart() <= 84 && core() / apb_divider(cfgr, 10) <= 42, "bus limits");
  }
};

/// The H743's supply and clock tree, likewise.
struct h743_clocks : register_file {
  enum : std::uintptr_t { cr = 0x58024400, cfgr = cr + 0x10, d1 = cr + 0x18, d2 = cr + 0x1c };
  enum : std::uintptr_t { d3 = cr + 0x20, source = cr + 0x28, pll = cr + 0x2c, divr = cr + 0x30 };
  enum : std::uintptr_t { csr1 = 0x58024804, cr3 = csr1 + 8, d3cr = csr1 + 20, acr = 0x52002000 };
  clock_fault fault;
  int polls = 0;

  explicit h743_clocks(clock_fault injected) : fault(injected) {
    values = {{cr, 5},           {cfgr, 0},
              {d1, 0},           {d2, 0},
              {d3, 0},           {source, 0x02020200},
              {pll, 0x01ff0000}, {divr, 0x01010280},
              {csr1, 0x4000},    {cr3, 6},
              {d3cr, 0x4000},    {acr, 0x37}};
  }

  double pll_input() const { return 64.0 / field(source, 4, 6); }
  double vco() const { return pll_input() * (1 + field(divr, 0, 9)); }
  double core() const { return field(cfgr, 3, 3) == 3 ? vco() / (1 + field(divr, 9, 7)) : 64; }
  double ahb() const { return field(d1, 3, 1) == 0 ? core() : core() / (2U << field(d1, 0, 3)); }
  double usart() const { return ahb() / apb_divider(d2, 4); }

  word read(std::uintptr_t address) {
    if (address == csr1 && field(cr3, 0, 3) == 2) values[csr1] |= 1U << 13U;
    if (address == d3cr && field(d3cr, 14, 2) == 3) values[d3cr] |= 1U << 13U;
    if (address == cr && field(cr, 24, 1) == 1 && fault != clock_fault::pll && ++polls == 3) {
      const double lowest = 1U << field(pll, 2, 2);
      expect(field(source, 0, 2) == 0 && field(pll, 16, 1) == 1, "HSI in, P out");
      expect(pll_input() >= lowest && pll_input() <= 2 * lowest, "PLL input range");
      expect(field(pll, 1, 1) == 0 && vco() >= 192 && vco() <= 836, "VCO range");
      values[cr] |= 1U << 25U;
    }
    return values.at(address);
  }

  void write(std::uintptr_t address, word value) {
    if (address == acr && fault == clock_fault::wait_states) return;
    expect(address != d3cr || field(csr1, 13, 1) == 1, "the supply is ready before it is scaled");
    expect(address < source || address > divr || field(cr, 24, 1) == 0,
           "the PLL is configured while it is off");
    values.at(address) = value;
    if (address == cfgr && field(cfgr, 0, 3) != 0 && fault != clock_fault::clock_switch) {
      expect(field(cfgr, 0, 3) == 3 && field(cr, 25, 1) == 1, "the selected clock is ready");
      values[cfgr] |= 3U << 3U;
    }
    const word divider =
        std::min({apb_divider(d1, 4), apb_divider(d2, 4), apb_divider(d2, 8), apb_divider(d3, 4)});
    expect(core() <= (field(d3cr, 13, 3) == 7 ? 400 : 200), "the voltage allows the frequency");
    expect(ahb() <= 200 && ahb() / divider <= 100, "bus limits");
    expect(ahb() <= 70 * (1 + field(acr, 0, 4)), "one wait state per 70 MHz");
  }
};

struct power_cut {};

/// The F405's flash controller with sectors 9 and 10; the others must not be touched. An operation
/// is busy for three polls.
struct f405_flash : register_file {
  enum : std::uintptr_t { acr = 0x40023c00, keyr = acr + 4, sr = acr + 12, cr = acr + 16 };
  static constexpr std::uintptr_t first_address = 0x080a0000;
  static constexpr std::size_t sector_words = 32 << 10;

  std::vector<word> cells = std::vector<word>(2 * sector_words, ~0U);
  bool write_protected = false;
  word stuck_bits = 0;      ///< These never change, and no error is flagged.
  int cut_at = -1;          ///< The power fails during the operation with this number,
  word changed_at_cut = 0;  ///< after only these bits of each word have changed.
  int operations = 0, erasures = 0;

  f405_flash() { power_on(); }
  void power_on() {
    values = {{acr, 0x705}, {sr, 0}, {cr, 0x80000000}};
    busy_polls_ = 0;
    first_key_seen_ = cache_stale_ = false;
  }
  bool locked() const { return field(cr, 31, 1) == 1; }
  static void barrier() {}

  word read(std::uintptr_t address) {
    if (address < acr) {
      expect(!cache_stale_ || field(acr, 10, 1) == 0, "the data cache is reset after a change");
      return cells.at((address - first_address) / 4);
    }
    if (address != sr || busy_polls_ == 0) return values.at(address);
    --busy_polls_;
    return 1U << 16U;
  }

  void write(std::uintptr_t address, word value) {
    expect(busy_polls_ == 0, "nothing is written while BSY is set");
    if (address == keyr) {
      expect(locked() && value == (first_key_seen_ ? 0xcdef89ab : 0x45670123), "key sequence");
      if (first_key_seen_) values[cr] &= 0x7fffffffU;
      first_key_seen_ = !first_key_seen_;
    } else if (address == sr) {
      values[sr] &= ~value;
    } else if (address == acr) {
      values[acr] = value;
      if (field(acr, 12, 1) == 1 && field(acr, 10, 1) == 0) cache_stale_ = false;
    } else if (address == cr) {
      expect(!locked(), "CR is unlocked before it is written");
      values[cr] = value;
      if (field(cr, 16, 1) == 0) return;
      expect(field(cr, 0, 3) == 2, "STRT needs SER alone");
      ++erasures;
      change((field(cr, 3, 4) - 9) * sector_words, sector_words, ~0U);
    } else {
      const std::size_t index = (address - first_address) / 4;
      expect(field(cr, 0, 3) == 1 && address % 4 == 0, "programming needs PG alone, and alignment");
      expect(cells.at(index) == ~0U, "only erased words are programmed");
      change(index, 1, value);
    }
  }

 private:
  void change(std::size_t first, std::size_t count, word value) {
    expect(field(cr, 8, 2) == 2, "PSIZE is 32 bits");
    if (write_protected) {
      values[sr] |= 1U << 4U;
      return;
    }
    const bool cut = operations++ == cut_at;
    const word mask = cut ? changed_at_cut : ~stuck_bits;
    for (std::size_t i = first; i < first + count; ++i)
      cells.at(i) = (cells.at(i) & ~mask) | (value & mask);
    if (cut) throw power_cut{};
    busy_polls_ = 3;
    cache_stale_ = true;
  }

  int busy_polls_ = 0;
  bool first_key_seen_ = false, cache_stale_ = false;
};

}  // namespace starling::stm32_models

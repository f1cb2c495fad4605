#pragma once

#include "deploy/firmware/boards/stm32/peripherals.hpp"

namespace starling::board::stm32h743 {

enum : std::uintptr_t {
  flash_acr = 0x52002000,
  rcc_cr = 0x58024400,
  rcc_cfgr = 0x58024410,
  rcc_d1cfgr = 0x58024418,
  rcc_d2cfgr = 0x5802441c,
  rcc_d3cfgr = 0x58024420,
  rcc_pllckselr = 0x58024428,
  rcc_pllcfgr = 0x5802442c,
  rcc_pll1divr = 0x58024430,
  rcc_ahb2enr = 0x580244dc,
  rcc_ahb4enr = 0x580244e0,
  rcc_apb1lenr = 0x580244e8,
  pwr_csr1 = 0x58024804,
  pwr_cr3 = 0x5802480c,
  pwr_d3cr = 0x58024818,
};

/// Selects the internal regulator and voltage scale 1.
bool raise_core_voltage(auto& bus) {
  constexpr std::uint32_t supply_fields = 7, ldoen = 2, vos_scale_1 = 3U << 14U, ready = 1U << 13U;
  write_field(bus, pwr_cr3, supply_fields, ldoen);
  if (!wait_for(bus, pwr_csr1, ready, ready)) return false;
  set_bits(bus, pwr_d3cr, vos_scale_1);
  return wait_for(bus, pwr_d3cr, ready, ready);
}

/// 64 MHz / M × N / P = 400 MHz, which every revision of the chip supports.
bool start_pll(auto& bus) {
  constexpr std::uint32_t m = 8, n = 100, p = 2;
  constexpr std::uint32_t input_4_to_8_mhz = 2U << 2U, divp1en = 1U << 16U;
  constexpr std::uint32_t pll1on = 1U << 24U, pll1rdy = 1U << 25U;
  bus.write(rcc_pllckselr, m << 4U);
  bus.write(rcc_pllcfgr, input_4_to_8_mhz | divp1en);
  write_field(bus, rcc_pll1divr, 0xffff, (n - 1) | (p - 1) << 9U);
  set_bits(bus, rcc_cr, pll1on);
  return wait_for(bus, rcc_cr, pll1rdy, pll1rdy);
}

/// Starts the 48 MHz oscillator of the random number generator.
bool start_generator_clock(auto& bus) {
  constexpr std::uint32_t hsi48on = 1U << 12U, hsi48rdy = 1U << 13U;
  set_bits(bus, rcc_cr, hsi48on);
  return wait_for(bus, rcc_cr, hsi48rdy, hsi48rdy);
}

/// Goes from the reset state to 400 MHz, or stays at 64 MHz if a step fails. In both cases the AHB
/// runs at half of that, and the four APBs at a quarter.
stm32::clock_rates start_clocks(auto& bus) {
  constexpr stm32::clock_rates without_pll{.core_hertz = 64'000'000, .usart_hertz = 16'000'000};
  constexpr std::uint32_t hpre_by_2 = 8, ppre_by_2 = 4;
  bus.write(rcc_d1cfgr, hpre_by_2 | ppre_by_2 << 4U);
  bus.write(rcc_d2cfgr, ppre_by_2 << 4U | ppre_by_2 << 8U);
  bus.write(rcc_d3cfgr, ppre_by_2 << 4U);
  if (!raise_core_voltage(bus) || !start_pll(bus)) return without_pll;

  constexpr std::uint32_t latency = 15, wait_states = 4;
  write_field(bus, flash_acr, latency, wait_states);
  if (!wait_for(bus, flash_acr, latency, wait_states)) return without_pll;

  constexpr std::uint32_t sw_pll = 3, sws = 7U << 3U, sws_pll = 3U << 3U;
  bus.write(rcc_cfgr, sw_pll);
  if (!wait_for(bus, rcc_cfgr, sws, sws_pll)) {
    bus.write(rcc_cfgr, 0);
    return without_pll;
  }
  return {.core_hertz = 400'000'000, .usart_hertz = 100'000'000};
}

}  // namespace starling::board::stm32h743

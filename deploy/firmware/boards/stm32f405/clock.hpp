#pragma once

#include "deploy/firmware/boards/stm32/peripherals.hpp"
#include "deploy/firmware/boards/stm32f405/flash.hpp"

namespace starling::board::stm32f405 {

enum : std::uintptr_t {
  rcc_cr = 0x40023800,
  rcc_pllcfgr = 0x40023804,
  rcc_cfgr = 0x40023808,
  rcc_ahb1enr = 0x40023830,
  rcc_ahb2enr = 0x40023834,
  rcc_apb2enr = 0x40023844,
};

/// Goes from the reset state to 168 MHz, or stays at 16 MHz if a step fails. The source is the
/// internal oscillator, because boards have different crystals.
stm32::clock_rates start_clocks(auto& bus) {
  constexpr stm32::clock_rates at_reset{.core_hertz = 16'000'000, .usart_hertz = 16'000'000};

  // 16 MHz / M × N = 336 MHz. The core gets half (PLLP = 0), and the RNG 1 / Q, or 48 MHz.
  constexpr std::uint32_t m = 8, n = 168, q = 7, pll_fields = 0x0f437fff;
  constexpr std::uint32_t pllon = 1U << 24U, pllrdy = 1U << 25U;
  write_field(bus, rcc_pllcfgr, pll_fields, m | n << 6U | q << 24U);
  set_bits(bus, rcc_cr, pllon);
  if (!wait_for(bus, rcc_cr, pllrdy, pllrdy)) return at_reset;

  // The wait states and bus dividers must be in effect before the clock rises.
  constexpr std::uint32_t wait_states = 5;
  bus.write(flash::acr, wait_states | flash::acr_prften | flash::acr_icen | flash::acr_dcen);
  if (!wait_for(bus, flash::acr, flash::acr_latency, wait_states)) return at_reset;
  constexpr std::uint32_t ppre1_by_4 = 5U << 10U, ppre2_by_2 = 4U << 13U;
  bus.write(rcc_cfgr, ppre1_by_4 | ppre2_by_2);

  constexpr std::uint32_t sw_pll = 2, sws = 3U << 2U, sws_pll = 2U << 2U;
  set_bits(bus, rcc_cfgr, sw_pll);
  if (!wait_for(bus, rcc_cfgr, sws, sws_pll)) {
    bus.write(rcc_cfgr, 0);
    return at_reset;
  }
  return {.core_hertz = 168'000'000, .usart_hertz = 84'000'000};
}

}  // namespace starling::board::stm32f405

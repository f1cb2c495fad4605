#pragma once

#include <optional>
#include <span>

#include "deploy/firmware/boards/runtime/registers.hpp"

namespace starling::board::stm32 {

struct clock_rates {
  std::uint32_t core_hertz;
  std::uint32_t usart_hertz;
};

/// Sets a bit in one of the RCC's enable registers.
void enable_clock(auto& bus, std::uintptr_t enable_register, std::uint32_t bit) {
  set_bits(bus, enable_register, bit);
  bus.read(enable_register);  // the peripheral needs two bus cycles before its first access
}

/// Connects a pin of the GPIO port at `port` to USART 1, 2 or 3, with a pull-up.
void connect_usart_pin(auto& bus, std::uintptr_t port, unsigned pin) {
  constexpr std::uintptr_t moder = 0, pupdr = 0x0c, afr = 0x20;
  constexpr std::uint32_t usart_function = 7, pull_up = 1, alternate_mode = 2;
  const unsigned nibble = 4 * (pin % 8), pair = 2 * pin;
  write_field(bus, port + afr + 4 * (pin / 8), 15U << nibble, usart_function << nibble);
  write_field(bus, port + pupdr, 3U << pair, pull_up << pair);
  write_field(bus, port + moder, 3U << pair, alternate_mode << pair);
}

/// The independent watchdog, with its longest timeout: 4,096 × 256 cycles of about 32 kHz, or 33 s.
struct watchdog {
  std::uintptr_t base;

  void start(auto& bus) const {
    bus.write(base + kr, start_key);
    bus.write(base + kr, unlock_key);
    bus.write(base + pr, divide_by_256);
    wait_for(bus, base + sr, pvu, 0);
  }
  void feed(auto& bus) const { bus.write(base + kr, reload_key); }

 private:
  static constexpr std::uintptr_t kr = 0, pr = 4, sr = 12;
  static constexpr std::uint32_t start_key = 0xcccc, unlock_key = 0x5555, reload_key = 0xaaaa;
  static constexpr std::uint32_t divide_by_256 = 6, pvu = 1;
};

/// The true random number generator.
struct random_generator {
  std::uintptr_t base;

  /// Returns false if the peripheral does not exist, as in QEMU.
  bool start(auto& bus) const {
    bus.write(base + cr, rngen);
    return (bus.read(base + cr) & rngen) != 0;
  }

  /// Returns false after a clock error, a seed error, a timeout or two equal words in a row. The
  /// first word is used only for that comparison.
  bool fill(auto& bus, std::span<unsigned char> out) const {
    auto previous = next_word(bus);
    for (unsigned char& byte : out) {
      const auto word = next_word(bus);
      if (!previous || !word || word == previous) return false;
      byte = static_cast<unsigned char>(*word);
      previous = word;
    }
    return true;
  }

 private:
  static constexpr std::uintptr_t cr = 0, sr = 4, dr = 8;
  static constexpr std::uint32_t rngen = 1U << 2U;
  static constexpr std::uint32_t drdy = 1, cecs = 1U << 1U, secs = 1U << 2U, seis = 1U << 6U;

  std::optional<std::uint32_t> next_word(auto& bus) const {
    if (!wait_for(bus, base + sr, drdy | cecs | secs | seis, drdy)) return std::nullopt;
    return bus.read(base + dr);
  }
};

}  // namespace starling::board::stm32

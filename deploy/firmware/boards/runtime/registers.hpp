#pragma once

#include <cstdint>

namespace starling::board {

/// The processor's address space. Drivers take a bus as an argument, so that tests can pass a model
/// of the chip instead.
struct memory_bus {
  static std::uint32_t read(std::uintptr_t address) { return at<std::uint32_t>(address); }
  static void write(std::uintptr_t address, std::uint32_t value) {
    at<std::uint32_t>(address) = value;
  }
  /// Waits until earlier writes have reached their device.
  static void barrier() { __atomic_thread_fence(__ATOMIC_SEQ_CST); }

  template <class Word>
  static volatile Word& at(std::uintptr_t address) {
    return *reinterpret_cast<volatile Word*>(address);  // NOLINT(performance-no-int-to-ptr)
  }
};
inline constexpr memory_bus hardware;

/// Replaces the bits of `mask` with `value`, and keeps all others.
void write_field(auto& bus, std::uintptr_t address, std::uint32_t mask, std::uint32_t value) {
  bus.write(address, (bus.read(address) & ~mask) | value);
}

void set_bits(auto& bus, std::uintptr_t address, std::uint32_t bits) {
  write_field(bus, address, bits, bits);
}

/// Polls until the bits of `mask` equal `value`; returns false if they never do. The default limit
/// lasts at least a millisecond at 400 MHz.
bool wait_for(auto& bus, std::uintptr_t address, std::uint32_t mask, std::uint32_t value,
              std::uint32_t polls_max = 200'000) {
  for (std::uint32_t poll = 0; poll < polls_max; ++poll) {
    if ((bus.read(address) & mask) == value) return true;
  }
  return false;
}

}  // namespace starling::board

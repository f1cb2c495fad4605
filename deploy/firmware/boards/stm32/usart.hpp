#pragma once

#include "deploy/firmware/boards/runtime/cortex_m.hpp"

namespace starling::board::stm32 {

/// The addresses of a USART's registers, and its interrupt number.
struct usart_layout {
  std::uintptr_t status, receive, transmit, brr, cr1;
  std::uint32_t cr1_ue;  ///< The enable bit, whose position differs between the families.
  unsigned interrupt;
};

/// A serial port at 115,200 baud, 8N1. Only the interrupt handler writes `written_`, and only the
/// main loop `taken_`.
template <usart_layout Layout>
class usart {
 public:
  static void start(std::uint32_t clock_hertz) {
    constexpr std::uint32_t baud = 115'200;
    hardware.write(Layout.brr, (clock_hertz + baud / 2) / baud);
    hardware.write(Layout.cr1, Layout.cr1_ue | rxneie | te | re);
    cortex_m::enable_interrupt(Layout.interrupt);
  }

  static void put(std::byte next) {
    while ((hardware.read(Layout.status) & txe) == 0) {
    }
    hardware.write(Layout.transmit, std::to_integer<std::uint32_t>(next));
  }

  /// Returns the next byte, or sleeps until an interrupt and returns none.
  static std::optional<std::byte> take() {
    if (taken_ != written_) {
      const std::byte next = buffer_[taken_ % buffer_.size()];
      taken_ = taken_ + 1;
      cortex_m::enable_interrupt(Layout.interrupt);
      return next;
    }
    asm volatile("cpsid i" ::: "memory");  // or a byte could arrive between the test and the sleep
    if (taken_ == written_) asm volatile("wfi");
    asm volatile("cpsie i" ::: "memory");
    return std::nullopt;
  }

  /// Reading the data register also clears an overrun; the CRC rejects the damaged frame.
  static void on_interrupt() {
    while ((hardware.read(Layout.status) & (rxne | ore)) != 0) {
      if (written_ - taken_ == buffer_.size()) {
        cortex_m::disable_interrupt(Layout.interrupt);  // until `take` makes room
        return;
      }
      buffer_[written_ % buffer_.size()] = static_cast<std::byte>(hardware.read(Layout.receive));
      written_ = written_ + 1;
    }
  }

 private:
  static constexpr std::uint32_t ore = 1U << 3U, rxne = 1U << 5U, txe = 1U << 7U;
  static constexpr std::uint32_t re = 1U << 2U, te = 1U << 3U, rxneie = 1U << 5U;

  static inline std::array<volatile std::byte, 512> buffer_;
  static inline volatile std::uint32_t written_ = 0;
  static inline volatile std::uint32_t taken_ = 0;
};

}  // namespace starling::board::stm32

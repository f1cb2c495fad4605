#pragma once

#include <array>
#include <cstdint>
#include <span>

/// Requests to an emulator or debugger. Without one, a request causes a fault.
namespace starling::board::semihosting {

inline int call(int operation, const std::array<std::uintptr_t, 3>& arguments) {
#ifdef __riscv
  register int result asm("a0") = operation;
  register const void* block asm("a1") = &arguments;
  // The three instructions must be uncompressed and within one page.
  asm volatile(
      ".balign 16; .option push; .option norvc;"
      "slli zero, zero, 31; ebreak; srai zero, zero, 7; .option pop"
      : "+r"(result)
      : "r"(block)
      : "memory");
#else
  register int result asm("r0") = operation;
  register const void* block asm("r1") = &arguments;
  asm volatile("bkpt 0xab" : "+r"(result) : "r"(block) : "memory");
#endif
  return result;
}

/// Fills `out` from the host's random number generator; returns false if that fails.
inline bool read_entropy(std::span<unsigned char> out) {
  constexpr int open = 1, close = 2, read = 6;
  static constexpr char source[] = "/dev/urandom";
  const int opened = call(open, {reinterpret_cast<std::uintptr_t>(source), 1, sizeof source - 1});
  if (opened < 0) return false;
  const auto file = static_cast<std::uintptr_t>(opened);
  const int unread = call(read, {file, reinterpret_cast<std::uintptr_t>(out.data()), out.size()});
  call(close, {file});
  return unread == 0;
}

}  // namespace starling::board::semihosting

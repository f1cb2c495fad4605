#pragma once

#include <cstddef>
#include <optional>
#include <span>

/// All that firmware needs of a board. A port defines these, and calls `run` after reset.
namespace starling::board {

/// The image's own.
[[noreturn]] void run();

/// Waits while the serial line is busy.
void put(std::byte next);
/// The next byte of the line. Where there is none it sleeps until something happens, a second at
/// most, and returns none.
std::optional<std::byte> take();
/// Bytes that nobody can guess, and others at each start. False: there are none.
[[nodiscard]] bool entropy(std::span<unsigned char> out);
/// From the first call on, the board resets when a minute passes without another; an STM32 after
/// half a minute.
void feed_watchdog();
[[noreturn]] void reset();

/// Where `starling enroll` has its output flashed.
const void* identity_page();
std::size_t static_ram_bytes();
/// What the deepest chain of calls needs.
std::size_t worst_stack_bytes();

}  // namespace starling::board

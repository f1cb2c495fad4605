#pragma once

namespace starling::board {

/// Copies .data from flash and clears .bss. No global variable may be used before.
void initialize_ram();

}  // namespace starling::board

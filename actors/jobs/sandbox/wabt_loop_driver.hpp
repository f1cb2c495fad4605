#pragma once

#include <optional>
#include <string>

#include <wabt/ir.h>

// A C compiler cannot vectorise a loop as wasm2c writes it: every iteration may run out of fuel,
// every access may trap, and every address may wrap around. For a counted loop, one check in
// advance rules all of that out, and what is left is a plain `for` loop over arrays.

namespace starling::actors {

/// Translates a metered loop if it is a counted loop over memory: one basic block that repeats
/// until a counter reaches a bound, has addresses that are linear in its counters, and has no
/// instruction that can trap except loads and stores.
///
/// The C expression is 0 after it has run the whole loop and paid for it. It is 1, and has changed
/// nothing, if the loop is short, would run out of fuel, or would leave the memory. It uses the
/// macros of compiled_task.c.
std::optional<std::string> counted_loop_in_c(const wabt::Func& function,
                                             const wabt::LoopExpr& loop);

}  // namespace starling::actors

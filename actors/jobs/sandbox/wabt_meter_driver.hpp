#pragma once

#include <wabt/ir.h>

namespace starling::actors {

/// Makes a function subtract the number of instructions that it executes from the i64 global
/// `fuel`. It traps if that is negative at its start or at the start of a loop iteration.
///
/// A basic block pays on entry, also for the later blocks that follow it on every path.
/// `block`, `loop`, `else` and `end` are free.
void meter_function(wabt::Func& function, wabt::Index fuel);

/// The body of a metered loop starts with this many instructions that pay and check.
inline constexpr int loop_meter_instructions = 8;
/// What these instructions subtract.
std::uint64_t loop_entry_cost(const wabt::LoopExpr& metered);

}  // namespace starling::actors

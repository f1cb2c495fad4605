#pragma once

#include <string>
#include <string_view>

#include <wabt/binary-reader.h>
#include <wabt/cast.h>
#include <wabt/error.h>
#include <wabt/ir.h>
#include <wabt/stream.h>

// Reads and writes modules with wabt. Functions throw a task_outcome with the status `invalid`.

namespace starling::actors {

[[noreturn]] void reject_module(const std::string& reason);
/// Rejects the module with wabt's first error if `result` is a failure.
void check_wabt(wabt::Result result, const wabt::Errors& errors);

/// The features that both engines have. Names are not read, so none reaches a compiler.
wabt::ReadBinaryOptions module_read_options();

/// Reads and validates a module in the binary or the text format. All its references are indices.
/// The rejection of a module that uses an unsupported feature names the feature.
std::unique_ptr<wabt::Module> read_module(std::string_view module);
/// Validates a module and returns it in the binary format.
std::string write_module(const wabt::Module& module);
std::string stream_text(wabt::MemoryStream& stream);

wabt::Var index_var(std::size_t index);
/// Appends a mutable global and returns its index.
wabt::Index add_global(wabt::Module& module, const wabt::Const& initial);

/// Calls `visit(list, position)` for each instruction, inner ones first. It may replace that one.
template <class Visit>
void for_each_instruction(wabt::ExprList& list, const Visit& visit) {
  for (auto next = list.begin(); next != list.end();) {
    const auto at = next++;
    if (auto* block = wabt::dyn_cast<wabt::BlockExpr>(&*at))
      for_each_instruction(block->block.exprs, visit);
    if (auto* loop = wabt::dyn_cast<wabt::LoopExpr>(&*at))
      for_each_instruction(loop->block.exprs, visit);
    if (auto* branch = wabt::dyn_cast<wabt::IfExpr>(&*at)) {
      for_each_instruction(branch->true_.exprs, visit);
      for_each_instruction(branch->false_, visit);
    }
    visit(list, at);
  }
}

}  // namespace starling::actors

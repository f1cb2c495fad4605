#include "actors/jobs/sandbox/wabt_translator_driver.hpp"

#include <type_traits>

#include <wabt/apply-names.h>
#include <wabt/c-writer.h>
#include <wabt/generate-names.h>

#include "actors/jobs/sandbox/wabt_loop_driver.hpp"
#include "actors/jobs/sandbox/wabt_module_driver.hpp"

namespace starling::actors {

namespace {

using namespace wabt;

/// Each costs the C compiler some milliseconds.
constexpr std::size_t counted_loops_max = 200;

/// Calls wabt's `WriteC`, which takes one source stream in 1.0.32 and a list of them in 1.0.36.
template <class Writer>
Result write_c(Writer write, const Module& module, Stream* header, Stream* source) {
  WriteCOptions options;
  options.module_name = "task";
  if constexpr (std::is_invocable_v<Writer, Stream*, Stream*, const char*, Module*,
                                    WriteCOptions>) {
    return write(source, header, "task.h", &module, options);
  } else {
    return write({source}, header, source, "task.h", "", &module, options);
  }
}

std::string loop_placeholder(std::size_t number) {
  return "counted_loop_" + std::to_string(number);
}

/// Puts each counted loop under an `if` whose condition is a new global. Returns the C expressions
/// that are to replace these globals.
std::vector<std::string> guard_counted_loops(Module& module) {
  std::vector<std::string> expressions;
  for (Func* function : module.funcs) {
    for_each_instruction(function->exprs, [&](ExprList& list, ExprList::iterator at) {
      const auto* loop = dyn_cast<LoopExpr>(&*at);
      if (loop == nullptr || expressions.size() == counted_loops_max) return;
      auto expression = counted_loop_in_c(*function, *loop);
      if (!expression) return;
      const Index global = add_global(module, Const::I32(1));
      module.globals[global]->name = '$' + loop_placeholder(expressions.size());
      module.global_bindings.emplace(module.globals[global]->name, Binding(global));
      expressions.push_back(*std::move(expression));
      auto guard = std::make_unique<IfExpr>();
      ExprList& guarded = guard->true_.exprs;
      list.insert(at, std::make_unique<GlobalGetExpr>(index_var(global)));
      list.insert(at, std::move(guard));
      guarded.push_back(list.extract(at));
    });
  }
  return expressions;
}

void replace_all(std::string& text, std::string_view from, std::string_view to) {
  for (auto at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
}

}  // namespace

std::string translated_to_c(const std::string& module) {
  const auto read = read_module(module);
  const auto loops = guard_counted_loops(*read);
  Errors errors;
  check_wabt(GenerateNames(read.get()), errors);
  check_wabt(ApplyNames(read.get()), errors);
  MemoryStream header, source;
  check_wabt(write_c(&WriteC, *read, &header, &source), errors);
  std::string text = stream_text(source);
  // compiled_task.c defines its own loads and stores.
  replace_all(text, "\nDEFINE_LOAD(", "\nTYPED_LOAD(");
  replace_all(text, "\nDEFINE_STORE(", "\nTYPED_STORE(");
  for (std::size_t i = 0; i < loops.size(); ++i)
    replace_all(text, "= instance->w2c_" + loop_placeholder(i) + ';', "= " + loops[i] + ';');
  return stream_text(header) + '\0' + text;
}

}  // namespace starling::actors

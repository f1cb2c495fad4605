#include "deploy/jobs/sandbox/sandbox_driver.hpp"

#include <cstring>
#include <fstream>

#include "deploy/assets/assets.hpp"
#include "deploy/jobs/sandbox/cell_driver.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy {

task_outcome sandbox::run(std::string_view input, const limits& within) {
  constexpr std::uint64_t worth_compiling = 10'000'000;  // interpreted in about the time of that
  const bool trial = may_compile_ && within.instructions > worth_compiling;
  auto outcome = attempt(
      input, {trial ? worth_compiling : within.instructions, within.time, within.meanwhile});
  const bool too_deep =
      outcome.status == task_status::trapped && outcome.output == "call stack exhausted";
  if ((trial && outcome.status == task_status::out_of_instructions) || (may_compile_ && too_deep)) {
    compile(within);
    outcome = attempt(input, within);
    if (compiled_ && outcome.status == task_status::failed) {  // as where /tmp may hold no code
      compiled_.reset();
      outcome = attempt(input, within);
    }
  }
  if (outcome.status != task_status::ok) {
    outcome.output.resize(std::min<std::size_t>(outcome.output.size(), 2000));
  } else if (form_.sums ? outcome.output.size() != 4
                        : outcome.output.size() > task_output_bytes_max) {
    return {task_status::invalid,
            "the output of a shard has at most 4 MiB, and that of a sum four bytes"};
  }
  return outcome;
}

task_outcome sandbox::attempt(std::string_view input, const limits& within) {
  if (!cell_ || (*cell_)->ended()) {
    std::vector<std::string> words{"env", "-i",
                                   "OPENBLAS_NUM_THREADS=1"};  // no secret of the worker's
    if (const char* libraries = std::getenv("LD_LIBRARY_PATH"))
      words.push_back(std::string("LD_LIBRARY_PATH=") + libraries);
    words.insert(words.end(), {actors::this_program(), std::string(cell_word), engine(),
                               std::to_string(form_.memory_mb), form_.sums ? "sum" : "bytes",
                               compiled_ ? (compiled_->path() / "task.so").string() : form_.entry});
    cell_ = std::make_unique<actors::bounded_child>(words);
    if (module_ && !compiled_) {
      auto read = ask(*module_, within);
      if (read.status != task_status::ok) return read;
      metered_ = std::move(read.output);
    }
  }
  return ask(input, within);
}

/// A cell stays only after it has succeeded.
task_outcome sandbox::ask(std::string_view input, const limits& within) {
  constexpr std::size_t answer_bytes_max = 256 << 20;
  auto held = std::move(cell_);
  auto& cell = *held;
  cell_head head{input.size(), within.instructions};
  cell->send({reinterpret_cast<const char*>(&head), sizeof head});
  cell->send(input);
  const bool in_time = cell.talk(transports::now() + within.time, [&] {
    within.meanwhile();
    if (cell.out.size() < sizeof head) return false;
    std::memcpy(&head, cell.out.data(), sizeof head);
    return head.bytes > answer_bytes_max || cell.out.size() >= sizeof head + head.bytes;
  });
  if (!in_time) return {task_status::out_of_time, "it needs more than `seconds`"};
  if (head.bytes > answer_bytes_max || cell.out.size() != sizeof head + head.bytes ||
      head.status >= task_status_names.size()) {
    return {task_status::trapped, "its process has crashed. " + cell.err};
  }
  task_outcome outcome{static_cast<task_status>(head.status), cell.out.substr(sizeof head),
                       head.instructions, head.peak_memory_bytes};
  cell.out.clear();
  if (outcome.status == task_status::ok) cell_ = std::move(held);
  return outcome;
}

void sandbox::compile(const limits& within) {
  // The options keep arithmetic and deep recursion as WebAssembly has them.
  constexpr const char* script =
      "cd \"$0\" && ulimit -v 4000000 && wasm2c task.wasm -n task -o task.c && "
      "sed -i -E 's/^DEFINE_(LOAD|STORE)/TYPED_\\1/' task.c && "
      "cc -O2 -DNDEBUG -shared -fPIC -fvisibility=hidden -ffp-contract=off "
      "-fsignaling-nans -fno-optimize-sibling-calls -fstack-clash-protection "
      "-I/usr/share/wabt/wasm2c engine.c -o task.so -lm";
  may_compile_ = false;
  const auto folder = compiled_.emplace().path();
  if (folder.empty()) return compiled_.reset();
  std::ofstream(folder / "task.wasm", std::ios::binary) << metered_;
  std::ofstream(folder / "engine.c") << asset("jobs/sandbox/compiled_task.c");
  actors::bounded_child compiler({"sh", "-c", script, folder});
  compiler.talk(transports::now() + std::chrono::minutes(2),
                [&] { return within.meanwhile(), false; });
  if (compiler->ended() != 0) compiled_.reset();
}

}  // namespace starling::deploy

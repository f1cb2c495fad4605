#include "actors/jobs/sandbox/sandbox_driver.hpp"

#include <cstring>
#include <fstream>

#include "actors/jobs/sandbox/cell_driver.hpp"
#include "actors/jobs/sandbox/task_sources.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::actors {

namespace {

/// Instructions that are interpreted in about the time that compiling takes.
constexpr std::uint64_t worth_compiling = 10'000'000;
/// Larger inputs take longer to run than to hand over.
constexpr std::size_t ahead_input_bytes_max = 4096;

void send_to_cell(bounded_child& cell, std::string_view input, std::uint64_t instructions) {
  const cell_head head{input.size(), instructions};
  cell->send({reinterpret_cast<const char*>(&head), sizeof head});
  cell->send(input);
}

/// The first line of a compiler's output that reports an error, or else its first line.
std::string first_compiler_error(const std::string& output) {
  const auto error = output.find("error");
  const auto start = error == std::string::npos ? 0 : output.rfind('\n', error) + 1;
  return output.substr(start, output.find('\n', start) - start);
}

}  // namespace

task_outcome sandbox::run(std::string_view input, const limits& within) {
  const bool trial = may_compile_ && within.instructions > worth_compiling;
  auto first = within;
  if (trial) first.instructions = worth_compiling;
  auto outcome = attempt(input, first);
  const bool too_deep =
      outcome.status == task_status::trapped && outcome.output == "call stack exhausted";
  if ((trial && outcome.status == task_status::out_of_instructions) || (may_compile_ && too_deep)) {
    may_compile_ = false;
    if (const auto reason = compile(within)) fall_back(*reason, within);
    outcome = attempt(input, within);
    if (compiled_ && outcome.status == task_status::failed) {  // as where /tmp may hold no code
      fall_back("the compiled code cannot be loaded: " + outcome.output, within);
      outcome = attempt(input, within);
    }
  }
  if (outcome.status != task_status::ok) {
    outcome.output.resize(std::min<std::size_t>(outcome.output.size(), 2000));
  } else if (form_.sums ? outcome.output.size() != 4
                        : outcome.output.size() > task_output_bytes_max) {
    return {task_status::invalid, "the shard's output exceeds 4 MiB, or four bytes for a sum"};
  }
  return outcome;
}

void sandbox::start_cell(const std::string& kind, const std::string& name) {
  std::vector<std::string> words{"env", "-i", "OPENBLAS_NUM_THREADS=1"};  // none of our secrets
  if (const char* libraries = std::getenv("LD_LIBRARY_PATH"))
    words.push_back(std::string("LD_LIBRARY_PATH=") + libraries);
  words.insert(words.end(), {this_program(), std::string(cell_word), kind,
                             std::to_string(form_.memory_mb), form_.sums ? "sum" : "bytes", name});
  cell_ = std::make_unique<bounded_child>(words);
  sent_ahead_.clear();
}

task_outcome sandbox::attempt(std::string_view input, const limits& within) {
  const bool is_ahead = !sent_ahead_.empty();
  const bool was_cancelled = is_ahead && (sent_ahead_.front().input != input ||
                                          sent_ahead_.front().instructions != within.instructions);
  if (!cell_ || was_cancelled || (*cell_)->ended()) {
    start_cell(engine(), compiled_ ? (compiled_->path() / "task.so").string() : form_.entry);
    if (module_ && !compiled_) {
      auto read = ask(*module_, within);
      if (read.status != task_status::ok) return read;
      metered_ = std::move(read.output);
    }
  }
  send_ahead(input, within);
  return ask(input, within);
}

/// Nobody times a run that is cancelled after this, so only those with few instructions are sent.
void sandbox::send_ahead(std::string_view input, const limits& within) {
  const auto send = [&](std::string_view next) {
    if (next.size() > ahead_input_bytes_max) return false;
    send_to_cell(*cell_, next, within.instructions);
    sent_ahead_.push_back({std::string(next), within.instructions});
    return true;
  };
  if (!module_ || within.instructions > worth_compiling) return;
  if (sent_ahead_.empty() && !send(input)) return;
  for (auto i = sent_ahead_.size() - 1; i < within.upcoming.size(); ++i) {
    if (!send(within.upcoming[i])) return;
  }
}

/// A cell stays only after it has succeeded.
task_outcome sandbox::ask(std::string_view input, const limits& within) {
  constexpr std::size_t answer_bytes_max = 256 << 20;
  auto held = std::move(cell_);
  auto& cell = *held;
  if (sent_ahead_.empty()) {
    send_to_cell(cell, input, within.instructions);
  } else {
    sent_ahead_.pop_front();
  }
  cell_head head{};
  const bool in_time = cell.talk(transports::now() + within.time, [&] {
    within.meanwhile();
    if (cell.out.size() < sizeof head) return false;
    std::memcpy(&head, cell.out.data(), sizeof head);
    return head.bytes > answer_bytes_max || cell.out.size() >= sizeof head + head.bytes;
  });
  if (!in_time) return {task_status::out_of_time, "it needs more than `seconds`"};
  const auto answer_bytes = sizeof head + head.bytes;
  const bool is_whole =
      sent_ahead_.empty() ? cell.out.size() == answer_bytes : cell.out.size() >= answer_bytes;
  if (head.bytes > answer_bytes_max || !is_whole || head.status >= task_status_names.size()) {
    return {task_status::trapped, "its process has crashed. " + cell.err};
  }
  task_outcome outcome{static_cast<task_status>(head.status),
                       cell.out.substr(sizeof head, head.bytes), head.instructions,
                       head.peak_memory_bytes};
  cell.out.erase(0, answer_bytes);
  if (outcome.status == task_status::ok) cell_ = std::move(held);
  return outcome;
}

std::optional<std::string> sandbox::compile(const limits& within) {
  constexpr std::chrono::minutes time_max{2};
  constexpr int command_not_found = 127;
  // ulimit fails if the limit is lower already. The options keep arithmetic and deep recursion
  // as WebAssembly has them.
  constexpr const char* script =
      "cd \"$0\" && { ulimit -v 4000000 2>/dev/null || :; } && "
      "cc -O2 -ftree-vectorize -DNDEBUG -w -shared -fPIC -fvisibility=hidden -ffp-contract=off "
      "-fsignaling-nans -fno-optimize-sibling-calls -fstack-clash-protection "
      "compiled_task.c -o task.so -lm";
  const auto deadline = transports::now() + time_max;
  const auto folder = compiled_.emplace().path();
  if (folder.empty()) return "no temporary folder can be created";
  // The module is untrusted, so wabt translates it in a cell and not in this process.
  start_cell("translator", "");
  const auto translated = ask(metered_, {0, time_max, within.meanwhile});
  cell_.reset();
  if (translated.status != task_status::ok)
    return "translating it to C failed: " + translated.output;
  const std::string_view text = translated.output;
  std::ofstream(folder / "task.h") << text.substr(0, text.find('\0'));
  std::ofstream(folder / "task.c") << text.substr(text.find('\0') + 1);
  for (const auto& file : task_sources()) std::ofstream(folder / file.name) << file.text;
  bounded_child compiler({"/bin/sh", "-c", script, folder});
  const bool in_time = compiler.talk(deadline, [&] {
    within.meanwhile();
    return false;
  });
  if (!in_time) return "cc takes more than two minutes";
  if (compiler->ended() == command_not_found) return "there is no C compiler (cc) on PATH";
  if (compiler->ended() != 0) return "cc failed: " + first_compiler_error(compiler.err);
  return std::nullopt;
}

void sandbox::fall_back(const std::string& reason, const limits& within) {
  compiled_.reset();
  within.warn("a task cannot be compiled and runs in the interpreter, which is much slower: " +
              reason);
}

}  // namespace starling::actors

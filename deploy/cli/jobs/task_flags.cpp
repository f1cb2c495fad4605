#include "deploy/cli/jobs/task_flags.hpp"

#include <iostream>
#include <utility>

#include "actors/jobs/format/integer_list.hpp"

namespace starling::deploy {

namespace {

std::vector<std::int32_t> whole_numbers_in(const std::string& file) {
  auto read = actors::read_integer_list(bytes_of_file(file));
  if (!read) {
    throw CLI::ValidationError(file + ':' + std::to_string(read.error().line), read.error().why);
  }
  if (!read->remark.empty()) std::cerr << file << ": " << read->remark << '\n';
  return std::move(read->items);
}

}  // namespace

void task_flags::add_to(CLI::App& command) {
  command.add_option("--wasm", wasm, "WebAssembly module, in binary or text format")
      ->type_name("FILE");
  command.add_option("--entry", what.entry, "Exported function to call. Default: `run`")
      ->type_name("NAME");
  command
      .add_option("--task", what.task,
                  "Native task registered in the workers' program, to run instead of a module")
      ->type_name("NAME");
  command
      .add_option("--dataset", dataset,
                  "Input file of integers, or `-` for stdin. The results of the shards are summed")
      ->type_name("FILE");
  command
      .add_option(
          "--input", input,
          "Input file of raw bytes, or `-` for stdin. The outputs of the shards are concatenated")
      ->excludes("--dataset")
      ->type_name("FILE");
  add_count(command, "--record-bytes", what.record_bytes,
            "Record size in bytes. `--input` is split only between records, and not at all with 0",
            0, 32 << 20);
  add_count(command, "--instructions", what.instructions, "Instruction limit per shard", 1,
            1'000'000'000'000'000'000);
  add_count(command, "--memory-mb", what.memory_mb, "Memory limit per shard, in MiB", 1, 2048);
  add_count(command, "--seconds", what.seconds,
            "Time limit per shard, in seconds. With 0, the limit is one minute for a task and one "
            "day for a command",
            0, 2'592'000);
}

job task_flags::read() const {
  auto made = what;
  if (!wasm.empty()) made.wasm = bytes_of_file(wasm);
  constexpr std::size_t input_mebibytes_max = 32;
  if (!input.empty()) made.input = bytes_of_file(input, input_mebibytes_max);
  if (!dataset.empty()) made.dataset(whole_numbers_in(dataset));
  if (!dataset.empty() && made.record_bytes != 0)
    std::cerr << "warning: --record-bytes has no effect with --dataset\n";
  const bool is_module = !wasm.empty() || !made.wasm_hash.empty();
  if (is_module && dataset.empty() && input.empty() && made.input_hash.empty())
    std::cerr << "without --dataset or --input, the task runs once, on an input of 0 bytes\n";
  return made;
}

}  // namespace starling::deploy

#include "deploy/cli/jobs/task_flags.hpp"

#include <iostream>
#include <utility>

#include "deploy/jobs/integer_list.hpp"

namespace starling::deploy {

namespace {

std::vector<std::int32_t> whole_numbers_in(const std::string& file) {
  auto read = read_integer_list(bytes_of_file(file));
  if (!read) {
    throw CLI::ValidationError(file + ':' + std::to_string(read.error().line), read.error().why);
  }
  if (!read->remark.empty()) std::cerr << file << ": " << read->remark << '\n';
  return std::move(read->items);
}

}  // namespace

void task_flags::add_to(CLI::App& command) {
  command.add_option("--wasm", wasm, "A WebAssembly module, binary or text")->type_name("FILE");
  command.add_option("--entry", what.entry, "Its function (default: run)")->type_name("NAME");
  command.add_option("--task", what.task, "Instead: a native task of the workers' program")
      ->type_name("NAME");
  command
      .add_option("--dataset", dataset,
                  "Whole numbers; what the shards return is added up. - is stdin")
      ->type_name("FILE");
  command.add_option("--input", input, "Instead: bytes; what the shards return is joined")
      ->excludes("--dataset")
      ->type_name("FILE");
  add_count(command, "--record-bytes", what.record_bytes, "Where those may be cut; 0: nowhere", 0,
            32 << 20);
  add_count(command, "--instructions", what.instructions, "Of each shard", 1,
            1'000'000'000'000'000'000);
  add_count(command, "--memory-mb", what.memory_mb, "Of each shard", 1, 2048);
  add_count(command, "--seconds", what.seconds,
            "Of each shard; 0: a minute, or for a command a day", 0, 2'592'000);
}

job task_flags::read() const {
  auto made = what;
  if (!wasm.empty()) made.wasm = bytes_of_file(wasm);
  constexpr std::size_t input_mebibytes_max = 32;
  if (!input.empty()) made.input = bytes_of_file(input, input_mebibytes_max);
  if (!dataset.empty()) made.dataset(whole_numbers_in(dataset));
  return made;
}

}  // namespace starling::deploy

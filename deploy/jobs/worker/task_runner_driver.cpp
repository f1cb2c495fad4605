#include "deploy/jobs/worker/task_runner_driver.hpp"

#include <utility>

#include "deploy/jobs/job_json.hpp"
#include "deploy/report/run_directory.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy {

actors::task_outcome task_runner::run(const job& what, std::string_view input) {
  engine = "command";
  if (!what.command.empty()) return run_command(what);
  const bool native = !what.task.empty();
  const actors::module_form form{native ? what.task : what.entry, what.sums,
                                 static_cast<std::uint32_t>(what.memory_mb)};
  const auto name =
      what.wasm_hash + (form.sums ? '+' : ' ') + std::to_string(form.memory_mb) + ' ' + form.entry;
  const auto known =
      std::ranges::find_if(sandboxes, [&](const auto& one) { return one.first == name; });
  if (known != sandboxes.end()) {
    sandboxes.splice(sandboxes.begin(), sandboxes, known);
  } else {
    sandboxes.emplace_front(
        std::piecewise_construct, std::tuple(name),
        std::tuple(native ? std::nullopt : std::optional(get(what.wasm_hash)), form, may_compile));
    if (sandboxes.size() > 4) sandboxes.pop_back();
  }
  const auto warn_once = [this](const std::string& text) {
    if (warn) std::exchange(warn, nullptr)(text);
  };
  try {
    auto outcome = sandboxes.front().second.run(
        input, {what.instructions, std::chrono::seconds(what.seconds), meanwhile, warn_once});
    engine = sandboxes.front().second.engine();
    return outcome;
  } catch (...) {
    sandboxes.pop_front();  // it may be half compiled
    throw;
  }
}

actors::task_outcome task_runner::run_command(const job& what) try {
  const actors::passing_folder folder;
  if (folder.path().empty())
    return {actors::task_status::failed, "the worker has no temporary folder"};
  const auto in = folder.path() / "in", out = folder.path() / "out";
  create_directory(in);
  create_directory(out);
  for (const auto& [name, hash] : what.files) {
    if (!is_inner_path(name))
      return {actors::task_status::invalid, name + " is no path inside a folder"};
    create_directories((in / name).parent_path());
    if (const auto written = write_whole(in / name, get(hash)); !written)
      return {actors::task_status::failed, written.error()};
    meanwhile();
  }
  std::vector<std::string> words{"env", "-C", in, actors::this_program()};
  words.insert(words.end(), what.command.begin(), what.command.end());
  if (what.command[0] != "evaluate") words.insert(words.end(), {"--report", out});
  actors::bounded_child command(words);
  command->end_input();
  const auto too_much = [&] { return meanwhile(), command.out.size() > http_body_bytes_max; };
  if (!command.talk(transports::now() + std::chrono::seconds(what.seconds), too_much))
    return {actors::task_status::out_of_time, "it needs more than `seconds`"};
  if (command->ended() != 0) return {actors::task_status::failed, command.err};
  web_json files{{"stdout.txt", put(command.out)}};
  for (const auto& file : std::filesystem::recursive_directory_iterator(out)) {
    if (!file.is_regular_file()) continue;
    const auto name = file.path().lexically_relative(out).string();
    if (file.file_size() > http_body_bytes_max)
      return {actors::task_status::failed, name + " has more than 51 MiB"};
    auto bytes = read_whole(file);
    if (!bytes) return {actors::task_status::failed, bytes.error()};
    files[name] = put(*std::move(bytes));
    meanwhile();
  }
  return {actors::task_status::ok, as_text(files)};
} catch (const std::filesystem::filesystem_error& e) {
  return {actors::task_status::failed, e.what()};
}

}  // namespace starling::deploy

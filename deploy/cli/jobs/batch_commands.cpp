#include <iostream>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/jobs/format/job_json.hpp"
#include "actors/jobs/worker/runtime/task_runner_driver.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/jobs/task_flags.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/fleet/schedulers/manifests.hpp"
#include "deploy/report/figures/figures.hpp"
#include "messages/types/text_bytes.hpp"

namespace starling::deploy {

namespace {

struct batch_arguments : task_flags {
  std::size_t shard = 0;
  std::size_t shards = 1;
  bool interprets = false;
  std::string scheduler;
  std::string image = "starling:" STARLING_VERSION;
};

int run_shard(const batch_arguments& a) {
  auto what = a.read();
  actors::complete(what);
  const auto each = actors::item_bytes(what, what.input.size());
  if (a.shard >= a.shards) return refuse("--shard: they count from 0 to --shards less one");
  if (each == 0 && a.shards > 1) return refuse("--shards: bytes are cut by --record-bytes");
  const auto border = [&](std::size_t shard) {
    return each == 0 ? shard * what.input.size()
                     : what.input.size() / each * shard / a.shards * each;
  };
  const auto input = what.input.substr(border(a.shard), border(a.shard + 1) - border(a.shard));
  what.input = std::string();
  outlive_readers();
  const auto shared = [](const std::string& text) {
    return messages::shared_bytes(messages::bytes_of(text));
  };
  const actors::shard_work work{
      std::make_shared<job>(what), shared(input), {{what.wasm_hash, shared(what.wasm)}}};
  // As in a swarm, no task is given a shard without items.
  actors::shard_outcome computed{{actors::task_status::ok, std::string(what.sums ? 4 : 0, '\0')}};
  if (each == 0 || !input.empty())
    computed = actors::task_runner(!a.interprets).run(work, {.warn = [](const std::string& text) {
                                                        log_line("warning: " + text);
                                                      }});
  const auto& outcome = computed.result;
  if (outcome.status != actors::task_status::ok)
    return refuse(actors::task_status_names[static_cast<std::size_t>(outcome.status)] +
                      (": " + printable(outcome.output)),
                  exit_failed);
  std::cerr << computed.engine << ": " << grouped(outcome.instructions) << " instructions, "
            << grouped(outcome.peak_memory_bytes) << " bytes\n";
  std::cout << (what.sums ? std::to_string(actors::sum_in(outcome.output)) + '\n' : outcome.output);
  return std::cout.flush() ? exit_success : exit_failed;
}

std::string batch_script(const batch_arguments& a) {
  if (a.wasm == "-" || a.dataset == "-" || a.input == "-")
    throw CLI::ValidationError("a script names files, not stdin");
  auto what = a.read();
  actors::complete(what);
  batch_task task{{"starling", "job", "run"}, a.shards, what.memory_mb, what.seconds};
  const auto add = [&](const std::string& flag, const std::string& value) {
    if (!value.empty()) task.command.push_back("--" + flag + '=' + value);
  };
  std::vector<archived_file> files;
  const bool slurm = a.scheduler == "slurm";
  for (const auto& [flag, path] :
       {std::pair("wasm", a.wasm), {"dataset", a.dataset}, {"input", a.input}}) {
    if (path.empty()) continue;
    add(flag, slurm ? std::filesystem::absolute(path).string() : flag);
    files.push_back({flag, bytes_of_file(path)});
  }
  add("entry", what.entry);
  add("task", what.task);
  for (const auto& [flag, n] : {std::pair("record-bytes", what.record_bytes),
                                {"instructions", what.instructions},
                                {"memory-mb", what.memory_mb},
                                {"seconds", what.seconds},
                                {"shards", a.shards}})
    add(flag, std::to_string(n));
  if (!slurm) return kubernetes_job(task, files, a.image);
  if (const auto warning = slurm_warning(task); !warning.empty()) log_line("warning: " + warning);
  return slurm_script(task);
}

}  // namespace

void add_batch_commands(CLI::App& jobs, int& status) {
  auto a = std::make_shared<batch_arguments>();
  auto* run = jobs.add_subcommand("run", "Run a task in the local sandbox, without a server");
  auto* script =
      jobs.add_subcommand("script", "Print a Slurm script or Kubernetes Job that runs a task");
  for (auto* command : {run, script}) {
    a->add_to(*command);
    add_count(*command, "--shards", a->shards, "Number of equal shards to split the input into", 1,
              100'000);
  }
  add_count(*run, "--shard", a->shard, "Index of the shard to run, starting at 0", 0, 99'999);
  run->add_flag("--interpret", a->interprets,
                "Always interpret the module instead of compiling it");
  run->callback([a, &status] { status = run_shard(*a); });
  script->add_option("--for", a->scheduler, "Scheduler to generate the script for")
      ->required()
      ->check(one_word_of({"slurm", "kubernetes"}))
      ->type_name("KIND");
  script->add_option("--image", a->image, "Container image for Kubernetes")
      ->capture_default_str()
      ->type_name("NAME");
  script->callback([a] { std::cout << batch_script(*a); });
}

}  // namespace starling::deploy

#include <iostream>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/audit/verification_driver.hpp"
#include "actors/jobs/format/job_json.hpp"
#include "actors/jobs/format/result_check.hpp"
#include "actors/jobs/sandbox/cell_driver.hpp"
#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/output_flags.hpp"
#include "deploy/cli/jobs/command_files.hpp"
#include "deploy/cli/jobs/job_list_command.hpp"
#include "deploy/cli/jobs/simulate_command.hpp"
#include "deploy/cli/jobs/task_flags.hpp"
#include "deploy/cli/jobs/worker_admission_commands.hpp"
#include "deploy/jobs/job_client_driver.hpp"
#include "deploy/library/earlier/earlier_run_driver.hpp"
#include "deploy/report/figures/figures.hpp"
#include "deploy/report/run_directory.hpp"
#include "deploy/server/api/stamps_driver.hpp"
#include "deploy/server/api/web_client_driver.hpp"
#include "deploy/server/api/web_json.hpp"

namespace starling::deploy {

namespace {

struct job_arguments : task_flags {
  job_server server;
  std::string subject;  ///< An id, a hash or a file.
  std::vector<std::string> files;
  std::string folder, name, key;
  bool wait = false;
  job_list_flags list;
};

/// What a command has written goes into a folder, and what it has printed is printed.
void fetch_files(job_client& client, const web_json& files, const std::filesystem::path& folder) {
  std::set<std::string> replaced;
  for (const auto& [name, hash] : files.items()) {
    if (!actors::is_inner_path(name))
      throw std::runtime_error("the worker names a file outside of its folder");
    replaced.insert(std::filesystem::path(name).begin()->string());
  }
  tell_kept("result", move_aside(folder, replaced));
  actors::remove_manifest(folder);
  for (const auto& [name, hash] : files.items()) {
    const auto bytes = client.get(hash);
    if (name == "stdout.txt") std::cout << bytes;
    create_directories((folder / name).parent_path());
    if (const auto written = write_whole(folder / name, bytes); !written)
      throw std::runtime_error(written.error());
  }
  // The worker's manifest does not list what the command has printed.
  if (const auto why = actors::extend_manifest(folder, actors::one_time_signer()); !why.empty())
    throw std::runtime_error(why);
  std::cerr << "its files are in " << folder.string() << '\n';
  if (files.contains("files-left-out.txt"))
    std::cerr << "warning: some files were too large to return; see files-left-out.txt there\n";
}

void print_result(job_arguments& a, job_client& client) {
  client.on_notice([](const std::string& text) { std::cerr << printable(text) << '\n'; });
  const auto state = client.result(a.subject);
  if (state.status == "cancelled") throw std::runtime_error("the job has been cancelled");
  if (state.status != "completed") {
    constexpr std::string_view unspecific = "failed: ";
    const auto cause =
        state.error.substr(state.error.starts_with(unspecific) ? unspecific.size() : 0);
    throw std::runtime_error("the job has failed: " + printable(cause));
  }
  const auto task = actors::job_from(parse_object(state.json).at("task"));
  if (!task.command.empty())
    return fetch_files(client, parse_object(state.output),
                       a.folder.empty() ? "runs/" + state.id : a.folder);
  std::cout << (task.sums ? std::to_string(state.total_sum) + '\n' : state.output);
}

/// Rejects or points out what has no effect on a command that runs on a worker.
void check_command(const job& what) {
  for (const auto& word : what.command) {
    if (what.command[0] != "evaluate" && (word == "--report" || word.starts_with("--report=")))
      throw CLI::ValidationError("--report", "put it before `--`, where it names a local folder");
  }
  const job defaults;
  if (what.memory_mb != defaults.memory_mb || what.instructions != defaults.instructions)
    std::cerr << "warning: --memory-mb and --instructions limit tasks, not commands\n";
  if (const auto variables = collect_overrides({})) {
    for (const auto& variable : *variables)
      std::cerr << "warning: " << variable.origin << " is not sent to the worker; use --set\n";
  }
}

void submit_job(job_arguments& a, job_client& client) {
  auto what = a.read();
  if (what.command.empty() && !a.files.empty())
    throw CLI::ValidationError("--file", "only a command after `--` has files");
  if (!what.command.empty()) check_command(what);
  for (const auto& file : files_to_upload(what.command, a.files))
    what.files[file] = client.put(bytes_of_file(file, content_mebibytes_max));
  a.subject = client.submit(what);
  (a.wait ? std::cerr << "job " : std::cout) << a.subject << '\n';
  if (a.wait) print_result(a, client);
}

void put_content(job_arguments& a, job_client& client) {
  const auto hash = client.put(bytes_of_file(a.subject, content_mebibytes_max));
  std::cout << hash << '\n';
  if (a.name.empty()) return;
  const auto pointer = signed_json(
      "pointer", {{"name", a.name}, {"hash", hash}, {"sequence", milliseconds_since_1970()}},
      identity_of(seeds_of_key(a.key)));
  std::cout << parse_object(client.line().ask({"POST", "/api/v1/pointers", {}, as_text(pointer)}))
                   .value("name", "")
            << '\n';
}

void add_submit_flags(CLI::App& command, job_arguments& a) {
  command
      .add_option("COMMAND", a.what.command,
                  "A `run`, `sweep` or `evaluate` command line to run instead of a task, given "
                  "after `--`. The files that it reads within the current directory are uploaded, "
                  "including those that its swarm file names")
      ->type_name("");
  a.add_to(command);
  command
      .add_option("--wasm-hash", a.what.wasm_hash,
                  "Hash of a module uploaded with `starling job put`")
      ->type_name("HASH");
  command
      .add_option("--input-hash", a.what.input_hash,
                  "Hash of an input uploaded with `starling job put`")
      ->type_name("HASH");
  command.add_option("--file", a.files, "Additional file or folder to upload for `COMMAND`")
      ->allow_extra_args(false)
      ->type_name("FILE");
  command
      .add_option("--needs", a.what.needs,
                  "Capability that a worker must declare with `--has` to receive this job")
      ->allow_extra_args(false)
      ->type_name("WORD");
  add_count(command, "--redundancy", a.what.redundancy, "Number of workers that compute each shard",
            1, 9);
  command.add_flag("--keep", a.what.keep, "Keep the finished job even after it has been fetched");
  command.add_flag("--wait", a.wait, "Wait for the job and print its result instead of its id");
}

}  // namespace

void add_job(CLI::App& program, int& status) {
  auto& jobs =
      *program.add_subcommand("job", "Submit jobs to a job server and fetch their results")
           ->require_subcommand(1);
  auto all = std::make_shared<job_arguments>();
  const auto add = [&](const char* name, const char* what,
                       void (*work)(job_arguments&, job_client&)) {
    auto* command = jobs.add_subcommand(name, what);
    command
        ->add_option("--server", all->server.url,
                     "URL of the job server started by `starling serve`")
        ->capture_default_str()
        ->type_name("URL");
    add_client_flags(*command, all->server);
    return command->callback([all, work] {
      job_client client(all->server);
      work(*all, client);
      if (!std::cout.flush()) throw std::runtime_error("stdout cannot be written");
    });
  };
  const auto about = [&](CLI::App* command, const char* name = "ID",
                         const char* what =
                             "Job id printed by `starling job submit`, or a unique prefix of it") {
    command->add_option(name, all->subject, what)->required()->type_name("");
    return command;
  };
  auto* submit = add("submit", "Submit a job and print its id", submit_job);
  add_submit_flags(*submit, *all);
  add_list_flags(*add("list", "List the latest jobs, with the reason for each wait and failure",
                      [](auto& a, auto& client) { print_job_list(client, a.list); }),
                 all->list);
  about(add("status", "Print the status and receipts of a job as JSON",
            [](auto& a, auto& client) { std::cout << client.status(a.subject).json; }));
  auto* result = about(
      add("result", "Wait for a job, verify its receipts and print its result", print_result));
  for (auto* command : {submit, result})
    command
        ->add_option("--report", all->folder,
                     "Folder for the output files of a job that runs a command. Default: `runs/ID`")
        ->type_name("DIR");
  about(add("cancel", "Cancel a job, or delete a finished job",
            [](auto& a, auto& client) { std::cout << client.cancel(a.subject).status << '\n'; }));
  auto* put = about(add("put", "Upload a file to the server and print its hash", put_content),
                    "FILE", "File to upload, at most 51 MiB");
  put->add_option("--key", all->key, "Private key file that signs the pointer created by `--name`")
      ->type_name("FILE");
  put->add_option("--name", all->name,
                  "Also create the signed pointer `PEER/NAME` to the file, where `PEER` is the "
                  "peer id of the key")
      ->needs("--key")
      ->type_name("NAME");
  about(add("get", "Download a stored file to stdout",
            [](auto& a, auto& client) { std::cout << client.get(a.subject); }),
        "HASH", "Hash of the file, or a pointer of the form `PEER/NAME`");
  add_worker_admission_commands(jobs);
  add_batch_commands(jobs, status);
  add_job_simulate(jobs);
}

void verify_job_result(const std::string& file, const std::string& trusted_signer) {
  const auto bytes = bytes_of_file(file);
  if (const auto first = bytes.find_first_not_of(" \t\r\n\xEF\xBB\xBF");
      first == bytes.npos || bytes[first] != '{') {
    throw std::runtime_error(file +
                             " is not a result (accepted: a folder that --report has written, "
                             "or the JSON of `starling job status`)");
  }
  const auto result = parse_object(bytes);
  const auto signer = actors::check_result(result);
  if (!trusted_signer.empty() && signer != trusted_signer)
    throw std::runtime_error("it is signed by " + signer);
  std::cout << printable(result.value("status", "")) << ", signed by " << signer << '\n';
  for (const auto& shard : result["breakdown"]) {
    for (const auto& document : shard["receipts"])
      std::cout << as_text(verified_json("receipt", document)) << '\n';
  }
}

void register_jobs(command_registry& into) {
  into.commands.add([](CLI::App& app, const auto& tasks, int& status) {
    add_serve(app, tasks, status);
    add_worker(app, tasks);
    add_job(app, status);
  });
  into.be_cell = actors::be_cell;
  into.verify_job_result = verify_job_result;
}

}  // namespace starling::deploy

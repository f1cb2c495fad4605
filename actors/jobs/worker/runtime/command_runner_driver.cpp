#include "actors/jobs/worker/runtime/command_runner_driver.hpp"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "actors/jobs/format/job_json.hpp"
#include "actors/system/bounded_child_driver.hpp"
#include "actors/system/task_folder_driver.hpp"
#include "messages/types/text_bytes.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::actors {

namespace {

/// What a server accepts as one item of content.
constexpr std::size_t command_file_bytes_max = 51 << 20;
/// A worker holds a command's files in memory until the server has them.
constexpr std::size_t command_files_bytes_max = std::size_t{1} << 30U;
/// Of the files that a command has changed in its working directory, beside its report.
constexpr std::size_t changed_files_max = 100;
constexpr std::size_t changed_bytes_max = 128 << 20;
/// What `bounded_child` keeps of standard error.
constexpr std::size_t command_error_bytes_max = 2000;

/// The job fails with this text.
struct command_failure : std::runtime_error {
  using runtime_error::runtime_error;
};

void replace_each(std::string& text, const std::string& from, const std::string& to) {
  for (auto at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
}

/// One run of a command, with its input files in `in` and its report in `out`.
class command_run {
 public:
  command_run(const std::filesystem::path& folder, const executor_hooks& hooks)
      : folder_(folder), in_(folder / "in"), out_(folder / "out"), hooks_(&hooks) {}

  shard_outcome run(const shard_work& work) {
    outcome_.engine = "command";
    try {
      write_inputs(work);
      outcome_.result = execute(*work.task);
    } catch (const command_failure& failure) {
      outcome_.result = {task_status::failed, relative(failure.what())};
    } catch (const std::filesystem::filesystem_error& failure) {
      outcome_.result = {task_status::failed, relative(failure.what())};
    }
    if (outcome_.result.status != task_status::ok) outcome_.files.clear();
    return std::move(outcome_);
  }

 private:
  /// Paths become what they are for the submitter: relative to the job's files or to its results.
  [[nodiscard]] std::string relative(std::string text) const {
    for (const auto& folder : {in_, out_, folder_}) {
      replace_each(text, folder.string() + '/', "");
      replace_each(text, folder.string(), ".");
    }
    return text;
  }

  void write_inputs(const shard_work& work) const {
    create_directory(in_);
    create_directory(out_);
    for (const auto& [name, hash] : work.task->files) {
      if (!is_inner_path(name)) throw command_failure(name + " is not a path inside a folder");
      create_directories((in_ / name).parent_path());
      std::ofstream file(in_ / name, std::ios::binary);
      const auto content = text_of(work.content.at(hash));
      if (!(file << content).flush()) {
        throw command_failure(
            name + " cannot be written on the worker: " + std::generic_category().message(errno));
      }
      // A job's files have no modes, and a swarm file may name one of them as a node's program.
      if (content.starts_with("#!") || content.starts_with("\177ELF")) {
        permissions(in_ / name, std::filesystem::perms::owner_exec,
                    std::filesystem::perm_options::add);
      }
      hooks_->check_cancelled();
    }
  }

  task_outcome execute(const job& task) {
    std::vector<std::string> words{"env", "-C", in_, this_program()};
    words.insert(words.end(), task.command.begin(), task.command.end());
    if (task.command[0] != "evaluate") words.insert(words.end(), {"--report", out_});
    bounded_child command(words);
    command->end_input();
    const auto printed_too_much = [&] {
      hooks_->check_cancelled();
      return command.out.size() > command_file_bytes_max;
    };
    if (!command.talk(transports::now() + std::chrono::seconds(task.seconds), printed_too_much))
      return {task_status::out_of_time, "it needs more than `seconds`"};
    if (printed_too_much()) throw command_failure("the command printed more than 51 MiB");
    if (const auto status = command->ended(); status != 0)
      throw command_failure(error_of(std::move(command.err), status.value_or(0)));
    add_file("stdout.txt", relative(std::move(command.out)));
    add_written_files();
    add_changed_files(task);
    return {task_status::ok, as_text(names_)};
  }

  static std::string error_of(std::string printed, int status) {
    if (printed.size() >= command_error_bytes_max)
      printed.erase(0, printed.find_first_of(" \n") + 1);  // it may begin in the middle of a path
    printed.erase(printed.find_last_not_of('\n') + 1);
    return printed.empty() ? "the command ended with status " + std::to_string(status) : printed;
  }

  void add_written_files() {
    std::size_t total = 0;
    for (const auto& file : std::filesystem::recursive_directory_iterator(out_)) {
      if (!file.is_regular_file()) continue;
      const auto name = file.path().lexically_relative(out_).string();
      const auto size = file.file_size();
      if (size > command_file_bytes_max) throw command_failure(name + " has more than 51 MiB");
      total += size;
      if (total > command_files_bytes_max)
        throw command_failure("the command wrote more than 1 GiB of files");
      add_file(name, read_file(file));
      hooks_->check_cancelled();
    }
  }

  /// What the command has created or changed in its working directory, such as a checkpoint.
  /// A job does not fail for these: a file beyond the limits is only named.
  void add_changed_files(const job& task) {
    std::size_t count = 0;
    std::size_t total = 0;
    std::string left_out;
    for (const auto& file : std::filesystem::recursive_directory_iterator(in_)) {
      if (file.is_symlink() || !file.is_regular_file()) continue;
      if (file.path().parent_path().filename() == "__pycache__") continue;
      const auto name = file.path().lexically_relative(in_).string();
      const bool is_small = file.file_size() <= command_file_bytes_max;
      const auto bytes = is_small ? read_file(file) : "";
      if (is_small && is_uploaded(task, name, bytes)) continue;
      if (is_small && count < changed_files_max && total + bytes.size() <= changed_bytes_max) {
        add_file("files/" + name, bytes);
        ++count;
        total += bytes.size();
      } else if (left_out.size() < command_file_bytes_max / 2) {
        left_out += name + '\n';
      }
      hooks_->check_cancelled();
    }
    if (!left_out.empty()) add_file("files-left-out.txt", left_out);
  }

  static bool is_uploaded(const job& task, const std::string& name, const std::string& bytes) {
    const auto hash = sha256(bytes);
    return std::ranges::any_of(task.files, [&](const auto& given) {
      return given.second == hash && std::filesystem::path(given.first).lexically_normal() == name;
    });
  }

  static std::string read_file(const std::filesystem::directory_entry& file) {
    std::string bytes(file.file_size(), '\0');
    std::ifstream in(file.path(), std::ios::binary);
    if (!in.read(bytes.data(), std::ssize(bytes)))
      throw command_failure(file.path().string() + " cannot be read on the worker");
    return bytes;
  }

  void add_file(const std::string& name, const std::string& bytes) {
    const auto hash = sha256(bytes);
    names_[name] = hash;
    outcome_.files.try_emplace(hash, messages::bytes_of(bytes));
  }

  std::filesystem::path folder_;
  std::filesystem::path in_;
  std::filesystem::path out_;
  const executor_hooks* hooks_;
  json_value names_;
  shard_outcome outcome_;
};

}  // namespace

shard_outcome run_command(const shard_work& work, const executor_hooks& hooks) {
  const task_folder folder;
  if (folder.path().empty())
    return {{task_status::failed, "the worker cannot create a temporary folder"}, "command"};
  // The command sees its working directory with links resolved.
  return command_run(canonical(folder.path()), hooks).run(work);
}

}  // namespace starling::actors

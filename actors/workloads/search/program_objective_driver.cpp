#include "actors/workloads/search/program_objective_driver.hpp"

#include <chrono>
#include <condition_variable>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <mutex>
#include <sstream>
#include <stdexcept>
#include <utility>

#include <unistd.h>

#include "actors/system/bounded_child_driver.hpp"
#include "actors/workloads/search/program_text.hpp"

namespace starling::actors {

namespace {

constexpr int first_signal_status = 128;

std::string program_ending_text(int status, std::string_view errors) {
  const auto* signal =
      status > first_signal_status ? ::sigdescr_np(status - first_signal_status) : nullptr;
  auto text = signal != nullptr ? std::string("the program was ended by a signal: ") + signal
                                : "the program has exited with status " + std::to_string(status);
  if (const auto line = last_line_of(errors); !line.empty()) text.append(": ").append(line);
  return text;
}

/// A scheduler signals all processes of a job at once, and that is no failure of this point.
void await_common_stop(int status, const std::stop_token& stop) {
  const int signal = status - first_signal_status;
  if (signal != SIGTERM && signal != SIGINT && signal != SIGHUP && signal != SIGUSR1 &&
      signal != SIGUSR2)
    return;
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any().wait_for(lock, stop, std::chrono::seconds(1), [] { return false; });
}

class program_box final : public optimizers::black_box {
 public:
  program_box(std::vector<std::string> command, std::vector<std::string> constraints)
      : command_(std::move(command)), constraints_(std::move(constraints)) {}

  [[nodiscard]] std::string_view name() const override { return "process"; }

  [[nodiscard]] optimizers::outputs call(const optimizers::trial& at) const override {
    constexpr std::size_t printed_max = std::size_t{1} << 18U;
    bounded_child program(command_for(command_, at));
    program->send(point_json(at));
    program.talk(messages::time_point::max(), [&] {
      program->flush();
      if (!program->has_unsent()) program->end_input();
      // The mark keeps the rest of a cut line from being read as a number.
      if (program.out.size() > 2 * printed_max)
        program.out.replace(0, program.out.size() - printed_max, "…");
      return at.stop.stop_requested();
    });
    if (at.stop.stop_requested()) throw std::runtime_error("the program was stopped");
    if (const int status = program->ended().value(); status != 0) {
      await_common_stop(status, at.stop);
      throw std::runtime_error(program_ending_text(status, program.err));
    }
    auto read = outputs_in(program.out, constraints_);
    if (!read) throw std::runtime_error(read.error());
    return *std::move(read);
  }

 private:
  std::vector<std::string> command_;
  std::vector<std::string> constraints_;
};

bool is_runnable_file(const std::filesystem::path& file) {
  std::error_code missing;
  return is_regular_file(file, missing) && ::access(file.c_str(), X_OK) == 0;
}

}  // namespace

std::shared_ptr<const optimizers::black_box> program_objective(
    std::vector<std::string> command, std::vector<std::string> constraints) {
  return std::make_shared<const program_box>(std::move(command), std::move(constraints));
}

std::string why_not_runnable(const std::string& program) {
  if (program.find('{') != program.npos) return {};
  if (program.find('/') != program.npos) {
    if (is_runnable_file(program)) return {};
    std::error_code missing;
    return std::filesystem::exists(program, missing)
               ? program + " is not executable\nhint: chmod +x it, or put its interpreter first"
               : program + " does not exist";
  }
  const char* const folders = std::getenv("PATH");  // NOLINT(concurrency-mt-unsafe)
  std::istringstream all(folders != nullptr ? folders : "/bin:/usr/bin");
  for (std::string folder; std::getline(all, folder, ':');) {
    if (is_runnable_file(std::filesystem::path(folder) / program)) return {};
  }
  return "there is no program '" + program + "' on the PATH or beside the swarm file" +
         (program.find(' ') == program.npos ? "" : "\nhint: give each word as an item of the list");
}

}  // namespace starling::actors

#pragma once

#include "deploy/server/federation/client/member_driver.hpp"
#include "deploy/server/federation/plan/site_file.hpp"

namespace starling::deploy::federation {

/// These name `policy.models` to code.
inline constexpr std::array model_variables{"STARLING_MODELS", "HF_HUB_CACHE", "TORCH_HOME"};

/// Where submitted code runs: under bubblewrap, with one data set. See docs/reference/isolation.md.
class sandbox {
 public:
  /// Asks the interpreter for its folders. Rejects a layout that would show the site's folder, its
  /// key for files, or another data set.
  sandbox(const fs::path& site, const site_file& file, const std::string& dataset);

  /// The words before a command that is to run in the folder `out` of this run. What it writes goes
  /// to the run's `scratch`, so that no other process has it in its working directory.
  [[nodiscard]] names command(const fs::path& run) const;
  [[nodiscard]] const std::string& interpreter() const { return interpreter_; }
  /// Rejects with the output of the command, or of bubblewrap, unless it succeeds inside.
  void try_command(const names& words) const;
  /// Also rejects a data set with a symbolic link that leads somewhere only outside.
  void try_data() const;
  /// Rejects if the interpreter finds fewer modules or GPUs inside. Returns how many there are.
  [[nodiscard]] std::string compare_environment() const;

 private:
  [[nodiscard]] std::string output_inside(const names& words) const;
  [[nodiscard]] names with_mounts(const names& mounts) const;

  names start_;
  std::string interpreter_;
  std::size_t processes_;
  fs::path data_;  ///< Empty: code does not see it.
};

/// Returns once no process of the run's sandboxes is left.
void end_sandboxes(const fs::path& run);

}  // namespace starling::deploy::federation

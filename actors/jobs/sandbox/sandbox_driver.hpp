#pragma once

#include <deque>
#include <vector>

#include "actors/jobs/sandbox/task_run.hpp"
#include "actors/system/bounded_child_driver.hpp"
#include "actors/system/task_folder_driver.hpp"

namespace starling::actors {

/// Runs one task on one input after another, in a cell. A module is interpreted until an input
/// takes long; then it is compiled, if there is a C compiler, and that input begins again.
/// For a process whose `main` is `starling::program`.
class sandbox {
 public:
  struct limits {
    std::uint64_t instructions;
    std::chrono::seconds time;
    std::function<void()> meanwhile = [] {};  ///< Called often; may throw to give up.
    /// Receives a warning with the reason if the module cannot be compiled.
    std::function<void(const std::string&)> warn = [](const std::string&) {};
    /// Inputs that will probably follow with the same limits. A cell that has them already need not
    /// wait for this process between short runs.
    std::vector<std::string_view> upcoming{};
  };
  /// No `module`: the native task whose name is `form.entry`.
  sandbox(std::optional<std::string> module, module_form form, bool may_compile)
      : module_(std::move(module)), form_(std::move(form)), may_compile_(may_compile && module_) {}

  task_outcome run(std::string_view input, const limits& within);
  /// "interpreter", "compiled" or "native".
  [[nodiscard]] const char* engine() const {
    return !module_ ? "native" : compiled_ ? "compiled" : "interpreter";
  }

 private:
  struct request {
    std::string input;
    std::uint64_t instructions = 0;
  };

  task_outcome attempt(std::string_view input, const limits& within);
  void start_cell(const std::string& kind, const std::string& name);
  void send_ahead(std::string_view input, const limits& within);
  task_outcome ask(std::string_view input, const limits& within);
  /// Returns why it failed, if it did.
  std::optional<std::string> compile(const limits& within);
  void fall_back(const std::string& reason, const limits& within);

  std::optional<std::string> module_;
  module_form form_;
  bool may_compile_;
  std::string metered_;
  std::optional<task_folder> compiled_;
  std::unique_ptr<bounded_child> cell_;
  std::deque<request> sent_ahead_;  ///< To `cell_`, whose answers to them have not been taken.
};

}  // namespace starling::actors

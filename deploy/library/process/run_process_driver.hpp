#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "actors/system/child_driver.hpp"
#include "deploy/library/process/event_lines.hpp"

namespace starling::deploy {

/// A run in a process of its own, which writes events to descriptor 3.
class run_process {
 public:
  struct output {
    std::vector<run_event> events;
    std::string log;  ///< Its stdout and stderr.
  };

  /// Throws: std::runtime_error if the program cannot be started.
  run_process(const std::vector<std::string>& words, actors::child::lifetime bound);

  /// Returns when one of them has written something or has ended, and at the latest after
  /// `longest`.
  static void wait_for_any(std::span<run_process* const> all, std::chrono::milliseconds longest);

  /// Does not block.
  output read();
  /// Set by `read` once the process has ended, and all that it wrote has been returned.
  [[nodiscard]] std::optional<int> status() const { return status_; }
  /// Needs a status. Of a process that wrote no such event, it says only what the status does.
  [[nodiscard]] run_event ending() const;

  actors::child* operator->() { return process_.get(); }

 private:
  std::unique_ptr<actors::child> process_;
  event_reader reader_;
  std::optional<run_event> ended_;
  std::optional<int> status_;
};

}  // namespace starling::deploy

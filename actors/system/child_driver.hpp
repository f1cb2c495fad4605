#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <sys/types.h>

#include "actors/system/descriptor_driver.hpp"
#include "messages/types/result.hpp"

namespace starling::actors {

/// Another program, in a process group of its own: Ctrl-C is for this one alone. When this is
/// destroyed, its stdin ends, it is asked to end, and waited for.
///
/// Not thread-safe. Nothing here blocks but the destructor.
class child {
 public:
  enum class lifetime {
    independent,
    /// The kernel kills the child when the thread that started it ends, even if the rest of this
    /// process keeps running. Start it from a thread that outlives it.
    starting_thread
  };

  /// What `read_out` reads. With `descriptor_3`, the child's stdout goes to `read_err`.
  enum class output { standard, descriptor_3 };

  /// Errors: one sentence: there is no such program, or no process to be had.
  static messages::result<std::unique_ptr<child>, std::string> start(
      const std::vector<std::string>& words, lifetime bound = lifetime::independent,
      output read = output::standard);
  child(const child&) = delete;
  child& operator=(const child&) = delete;
  ~child();

  /// What it is to read; goes out as it takes it.
  void send(std::string_view text) { unsent_ += text; }
  void flush();
  void end_input() { in_.close(); }
  /// SIGTERM, if it still runs.
  void ask_to_end();
  /// SIGKILL, also for what it has started.
  void kill_group();
  [[nodiscard]] bool has_unsent() const { return in_.open() && sent_ < unsent_.size(); }
  /// What it has said by now; closes the stream at its end.
  std::string read_out() { return read_from(out_); }
  std::string read_err() { return read_from(err_); }

  [[nodiscard]] int in() const { return in_.number(); }
  [[nodiscard]] int out() const { return out_.number(); }
  [[nodiscard]] int err() const { return err_.number(); }
  /// Its exit status, 128 + the signal that ended it, or nothing while it runs.
  std::optional<int> ended();

 private:
  child() = default;
  static std::string read_from(descriptor& from);

  pid_t process_ = -1;
  descriptor in_;
  descriptor out_;
  descriptor err_;
  std::string unsent_;
  std::size_t sent_ = 0;  ///< Of it, from the front.
  std::optional<int> status_;
};

}  // namespace starling::actors

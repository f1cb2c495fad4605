#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <optional>

#include "actors/core/plan/swarm_options.hpp"
#include "actors/workloads/process/process_link_driver.hpp"
#include "messages/types/attributed_error.hpp"
#include "optimizers/privacy/training/private_steps.hpp"

namespace starling::actors {

using script_failure = attributed_error<std::runtime_error>;

/// A failure that a new process may not have: the script has died, or raised an exception.
struct script_crash : script_failure {
  script_crash(const script_failure& why, std::string in_short)
      : script_failure(why), summary(std::move(in_short)) {}
  std::string summary;  ///< One line, without the traceback.
};

/// Opens a socket that a script can reach, and returns its address: a file in a site's sandbox, or
/// else a fresh abstract name, which leaves nothing behind.
std::string listen_for_script(descriptor& listener);

/// What the scripts of one run share.
class script_group {
 public:
  std::function<void(const std::string&)> on_warning;
  std::atomic<const std::atomic<bool>*> interrupt = nullptr;  ///< Null: nothing interrupts.

  /// Only the first counts. The calls of all scripts then give up.
  void fail(const script_failure& why);
  /// Warns with `text` if another script has claimed `key` before.
  void claim(const std::string& script, const std::string& key, const std::string& text);
  void cancel() { cancelled_ = true; }
  [[nodiscard]] bool is_cancelled() const;
  [[nodiscard]] std::optional<script_failure> failure() const;

 private:
  std::atomic<bool> cancelled_ = false;
  mutable std::mutex mutex_;
  std::optional<script_failure> failure_;
  std::map<std::string, std::string> claims_;
};

/// One process of a node's script, from its start to its end; see docs/protocols/scripts.md. No
/// process of it outlives this.
///
/// Calls throw `script_failure` with the script's traceback, and again in each later call; or
/// `no_answer` where the group is cancelled. Thread safety: calls take turns.
class script_process {
 public:
  struct answer {
    nlohmann::json said;
    messages::tensor parameters;
    std::string bytes;
  };

  /// Starts it and returns at once. `place` is what the script knows of its node and its run.
  script_process(const script_options& how, nlohmann::json place, std::size_t threads,
                 std::shared_ptr<script_group> group);
  ~script_process();

  /// `steps` serves the private steps that the script takes before it answers.
  answer ask(const nlohmann::json& question, std::span<const std::byte> payload = {},
             optimizers::private_steps* steps = nullptr);
  /// As `ask`, but a `script_crash` does not end the run.
  answer try_to_ask(const nlohmann::json& question, std::span<const std::byte> payload = {},
                    optimizers::private_steps* steps = nullptr);
  /// Sends the question of the next `ask` already, so that several scripts can work on theirs.
  void ask_ahead(const nlohmann::json& question, std::span<const std::byte> payload);
  /// Of its ranks, without their child processes.
  [[nodiscard]] std::uint64_t peak_bytes() const;
  /// Ends the run with this crash.
  [[noreturn]] void give_up(const script_crash& crash);
  /// Ends all its processes, and waits for them.
  void kill();
  /// After the answer to "end": lets the interpreter exit by itself.
  void await_exit();
  /// Ends the run, as the script's own failure does.
  [[noreturn]] void refuse(const std::string& expected);

 private:
  /// Without `steps`, it does not wait for the answer.
  answer converse(const nlohmann::json& question, std::span<const std::byte> payload,
                  std::optional<optimizers::private_steps*> steps);
  answer await_answer(optimizers::private_steps* steps);
  void serve_private_step(const answer& request, optimizers::private_steps& steps);
  [[noreturn]] void throw_failure(const no_answer& silence);
  /// Throws `no_answer` if the failure that has just happened is due to a stop of the run.
  void rule_out_stop();
  [[noreturn]] void fail(const script_failure& why);

  std::string name_;
  std::string python_;
  std::shared_ptr<script_group> group_;
  descriptor listener_;
  std::optional<process_link> link_;
  std::size_t ranks_;
  std::atomic<pid_t> first_rank_ = 0;  ///< 0: it has not connected.
  bool has_asked_ahead_ = false;
  bool is_killed_ = false;
  std::mutex mutex_;
  std::optional<script_failure> failure_;
};

}  // namespace starling::actors

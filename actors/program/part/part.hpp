#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "actors/program/part/part_message.hpp"
#include "messages/types/run_cause.hpp"
#include "messages/types/time.hpp"
#include "optimizers/programs/analysis/disclosure.hpp"

namespace starling::programs {

/// Why a running part has stopped.
struct part_failure {
  enum class reason : std::uint8_t {
    policy,      ///< The cell rule or the budget would be breached.
    limit,       ///< It needs more memory, work or time than the policy allows.
    deadline,    ///< A value did not arrive in time.
    computation  ///< An operator or a component has failed.
  };
  reason kind = reason::computation;
  std::string message{};         ///< May depend on rows: show it at the site only.
  std::string public_message{};  ///< Depends only on the program, the policy and the roster.
  attribution why{kind == reason::policy || kind == reason::limit ? run_cause::program_rejected
                                                                  : run_cause::program_stopped};
};

/// What the owner of a part must do after a poll.
struct part_effects {
  std::vector<part_message> messages{};   ///< To deliver in order. Empty after a failure.
  std::vector<named_value> emitted{};     ///< From `emit`, for the application at this peer.
  std::size_t nodes = 0;                  ///< How many nodes ran.
  bool more = false;                      ///< Work is ready: poll again without waiting.
  bool finished = false;                  ///< `outputs` is complete. It stays set.
  std::optional<part_failure> failure{};  ///< It stays set.
};

struct part_counters {
  std::uint64_t nodes = 0;
  std::uint64_t messages_sent = 0;
  std::uint64_t numbers_sent = 0;     ///< A broadcast counts once, as in the disclosure.
  std::uint64_t values_rejected = 0;  ///< Of an unknown exchange, sender or name, or a wrong type.
  std::uint64_t values_unused = 0;    ///< Duplicate or late.
};

/// What a data slot has read.
struct table_summary {
  std::size_t rows = 0;
  std::size_t dropped = 0;  ///< Rows that were left out because a cell is missing.
  std::vector<std::string> remarks{};
  std::vector<std::uint64_t> excluded_lines{};  ///< By the filter.
  /// The dropped rows, by the first column that each lacks.
  std::map<std::string, std::vector<std::uint64_t>> incomplete_lines{};
  attributions causes{};    ///< Of `remarks`.
  bool is_private = false;  ///< It is read only with noise, so not even `rows` may leave.
};

/// Gives the next value of an `event`, or none if there is none yet. It must not block a swarm.
using event_source = std::function<std::optional<tensor>(
    const std::string& place, const std::string& name, const tensor_type& type)>;

struct part_state;

/// The parts of a program that one peer runs; `install` makes it. It uses no socket, thread or
/// clock. Messages may arrive more than once and in any order, but a withdrawal must not come
/// after the run's last message. Not thread-safe.
class part {
 public:
  static constexpr std::size_t poll_nodes_max = 1'000;

  explicit part(std::unique_ptr<part_state> state);
  part(part&&) noexcept;
  part& operator=(part&&) noexcept;
  ~part();

  /// Stores a message for the next poll, and returns how many of its values were rejected. The
  /// caller has authenticated `message.from`.
  std::size_t receive(part_message message);
  /// Gives the next `event` of this name its value. False if the program has no such event, the
  /// type differs, or 1,024 values are waiting already.
  [[nodiscard]] bool post(const std::string& event, tensor value);
  /// The names and types of the events for which it waits.
  [[nodiscard]] std::map<std::string, tensor_type> awaited_events() const;
  /// Posts what the source has of these, and returns whether it had any.
  /// Throws: std::invalid_argument for a value of another type.
  bool post_from(const event_source& source, const std::string& place);

  /// Runs the nodes whose inputs are ready, at most `poll_nodes_max`.
  [[nodiscard]] part_effects poll(messages::time_point now);
  /// When to poll even if nothing arrives. None before the first poll and after the end.
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;

  /// The values of `graph::output` at this peer's places.
  [[nodiscard]] const std::map<std::string, tensor>& outputs() const;
  /// What can leave each of this peer's places, as derived here.
  [[nodiscard]] std::map<std::string, disclosure> disclosures() const;
  /// The most numbers that this peer can send, apart from the messages of protocols.
  [[nodiscard]] double numbers_max() const;
  [[nodiscard]] const std::map<std::string, table_summary>& tables() const;  ///< By slot.
  [[nodiscard]] const part_counters& counters() const;
  /// Set from the start if the site's data breach the cell rule.
  [[nodiscard]] const std::optional<part_failure>& failure() const;
  /// For the site's owner: the analyses from which it has withdrawn, and why.
  [[nodiscard]] const std::vector<std::string>& withdrawals() const;
  /// As in `install_settings`.
  [[nodiscard]] std::size_t total_cell() const;
  /// The totals of `count`, by name.
  [[nodiscard]] const std::map<std::string, std::int64_t>& counts() const;

  /// Returns the whole state between two polls; none if a component cannot save itself or the part
  /// has failed. It holds values per row, so it is as sensitive as the site's table.
  [[nodiscard]] std::optional<std::vector<std::byte>> snapshot();
  /// Continues from a snapshot, on a part that was installed in the same way and not yet polled.
  /// Timers resume at the next poll. Returns why the snapshot is rejected; the part has then
  /// failed.
  [[nodiscard]] std::optional<std::string> restore(std::span<const std::byte> snapshot);

 private:
  std::unique_ptr<part_state> state_;
};

}  // namespace starling::programs

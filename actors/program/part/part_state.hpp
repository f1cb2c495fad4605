#pragma once

// The inside of a part, which part.cpp, install.cpp and the part_*.cpp files share.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "actors/program/control/control_node.hpp"
#include "actors/program/part/part.hpp"
#include "actors/program/part/part_plan.hpp"
#include "actors/program/part/site_policy.hpp"
#include "actors/program/roles/roles.hpp"

namespace starling::programs {

/// Ends a poll. `public_message` empty: the text may leave the site.
struct part_stopped : std::runtime_error {
  part_stopped(part_failure::reason why, const std::string& text, std::string public_text = {},
               bool of_small_cell = false)
      : std::runtime_error(text),
        kind(why),
        public_message(std::move(public_text)),
        is_small_cell(of_small_cell) {}

  part_failure::reason kind;
  std::string public_message;
  bool is_small_cell;
};

struct part_state {
  using shared_tensor = std::shared_ptr<const tensor>;
  /// By sender * bundle_values_max + the value's position in the message.
  using arrivals = std::map<std::uint64_t, tensor>;

  struct step_state {
    bool done = false;          ///< It has run in this iteration, or was cancelled.
    std::uint8_t active = 0;    ///< Of a loop or branch: 1 + the position of the running body.
    std::uint64_t counter = 0;  ///< A loop's iteration; how often an exchange has run.
    std::map<std::uint64_t, arrivals> inbox{};  ///< Of a Receive, by iteration.
    std::optional<control_node> control{};
  };

  // Set by `install`.
  std::string identity{};  ///< A hash of all that a snapshot must have in common with the part.
  site_policy policy{};
  peer_directory directory{};
  std::vector<derived_part> parts{};
  part_plan plan{};
  std::map<std::string, std::unique_ptr<component>> components{};  ///< By slot.
  std::map<std::string, protocol_component*> protocols{};
  std::map<std::string, table_summary> tables{};
  std::multimap<std::uint64_t, std::size_t> receivers{};  ///< Steps, by exchange.
  std::map<std::string, std::string> guarded_sums{};      ///< A sum over rows, and its first exit.
  std::map<std::string, std::string> notes{};             ///< The file's metadata.
  bool has_budget = false;                                ///< False for a centre without data.
  std::vector<std::string> analyses{};  ///< The prefixes of those from which a site may withdraw.
  attributions mismatches{};            ///< With a study's dictionary, as far as the run can go on.
  bool may_withdraw = false;
  std::size_t total_cell = 0;

  // What a snapshot holds, with the components.
  std::vector<shared_tensor> held{};  ///< By value; null until it is there and after its last use.
  std::vector<std::uint64_t> unread{};  ///< By value: the readers that have not run.
  std::vector<step_state> steps{};
  control_scope scope{};
  std::map<std::string, tensor> outputs{};
  std::vector<part_message> outgoing{};
  part_counters counters{};
  std::int64_t rows = 0;  ///< The most that any value has had.
  double operations = 0;  ///< Of components and of scheduling, which `cost_of` leaves out.
  messages::duration last_progress{};
  bool stop_received = false;
  bool finished = false;

  std::optional<part_failure> failure{};
  std::vector<std::string> withdrawal_texts{};
  /// With `total_cell`: the counts that have yet to leave, by sum. Those of columns are under "".
  std::map<std::string, std::vector<double>> unchecked_cells{};
  std::optional<messages::time_point> origin{};  ///< When the run began, on the owner's clock.
  std::optional<messages::duration> wake_at{};
  double inbox_bytes = 0;
  std::size_t nodes_left = 0;  ///< In this poll.
  bool more = false;
  std::uint64_t progress = 0;  ///< Grows with each change of a step or value.

  [[nodiscard]] std::int64_t sites() const {
    return static_cast<std::int64_t>(directory.peers.sites.size());
  }

  // part.cpp
  [[nodiscard]] double numbers_max() const;
  /// Why the parts may exceed the policy's memory or work with `rows`; none if they cannot.
  [[nodiscard]] std::optional<std::string> excess_cost() const;
  void run_ready_steps();
  void check_deadlines();

  // part_steps.cpp. Running a step may throw.
  void open_block(std::size_t block);
  /// Runs what is ready, and returns whether the block is complete.
  bool advance(std::size_t block);
  void try_step(std::size_t position);
  /// Those that return a bool return false to wait.
  bool run_step(const part_plan::step& step, step_state& state);
  void run_stage(const part_plan::step& step);
  bool run_loop(const part_plan::step& step, step_state& state);
  bool run_branch(const part_plan::step& step, step_state& state);
  bool run_call(const part_plan::step& step);
  bool run_control(const part_plan::step& step, step_state& state);
  /// Returns the block's results and frees its values.
  std::vector<shared_tensor> close_block(std::size_t block);
  [[nodiscard]] const shared_tensor& read(std::size_t position) const;
  void store(std::size_t position, shared_tensor result);
  /// Checks the results against their types, and stores them.
  void store_results(const part_plan::step& step, std::vector<tensor> results);
  void store_checked(std::size_t position, tensor result);
  void spend(double more_operations);

  // part_exchanges.cpp
  /// The peers at a place, in the order of the sites; none if the roster has no such place.
  [[nodiscard]] std::vector<messages::node_id> peers_at(const std::string& place) const;
  void transmit(const part_plan::step& step, const step_state& state);
  bool run_receive(const part_plan::step& step, step_state& state);
  tensor combine(const part_plan::step& step, const arrivals& arrived, std::size_t senders);
  void end_exchange(step_state& state);
  /// These return how many values they reject.
  std::size_t accept(part_message message);
  std::size_t accept_at(std::size_t position, part_message message);
  /// Whether one sender may give this value to a Receive.
  [[nodiscard]] bool fits(const part_plan::step& step, std::size_t index,
                          const tensor& given) const;
  void count_sent(std::size_t numbers);
  void dispatch(part_message message);
  void flush_protocols();

  // part_withdrawals.cpp
  void read_analyses();
  /// Withdraws from the analyses of all values that `is_affected` picks. False, without any change,
  /// if one of them belongs to none.
  bool withdraw(const std::function<bool(const disclosed_value&)>& is_affected,
                const std::string& why);
  /// The same for all that depends on a data slot.
  bool withdraw_table(const std::string& slot, const std::string& why);
  /// The prefix of the analysis that a value's or a slot's name belongs to; null: none.
  [[nodiscard]] const std::string* analysis_of(const std::string& name) const;
  [[nodiscard]] bool has_withdrawn(const std::string& name) const;
  /// At the centre. False if it is invalid.
  bool accept_withdrawal(const part_message& message);
  [[nodiscard]] std::vector<named_value> take_cells(const node& exchange);

  // part_snapshot.cpp. False: a component cannot save itself, or the bytes do not fit.
  bool exchange(optimizers::state& saved);
  bool exchange_steps(optimizers::state& saved);
};

/// What a value that waits in an inbox counts towards the limit on memory.
double inbox_bytes_of(const tensor& waiting);

}  // namespace starling::programs

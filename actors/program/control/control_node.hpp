#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "messages/types/time.hpp"
#include "optimizers/programs/graph/nodes.hpp"
#include "optimizers/state.hpp"

namespace starling::programs {

/// What the control operators of one peer share.
struct control_scope {
  static constexpr std::size_t events_max = 1'024;  ///< That wait under one name.
  static constexpr std::size_t peer_entries_max = 4'096;

  messages::duration now{};  ///< Since the start of the run.
  std::int64_t sites = 0;
  std::map<std::string, std::vector<tensor>> events{};
  std::map<std::string, std::int64_t> counts{};
  std::map<std::int64_t, std::int64_t> peer_entries{};
  std::vector<std::pair<std::string, tensor>> emitted{};
  bool stopped = false;
  const std::vector<std::uint8_t>* alive = nullptr;  ///< By site.
};

/// Thrown by the operator `Deadline`.
struct deadline_missed : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// One node of optimizers/programs/recorder/control.hpp, with what it keeps between iterations.
class control_node {
 public:
  using inputs = std::vector<const tensor*>;
  using results = std::optional<std::vector<tensor>>;

  /// None unless it is a control operator. `source` has passed its signature and outlives this.
  static std::optional<control_node> of(const node& source, std::uint64_t seed);

  /// Whether it runs while inputs are still missing, which are then null.
  [[nodiscard]] bool is_eager() const;
  /// Returns none to wait. Throws: deadline_missed, std::runtime_error.
  results fire(const inputs& given, control_scope& scope);
  /// Stops its timer; it does not fire in this iteration.
  void cancel() { due_ = no_time; }
  [[nodiscard]] std::optional<messages::duration> due() const;
  void exchange(optimizers::state& saved);

 private:
  using ticks = messages::duration::rep;
  using action = results (control_node::*)(const inputs&, control_scope&);
  static constexpr ticks no_time = -1;

  control_node(const node& source, action run, std::uint64_t seed);

  /// Sets the timer unless it runs, and returns whether it has expired.
  bool waited_until(ticks time, const control_scope& scope);

  results every(const inputs& given, control_scope& scope);
  results after(const inputs& given, control_scope& scope);
  results deadline(const inputs& given, control_scope& scope);
  results limit(const inputs& given, control_scope& scope);
  results clock(const inputs& given, control_scope& scope);
  results random(const inputs& given, control_scope& scope);
  results event(const inputs& given, control_scope& scope);
  results start_or_stop(const inputs& given, control_scope& scope);
  results gate_or_tag(const inputs& given, control_scope& scope);
  results first_of(const inputs& given, control_scope& scope);
  results queue(const inputs& given, control_scope& scope);
  results hold(const inputs& given, control_scope& scope);
  results bundle(const inputs& given, control_scope& scope);
  results unbundle(const inputs& given, control_scope& scope);
  results emit(const inputs& given, control_scope& scope);
  results count(const inputs& given, control_scope& scope);
  results peer_table(const inputs& given, control_scope& scope);

  results permit(const inputs& given, control_scope& scope);
  results peer_gate(const inputs& given, control_scope& scope);

  const node* source_;
  action run_;
  std::uint64_t seed_;
  ticks period_;
  std::int64_t firings_ = 0;
  ticks due_ = no_time;
  std::vector<ticks> times_;  ///< Of earlier firings, the oldest first; BackOff: each site's delay.
  std::vector<tensor> held_;  ///< The oldest first.
};

}  // namespace starling::programs

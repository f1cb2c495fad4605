#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>
#include "actors/core/plan/quorum.hpp"
#include "actors/core/plan/swarm_options.hpp"

namespace starling::actors {

struct host_list;
struct host_lists;
struct plan;

/// By number in the running list: whether a host counts.
using host_set = member_set;

/// A majority of one list of hosts, in terms of the running list. Guests have no weight.
struct host_majority : weighted_quorum {
  std::size_t newcomers = 0;  ///< The weight of its hosts that no earlier list has.
};

/// Whether a set of hosts is enough to start, to resume and to continue a run.
struct host_quorum {
  /// All must be met; there are several while the list changes. None: `host_rule::quorum`.
  std::vector<host_majority> majorities{};
  /// Whether the rule gets the updates that it needs for a new model; empty: any will do.
  std::function<bool(const host_set&)> can_aggregate{};
  /// Whether every aggregator of a tree does, and not only enough of them.
  std::function<bool(const host_set&)> can_aggregate_everywhere{};
  /// By host: the gateway that stands for it here, or itself. Empty: each stands for itself.
  std::vector<std::size_t> seen_through{};

  [[nodiscard]] bool needs_majority() const { return !majorities.empty(); }
  /// `hosts`, with those behind the gateways among them.
  [[nodiscard]] host_set with_leaves(host_set hosts) const;
  [[nodiscard]] bool is_met(const host_set& hosts) const;
};

/// The majorities of all lists from number `first` to the latest, or from the last forced one on.
[[nodiscard]] std::vector<host_majority> majorities_of(const swarm_options& running,
                                                       const host_lists& lists,
                                                       std::uint64_t first);

/// What a run needs to continue. It refers to `run`.
[[nodiscard]] host_quorum quorum_of(const plan& run);

/// To start, it also needs the lists since the last that this host has run:
/// their hosts may still be running.
[[nodiscard]] host_quorum start_quorum_of(const plan& run);

/// The fewest updates that some rule of the run can aggregate; 0 where any number will do.
[[nodiscard]] std::size_t updates_needed(const plan& run);

/// "NUMBER HASH": how hosts name a list to each other.
[[nodiscard]] std::string label_of(const host_list& list);

/// 0 where the text is no label.
[[nodiscard]] std::uint64_t number_in_label(const std::string& label);

/// The name of that label among the binding settings, and among a checkpoint's notes.
inline constexpr const char* host_list_setting = "the list of hosts";

}  // namespace starling::actors

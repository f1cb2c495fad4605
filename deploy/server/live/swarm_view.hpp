#pragma once

#include "deploy/report/figures/report_input.hpp"
#include "deploy/report/page/topology_drawing.hpp"
#include "deploy/server/api/web_json.hpp"

namespace starling::deploy {

/// A training as far as it has come.
struct swarm_view {
  static constexpr std::size_t rounds_kept = 4000;
  struct member {
    std::uint64_t last_heard = 0;  ///< A round.
    double counted = 1;            ///< A moving mean of `counted_node::influence`.
  };

  std::string state = "none";  ///< Then "running", then why it has stopped.
  std::uint64_t rounds_max = 0;
  report_input known{};  ///< Its result grows, with the latest rounds and model.
  topology_drawing drawing{};
  refusal_counts refused{};
  std::uint64_t rejected = 0;   ///< Updates, each once.
  std::vector<member> nodes{};  ///< Empty where nobody counts who is heard.
  /// How many of the first `known.result.groups` are hosts.
  std::size_t host_count = 0;
  std::vector<host_state> hosts{};  ///< When the last round closed; empty in one process.
  /// A private run: held-out figures and row counts have no noise, so they are not kept.
  bool hides_local_figures = false;

  void closed(round_report round);
  /// "there", "kept_out", or "gone": not heard in three rounds. On a host, "gone" is a node of a
  /// disconnected host; others are "connected" (its host is, but it was not heard here lately),
  /// "banned", or "free": a seat without a guest.
  [[nodiscard]] const char* state_of(std::size_t node) const;
  /// The index of the node's host; `host_count` where it has none.
  [[nodiscard]] std::size_t host_of(std::size_t node) const;

  // As the REST interface has them.
  [[nodiscard]] web_json summary() const;
  [[nodiscard]] web_json members() const;
  [[nodiscard]] web_json host_list() const;
  [[nodiscard]] web_json rounds() const;
};

}  // namespace starling::deploy

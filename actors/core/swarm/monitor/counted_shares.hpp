#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include "actors/core/reports/member_report.hpp"
#include "actors/core/reports/run_result.hpp"
#include "actors/core/topology/topology.hpp"

namespace starling::actors {

/// Of one round: whom the members' combinations were made of.
///
/// Among peers the mean over the combinations that were reported. In a tree what the root has
/// combined: a node's share of its branch times the branch's share, up to the root.
///
/// Memory: O(nodes); in a tree O(members).
class round_shares {
 public:
  /// A report without `counted` changes nothing. Who told what no rule could use has counted for
  /// nothing.
  void add(const member_report& report, const topology& graph);
  /// Shape: nodes; empty where nothing was counted.
  [[nodiscard]] std::vector<counted_node> mean(const topology& graph) const;

  /// What a snapshot holds of it; see actors/core/checkpoint/archive.hpp.
  static auto saved_fields(auto& self) {
    return std::tie(self.sums_, self.combinations_, self.branches_);
  }

 private:
  using combination = std::vector<counted_proposal>;
  void spread(const combination& made_of, counted_node whole, const topology& graph,
              std::vector<counted_node>& out) const;

  std::vector<counted_node> sums_;  ///< Among peers.
  std::size_t combinations_ = 0;
  std::vector<std::pair<messages::node_id, combination>> branches_;  ///< In a tree.
};

/// Of a run: the mean over its rounds, and how it went, in a number of places that does not grow.
class run_shares {
 public:
  void add(std::span<const counted_node> round);
  [[nodiscard]] counted_run result() const;

 private:
  struct place {
    std::size_t rounds = 0;
    std::vector<counted_node> sums;  ///< Empty where nothing was counted.
  };
  static void add(std::vector<counted_node>& to, std::span<const counted_node> what);
  void merge_neighbours();

  std::vector<place> places_;
  std::uint64_t rounds_each_ = 1;
  std::vector<counted_node> sums_;
  std::size_t counted_ = 0;
};

}  // namespace starling::actors

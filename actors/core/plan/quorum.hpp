#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace starling {
struct swarm_options;
}  // namespace starling

namespace starling::actors {

/// By number: whether a member counts.
using member_set = std::vector<bool>;

/// Whether exactly half of the weight is a majority.
enum class tie_rule : std::uint8_t {
  fails,
  passes,
  first_member,  ///< It is if it has the first member with any weight, so only one half is.
};

/// Which members are enough to act for all: a weighted majority, or else a `share` of the weight.
///
/// Paper: Gifford, "Weighted Voting for Replicated Data", SOSP 1979.
struct weighted_quorum {
  std::vector<std::size_t> weights{};
  std::size_t unlisted = 0;   ///< The weight of further members, which are never present.
  std::size_t byzantine = 0;  ///< Any two majorities share more than this weight.
  tie_rule tie = tie_rule::fails;
  std::optional<double> share{};  ///< With `hosts.continue_with: quorum`.

  [[nodiscard]] static weighted_quorum of_equals(std::size_t members,
                                                 tie_rule tie = tie_rule::fails) {
    return {.weights = std::vector<std::size_t>(members, 1), .tie = tie};
  }

  [[nodiscard]] std::size_t total() const;
  [[nodiscard]] std::size_t weight_of(const member_set& members) const;
  /// The least weight that is a majority without a tie.
  [[nodiscard]] std::size_t needed() const { return (total() + byzantine) / 2 + 1; }
  [[nodiscard]] bool is_met(const member_set& present) const;
  /// Leaves out `rejected` members if those present are a majority, so that two groups cannot both
  /// gain by it.
  [[nodiscard]] bool is_met_without(const member_set& present, const member_set& rejected) const;
};

/// The majority of hosts that have these `nodes`; none for a seat, which has no weight. Where the
/// nodes of the swarm vote, it is their Byzantine quorum.
[[nodiscard]] weighted_quorum majority_of_hosts(
    const swarm_options& options, const std::vector<std::optional<std::size_t>>& nodes);

/// The same for `hosts.list`.
[[nodiscard]] weighted_quorum majority_of_hosts(const swarm_options& options);

}  // namespace starling::actors

#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "aggregation/options.hpp"
#include "aggregation/rule.hpp"
#include "messages/types/result.hpp"
#include "messages/types/strong.hpp"

namespace starling::actors {

/// A rule as each member makes its own, and how many liars it is asked to withstand.
struct rule_in_force {
  std::string name;  ///< "nnm + trimmed_mean".
  std::function<std::unique_ptr<aggregation::rule>()> make;
  std::function<std::size_t(std::size_t n)> byzantine;  ///< f among n proposals.
  messages::round_number from{};                        ///< The first round it combines.
  bool defends = false;  ///< It is meant to withstand liars, whether or not it has an f.
  /// What a program has asked for during the run; null for the rules of the swarm file.
  std::shared_ptr<const aggregation_options> requested{};
  bool is_mean_by_examples = false;  ///< The plain mean, weighted by the nodes' examples.

  /// How many of n nodes' claims may be false: f, or any minority for a defence without one.
  [[nodiscard]] std::size_t claims_doubted(std::size_t n) const;
};

/// What a run has to offer to a rule.
struct rule_terms {
  /// How many proposals any member may have to combine: from the quorum to all that it hears.
  std::set<std::size_t> heard{1};
  bool whole = true;     ///< That is all nodes.
  bool trusting = true;  ///< Each member that combines has a proposal to trust.
  /// The key that has proposals weighed for more than what is behind them; empty: none.
  std::string weighed_by{};
  /// The key that forbids any other rule than the first; empty: none.
  std::string fixed_by{};
  bool owners_keep_moments = false;  ///< Of the server optimizer, each for its own shards.
};
/// What stands in the way of a rule: the key, and why in one sentence.
struct unfit_rule {
  std::string key;
  std::string why;
};
/// Why `rule` cannot combine on these terms; none when it can. `byzantine_key`: where f was said.
std::optional<unfit_rule> refuse_rule(const rule_in_force& rule, const rule_terms& terms,
                                      const std::string& byzantine_key);

/// The f with which `made` aggregates `heard` updates. A ratio counts the updates that are missing
/// too, as far as the rule can work with that f.
std::size_t byzantine_among(const rule_in_force& rule, const aggregation::rule& made,
                            const rule_terms& terms, std::size_t heard);

/// How many of `senders` may be silent in a round that `made` aggregates: at most f, and no more
/// than leave enough updates to withstand f, since the silent ones may be honest.
std::size_t silent_senders_max(const rule_in_force& rule, const aggregation::rule& made,
                               std::size_t senders);

/// The rule that these options describe; or one sentence that says why there is none.
messages::result<rule_in_force, std::string> in_force(const aggregation_options& options);

/// Which rule combines which round; may change while a run is under way. `at` may be called from
/// any thread; changes are made one at a time, through a `round_gate`.
class rule_schedule {
 public:
  explicit rule_schedule(rule_in_force first);

  /// The rule of round `r`; never null.
  [[nodiscard]] std::shared_ptr<const rule_in_force> at(messages::round_number r) const;
  /// From `next.from` on, a round that no member has begun, `next` is in force; what was planned
  /// for that round or later is not.
  void change(rule_in_force next);
  /// The first round of each rule.
  [[nodiscard]] std::vector<messages::round_number> starts() const;

  /// Whether all rounds still have the first rule. Unlike `at`, it writes no shared memory.
  [[nodiscard]] bool constant() const { return !changed_.load(std::memory_order_acquire); }

 private:
  using list = std::vector<std::shared_ptr<const rule_in_force>>;  // ascending by round

  std::atomic<std::shared_ptr<const list>> rules_;
  std::atomic<bool> changed_{false};
};

}  // namespace starling::actors

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "optimizers/search/shared/claim_ledger.hpp"
#include "optimizers/search/shared/point_source.hpp"
#include "optimizers/search/shared/unit_box.hpp"

namespace starling::optimizers {

struct search_terms {
  std::vector<starling::objective::variable> variables{};
  std::size_t constraints = 0;
  point_source::factory population{};
  std::uint64_t seed = 0;
  std::size_t particles = 0;
  std::size_t generations_per_round = 1;
  starling::objective::bounds policy = starling::objective::bounds::clamp;
  std::vector<double> start{};  ///< A point, or empty.
  bool is_asynchronous = false;

  std::uint64_t budget = UINT64_MAX;
  std::uint64_t rounds_max = UINT64_MAX;
  std::optional<double> target{};
  std::uint64_t patience = 0;
  double min_delta = 0;

  bool checks_best = false;  ///< Some workers are not trusted, and others can check them.
  double checked_share = 0;  ///< Of the other values of those workers.
};

/// Who has made a call.
struct search_worker {
  std::uint32_t node = 0;
  std::string party{};
  bool is_trusted = true;
};

/// A point that is to be evaluated.
struct search_task {
  std::uint64_t number = 0;
  messages::tensor point{};
};

enum class search_end : unsigned char {
  budget,
  rounds,
  target,
  patience,
  exhausted,
  failures,
  no_checks
};

/// One population and the journal of its evaluations, which is its budget, its cache and its state.
///
/// Unless it is asynchronous, the seed and the values decide the points and their numbers, in
/// whatever order the values come. Checks are calls too, and make it end so much earlier.
class shared_search {
 public:
  /// Goes on after `earlier`, by telling a new population its values.
  /// Throws: std::invalid_argument, as `point_source` does.
  explicit shared_search(search_terms terms, const journal& earlier = {});

  /// None: there is nothing for such a worker until a value comes.
  std::optional<search_task> take(bool is_trusted);
  /// Takes a point that a worker has from before a restart or a lost connection. False: it is not
  /// wanted, or `only_if_free` and another worker has it.
  bool adopt(std::uint64_t number, std::span<const double> point, bool only_if_free);
  void give_back(std::uint64_t number);
  /// Any result is accepted; one that does not fit counts as a failure. It is ignored where another
  /// worker has been faster.
  void record(std::uint64_t number, messages::evaluation_result result, const search_worker& by);

  /// None while it goes on.
  [[nodiscard]] std::optional<search_end> end() const;
  [[nodiscard]] const journal& entries() const { return journal_; }
  [[nodiscard]] const journal_summary& summary() const { return summary_; }
  [[nodiscard]] std::uint64_t rounds() const { return rounds_; }
  [[nodiscard]] std::size_t waiting() const { return queue_.size(); }
  [[nodiscard]] std::size_t running() const { return running_; }
  [[nodiscard]] bool is_excluded(const std::string& party) const {
    return claims_.is_excluded(party);
  }
  /// Of the first call that a trusted worker has failed.
  [[nodiscard]] const std::string& trusted_error() const { return trusted_error_; }
  /// The population has not asked for the points of `earlier` again, as after a change of its code.
  [[nodiscard]] bool has_diverged() const { return has_diverged_; }

 private:
  struct known_point {
    messages::tensor point;  ///< Holds the bytes of its key.
    std::optional<double> rank{};
    unsigned failures = 0;
    std::uint64_t pending = 0;  ///< Its number, while it waits for a value.
  };
  struct pending_point {
    messages::tensor point;
    std::vector<std::size_t> slots{};  ///< Of the population, which wait for it.
    std::uint64_t checks = 0;          ///< The entry that it repeats.
    unsigned holders = 0;
    bool is_with_untrusted = false;
  };

  void begin_population(std::span<const double> start);
  void begin_after(const journal& earlier);
  void replay(const std::shared_ptr<const journal_entry>& entry);
  /// Returns false if the population has no point now.
  bool ask_once();
  void ask_generation();
  void tell(std::size_t slot, double rank);
  void end_round();
  void add(std::shared_ptr<const journal_entry> entry);
  void forget_claim(const journal_entry& claimed);
  search_task hand_out(std::uint64_t number, bool is_trusted);
  [[nodiscard]] std::uint64_t calls_left() const;
  [[nodiscard]] bool has_too_many_failures() const;
  [[nodiscard]] bool cannot_check() const;
  [[nodiscard]] bool is_used_up() const;

  search_terms terms_;
  unit_box box_;
  std::optional<point_source> source_;
  std::uint64_t populations_ = 0;
  std::vector<double> start_, start_in_box_;  ///< Until the population has asked for it.

  journal journal_;
  journal_summary summary_;
  claim_ledger claims_;
  std::unordered_map<std::string_view, known_point> known_;  ///< Only looked up.
  std::map<std::uint64_t, pending_point> pending_;           ///< By number.
  std::set<std::uint64_t> queue_;                            ///< Those that no worker has.
  std::size_t running_ = 0;
  std::uint64_t asked_ = 0;
  std::uint64_t last_number_ = 0;

  std::uint64_t rounds_ = 0;
  std::uint64_t generations_ = 0;  ///< With a new value, in this round.
  bool has_new_value_ = false;
  std::uint64_t idle_generations_ = 0;  ///< In a row, without a new point.
  double patience_rank_ = worst_value;
  std::uint64_t rounds_in_vain_ = 0;
  std::uint64_t failures_in_a_row_ = 0;
  struct call_counts {
    std::uint64_t values = 0;
    std::uint64_t failures = 0;
  };
  call_counts trusted_, untrusted_;  ///< Since it was made.
  std::string trusted_error_;
  std::optional<search_end> ending_;  ///< Only the best claim is still to be checked.
  bool is_replaying_ = false;
  std::size_t replayed_ = 0;  ///< Entries.
  bool has_diverged_ = false;
};

}  // namespace starling::optimizers

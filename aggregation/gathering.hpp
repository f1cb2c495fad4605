#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "aggregation/kernels/rows.hpp"
#include "aggregation/kernels/workers.hpp"
#include "aggregation/row_matrix.hpp"
#include "messages/vocabulary/contribution.hpp"

namespace starling::aggregation {

/// How much each contribution counted, for whoever asks.
struct account {
  /// Where a rule that works by coordinates looks whom it kept: at so many, drawn from the seed.
  std::size_t sampled = 1000;
  /// What came of it, by contribution: its weight in the combination, averaged over the coordinates
  /// in which contributions differ. The sum is 1, or less where changes were shortened; empty where
  /// the rule does not tell.
  std::vector<double> shares{};
};

/// What a rule may know of a round besides the proposals.
struct round_context {
  std::size_t byzantine = 0;  ///< f.
  messages::tensor origin{};  ///< Shape: d; the model that updates are changes of; empty: zero.
  std::optional<messages::node_id> trusted{};  ///< Whose proposal is believed, such as one's own.
  std::uint64_t seed = 0;                      ///< Of this round; all draws derive from it.
  const kernels::workers* threads = nullptr;   ///< Null: the caller's thread alone.
  account* counted = nullptr;                  ///< Is filled in; null: nobody asks.
  bool changes_marked = false;                 ///< See messages/types/change_mark.hpp.
  /// Centered clipping derives its default radius, and rules that rank values read change marks.
  bool revised = false;
};

/// The proposals of one round as a rule sees them: m rows of d parameters.
///
/// At first a row is one finite proposal. A pre-step replaces the rows by mixtures of them, which
/// are never stored: distances are transformed, means fall back on the proposals, and what works by
/// coordinates reads the rows block by block. Squared distances and norms are in double; they are
/// computed when they are first asked for. Refers to the contributions, which outlive it.
///
/// If a contribution is on a device, all arithmetic is done there, with the same bits.
///
/// Memory: O(n² + m n) besides the contributions. A device also holds the mixed rows, once a rule
/// needs more than their mean, and the rows at length 1 while it takes cosines.
class gathering {
 public:
  gathering(std::span<const messages::contribution> contributions, const round_context& context);

  [[nodiscard]] std::size_t size() const { return matrix_.size(); }  ///< m.
  [[nodiscard]] std::size_t dimension() const { return matrix_.dimension(); }
  /// The first so many of `rows().stored` are proposals; behind them may be the origin.
  [[nodiscard]] std::size_t proposals() const { return finite_.size(); }
  /// f, less what was set aside for not being finite.
  [[nodiscard]] std::size_t byzantine() const { return byzantine_; }
  [[nodiscard]] bool changes_marked() const { return context_->changes_marked; }
  [[nodiscard]] bool revised() const { return context_->revised; }
  /// Whether a rule that ranks values ranks only those with a change mark.
  [[nodiscard]] bool ranks_marked_changes() const {
    return changes_marked() && revised() && byzantine_ > 0;
  }
  [[nodiscard]] std::uint64_t seed() const { return context_->seed; }
  /// At how many coordinates to look who counts; 0 where nobody asks.
  [[nodiscard]] std::size_t sampled() const { return asked_ != nullptr ? asked_->sampled : 0; }
  [[nodiscard]] const messages::tensor& origin() const { return context_->origin; }
  [[nodiscard]] const kernels::workers& threads() const;
  /// The row of the trusted proposal; none where nobody is trusted, or that one is not here.
  [[nodiscard]] std::optional<std::size_t> trusted() const;
  /// Whether all contributions have the same number of elements, in the same precision, and the
  /// origin (unless empty) has that number, too.
  [[nodiscard]] bool one_shape() const { return one_shape_; }
  /// Whether they are float64: nothing but their scores can be read then.
  [[nodiscard]] bool has_doubles() const { return has_doubles_; }

  /// Whom row i speaks for, as indices of `contribution`: one, or a bucket of several.
  [[nodiscard]] std::span<const std::size_t> owners(std::size_t row) const;
  [[nodiscard]] const messages::contribution& contribution(std::size_t index) const {
    return all_[index];
  }
  /// The sum of the owners' weights.
  [[nodiscard]] double weight(std::size_t row) const;
  [[nodiscard]] std::vector<double> weights() const;

  /// Row i as a tensor: shares the proposal's storage where nothing was mixed.
  [[nodiscard]] messages::tensor row(std::size_t i) const;
  /// The rows, with the arithmetic that rules do on them.
  [[nodiscard]] const row_matrix& matrix() const { return matrix_; }
  /// The same arithmetic on other rows, such as a rule's own state.
  [[nodiscard]] row_matrix matrix_of(std::vector<messages::tensor> others) const;
  /// The rows' floats, for a custom rule with a kernel of its own. Those on a device are
  /// downloaded, so make the first call before any work is handed to `threads`.
  [[nodiscard]] const kernels::rows& rows() const { return matrix_.floats(); }
  /// Some of the rows, in the order given.
  [[nodiscard]] kernels::rows rows(std::span<const std::size_t> chosen) const;
  /// D[i m + j] = |row i - row j|².
  const std::vector<double>& squared_distances();
  [[nodiscard]] bool has_distances() const { return !distances_.empty(); }
  /// |row i - origin|².
  const std::vector<double>& squared_norms();
  /// |row i - point|²; `point` of shape d.
  [[nodiscard]] std::vector<double> squared_distances_to(const messages::tensor& point) const;
  /// Σ weights[i] · row i / Σ weights[i]; weights ≥ 0, one of them positive.
  [[nodiscard]] messages::tensor mean(std::span<const double> weights) const;
  using centre = row_matrix::centre;
  /// Both in one pass over memory.
  [[nodiscard]] centre mean_with_distances(std::span<const double> weights) const;

  /// Row i becomes Σ coefficients[i m + j] · row j, speaking for `owners[i]` (indices of the rows
  /// before). Coefficients are ≥ 0 and sum to 1 in each row.
  void mix(std::span<const double> coefficients,
           const std::vector<std::vector<std::size_t>>& owners);
  /// Row i becomes origin + factors[i] · (row i - origin); 0 ≤ factor ≤ 1.
  void shrink(std::span<const double> factors);

  /// Notes that the owners of a row had no weight, or less than their due; goes into the
  /// combination.
  void judge(std::size_t row, messages::refusal why, double measured, double limit);
  /// Notes how much each row counts, in any unit; goes into the combination. Who shares a row has
  /// equal parts of it.
  void weigh(std::span<const double> weights);
  /// Answers who asks, where it is not what `weigh` has said: how much of the combination each row
  /// makes up, of sum 1 at most. Parted among the contributions that the rows are mixed of.
  void count(std::span<const double> shares);
  /// `parameters` with the judgements so far, the sum of the samples and the weighted mean of the
  /// scores of the owners of `used` rows that have weight. The sum saturates; scores that are no
  /// finite numbers are left out, and the mean of none is +∞.
  [[nodiscard]] messages::combination combined(messages::tensor parameters,
                                               std::span<const std::size_t> used);
  /// The same over all rows.
  [[nodiscard]] messages::combination combined(messages::tensor parameters);
  /// The mean with these weights, which are noted; over the rows that have one.
  [[nodiscard]] messages::combination averaged(std::span<const double> weights);

 private:
  void sift();

  std::span<const messages::contribution> all_;
  const round_context* context_;
  account* asked_;
  std::size_t byzantine_;
  bool one_shape_ = true;
  bool has_doubles_ = false;
  std::vector<std::size_t> finite_;               // the contributions that were not set aside
  std::vector<std::vector<std::size_t>> owners_;  // empty: row i is finite_[i]
  row_matrix matrix_;                             // stores the finite proposals
  std::vector<double> distances_;  // m × m, or empty
  std::vector<double> norms_;      // m, or empty
  std::vector<messages::judgement> judgements_;
  std::vector<double> weights_;  // of all_, of sum 1, or empty
};

}  // namespace starling::aggregation

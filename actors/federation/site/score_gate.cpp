#include "actors/federation/site/score_gate.hpp"

#include <algorithm>
#include <cmath>

#include "messages/text/hexadecimal.hpp"
#include "messages/types/blake3.hpp"
#include "messages/types/text_bytes.hpp"

namespace starling::actors::federation {

namespace {

struct cell_rule {
  double smallest = 0;
  bool operator()(double rows) const { return rows <= 0 || rows >= smallest; }
};

struct risk_group {
  std::size_t from = 0;
  std::size_t to = 0;            ///< One past its last bin.
  std::array<double, 4> sums{};  ///< As a bin of `site_scores`.

  void add(std::span<const double> more) {
    std::ranges::transform(sums, more, sums.begin(), std::plus());
  }
};

/// The bins from `from` to `to` together must pass the rule.
std::vector<risk_group> merged_risk_bins(std::span<const double> bins, std::size_t from,
                                         std::size_t to, cell_rule passes) {
  std::vector<risk_group> groups;
  risk_group open{from, from};
  const auto may_close = [&] { return passes(open.sums[0]) && passes(open.sums[1]); };
  while (open.to < to) {
    open.add(bins.subspan(4 * open.to++, 4));
    // An empty bin stays with the next group, whose edge would otherwise be that of a single row.
    const bool is_empty = open.sums[0] == 0 && open.sums[1] == 0 && passes.smallest > 1;
    if (may_close() && !is_empty) groups.push_back(std::exchange(open, {open.to, open.to}));
  }
  for (; !may_close(); groups.pop_back()) {
    open.from = groups.at(groups.size() - 1).from;
    open.add(groups.back().sums);
  }
  groups.push_back(open);
  return groups;
}

/// Spreads the rows of each truth evenly around their mean risk, as far as the group reaches.
void add_risk_group(const risk_group& group, std::span<double> risks,
                    std::span<double> calibration) {
  const auto& sums = group.sums;
  if (sums[0] == 0 && sums[1] == 0) return;
  const double low = risk_edge(group.from), high = risk_edge(group.to);
  const auto mean_of = [&](double sum, double rows) {
    return std::clamp(rows == 0 ? low : sum / rows, low + 1e-6, high - 1e-6);
  };
  for (const std::size_t truth : {0U, 1U}) {
    const double mean = mean_of(sums[2 + truth], sums[truth]);
    const double reach = std::min(mean - low, high - mean);
    for (auto bin = group.from; bin < group.to; ++bin) {
      const double overlap =
          std::min(risk_edge(bin + 1), mean + reach) - std::max(risk_edge(bin), mean - reach);
      if (overlap > 0)
        risks[2 * bin + truth] += std::round(sums[truth] * overlap / (2 * reach) * 1000) / 1000;
    }
  }
  const auto at = 3 * static_cast<std::size_t>(mean_of(sums[2] + sums[3], sums[0] + sums[1]) *
                                               calibration_groups);
  calibration[at] += sums[0] + sums[1];
  calibration[at + 1] += sums[1];
  calibration[at + 2] += sums[2] + sums[3];
}

messages::key_stream mask_stream(const std::string& run, const messages::agreement_pair& own,
                                 const messages::agreement_key& other) {
  const auto shared = own.agree(other);
  require(shared.has_value(), "a site's key for masks is invalid");
  const auto key = messages::blake3(
      messages::bytes_of("starling/score-mask/1 " + run + messages::to_hex(shared->bytes())));
  return messages::key_stream(messages::stream_key(std::span<const std::byte, 32>(key)));
}

}  // namespace

score_counts release_scores(const site_scores& scores, std::size_t smallest_cell) {
  auto counts = scores.whole;
  const cell_rule passes{counts.noise > 0 ? 0 : static_cast<double>(smallest_cell)};
  const auto classes = counts.classes.size();
  if (counts.empty()) return counts;
  const double rows = counts.totals[0];
  std::vector<double> class_rows(classes), outcomes(3 * classes);
  for (std::size_t i = 0; i < classes * classes; ++i) {
    const auto truth = i / classes, answer = i % classes;
    class_rows[truth] += scores.confusion.at(i);
    outcomes[3 * truth + (truth == answer ? 0 : 2)] += scores.confusion[i];
    if (truth != answer) outcomes[3 * answer + 1] += scores.confusion[i];
  }
  if (!passes(rows)) counts.totals.clear();
  if (!std::ranges::all_of(class_rows, passes)) {
    counts.auc.clear();
    return counts;
  }
  counts.class_rows = class_rows;
  bool has_outcomes = std::ranges::all_of(outcomes, passes);
  for (std::size_t c = 0; c < classes; ++c)
    has_outcomes = has_outcomes && passes(rows - class_rows[c] - outcomes[3 * c + 1]);
  if (has_outcomes) counts.outcomes = outcomes;
  // A group across the threshold would leave a small cell when the outcomes are subtracted.
  const auto split = has_outcomes ? scores.split : 0;
  const auto ranked = scores.bins.size() / 4 / risk_bins;
  counts.risks.resize(2 * ranked * risk_bins);
  counts.calibration.resize(3 * ranked * calibration_groups);
  for (std::size_t c = 0; c < ranked; ++c) {
    for (const auto& [from, to] : {std::pair{std::size_t{0}, split}, {split, risk_bins}}) {
      for (const auto& group :
           merged_risk_bins(std::span(scores.bins).subspan(4 * c * risk_bins), from, to, passes))
        add_risk_group(group, std::span(counts.risks).subspan(2 * c * risk_bins),
                       std::span(counts.calibration).subspan(3 * c * calibration_groups));
    }
  }
  return counts;
}

score_counts masked_scores(score_counts counts, const std::string& run,
                           const messages::agreement_pair& own,
                           const std::vector<messages::agreement_key>& sites) {
  require(sites.size() > 1 && std::ranges::count(sites, own.public_key()) == 1,
          "masks need other sites with their own keys");
  auto random = mask_stream(run, own, own.public_key());
  counts.auc.clear();
  // Its zeros would pass a sum of fewer sites, or of one, for that of all.
  const bool has_no_row = counts.noise == 0 && !counts.totals.empty() && counts.totals[0] == 0;
  for (const auto& [part, size] : counts.parts()) {
    if (has_no_row) (counts.*part).clear();
    const auto values = std::exchange(counts.*part, {});
    counts.masked.push_back(values.size() == size ? 1 : 0);
    for (std::size_t i = 0; i < size; ++i)
      counts.masked.push_back(
          values.empty() ? random.next_u64()
                         : static_cast<std::uint64_t>(std::llround(values[i] * masked_unit)));
  }
  bool is_after = false;
  for (const auto& other : sites) {
    if (other == own.public_key()) {
      is_after = true;
      continue;
    }
    auto mask = mask_stream(run, own, other);
    for (auto& word : counts.masked) word += is_after ? mask.next_u64() : 0 - mask.next_u64();
  }
  return counts;
}

}  // namespace starling::actors::federation

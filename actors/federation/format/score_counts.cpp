#include "actors/federation/format/score_counts.hpp"

#include <algorithm>
#include <cmath>
#include <span>

namespace starling::actors::federation {

namespace {

/// Whether a sum of so many noisy cells is above three standard deviations.
bool exceeds_noise(double rows, double noise, std::size_t cells) {
  return rows >= std::max(0.5, 3 * noise * std::sqrt(static_cast<double>(cells)));
}

/// Noisy counts can give any ratio.
void set_share(class_scores& into, const char* name, double part, double whole) {
  if (whole > 0) into.figures[name] = std::clamp(part / whole, 0.0, 1.0);
}

/// A pair within one bin counts half.
void add_binned_auc(std::span<const double> bins, double noise, class_scores& into) {
  double others = 0, own = 0, ordered = 0;
  for (std::size_t i = 0; i < bins.size(); i += 2) {
    ordered += bins[i + 1] * (others + bins[i] / 2);
    others += bins[i];
    own += bins[i + 1];
  }
  if (exceeds_noise(std::min(own, others), noise, risk_bins / bins_in_band))
    set_share(into, "auc", ordered, own * others);
}

/// `is_mirrored`: the groups are those of the other of two classes.
void add_calibration(std::span<const double> groups, bool is_mirrored, double noise,
                     class_scores& into) {
  double all = 0, error = 0;
  for (std::size_t i = 0; i < calibration_groups; ++i) {
    const auto group = groups.subspan(3 * (is_mirrored ? calibration_groups - 1 - i : i), 3);
    const double rows = group[0];
    const std::size_t bands = i == 0 || i + 1 == calibration_groups ? 4 : 1;
    if (!exceeds_noise(rows, noise, 2 * bands)) continue;
    const auto share = [&](double sum) {
      return std::clamp((is_mirrored ? rows - sum : sum) / rows, 0.0, 1.0);
    };
    into.calibration.push_back({static_cast<double>(i) / calibration_groups,
                                static_cast<double>(i + 1) / calibration_groups, std::round(rows),
                                share(group[2]), share(group[1])});
    all += rows;
    error += std::abs(group[1] - group[2]);
  }
  if (noise == 0) set_share(into, "calibration_error", error, all);  // noise would always raise it
}

template <class Number>
void add_counts(const std::vector<Number>& part, std::vector<Number>& sum) {
  sum.resize(std::max(sum.size(), part.size()));
  for (std::size_t i = 0; i < part.size(); ++i) sum[i] += part[i];
}

}  // namespace

double risk_edge(std::size_t bin) {
  constexpr std::array<double, 18> percent{0,  1,  2,  5,  10, 20, 30, 40,  50,
                                           60, 70, 80, 90, 95, 98, 99, 100, 100};
  const auto band = bin / bins_in_band;
  return std::lerp(percent.at(band), percent.at(band + 1),
                   static_cast<double>(bin % bins_in_band) / bins_in_band) /
         100;
}

std::array<std::pair<score_counts::part, std::size_t>, 5> score_counts::parts() const {
  const auto ranked = ranked_classes(classes.size());
  return {{{&score_counts::totals, 2},
           {&score_counts::class_rows, classes.size()},
           {&score_counts::outcomes, 3 * classes.size()},
           {&score_counts::risks, 2 * ranked * risk_bins},
           {&score_counts::calibration, 3 * ranked * calibration_groups}}};
}

void score_counts::require_valid() const {
  bool fits = classes.size() <= scored_classes_max && positive < std::ssize(classes) &&
              (auc.empty() || auc.size() == classes.size());
  std::size_t words = 0;
  for (const auto& [one, size] : parts()) {
    fits = fits && ((this->*one).empty() || ((this->*one).size() == size && masked.empty()));
    words += 1 + size;
  }
  require(fits && (masked.empty() || masked.size() == words), "a site has signed malformed counts");
}

score_counts pooled_counts(const std::vector<score_counts>& sites) {
  auto sum = sites.at(0);
  for (const auto& site : std::span(sites).subspan(1)) {
    require(site.classes == sum.classes && site.masked.size() == sum.masked.size(),
            "the sites' counts do not fit together");
    for (const auto& entry : sum.parts()) add_counts(site.*entry.first, sum.*entry.first);
    add_counts(site.masked, sum.masked);
    sum.noise = std::hypot(sum.noise, site.noise);
    sum.auc.clear();
  }
  std::size_t at = 0;
  for (const auto& [one, size] : sum.parts()) {
    if (sum.masked.empty()) break;
    require(sum.masked[at] <= sites.size(), "the sites' masks do not cancel");
    for (std::size_t i = 1; i <= size && sum.masked[at] == sites.size(); ++i)
      (sum.*one).push_back(static_cast<double>(static_cast<std::int64_t>(sum.masked[at + i])) /
                           masked_unit);
    at += 1 + size;
  }
  sum.masked.clear();
  return sum;
}

std::vector<class_scores> scores_by_class(const score_counts& counts) {
  std::vector<class_scores> all;
  const bool is_binary = counts.classes.size() == 2;
  for (std::size_t c = 0; c < counts.classes.size(); ++c) {
    auto& one = all.emplace_back();
    one.name = counts.classes[c];
    const auto ranked = is_binary ? 0 : c;
    if (!counts.outcomes.empty()) {
      const auto own = std::span(counts.outcomes).subspan(3 * c);
      for (const auto& [name, errors] : {std::pair{"precision", own[1]}, {"recall", own[2]}}) {
        if (exceeds_noise(own[0] + errors, counts.noise, counts.classes.size()))
          set_share(one, name, own[0], own[0] + errors);
      }
    }
    if (!counts.risks.empty())
      add_binned_auc(std::span(counts.risks).subspan(2 * ranked * risk_bins, 2 * risk_bins),
                     counts.noise, one);
    if (!counts.auc.empty() && counts.auc[c] >= 0) one.figures["auc"] = counts.auc[c];
    if (!counts.calibration.empty())
      add_calibration(std::span(counts.calibration).subspan(3 * ranked * calibration_groups),
                      is_binary && c == 0, counts.noise, one);
  }
  return all;
}

}  // namespace starling::actors::federation

#include "actors/workloads/search/search_outcome.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <memory>
#include <set>

#include "messages/text/number_format.hpp"
#include "messages/types/content_hash.hpp"

namespace starling::actors {

using messages::grouped;
using optimizers::claim_verdict;
using optimizers::journal;

namespace {

std::string outputs_text(const optimizers::journal_entry& entry) {
  std::string text;
  for (const auto output : entry.result.outputs)
    text += (text.empty() ? "" : " ") + optimizers::shortest_text(output.value());
  return text;
}

/// `outputs`: empty if they are not known.
void set_best_point(const messages::tensor& point, std::span<const messages::real> outputs,
                    search_outcome& outcome, run_result& result) {
  result.model = point;
  result.loss = NAN;
  if (point.empty()) return;
  messages::content_hash hash;
  hash.add(point.bytes());
  result.model_hash = hash.hex();
  for (std::size_t i = 0; i < outcome.variables.size(); ++i) {
    const auto& one = outcome.variables[i];
    outcome.point.push_back(
        {one.name, optimizers::value_of(one, point.doubles()[i]), optimizers::range_text(one)});
  }
  if (outputs.empty()) return;
  for (std::size_t i = 0; i < outcome.constraint_names.size(); ++i)
    outcome.constraints.push_back({outcome.constraint_names[i], outputs[i + 1].value()});
  outcome.is_feasible = optimizers::violation_of(outputs) == 0;
  if (outcome.is_feasible) result.loss = outputs.front().value();
}

void warn_of_failures(const journal& all, run_result& result) {
  struct calls {
    std::uint64_t all = 0;
    std::uint64_t failed = 0;
    std::string first_error{};
  };
  calls total;
  std::map<std::string, calls> by_party;
  for (const auto& entry : all) {
    for (auto* counted : {&total, &by_party[entry->party]}) {
      ++counted->all;
      if (!entry->has_value() && counted->failed++ == 0) counted->first_error = entry->result.error;
    }
  }
  if (total.failed == 0 || total.failed == total.all) return;
  result.warn(run_cause::code_warning,
              grouped(total.failed) + " of " + grouped(total.all) +
                  " evaluations have failed; the first: " + total.first_error);
  for (const auto& [party, counted] : by_party) {
    if (counted.failed < counted.all || counted.all < 3) continue;
    result.warn(run_cause::code_warning, "all " + grouped(counted.all) + " evaluations of " +
                                             party +
                                             " have failed; the first: " + counted.first_error);
  }
}

void warn_of_claims(const journal& all, const optimizers::journal_summary& summary,
                    run_result& result) {
  std::set<std::string> accused;

  for (std::size_t i = 0; i < all.size(); ++i) {
    if (all[i]->verdict != claim_verdict::disproved && all[i]->verdict != claim_verdict::doubtful)
      continue;
    if (accused.insert(all[all[i]->checks - 1]->party).second)
      result.warn(run_cause::host_accused, false_claim_text(all, i + 1));
  }
  const auto is_open_claim = [&](const auto& entry) {
    return entry->needs_check && optimizers::is_feasible(*entry) &&
           !accused.contains(entry->party) &&
           (!summary.best || optimizers::rank_of(*entry) < optimizers::rank_of(*summary.best));
  };
  const auto open = std::ranges::min_element(all, {}, [&](const auto& entry) {
    return is_open_claim(entry) ? optimizers::rank_of(*entry) : HUGE_VAL;
  });
  if (open != all.end() && is_open_claim(*open)) {
    result.warn(run_cause::result_warning,
                (*open)->party + " has reported the better value " + outputs_text(**open) +
                    " in evaluation " +
                    grouped(static_cast<std::uint64_t>(open - all.begin()) + 1) +
                    ", but no check has confirmed it");
  }
}

}  // namespace

std::string failure_text(const journal& all, std::uint64_t entry) {
  const auto& failed = *all[entry - 1];
  return "evaluation " + grouped(entry) + " has failed" +
         (failed.party.empty() ? "" : " at " + failed.party) + ": " + failed.result.error;
}

std::string false_claim_text(const journal& all, std::uint64_t check) {
  const auto& measured = *all[check - 1];
  const auto& claimed = *all[measured.checks - 1];
  const auto text = claimed.party + " has reported " + outputs_text(claimed) + " in evaluation " +
                    grouped(measured.checks) + ", and that point gives " + outputs_text(measured) +
                    " here";
  if (measured.verdict == claim_verdict::doubtful)
    return text + ", which no noise measured here explains; the value is not used";
  return text +
         " each time; it gets no more points\nhint: compare its objective with this host's; if "
         "both "
         "are right, set aggregation.verify: {best: false, share: 0}";
}

journal entries_with_best(const journal& all, const messages::tensor& point) {
  auto kept = std::ssize(all);
  for (optimizers::journal_summary summary; summary.entries < all.size();) {
    summary.add_next(all);
    if (summary.best && summary.best->point == point)
      kept = static_cast<std::ptrdiff_t>(summary.entries);
  }
  return {all.begin(), all.begin() + kept};
}

void add_search_outcome(const journal& all, const optimizers::search_terms& terms,
                        const search_options& options, run_result& result) {
  search_outcome outcome{
      .journal = all, .variables = terms.variables, .constraint_names = options.constraints};
  optimizers::journal_summary summary;
  while (summary.entries < all.size()) {
    if (!summary.add_next(all) || !optimizers::is_feasible(*summary.best)) continue;
    const auto after = outcome.improvements.empty() ? 0 : outcome.improvements.back().evaluation;
    outcome.improvements.push_back(
        {std::max(after, summary.best_entry), summary.best->result.outputs.front().value()});
  }
  outcome.counts = {summary.entries, summary.failed, summary.checks, options.evaluations};
  outcome.best_evaluation = summary.best_entry;
  if (summary.best)
    set_best_point(summary.best->point, summary.best->result.outputs, outcome, result);
  warn_of_failures(all, result);
  warn_of_claims(all, summary, result);
  result.claims_checked = summary.checks;
  result.search = std::make_shared<const search_outcome>(std::move(outcome));
}

void add_search_outcome(const messages::search_status& last, const optimizers::search_terms& terms,
                        const search_options& options, run_result& result) {
  search_outcome outcome{
      .counts = {last.evaluations, last.failed, last.checks, options.evaluations},
      .variables = terms.variables,
      .constraint_names = options.constraints};
  const auto point = result.model;  // the agreed one, if the hosts have got so far
  if (!point.empty() && point.precision() == messages::precision::float64 &&
      optimizers::accepts(terms.variables, point.doubles())) {
    set_best_point(point,
                   point == last.best_point ? last.best_outputs : std::vector<messages::real>(),
                   outcome, result);
    outcome.is_feasible = outcome.is_feasible || result.succeeded();
  }
  result.search = std::make_shared<const search_outcome>(std::move(outcome));
}

}  // namespace starling::actors

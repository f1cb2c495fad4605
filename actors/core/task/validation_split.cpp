#include "actors/core/task/validation_split.hpp"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <numeric>
#include <utility>
#include <variant>
#include <vector>

#include "optimizers/core/data/evaluation_sample.hpp"
#include "optimizers/core/data/split.hpp"
#include "optimizers/core/data/table_summary.hpp"
#include "optimizers/core/gradient/update_rule.hpp"

namespace starling::actors {

namespace {

bool evaluates_first_rows(const optimizers::data_split& data, const swarm_options& o) {
  // A program's own examples leave `o.data` at its default.
  return o.held_out.is_stored_run ||
         (std::holds_alternative<dataset::digits>(o.data) && data.train->name == "digits");
}

bool wants_validation(const optimizers::data_split& data, const swarm_options& o) {
  if (data.validation || !data.test || o.privacy.hides_test_set()) return false;
  if (const auto how = optimizers::local_optimizer(o.strategy)) {
    const auto& work = optimizers::work_of(*how);
    if (!work.personal.empty() || work.ditto > 0) return false;  // each node has its own figures
  }
  const auto& rounds = o.rounds;
  const bool chooses =
      rounds.patience > 0 || rounds.until_accuracy > 0 || rounds.until_loss_below != 0;
  return o.evaluation.validate.value_or(chooses && data.is_split_by_hash &&
                                        !o.held_out.is_stored_run);
}

/// Examples in the order of their hashes keep their half when others are added, but for a few in
/// the middle. Others may be sorted by class, so they take turns.
void halve_test_set(optimizers::data_split& data) {
  std::vector<optimizers::member_examples> whole{{"", data.train->size(), data.test->size()}};
  std::vector<std::uint32_t> test;
  std::vector<std::uint32_t> validation;
  std::uint32_t first = 0;
  for (auto& site : data.members.empty() ? whole : data.members) {
    std::vector<std::uint32_t> rows(site.test);
    std::ranges::iota(rows, first);
    first += static_cast<std::uint32_t>(site.test);
    if (!data.is_split_by_hash)
      std::ranges::stable_sort(rows, {}, [&](auto row) { return data.test->targets[row]; });
    site.validation = site.test / 2;
    site.test -= site.validation;
    for (std::size_t k = 0; k < rows.size(); ++k) {
      const bool validates = data.is_split_by_hash ? k >= site.test : k % 2 == 1;
      (validates ? validation : test).push_back(rows[k]);
    }
  }
  if (validation.empty()) return;
  std::ranges::sort(test);
  std::ranges::sort(validation);
  data.remarks.push_back(std::to_string(validation.size()) +
                         " held-out examples judge the rounds; the final figures come from the "
                         "other " +
                         std::to_string(test.size()));
  data.validation = optimizers::rows_of(*data.test, std::move(validation));
  data.test = optimizers::rows_of(*data.test, std::move(test));
  if (!data.table) return;
  auto summary = *data.table;
  summary.validation_by_site = optimizers::validation_sizes(data);
  summary.validation = data.validation->size();
  summary.test = data.test->size();
  data.table = std::make_shared<const optimizers::table_summary>(std::move(summary));
}

/// The held-out examples that `evaluation.samples` leaves.
std::vector<std::uint32_t> unevaluated_rows(const optimizers::data_split& data,
                                            const swarm_options& o) {
  const auto sample = optimizers::sampled_test_rows(data, o.evaluation.samples);
  const bool takes_first = evaluates_first_rows(data, o);
  std::vector<std::uint32_t> rows(data.test->size());
  std::ranges::iota(rows, 0U);
  std::erase_if(rows, [&](std::uint32_t row) {
    return takes_first ? row < sample.size() : std::ranges::binary_search(sample, row);
  });
  return rows;
}

}  // namespace

optimizers::data_split evaluated_part(const optimizers::data_split& data,
                                      const swarm_options& options) {
  if (evaluates_first_rows(data, options)) return data;
  return optimizers::with_sampled_evaluation(data, options.evaluation.samples);
}

void split_off_validation(prepared& out) {
  const auto& o = out.run.options;
  if (wants_validation(out.data, o)) halve_test_set(out.data);
  out.validation = out.data.validation;
  if (out.validation) return;
  const auto all = out.data.test;
  if (o.aggregation.by_loss.drop == 0 || !all || all->size() == 0) return;
  if (o.evaluation.samples > 0 && o.evaluation.samples < all->size()) {
    out.validation = optimizers::rows_of(*all, unevaluated_rows(out.data, o));
    return;
  }
  if (!out.run.revised_rules || all->size() == 1) {
    return out.run.warn(run_cause::result_warning,
                        "aggregation.by_loss selects updates on the held-out examples of this "
                        "run's figures, so these are optimistic");
  }
  auto& sites = out.data.members;
  std::vector<std::size_t> site_of;
  for (std::size_t i = 0; i < sites.size(); ++i) site_of.insert(site_of.end(), sites[i].test, i);
  site_of.resize(all->size(), sites.size());
  std::vector<std::size_t> order(all->size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, {},
                           [&](auto i) { return std::pair(site_of[i], all->targets[i]); });
  std::vector<bool> validates(order.size());
  for (std::size_t k = 1; k < order.size(); k += 2) validates[order[k]] = true;

  auto test = std::make_shared<optimizers::dataset>(*all);
  test->inputs = std::vector<float>();
  test->targets.clear();
  auto validation = std::make_shared<optimizers::dataset>(*test);
  for (std::size_t i = 0; i < all->size(); ++i) {
    auto& into = validates[i] ? *validation : *test;
    into.inputs.insert(into.inputs.end(), all->input(i).begin(), all->input(i).end());
    into.targets.push_back(all->targets[i]);
    if (validates[i] && site_of[i] < sites.size()) --sites[site_of[i]].test;
  }
  out.data.remarks.push_back("aggregation.by_loss takes " + std::to_string(validation->size()) +
                             " held-out examples; the figures come from the other " +
                             std::to_string(test->size()));
  out.data.test = std::move(test);
  out.validation = std::move(validation);
}

}  // namespace starling::actors

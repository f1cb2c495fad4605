#include "actors/core/task/validation_split.hpp"

#include <algorithm>
#include <numeric>

namespace starling::actors {

void split_off_validation(prepared& out) {
  const auto& o = out.run.options;
  out.validation = out.data.validation;
  if (out.validation) return;
  const auto all = out.data.test;
  if (o.aggregation.by_loss.drop == 0 || !all || all->size() == 0) return;
  if (o.evaluation.samples > 0 && o.evaluation.samples < all->size()) return;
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

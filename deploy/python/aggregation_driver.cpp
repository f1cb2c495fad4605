// Aggregation rules on arrays.

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "actors/core/jury/thread_workers_driver.hpp"
#include "aggregation/catalogue/rules.hpp"
#include "deploy/python/arrays_driver.hpp"
#include "deploy/python/module_driver.hpp"
#include "deploy/python/options_driver.hpp"

namespace starling::python {

namespace {

std::vector<messages::contribution> rows_of(const contiguous_array<float>& updates) {
  const auto width = updates.shape()[1];
  std::vector<messages::contribution> rows;
  rows.reserve(updates.shape()[0]);
  for (std::uint32_t i = 0; i < updates.shape()[0]; ++i) {
    rows.push_back({messages::node_id{i},
                    messages::tensor(updates.values().subspan(i * width, width)),
                    messages::sample_count{1}, 1, 0});
  }
  return rows;
}

object aggregate(const object& arguments) {
  const contiguous_array<float> updates(arguments[0]);
  if (updates.shape().size() != 2) {
    throw std::invalid_argument("updates are a matrix: one row for each member");
  }
  const auto read = read_options(arguments[1].as_text(), "");
  auto rule = aggregation::make_rule(read.options.aggregation);
  if (!rule) throw std::invalid_argument(rule.error());
  aggregation::round_context context;
  context.byzantine = read.options.aggregation.byzantine_ratio > 0
                          ? aggregation::byzantine_max(read.options.aggregation, updates.shape()[0])
                          : arguments[2].as_count();
  context.seed = read.options.seed;
  if (const auto trusted = arguments[3]; !trusted.is_none()) {
    context.trusted = messages::node_id{static_cast<std::uint32_t>(trusted.as_count())};
  }
  if (const auto why = aggregation::refuse_illegal(**rule, updates.shape()[0], context.byzantine)) {
    throw std::invalid_argument(*why);
  }
  if ((*rule)->needs_trusted() && !context.trusted) {
    throw std::invalid_argument(
        "this rule compares the updates with a trusted one: pass its row number as 'trusted'");
  }
  const actors::thread_workers workers(arguments[4].as_count());
  context.threads = &workers;
  const auto combined = [&] {
    const gil_release unlocked;
    return (*rule)->combine(rows_of(updates), context);
  }();
  if (!combined) {
    throw std::invalid_argument("the rule cannot aggregate the finite rows: " +
                                std::string(to_string(combined.error())));
  }
  return tuple_of(view_of(combined->parameters), combined->weights);
}

}  // namespace

PyMethodDef* aggregation_functions() {
  static PyMethodDef functions[] = {function_entry<aggregate>("aggregate"), {}};
  return functions;
}

}  // namespace starling::python

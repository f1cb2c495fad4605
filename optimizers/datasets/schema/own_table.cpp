#include "optimizers/datasets/schema/own_table.hpp"

#include <cmath>
#include <filesystem>
#include <memory>
#include <utility>

#include "optimizers/datasets/input_file.hpp"
#include "optimizers/datasets/split.hpp"
#include "optimizers/datasets/table/csv.hpp"

namespace starling::optimizers {
namespace {

using messages::failure;
using messages::result;

/// Those that can be learned from; the others are counted.
std::vector<std::uint32_t> labelled(const dataset& examples) {
  std::vector<std::uint32_t> rows;
  for (std::size_t i = 0; i < examples.size(); ++i) {
    if (!std::isnan(examples.targets[i])) rows.push_back(static_cast<std::uint32_t>(i));
  }
  return rows;
}

void append(const dataset& from, const std::vector<std::uint32_t>& rows, dataset& to) {
  for (const auto row : rows) {
    const auto input = from.input(row);
    to.inputs.insert(to.inputs.end(), input.begin(), input.end());
    to.targets.push_back(from.targets[row]);
  }
}

}  // namespace

result<own_table, data_error> read_own_table(std::string name,
                                             const starling::dataset::csv& options,
                                             std::uint64_t seed) {
  own_table out;
  out.options = options;
  out.seed = seed;
  auto file = input_file::open(options.path);
  if (!file) return failure{file.error()};
  auto bytes = file->rest(table_bytes_max);
  if (!bytes) return failure{bytes.error()};
  auto own = read_csv(*bytes, options, out.seed);
  if (!own) return failure{own.error()};
  out.bytes = *std::move(bytes);
  out.told = schema_to_tell(*own, std::move(name));
  // Where all scales are given, no member tells a number of its own.
  if (options.scale == starling::dataset::scaling::given) out.told.schema.scaling.missing.clear();
  out.remarks = std::move(own->remarks);
  return out;
}

result<data_split, data_error> fit_own_tables(std::vector<own_table> tables, joint_schema joint) {
  data_split out;
  auto& schema = joint.schema;
  auto train = std::make_shared<dataset>();
  auto test = std::make_shared<dataset>();
  for (const auto& table : tables) {
    out.remarks.insert(out.remarks.end(), table.remarks.begin(), table.remarks.end());
  }
  for (auto& table : tables) {
    const auto own = fit_table(std::move(table.bytes), schema, table.options);
    if (!own) return failure{own.error()};
    const auto rows = labelled(own->examples);
    auto order = draw_split(rows.size(), table.options.test_fraction, table.seed);
    if (!order) return failure{order.error()};
    for (auto* half : {&order->train, &order->test}) {
      for (auto& row : *half) row = rows[row];
    }
    append(own->examples, order->train, *train);
    append(own->examples, order->test, *test);
    out.members.push_back({table.told.name, order->train.size(), order->test.size()});
    for (const auto& one : own->remarks) out.remarks.push_back(table.told.name + ": " + one);
  }
  for (auto* half : {train.get(), test.get()}) {
    half->name = tables.size() == 1 ? "table of " + tables.front().told.name
                                    : "tables of " + std::to_string(tables.size()) + " members";
    half->features = schema.inputs.size();
    half->classes = schema.classes.size();
    half->class_names = schema.classes;
    half->feature_names = schema.inputs;
    half->target_name = schema.label;
  }
  out.train = std::move(train);
  out.test = std::move(test);
  out.scaling = std::move(schema.scaling);
  out.target = schema.target;
  out.remarks.insert(out.remarks.end(), joint.remarks.begin(), joint.remarks.end());
  return out;
}

}  // namespace starling::optimizers

#include "optimizers/datasets/schema/member_tables.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "optimizers/core/data/split.hpp"
#include "optimizers/datasets/schema/agree.hpp"
#include "optimizers/datasets/schema/own_table.hpp"

namespace starling::optimizers {

using messages::failure;
using messages::result;

result<data_split, data_error> load_member_tables(const std::vector<member_table>& tables,
                                                  const starling::dataset::csv& options,
                                                  std::uint64_t seed, bool split_by_file_name) {
  std::vector<own_table> all;
  std::vector<member_schema> told;
  for (const auto& table : tables) {
    auto own = options;
    own.path = table.path;
    own.columns.insert(own.columns.end(), table.columns.begin(), table.columns.end());
    auto read = read_own_table(table.name, own, split_seed(seed, own.path, split_by_file_name));
    if (!read) return failure{read.error()};
    told.push_back(read->told);
    all.push_back(*std::move(read));
  }
  auto joint = agree(told, options.scale);
  if (!joint) {
    return failure{data_error{.expected = "tables that fit together",
                              .found = joint.error(),
                              .why = {run_cause::tables_differ}}};
  }
  auto out = fit_own_tables(std::move(all), *std::move(joint));
  for (std::size_t i = 0; out && i < tables.size(); ++i) out->members[i].nodes = tables[i].nodes;
  return out;
}

}  // namespace starling::optimizers

#include "optimizers/datasets/typed/site_tables.hpp"

#include <algorithm>
#include <utility>

#include "optimizers/core/data/split.hpp"
#include "optimizers/core/data/table_summary.hpp"
#include "optimizers/datasets/schema/member_tables.hpp"
#include "optimizers/datasets/table/csv.hpp"
#include "optimizers/datasets/typed/reader_choice.hpp"

namespace starling::optimizers {

namespace {

std::optional<data_error> keys_of_typed_reader(const starling::dataset::csv& options) {
  if (options.group.empty() && !options.in_memory) return std::nullopt;
  return data_error{.expected = std::string("data.reader 3 for ") +
                                (options.in_memory ? "a table in memory" : "data.group"),
                    .found = "an earlier reader, which the options or the stored model name",
                    .why = {run_cause::bad_setting, "data.reader"}};
}

/// Reader 2 must not read what reader 3 rejects for this reason.
bool protects_people(const attribution& why) {
  return why.cause == run_cause::small_cell ||
         why == attribution{run_cause::bad_setting, "data.non_identifying"};
}

data_error error_of_sites(const starling::dataset::csv& options, std::string why, bool is_whole) {
  return {.file = is_whole ? options.path.string() : "",
          .expected = is_whole ? "a table to learn from" : "tables that fit together",
          .found = is_whole ? "that " + why : std::move(why),
          .unit = data_error::place::line,
          .why = {is_whole ? run_cause::bad_data : run_cause::tables_differ}};
}

/// Readers 1 and 2 keep only the names of the inputs, where sites agree on them.
std::vector<column_summary> columns_of_names(const dataset& train) {
  std::vector<column_summary> columns;
  for (const auto& name : train.feature_names) {
    const auto input = parse_input_name(name);
    if (columns.empty() || columns.back().name != input.column) columns.push_back({input.column});
    auto& column = columns.back();
    column.marks_missing = input.what == input_name::kind::missing;
    if (input.what != input_name::kind::word) continue;
    column.type = column_type::category;
    ++column.levels;
  }
  columns.push_back({train.target_name,
                     train.classes == 0 ? column_type::number : column_type::category,
                     column_use::label, train.classes});
  return columns;
}

/// Takes the last of each site's training examples, which are in a random order.
void split_off_rows(data_split& data, double share, table_summary& summary) {
  const auto& all = *data.train;
  auto train = std::make_shared<dataset>(all);
  train->inputs.clear();
  train->targets.clear();
  auto validation = std::make_shared<dataset>(*train);
  auto sites = data.members;
  if (sites.empty()) sites.push_back({"", all.size()});
  std::size_t row = 0;
  for (auto& site : sites) {
    const auto count = static_cast<std::size_t>(static_cast<double>(site.train) * share);
    for (std::size_t i = 0; i < site.train; ++i, ++row) {
      auto& into = i + count < site.train ? *train : *validation;
      into.inputs.insert(into.inputs.end(), all.input(row).begin(), all.input(row).end());
      into.targets.push_back(all.targets[row]);
    }
    site.train -= count;
    summary.validation_by_site.push_back(count);
  }
  if (!data.members.empty()) data.members = std::move(sites);
  summary.validation = validation->size();
  data.train = std::move(train);
  data.validation = std::move(validation);
}

starling::dataset::csv options_of_member(starling::dataset::csv options,
                                         const member_table& table) {
  options.path = table.path;
  options.columns.insert(options.columns.end(), table.columns.begin(), table.columns.end());
  return options;
}

/// `is_whole`: the only table is that of all nodes.
messages::result<data_split, data_error> load_typed_tables(const std::vector<member_table>& tables,
                                                           const starling::dataset::csv& options,
                                                           std::uint64_t seed, bool is_whole) {
  std::vector<typed_site> sites;
  std::vector<site_profile> profiles;
  for (const auto& table : tables) {
    auto site = read_typed_site(table.name, options_of_member(options, table));
    if (!site) return messages::failure{site.error()};
    profiles.push_back(sites.emplace_back(*std::move(site)).told);
  }
  auto decided = decide_schema(profiles, options, seed);
  if (!decided) return messages::failure{error_of_sites(options, decided.error(), is_whole)};
  return make_typed_examples(std::move(sites), *std::move(decided));
}

messages::result<data_split, data_error> load_untyped_tables(
    const std::vector<member_table>& tables, const starling::dataset::csv& options,
    std::uint64_t seed, bool split_by_file_name) {
  if (auto wrong = keys_of_typed_reader(options)) return messages::failure{*std::move(wrong)};
  std::vector<own_table> sites;
  std::vector<member_schema> told;
  for (const auto& table : tables) {
    auto site = read_own_table(table.name, options_of_member(options, table),
                               split_seed(seed, table.path, split_by_file_name));
    if (!site) return messages::failure{site.error()};
    told.push_back(sites.emplace_back(*std::move(site)).told);
  }
  auto joint = agree(told, options.scale);
  if (!joint) return messages::failure{error_of_sites(options, joint.error(), false)};
  auto out = fit_own_tables(std::move(sites), *std::move(joint));
  if (out) complete_untyped(*out, options);
  return out;
}

}  // namespace

messages::result<site_reading, data_error> read_site(std::string name,
                                                     const starling::dataset::csv& options,
                                                     std::uint64_t seed,
                                                     const shared_names& shared) {
  site_reading out;
  if (needs_typed_reader(options)) {
    auto site = read_typed_site(std::move(name), options);
    if (!site) return messages::failure{site.error()};
    out.typed.emplace(*std::move(site));
    return out;
  }
  if (auto wrong = keys_of_typed_reader(options)) return messages::failure{*std::move(wrong)};
  auto table = read_own_table(name, options, seed, shared);
  if (!table) return messages::failure{table.error()};
  if (may_change_reader(options)) {
    auto site = read_typed_site(std::move(name), options, table->bytes);
    if (!site && protects_people(site.error().why)) return messages::failure{site.error()};
    if (site) out.typed.emplace(*std::move(site));
  }
  out.by_names = *std::move(table);
  return out;
}

void complete_untyped(data_split& data, const starling::dataset::csv& options) {
  auto summary =
      data.table ? *data.table : table_summary{data.train->name, columns_of_names(*data.train)};
  if (options.validation_fraction > 0)
    split_off_rows(data, std::min(0.5, options.validation_fraction / (1 - options.test_fraction)),
                   summary);
  summary.train = data.train->size();
  summary.test = data.test->size();
  data.table = std::make_shared<const table_summary>(std::move(summary));
}

messages::result<data_split, data_error> load_table(const starling::dataset::csv& options,
                                                    std::uint64_t seed) {
  if (needs_typed_reader(options))
    return load_typed_tables({{"", options.path}}, options, seed, true);
  if (auto wrong = keys_of_typed_reader(options)) return messages::failure{*std::move(wrong)};
  auto out = load_csv(options, seed);
  if (out) complete_untyped(*out, options);
  return out;
}

messages::result<data_split, data_error> load_member_tables(const std::vector<member_table>& tables,
                                                            const starling::dataset::csv& options,
                                                            std::uint64_t seed,
                                                            bool split_by_file_name) {
  auto out = needs_typed_reader(options)
                 ? load_typed_tables(tables, options, seed, false)
                 : load_untyped_tables(tables, options, seed, split_by_file_name);
  for (std::size_t i = 0; out && i < tables.size(); ++i) out->members[i].nodes = tables[i].nodes;
  return out;
}

}  // namespace starling::optimizers

#include "deploy/cli/inputs/table_format.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "deploy/cli/flags/flags.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/config/value.hpp"

namespace starling::deploy {
namespace {

/// The keys of the swarm file that say how a table is written.
const std::vector<std::string>& table_format_keys() {
  static const std::vector<std::string> keys{"data.separator", "data.decimal", "data.header",
                                             "data.encoding",  "data.sheet",   "data.columns",
                                             "data.mapping",   "data.reader"};
  return keys;
}

}  // namespace

messages::result<starling::dataset::csv, std::string> table_format(
    const std::vector<std::string>& sets) {
  std::vector<override_value> all{{"data.kind", "csv", "data.kind"},
                                  {"data.path", "table", "data.path"}};
  for (const auto& text : sets) {
    auto one = parse_set(text);
    if (!one) return messages::failure{to_string(one.error())};
    if (std::ranges::find(table_format_keys(), one->key) == table_format_keys().end()) {
      return messages::failure{
          one->origin + ": means nothing here (accepted: " + listed(table_format_keys()) + ")"};
    }
    all.push_back(*std::move(one));
  }
  // The conditional defaults are a new training's. Here a model or a program chooses the reader.
  const auto file = read_swarm_text("{}", "", ".", all, default_set::stored);
  if (!file) return messages::failure{to_string(file.error())};
  return std::get<starling::dataset::csv>(file->options.data);
}

messages::result<std::vector<std::string>, std::string> take_array_names(
    std::vector<std::string>& sets) {
  const auto names_arrays = [](const std::string& one) { return one.starts_with("data.arrays="); };
  std::vector<override_value> all{{"data.kind", "npz", "data.kind"},
                                  {"data.path", "arrays", "data.path"}};
  for (const auto& text : sets) {
    if (names_arrays(text)) all.push_back(parse_set(text).value());
  }
  std::erase_if(sets, names_arrays);
  const auto file = read_swarm_text("{}", "", ".", all);
  if (!file) return messages::failure{to_string(file.error())};
  return std::get<starling::dataset::npz>(file->options.data).arrays;
}

void add_table_format_flag(CLI::App& command, std::vector<std::string>& sets) {
  std::vector<std::string> offers;
  for (const auto& key : table_format_keys()) offers.push_back(key + '=');
  command
      .add_option("--set", sets,
                  "Specify the table format if it is ambiguous, as in `--set data.decimal=comma`, "
                  "unit factors, as in `--set 'data.columns=[sugar: 0.0555]'`, or a site's "
                  "mapping, as in `--set data.mapping=site.yaml`")
      ->type_name("KEY=VALUE")
      ->allow_extra_args(false)
      ->check(offered(offers));
}

}  // namespace starling::deploy

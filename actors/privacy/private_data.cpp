#include "actors/privacy/private_data.hpp"

#include <algorithm>
#include <iterator>
#include <memory>
#include <utility>
#include <variant>

#include "actors/core/plan/plug_ins.hpp"
#include "messages/types/content_hash.hpp"
#include "optimizers/core/data/load.hpp"
#include "optimizers/datasets/declared/declared_data.hpp"
#include "optimizers/datasets/table/row_draws.hpp"

namespace starling::actors {

namespace {

optimizers::declared_load_options declared_options_of(const swarm_options& options) {
  optimizers::declared_load_options declared{
      .schema = {options.privacy.columns, options.privacy.classes},
      .needs_test_files = options.privacy.public_test_set,
      .seed = options.seed};
  const auto* network = std::get_if<model::mlp>(&options.model);
  if (network != nullptr && !network->layers.empty() && network->layers.back() > 1) {
    declared.numbered_classes = std::min(network->layers.back(), optimizers::classes_max);
  }
  return declared;
}

void append_rows(const optimizers::dataset& rows, optimizers::dataset& all) {
  all.inputs.insert(all.inputs.end(), rows.inputs.begin(), rows.inputs.end());
  all.targets.insert(all.targets.end(), rows.targets.begin(), rows.targets.end());
}

}  // namespace

messages::result<optimizers::data_split, optimizers::data_error> load_private_data(
    const swarm_options& options, std::span<const optimizers::member_table> sites) {
  const auto declared = declared_options_of(options);
  if (sites.empty()) return optimizers::load_declared(options.data, declared);
  optimizers::data_split all;
  const auto train = std::make_shared<optimizers::dataset>();
  const auto test = std::make_shared<optimizers::dataset>();
  all.train = train;
  all.test = test;
  for (const auto& site : sites) {
    auto data = optimizers::at_path(options.data, site.path);
    if (auto* table = std::get_if<dataset::csv>(&data)) {
      table->columns.insert(table->columns.end(), site.columns.begin(), site.columns.end());
    }
    const auto own = optimizers::load_declared(data, declared);
    if (!own) return messages::failure{own.error()};
    if (all.members.empty()) {
      *train = *test = optimizers::select_rows(*own->train, {});
      all.scaling = own->scaling;
      all.target = own->target;
    } else if (public_schema_hash(*own) != public_schema_hash(all)) {
      return messages::failure{optimizers::data_error{
          .expected = "the inputs and classes of " + sites.front().name +
                      " at every site (privacy.classes declares the classes)",
          .found = "others at " + site.name}};
    }
    append_rows(*own->train, *train);
    append_rows(*own->test, *test);
    all.members.push_back({site.name, own->train->size(), own->test->size(), site.nodes});
    for (const auto& remark : own->remarks) {
      all.remarks.push_back(std::string(site.name).append(": ").append(remark));
    }
  }
  return all;
}

std::vector<std::uint8_t> public_schema_hash(const optimizers::data_split& data) {
  const auto& train = *data.train;
  std::string text = std::to_string(train.features) + ' ' + std::to_string(train.classes);
  for (const auto* names : {&train.feature_names, &train.class_names}) {
    for (const auto& name : *names) text.append("\n").append(name);
  }
  messages::content_hash hash;
  hash.add(std::as_bytes(std::span(text)));
  hash.add(std::as_bytes(std::span(data.scaling.offset)));
  hash.add(std::as_bytes(std::span(data.scaling.factor)));
  hash.add(std::as_bytes(std::span(&data.target, 1)));
  const auto digits = hash.hex();
  return {digits.begin(), digits.end()};
}

optimizers::shares private_shares(const optimizers::data_split& data, const swarm_options& options,
                                  std::size_t contributors) {
  auto sites = data.members;
  const auto scheme = sites.empty() ? options.partition : partition::iid{};
  if (sites.empty()) sites.push_back({"", data.train->size(), 0, contributors});
  optimizers::shares all;
  std::size_t first = 0;
  for (const auto& site : sites) {
    const auto start = std::exchange(first, first + site.train);
    if (site.nodes == 0) continue;
    auto own = optimizers::partition_by_row(*data.train, start, site.train, scheme, site.nodes,
                                            options.seed);
    if (!own) throw invalid_swarm("data.partition", optimizers::to_string(own.error()));
    std::ranges::move(*own, std::back_inserter(all));
  }
  if (all.size() != contributors) {
    throw invalid_swarm("data.path", "it has " + std::to_string(sites.size()) + " tables for " +
                                         std::to_string(contributors) +
                                         " nodes (accepted: one table for each node)");
  }
  return all;
}

}  // namespace starling::actors

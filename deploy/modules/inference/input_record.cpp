#include "deploy/modules/inference/input_record.hpp"

#include <memory>
#include <string>
#include <system_error>
#include <variant>
#include <vector>

#include "actors/core/task/learning.hpp"
#include "deploy/library/extension/start_model.hpp"
#include "deploy/library/service/registry.hpp"
#include "deploy/modules/inference/start_reader.hpp"
#include "deploy/report/figures/report_input.hpp"
#include "optimizers/core/model_files/checkpoint_files.hpp"
#include "optimizers/datasets/dictionary/mapping.hpp"
#include "optimizers/inference/inputs/held_out_rows.hpp"
#include "optimizers/inference/model/model_notes.hpp"
#include "optimizers/inference/model/site_mappings.hpp"
#include "optimizers/inference/model_loader.hpp"
#include "optimizers/reinforcement/policies/policy_metadata.hpp"

namespace starling::deploy {

optimizers::unit_factors unit_factors_of(const swarm_options& options,
                                         const optimizers::dataset& train,
                                         const std::string& host) {
  const auto* table = std::get_if<dataset::csv>(&options.data);
  if (table == nullptr) return {};
  const auto of_hosts = actors::tables_of_hosts(options);
  const auto members =
      of_hosts.empty() ? optimizers::member_tables(table->path, options.nodes) : of_hosts;
  auto first = *table;
  if (!members.empty()) first.path = members.front().path;
  optimizers::unit_factors units{optimizers::factors_of_table(first, train)};
  if (of_hosts.empty()) return units;
  for (const auto& site : options.hosts.list) {
    auto own = *table;
    own.path = actors::data_of(site, table->path);
    own.columns.insert(own.columns.end(), site.columns.begin(), site.columns.end());
    units.sites[site.name] = optimizers::factors_of_table(own, train);
  }
  units.own_site = host;
  return units;
}

namespace {

/// The mappings of the tables that this process has read; empty if none has one.
optimizers::site_mappings mappings_of_tables(const swarm_options& options,
                                             const std::string& host) {
  const auto* table = std::get_if<dataset::csv>(&options.data);
  if (table == nullptr) return {};
  auto members = actors::tables_of_hosts(options);
  if (!members.empty() && !host.empty()) {
    std::erase_if(members, [&](const auto& one) { return one.name != host; });
  } else if (members.empty()) {
    if (!table->in_memory) members = optimizers::member_tables(table->path, options.nodes);
    if (members.empty()) members.push_back({"", table->path});
  }
  optimizers::site_mappings all;
  bool has_any = false;
  for (const auto& member : members) {
    auto own = *table;
    own.path = member.path;
    const auto file = table->in_memory ? table->mapping : optimizers::mapping_file_of(own);
    auto& mapping = all[member.name];
    if (std::error_code absent; !exists(file, absent)) continue;
    mapping = std::make_shared<const optimizers::table_mapping>(
        optimizers::read_mapping_file(file, own.path));
    has_any = true;
  }
  if (!has_any) all.clear();
  return all;
}

/// What it takes to read new inputs as the run has read its own.
void record_inputs(const swarm_options& options, const actors::plug_ins& own,
                   const actors::prepared& ready, const std::string& host, report_input& report) {
  if (ready.run.reinforcement) {
    const auto& trained = static_cast<const optimizers::policy&>(*ready.learned);
    report.inputs.merge(optimizers::policy_metadata(trained.shape()));
  }
  const auto& data = ready.data;
  if (!ready.learned || !data.train || own.data) return;
  report.inputs.merge(optimizers::notes_on_inputs(unit_factors_of(options, *data.train, host), {}));
  report.inputs.merge(optimizers::notes_on_table_format(options.data));
  if (const auto mappings = mappings_of_tables(options, host); !mappings.empty())
    report.beside_model[optimizers::mappings_file_name] = optimizers::mappings_json(mappings);
  if (options.privacy.enabled()) return;  // the fingerprints are exact statistics of the rows
  const auto splits = optimizers::held_out_splits(data, options.data, options.evaluation.samples,
                                                  options.held_out.is_stored_run);
  if (!splits.empty()) report.beside_model[optimizers::held_out_file_name] = to_json(splits);
}

}  // namespace

void register_inference(registry& into) {
  into.record_model.add(record_inputs);
  into.warnings_on_start = optimizers::warnings_on_start;
  into.with_start_model = with_start_model;
  into.start_from_model = start_from_model;
  into.start_fingerprint = start_fingerprint;
  into.reader_of_start = reader_of_start;
  into.notes_of_model = notes_of_model;
}

}  // namespace starling::deploy

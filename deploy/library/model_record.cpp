#include "deploy/library/model_record.hpp"

#include <variant>

#include "actors/core/task/learning.hpp"
#include "actors/core/task/pretrained_task.hpp"
#include "actors/privacy/privacy_account_driver.hpp"
#include "deploy/library/extension/installed_model.hpp"
#include "deploy/report/privacy/privacy_report.hpp"
#include "optimizers/core/model_files/model_hashes.hpp"
#include "optimizers/core/model_files/own_model.hpp"
#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/datasets/schema/member_tables.hpp"
#include "optimizers/inference/inputs/held_out_rows.hpp"
#include "optimizers/inference/model/model_notes.hpp"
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

void record_privacy(const privacy_summary& privacy, report_input& report) {
  for (auto& [name, text] : privacy_notes(privacy)) report.inputs[name] = std::move(text);
}

void record_model(const swarm_options& options, const actors::plug_ins& own,
                  const actors::prepared& ready, const std::string& host, report_input& report) {
  const auto& data = ready.data;
  report.inputs = optimizers::notes_on_data(data);
  // A model that is served during the run has spent no more than this.
  if (ready.run.privacy) record_privacy(ready.run.privacy->forecast(), report);
  if (ready.run.reinforcement) {
    const auto& trained = static_cast<const optimizers::policy&>(*ready.learned);
    report.inputs.merge(optimizers::policy_metadata(trained.shape()));
  }
  if (!ready.learned || !data.train) return;
  const auto& train = *data.train;
  if (!own.learned && !own.make_learned) {
    report.inputs.merge(optimizers::notes_on_model(actors::model_options_of(options), train));
  } else {
    report.inputs.merge(optimizers::notes_on_sizes(train));
  }
  if (const auto section = own_model_section(options); !section.empty() && own.make_learned) {
    // Built again: the run's own may be wrapped, for class weights or frozen parameters.
    report.inputs.merge(optimizers::notes_on_own_model(*own.make_learned(train), section));
  }
  if (const auto* net = std::get_if<model::network>(&options.model);
      net != nullptr && !net->embedder.empty()) {
    if (const auto hash = optimizers::embedder_hash(net->embedder)) {
      report.inputs["embedder_hash"] = *hash;
    }
  }
  const auto units = own.data ? optimizers::unit_factors() : unit_factors_of(options, train, host);
  // The range and the fingerprints are exact statistics of the rows.
  const bool hidden = options.privacy.enabled();
  report.inputs.merge(optimizers::notes_on_inputs(
      units, hidden ? optimizers::input_range() : optimizers::input_range_of(data, options.data)));
  if (own.data) return;
  report.inputs.merge(optimizers::notes_on_table_format(options.data));
  if (hidden) return;
  const auto splits = optimizers::held_out_splits(data, options.data, options.evaluation.samples);
  if (!splits.empty()) report.beside_model[optimizers::held_out_file_name] = to_json(splits);
}

}  // namespace starling::deploy

#include "deploy/library/model_record.hpp"

#include <utility>
#include <variant>

#include "actors/core/task/held_out_rule.hpp"
#include "actors/core/task/learning.hpp"
#include "actors/core/task/pretrained_task.hpp"
#include "deploy/library/extension/installed_model.hpp"
#include "deploy/library/service/registry.hpp"
#include "deploy/library/state/interim_models.hpp"
#include "deploy/report/privacy/privacy_report.hpp"
#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/core/model_files/checkpoint_files.hpp"
#include "optimizers/core/model_files/model_hashes.hpp"
#include "optimizers/core/model_files/model_metadata.hpp"
#include "optimizers/core/model_files/own_model.hpp"
#include "optimizers/core/model_files/safetensors.hpp"

namespace starling::deploy {

void record_privacy(const privacy_summary& privacy, report_input& report) {
  for (auto& [name, text] : privacy_notes(privacy)) report.inputs[name] = std::move(text);
}

swarm_options with_own_table(swarm_options options, const std::string& host,
                             const std::string& data) {
  auto* const table = std::get_if<dataset::csv>(&options.data);
  if (table == nullptr || data.empty()) return options;
  if (actors::tables_of_hosts(options).empty()) {
    table->path = data;
    return options;
  }
  for (auto& one : options.hosts.list) {
    if (one.name == host) one.data = data;
  }
  return options;
}

void record_model(const swarm_options& options, const actors::plug_ins& own,
                  const actors::prepared& ready, const std::string& host, report_input& report) {
  const auto& data = ready.data;
  report.inputs = optimizers::notes_on_data(data);
  if (auto layers = personal_layers_of(options); !layers.empty())
    report.inputs[optimizers::personal_layers_key] = std::move(layers);
  modules().record_model(options, own, ready, host, report);
  if (!ready.learned || !data.train) return;
  report.inputs[optimizers::reader_key] = optimizers::reader_text(
      data.schema ? reader_version::v3 : or_latest(optimizers::reader_of(options.data)));
  report.inputs[actors::held_out_rule_note] = actors::held_out_rule_text(options);
  report.table = data.table;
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
  // The range is an exact statistic of the rows.
  if (options.privacy.enabled()) return;
  report.inputs.merge(optimizers::notes_on_range(optimizers::input_range_of(data, options.data)));
}

}  // namespace starling::deploy

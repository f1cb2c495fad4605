#include "deploy/library/model_record.hpp"

#include <variant>

#include "deploy/library/extension/installed_model.hpp"
#include "optimizers/inference/inputs/held_out_rows.hpp"
#include "optimizers/inference/model/model_notes.hpp"
#include "optimizers/inference/model/own_model.hpp"
#include "optimizers/inference/model/safetensors.hpp"
#include "optimizers/onnx/onnx_embedder.hpp"

namespace starling::deploy {

void record_model(const swarm_options& options, const actors::plug_ins& own,
                  const actors::prepared& ready, const std::string& host, report_input& report) {
  const auto& data = ready.data;
  report.inputs = notes_on_data(data);
  if (!ready.learned || !data.train) return;
  const auto& train = *data.train;
  if (!own.learned && !own.make_learned) {
    report.inputs.merge(notes_on_model(options.model, train));
  } else {
    report.inputs.merge(notes_on_sizes(train));
  }
  if (const auto section = own_model_section(options); !section.empty() && own.make_learned) {
    // Built again: the run's own may be wrapped, for class weights or frozen parameters.
    report.inputs.merge(notes_on_own_model(*own.make_learned(train), section));
  }
  if (const auto* net = std::get_if<model::network>(&options.model);
      net != nullptr && !net->embedder.empty()) {
    if (const auto hash = embedder_hash(net->embedder)) report.inputs["embedder_hash"] = *hash;
  }
  const auto units = own.data ? unit_factors() : unit_factors_of(options, train, host);
  report.inputs.merge(notes_on_inputs(units, input_range_of(data, options.data)));
  if (own.data) return;
  report.inputs.merge(notes_on_table_format(options.data));
  const auto splits = held_out_splits(data, options.data, options.evaluation.samples);
  if (!splits.empty()) report.beside_model[held_out_file_name] = to_json(splits);
}

}  // namespace starling::deploy

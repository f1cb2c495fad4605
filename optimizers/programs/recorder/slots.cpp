#include "optimizers/programs/recorder/slots.hpp"

#include "optimizers/programs/graph/setting_note.hpp"

namespace starling::programs {
namespace {

std::pair<value, value> two_slot_results(const values& results) {
  return {results[0], results[1]};
}

component_slot slot_of_table(const table_slot& table) {
  return {table.owner(), role::data, table.slot(), table.place()};
}

}  // namespace

void configure(graph& g, const std::string& slot, const std::string& name,
               const std::string& text) {
  g.note(setting_note_prefix + slot + ' ' + name, text);
}

values component_slot::call(const std::string& operation, const values& inputs,
                            const std::vector<tensor_type>& results, attribute_map attributes,
                            line at) const {
  return owner_->call({kind_, slot_, place_, operation, inputs, results, std::move(attributes)},
                      at);
}

values backend_slot::compute(const std::string& domain, const std::string& operation,
                             const values& inputs, const std::vector<tensor_type>& results,
                             attribute_map attributes, line at) const {
  if (!domain.empty()) attributes["domain"] = text_attribute(domain);
  return call(operation, inputs, results, std::move(attributes), at);
}

value model_slot::forward(const value& inputs, std::int64_t outputs, line at) const {
  const auto type = inputs.owner().find_type(inputs);
  const auto rows = type && !type->shape.empty() ? type->shape[0] : rows_axis;
  return call("Forward", {inputs}, {{element::float32, {rows, outputs}}}, {}, at)[0];
}

value model_slot::parameters(line at) const {
  return call("Parameters", {}, {parameters_}, {}, at)[0];
}

value model_slot::load(const value& replacement, line at) const {
  return call("Load", {replacement}, {trigger_type()}, {}, at)[0];
}

value model_slot::apply_change(const value& change, line at) const {
  return call("ApplyChange", {change}, {trigger_type()}, {}, at)[0];
}

std::pair<value, value> model_slot::backward(const value& inputs, const value& targets,
                                             line at) const {
  return two_slot_results(
      call("Backward", {inputs, targets}, {parameters_, tensor_type{}}, {}, at));
}

std::pair<value, value> model_slot::loss(const value& inputs, const value& targets, line at) const {
  return two_slot_results(call("Loss", {inputs, targets}, {tensor_type{}, tensor_type{}}, {}, at));
}

value index_slot::add(const value& keys, const value& vectors, line at) const {
  return call("Add", {keys, vectors}, {trigger_type()}, {}, at)[0];
}

value index_slot::remove(const value& keys, line at) const {
  return call("Remove", {keys}, {trigger_type()}, {}, at)[0];
}

value index_slot::train(const value& vectors, line at) const {
  return call("Train", {vectors}, {trigger_type()}, {}, at)[0];
}

std::pair<value, value> index_slot::search(const value& query, std::int64_t count, line at) const {
  return two_slot_results(
      call("Search", {query}, {{element::int64, {count}}, {element::float32, {count}}}, {}, at));
}

value aggregator_slot::contribute(const value& contribution, const value& samples, line at) const {
  return call("Contribute", {contribution, samples}, {trigger_type()}, {}, at)[0];
}

value aggregator_slot::combine(const tensor_type& type, line at) const {
  return call("Combine", {}, {type}, {}, at)[0];
}

value codec_slot::train(const value& sample, line at) const {
  return call("Train", {sample}, {trigger_type()}, {}, at)[0];
}

value codec_slot::encode(const value& numbers, std::int64_t bytes_max, line at) const {
  return call("Encode", {numbers}, {{element::uint8, {bytes_max}}}, {}, at)[0];
}

value codec_slot::decode(const value& bytes, std::int64_t count, line at) const {
  return call("Decode", {bytes}, {{element::float32, {count}}}, {}, at)[0];
}

value peers_slot::all(line at) const {
  return call("All", {}, {{element::int64, {sites_axis}}}, {}, at)[0];
}

value peers_slot::view(line at) const {
  return call("View", {}, {{element::boolean, {sites_axis}}}, {}, at)[0];
}

value peers_slot::sample(std::int64_t count, line at) const {
  return call("Sample", {}, {{element::int64, {count}}}, {}, at)[0];
}

value peers_slot::nearest(const value& key, std::int64_t count, line at) const {
  return call("Nearest", {key}, {{element::int64, {count}}}, {}, at)[0];
}

value protocol_slot::publish(const std::string& topic, const value& published, line at) const {
  return call("Publish", {published}, {trigger_type()}, {{"topic", text_attribute(topic)}}, at)[0];
}

value protocol_slot::next(const std::string& topic, const tensor_type& type, line at) const {
  return call("Next", {}, {type}, {{"topic", text_attribute(topic)}}, at)[0];
}

value protocol_slot::announce(line at) const {
  return call("Announce", {}, {trigger_type()}, {}, at)[0];
}

value protocol_slot::alive(const value& trigger, line at) const {
  return call("Alive", {trigger}, {{element::boolean, {sites_axis}}}, {}, at)[0];
}

std::pair<value, value> next_batch(const table_slot& table, const batch_columns& columns,
                                   std::int64_t size, source_line at) {
  auto names = columns.features;
  names.push_back(columns.target);
  attribute_map attributes{{"columns", texts_attribute(names)}, {"size", integer_attribute(size)}};
  if (!columns.levels.empty()) attributes["levels"] = texts_attribute(columns.levels);
  const auto width = static_cast<std::int64_t>(columns.features.size());
  return two_slot_results(slot_of_table(table).call(
      "NextBatch", {}, {{element::float32, {rows_axis, width}}, {element::float32, {rows_axis}}},
      std::move(attributes), at));
}

value reset_batches(const table_slot& table, source_line at) {
  return slot_of_table(table).call("Reset", {}, {trigger_type()}, {}, at)[0];
}

value data_loaded(const table_slot& table, source_line at) {
  return slot_of_table(table).call("Loaded", {}, {trigger_type()}, {}, at)[0];
}

}  // namespace starling::programs

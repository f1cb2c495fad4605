#include "optimizers/programs/recorder/graph.hpp"

#include <utility>
#include "optimizers/programs/graph/setting_note.hpp"
#include "optimizers/programs/recorder/operators.hpp"
#include "optimizers/programs/recorder/recording.hpp"

namespace starling::programs {

graph& value::owner() const {
  if (owner_ == nullptr)
    throw program_error(fault::malformed, "a value is used that no call has recorded");
  return *owner_;
}

tensor_type value::type() const {
  return owner().type_of(*this);
}

graph::graph(source_finder find_source)
    : state_(std::make_unique<recording>(recording{std::move(find_source)})) {}

graph::~graph() = default;

values graph::record(const std::string& domain, const std::string& operation, const values& inputs,
                     attribute_map attributes, std::size_t results, line at) {
  node added{.operation = operation,
             .inputs = state_->names_of(inputs, *this, at),
             .attributes = std::move(attributes),
             .domain = domain,
             .source = state_->source_of(at)};
  values recorded;
  for (std::size_t i = 0; i < results; ++i) {
    added.outputs.push_back(state_->define(operation, tensor_type{}));
    recorded.emplace_back(*this, added.outputs.back());
  }
  auto types = state_->infer(added);
  for (std::size_t i = 0; i < results; ++i) state_->types.at(added.outputs[i]) = types[i];
  if (is_standard(added, "Constant") && results == 1 && added.attributes.contains("value") &&
      added.attributes.at("value").tensor.element() == element::int64)
    state_->integer_constants[added.outputs.front()] = added.attributes.at("value").tensor;
  state_->scopes.back().contents.nodes.push_back(std::move(added));
  return recorded;
}

values graph::call(const slot_call& request, line at) {
  auto attributes = request.attributes;
  attributes["slot"] = text_attribute(request.slot);
  if (!request.place.empty()) attributes["place"] = text_attribute(request.place);
  if (!request.results.empty()) attributes["results"] = types_attribute(request.results);
  return record(domain_of(request.kind), request.operation, request.inputs, std::move(attributes),
                request.results.size(), at);
}

value graph::constant(tensor numbers, line at) {
  return record("", "Constant", {}, {{"value", tensor_attribute(std::move(numbers))}}, 1, at)[0];
}

value graph::constant(sizes shape, const std::vector<double>& numbers, line at) {
  return constant(make_tensor(element::float64, std::move(shape), numbers), at);
}

value graph::scalar(double number, element elements, line at) {
  return constant(make_tensor(elements, {}, {number}), at);
}

value graph::integers(const sizes& numbers, line at) {
  const auto count = static_cast<std::int64_t>(numbers.size());
  return constant(tensor{.shape = {count}, .wholes = numbers, .whole = true}, at);
}

value graph::full(const sizes& shape, double number, element elements, line at) {
  if (shape.empty()) return scalar(number, elements, at);
  const attribute_map fill{{"value", tensor_attribute(make_tensor(elements, {1}, {number}))}};
  return record("", "ConstantOfShape", {integers(shape, at)}, fill, 1, at)[0];
}

value graph::zeros(const sizes& shape, element elements, line at) {
  return full(shape, 0, elements, at);
}

table_slot graph::data(const std::string& slot, const std::string& place) {
  return {*this, state_->slot_prefix + slot, place};
}

value graph::broadcast(const value& from, line at) {
  if (state_->at_each_site) return from;
  return record(starling_domain, "Broadcast", {from}, {}, 1, at)[0];
}

value graph::sum(const std::string& name, const value& from, line at) {
  if (state_->at_each_site) return from;
  const auto own = state_->takes_part ? where(*state_->takes_part, from, 0) : from;
  return record(starling_domain, "Sum", {own},
                {{"name", text_attribute(state_->name_prefix + name)}}, 1, at)[0];
}

value graph::combine(const std::string& name, const std::string& slot, const value& from,
                     const value& samples, line at) {
  const attribute_map with{{"name", text_attribute(name)}, {"slot", text_attribute(slot)}};
  return record(starling_domain, "Combine", {from, samples}, with, 1, at)[0];
}

value graph::send(const std::string& name, const value& from, const std::string& to, line at) {
  const attribute_map with{{"name", text_attribute(name)}, {"to", text_attribute(to)}};
  return record(starling_domain, "Send", {from}, with, 1, at)[0];
}

value graph::collect(const std::string& name, const value& from, line at) {
  const attribute_map with{{"name", text_attribute(state_->name_prefix + name)},
                           {"from", text_attribute(all_sites)},
                           {"to", text_attribute(centre)}};
  return record(starling_domain, "Send", {from}, with, 1, at)[0];
}

value graph::scatter(const std::string& name, const value& from, line at) {
  return send(name, from, all_sites, at);
}

value graph::reveal(const value& rows, line at) {
  return record(starling_domain, "Reveal", {rows}, {}, 1, at)[0];
}

void graph::output(const std::string& name, const value& result, line at) {
  const auto whole_name = state_->name_prefix + name;
  const auto& kept = state_->outputs[whole_name] =
      state_->at_each_site ? collect(name, result, at) : result;
  if (state_->attempted) return state_->attempted->push_back(whole_name);
  record(starling_domain, "Output", {kept}, {{"name", text_attribute(whole_name)}}, 0, at);
}

value graph::broadcast_output(const std::string& name, line at) {
  return record(starling_domain, "Broadcast", {state_->outputs.at(name)}, {}, 1, at)[0];
}

void graph::with_prefix(const std::string& prefix, const std::function<void()>& records) {
  for (auto* names : {&state_->slot_prefix, &state_->name_prefix}) *names += prefix;
  records();
  for (auto* names : {&state_->slot_prefix, &state_->name_prefix})
    names->resize(names->size() - prefix.size());
}

void graph::with_name_prefix(const std::string& prefix, const std::function<void()>& records) {
  state_->name_prefix += prefix;
  records();
  state_->name_prefix.resize(state_->name_prefix.size() - prefix.size());
}

void graph::only_at_sites(const value& takes_part, const std::function<void()>& records) {
  const auto outer = state_->takes_part;
  state_->takes_part = outer ? *outer & takes_part : takes_part;
  records();
  state_->takes_part = outer;
}

void graph::mark_analysis(bool sites_may_sit_out) {
  note(analysis_note_prefix + state_->name_prefix,
       sites_may_sit_out ? sits_out_note : "every site is needed");
}

void graph::at_each_site(const std::string& prefix, const std::function<void()>& records) {
  const auto outer_prefix = std::exchange(state_->name_prefix, state_->name_prefix + prefix);
  const bool outer = std::exchange(state_->at_each_site, true);
  records();
  state_->at_each_site = outer;
  state_->name_prefix = outer_prefix;
}

bool graph::is_at_each_site() const {
  return state_->at_each_site;
}

void graph::label(const std::string& sum_name, const std::vector<std::string>& positions) {
  std::string lines;
  for (const auto& one : positions) lines.append(one) += '\n';
  note(labels_note_prefix + state_->name_prefix + sum_name, lines);
}

void graph::note(const std::string& key, const std::string& text) {
  state_->file.notes[key] = text;
}

std::optional<tensor_type> graph::find_type(const value& of) const {
  const auto* type = std::get_if<tensor_type>(&state_->types.at(of.name()));
  return type == nullptr ? std::nullopt : std::optional(*type);
}

tensor_type graph::type_of(const value& of) const {
  if (const auto type = find_type(of)) return *type;
  throw program_error(std::get<program_error>(state_->types.at(of.name())));
}

}  // namespace starling::programs

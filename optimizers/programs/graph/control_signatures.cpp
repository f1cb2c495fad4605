// The control operators; recorder/control.hpp says what each does.

#include <algorithm>

#include "optimizers/programs/graph/signature.hpp"

namespace starling::programs {
namespace {

using control_types = std::vector<tensor_type>;

constexpr std::int64_t control_delay_ms_max = 86'400'000;
constexpr std::int64_t control_length_max = 1'024;

void require_control_range(const typed_call& call, const char* name, std::int64_t minimum,
                           std::int64_t maximum) {
  const auto given = integer_of(call.call, name, -1);
  if (given < minimum || given > maximum) {
    call.reject(std::string(name) + " must be from " + std::to_string(minimum) + " to " +
                std::to_string(maximum));
  }
}

void require_control_name(const typed_call& call) {
  if (!is_identifier(text_of(call.call, "name"))) {
    call.reject("it needs a name of letters, digits, _, - and .");
  }
}

void require_control_scalar(const typed_call& call, std::size_t index, element elements) {
  const tensor_type expected{elements, {}};
  if (call.input(index) != expected) {
    call.reject("input " + std::to_string(index) + " must be " + to_string(expected));
  }
}

void require_equal_inputs(const typed_call& call) {
  for (const auto& type : call.inputs) {
    if (type != call.input(0)) call.reject("its inputs must have one type");
  }
}

/// The numbers in all these values, which have fixed sizes and one element type.
std::int64_t bundled_numbers(const typed_call& call, const control_types& types) {
  if (types.empty() || types.size() > bundle_values_max)
    call.reject("a bundle must have 1 to 256 values");
  double count = 0;
  for (const auto& type : types) {
    const bool fixed = std::ranges::all_of(type.shape, [](auto size) { return size >= 0; });
    if (!fixed || type.elements != types[0].elements || type.elements == element::uint8) {
      call.reject("a bundle takes values of fixed sizes and one element type, other than bytes");
    }
    count += number_count(type);
  }
  if (!(count <= value_numbers_max)) call.reject("the bundle exceeds 2^28 numbers");
  return static_cast<std::int64_t>(count);
}

control_types delayed_types(const typed_call& call) {
  require_control_range(call, "time_ms", 0, control_delay_ms_max);
  if (call.call.operation == "Limit") require_control_range(call, "count", 1, control_length_max);
  return call.call.operation == "Every" ? control_types{trigger_type()} : call.inputs;
}

/// Of Random and Event.
control_types source_types(const typed_call& call) {
  auto types = declared_results(call.call);
  if (types.size() != 1 || types[0].has_rows()) call.reject("it has one result, without rows");
  if (call.call.operation == "Event") {
    require_control_name(call);
  } else if (types[0].elements != element::float64) {
    call.reject("random numbers are float64");
  }
  return types;
}

control_types first_of_types(const typed_call& call) {
  require_equal_inputs(call);
  return {call.input(0), {element::int64, {}}};
}

control_types queue_types(const typed_call& call) {
  require_control_range(call, "count", 1, control_length_max);
  require_equal_inputs(call);
  return {call.input(0)};
}

control_types hold_types(const typed_call& call) {
  require_control_scalar(call, 1, element::boolean);
  return {call.input(0)};
}

control_types bundle_types(const typed_call& call) {
  return {{call.input(0).elements, {bundled_numbers(call, call.inputs)}}};
}

control_types unbundle_types(const typed_call& call) {
  auto types = declared_results(call.call);
  const auto count = bundled_numbers(call, types);
  if (call.input(0) != tensor_type{types[0].elements, {count}}) {
    call.reject("its results do not add up to the bundle");
  }
  return types;
}

control_types named_effect_types(const typed_call& call) {
  require_control_name(call);
  return {call.call.operation == "Count" ? tensor_type{element::int64, {}} : trigger_type()};
}

control_types permit_types(const typed_call& call) {
  require_control_name(call);
  if (call.call.operation == "Acquire") require_control_range(call, "count", 1, control_length_max);
  return call.inputs;
}

control_types peer_gate_types(const typed_call& call) {
  require_control_scalar(call, 1, element::int64);
  if (call.call.operation == "BackOff") {
    require_control_scalar(call, 2, element::boolean);
    require_control_range(call, "time_ms", 1, control_delay_ms_max);
    require_control_range(call, "longest_ms", integer_of(call.call, "time_ms"),
                          control_delay_ms_max);
  }
  return {call.input(0)};
}

control_types stop_types(const typed_call& call) {
  require_control_scalar(call, 0, element::boolean);
  return {trigger_type()};
}

control_types peer_table_types(const typed_call& call) {
  for (std::size_t i = 0; i < call.inputs.size(); ++i) {
    require_control_scalar(call, i, element::int64);
  }
  return {call.inputs.size() == 1 ? call.input(0) : trigger_type()};
}

}  // namespace

void add_control_signatures(operator_table& table) {
  using rule = control_types (*)(const typed_call&);
  struct entry {
    const char* name;
    std::size_t inputs_min;
    std::size_t inputs_max;
    rule infer;
    flow grades = flow::passes;
    std::vector<std::size_t> public_inputs{};
  };
  const std::vector<entry> entries{
      {"Every", 0, 0, delayed_types},
      {"After", 1, 1, delayed_types},
      {"Deadline", 1, 1, delayed_types},
      {"Limit", 1, 1, delayed_types},
      {"Clock", 1, 1, [](const typed_call&) { return control_types(1); }, flow::local},
      {"Random", 0, 0, source_types},
      {"Event", 0, 0, source_types, flow::local},
      {"Start", 0, 0, [](const typed_call&) { return control_types{trigger_type()}; }},
      {"Stop", 1, 1, stop_types, flow::passes, {0}},
      {"Gate", 2, 2, [](const typed_call& call) { return control_types{call.input(0)}; }},
      {"FirstOf", 2, bundle_values_max, first_of_types, flow::local},
      {"Acquire", 1, 1, permit_types},
      {"Release", 1, 1, permit_types},
      {"WhenAlive", 2, 2, peer_gate_types, flow::passes, {1}},
      {"BackOff", 3, 3, peer_gate_types, flow::passes, {1, 2}},
      {"Queue", 2, 2, queue_types},
      {"Hold", 2, 2, hold_types},
      {"Bundle", 1, bundle_values_max, bundle_types},
      {"Unbundle", 1, 1, unbundle_types},
      {"Tag", 1, 1, first_of_types},
      {"Emit", 1, 1, named_effect_types},
      {"Count", 1, 1, named_effect_types},
      // The table is shared by all nodes, so anything private in it could leave through a lookup.
      {"PeerInsert", 2, 2, peer_table_types, flow::passes, {0, 1}},
      {"PeerLookup", 1, 1, peer_table_types, flow::local}};
  for (const auto& each : entries) {
    const auto infer = [each](const typed_call& call) {
      call.require_inputs(each.inputs_min, each.inputs_max);
      return each.infer(call);
    };
    table.add(starling_domain, each.name, {infer, each.grades, false, each.public_inputs});
  }
}

}  // namespace starling::programs

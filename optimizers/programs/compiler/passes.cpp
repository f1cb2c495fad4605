#include <algorithm>

#include "messages/text/listed.hpp"
#include "optimizers/programs/analysis/derived_part.hpp"
#include "optimizers/programs/analysis/inlining.hpp"
#include "optimizers/programs/analysis/validation.hpp"
#include "optimizers/programs/compiler/compiler.hpp"
#include "optimizers/programs/compiler/cut.hpp"
#include "optimizers/programs/compiler/places.hpp"

namespace starling::programs {
namespace {

/// An earlier pass may have been removed, or a user's pass may have changed the graph since.
void require_types_and_places(compilation& unit, const std::string& user) {
  if (!unit.types || !unit.places)
    throw program_error(fault::malformed,
                        "the pass " + user + " needs the passes types and places before it");
  validate(unit.file.nodes);
  unit.types = infer_types(unit.file.nodes);
  unit.places = infer_places(unit.file.nodes);
}

void inline_pass(compilation& unit) {
  std::set<std::string> names;
  unit.file.nodes = inlined(unit.file.nodes, unit.file, names);
  unit.file.functions.clear();
}

void validate_pass(compilation& unit) {
  validate_header(unit.file);
  validate(unit.file.nodes);
}

void types_pass(compilation& unit) {
  validate(unit.file.nodes);
  unit.types = infer_types(unit.file.nodes);
}

void places_pass(compilation& unit) {
  validate(unit.file.nodes);
  unit.places = infer_places(unit.file.nodes);
}

void grades_pass(compilation& unit) {
  require_types_and_places(unit, "grades");
  grade_table(unit.file.nodes, *unit.types, *unit.places).check();
}

void check_binding(const node& user, role kind, const std::vector<binding>& bindings) {
  const auto& slot = text_of(user, "slot");
  const auto name = "the " + to_string(kind) + " slot \"" + slot + '"';
  const auto use = "; it is used by " + describe(user);
  const auto mistaken = std::find_if(bindings.begin(), bindings.end(), [&](const binding& each) {
    return each.slot == slot && each.kind != kind;
  });
  if (mistaken != bindings.end())
    throw program_error(fault::wrong_role, name + " is bound to " + mistaken->component +
                                               " in the role " + to_string(mistaken->kind) + use);
  std::vector<std::string> components;
  for (const auto& each : bindings)
    if (each.slot == slot) components.push_back(each.component);
  if (components.empty()) throw program_error(fault::unbound_slot, name + " is not bound" + use);
  if (components.size() > 1)
    throw program_error(fault::doubly_bound_slot,
                        name + " is bound more than once: " + messages::listed(components) + use);
}

void slots_pass(compilation& unit) {
  const auto slots = slots_of(unit.file.nodes);
  for_each_node(unit.file.nodes, [&unit](const node& each) {
    if (const auto kind = slot_role(each)) check_binding(each, *kind, unit.bindings);
  });
  for (const auto& each : unit.bindings)
    if (!slots.contains(each.slot))
      throw program_error(fault::unbound_slot, "the " + to_string(each.kind) + " slot \"" +
                                                   each.slot + "\" is bound, and never used");
}

void cut_pass(compilation& unit) {
  require_types_and_places(unit, "cut");
  cut(unit.file, *unit.types, *unit.places);
}

void deadlines_pass(compilation& unit) {
  for (auto& function : unit.file.functions)
    edit_each_node(function.nodes, [&unit](node& each) {
      if (is_starling(each, "Receive"))
        each.attributes["deadline_ms"] = integer_attribute(unit.deadline.count());
    });
}

void disclosure_pass(compilation& unit) {
  for (const auto& place : places_of(unit.file)) {
    unit.disclosure += place + '\n';
    unit.disclosure += to_text(derive_parts(unit.file, {place}).front().leaves);
  }
}

}  // namespace

std::vector<pass> standard_passes() {
  return {{"inline", inline_pass}, {"validate", validate_pass},   {"types", types_pass},
          {"places", places_pass}, {"grades", grades_pass},       {"slots", slots_pass},
          {"cut", cut_pass},       {"deadlines", deadlines_pass}, {"disclosure", disclosure_pass}};
}

}  // namespace starling::programs

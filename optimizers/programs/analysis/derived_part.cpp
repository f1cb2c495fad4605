#include "optimizers/programs/analysis/derived_part.hpp"

#include <cmath>

#include "messages/text/listed.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/programs/analysis/inlining.hpp"
#include "optimizers/programs/analysis/validation.hpp"
#include "optimizers/programs/graph/passport.hpp"
#include "optimizers/programs/graph/program_error.hpp"

namespace starling::programs {
namespace {

const body& function_of_part(const program_file& file, const std::string& place) {
  for (const auto& function : file.functions)
    if (function.domain == part_domain && function.name == place) return function;
  const auto known = places_of(file);
  throw program_error(fault::unknown_target,
                      "the program has no part \"" + messages::printable(place) + "\"; it has " +
                          (known.empty() ? "none" : messages::listed(known)));
}

bool is_possible_route(const std::string& kind, const std::string& from, const std::string& to) {
  if (kind == "broadcast") return from == centre && to == all_sites;
  if (kind != "send") return from == all_sites && to == centre;
  if (from == all_sites) return to == centre;
  return to == all_sites ? from == centre : from != to;
}

void check_routes(const derived_part& part) {
  std::set<std::int64_t> exchanges;
  for_each_node(part.nodes, [&](const node& each) {
    if (is_exchange(each))
      throw program_error(fault::malformed, describe(each) + ": the program has not been cut");
    const bool transmits = is_starling(each, "Transmit");
    if (!transmits && !is_starling(each, "Receive")) return;
    const auto& from = transmits ? part.place : text_of(each, "from");
    const auto& to = transmits ? text_of(each, "to") : part.place;
    if (!is_possible_route(text_of(each, "kind"), from, to))
      throw program_error(fault::place, describe(each) + ": no " + text_of(each, "kind") +
                                            " goes from " + from + " to " + to);
    if (!exchanges.insert(integer_of(each, "exchange")).second)
      throw program_error(fault::malformed, describe(each) + ": its exchange number is taken");
  });
}

/// Parts on one peer share their components, so rows could enter a slot in one part and leave it in
/// another. The parts are therefore graded as one graph; inlining has kept their names apart.
void add_grades(std::vector<derived_part>& parts) {
  std::vector<node> nodes;
  type_table types;
  place_table places;
  std::set<std::string> site_slots;
  for (const auto& part : parts) {
    nodes.insert(nodes.end(), part.nodes.begin(), part.nodes.end());
    types.insert(part.types.begin(), part.types.end());
    for (const auto& entry : part.types) places[entry.first] = part.place;
    if (part.place == centre) continue;
    for (const auto& entry : part.slots) site_slots.insert(entry.first);
  }
  slots_of(nodes);  // rejects a slot that has two roles
  const grade_table grades(nodes, types, places, site_slots);
  grades.check();
  for (auto& part : parts) {
    for (const auto& entry : part.types) part.grades[entry.first] = grades.of(entry.first);
    part.leaves = derive_disclosure(part.nodes, part.types, grades);
  }
}

double operations_of(const node& each, const type_table& types, axis_sizes axes) {
  const auto count = [&](const std::string& name) { return number_count(types.at(name), axes); };
  const auto length = [&](std::int64_t size) { return number_count({.shape = {size}}, axes); };
  double moved = 1;
  for (const auto& name : each.inputs) moved += count(name);
  for (const auto& name : each.outputs) moved += count(name);
  if (each.inputs.empty() || types.at(each.inputs[0]).shape.empty()) return moved;
  const auto& first = types.at(each.inputs[0]).shape;
  if (is_standard(each, "MatMul")) return moved + 2 * count(each.outputs[0]) * length(first.back());
  if (is_starling(each, "Cross")) return moved + 2 * count(each.outputs[0]) * length(first[0]);
  if (is_starling(each, "SumBy"))
    return moved + count(each.inputs[1]) * (first.size() == 2 ? length(first[1]) : 1);
  if (is_starling(each, "Solve") || is_starling(each, "Eigh")) return 10 * moved * length(first[0]);
  if (is_starling(each, "RiskSums") || is_starling(each, "Concordance") || is_withholding(each))
    return moved * std::log2(2 + length(first[0]));
  return moved;
}

}  // namespace

std::vector<derived_part> derive_parts(const program_file& file,
                                       const std::vector<std::string>& places) {
  validate_header(file);
  std::vector<derived_part> parts;
  std::set<std::string> names;
  for (const auto& place : places) {
    derived_part part{place, inlined(function_of_part(file, place).nodes, file, names)};
    validate(part.nodes);
    part.types = infer_types(part.nodes);
    part.slots = slots_of(part.nodes);
    check_routes(part);
    parts.push_back(std::move(part));
  }
  add_grades(parts);
  return parts;
}

part_cost cost_of(const derived_part& part, axis_sizes axes) {
  part_cost cost;
  for (const auto& entry : part.types) cost.bytes += 8 * number_count(entry.second, axes);
  for_each_repeated(part.nodes, [&](const node& each, double times) {
    cost.operations += times * operations_of(each, part.types, axes);
  });
  return cost;
}

}  // namespace starling::programs

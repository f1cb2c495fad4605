// Grades spread along a graph of dependencies between values and the states of slots, until nothing
// changes. Each vertex can change only a few times, so the time is linear in the size of the graph.

#include "optimizers/programs/analysis/grades.hpp"

#include <algorithm>
#include <array>
#include <tuple>

#include "optimizers/programs/analysis/row_path.hpp"
#include "optimizers/programs/analysis/validation.hpp"
#include "optimizers/programs/graph/program_error.hpp"
#include "optimizers/programs/graph/signature.hpp"

namespace starling::programs {
namespace {

/// Whether a data source's call returns every row, in an order that nothing depends on.
bool reads_all_rows(const node& call) {
  return call.operation == "Column" || call.operation == "Category" || call.operation == "Design";
}

}  // namespace

std::string to_string(grade level) {
  constexpr std::array names{"public", "summary", "opaque", "rows"};
  return names.at(static_cast<std::size_t>(level));
}

grade grade_table::vertex::level() const {
  auto reached = std::max(floor, highest_source);
  if (is_row_sum && reached == grade::rows && !selects_rows)
    reached = uses_component ? grade::opaque : grade::summary;
  return reached;
}

grade_table::grade_table(const std::vector<node>& nodes, const type_table& types,
                         const place_table& places, const std::set<std::string>& site_slots)
    : nodes_(&nodes) {
  for (const auto& [name, type] : types) {
    index_[name] = vertices_.size();
    vertices_.push_back({.name = name, .has_rows = type.has_rows()});
    vertices_.back().is_trigger = type == trigger_type();
  }
  for_each_node(nodes, [&](const node& each) { add_node(each, places, site_slots); });
  propagate();
}

std::size_t grade_table::slot_vertex(const node& user, role kind) {
  const auto [found, is_new] = slots_.emplace(text_of(user, "slot"), vertices_.size());
  if (is_new)
    vertices_.push_back(
        {.name = found->first, .hides_rows = kind == role::model || kind == role::index});
  return found->second;
}

void grade_table::connect(std::size_t source, std::size_t target) {
  vertices_[source].users.push_back(target);
  vertices_[target].sources.push_back(source);
}

void grade_table::connect_values(const std::string& from, const std::string& to) {
  connect(index_.at(from), index_.at(to));
}

void grade_table::add_node(const node& from, const place_table& places,
                           const std::set<std::string>& site_slots) {
  for (const auto& name : from.outputs) vertices_[index_.at(name)].producer = &from;
  if (is_standard(from, "Loop") || is_standard(from, "If")) return add_subgraphs(from);
  const bool is_at_site = !from.outputs.empty() && places.at(from.outputs.front()) != centre;
  if (const auto kind = role_of(from))
    return add_component_call(from, *kind,
                              is_at_site || site_slots.contains(text_of(from, "slot")));

  const auto grades = known_operators().find(from)->grades;
  const bool keeps_rows_apart = grades == flow::row_wise || grades == flow::sums_rows;
  const bool takes_rows = std::any_of(from.inputs.begin(), from.inputs.end(), [&](auto& name) {
    return vertices_[index_.at(name)].has_rows;
  });
  for (const auto& name : from.outputs) {
    const auto index = index_.at(name);
    if (slot_role(from)) connect(slot_vertex(from, role::aggregator), index);
    // What has been sent is public at its receiver.
    if (!is_exchange(from))
      for (const auto& input : from.inputs) connect(index_.at(input), index);
    auto& result = vertices_[index];
    result.is_row_sum = grades == flow::sums_rows && takes_rows && !result.has_rows;
    result.selects_rows = result.has_rows && !(keeps_rows_apart && takes_rows);
    if (grades == flow::local && is_at_site) result.floor = grade::opaque;
  }
}

void grade_table::add_component_call(const node& call, role kind, bool is_private) {
  const auto slot = slot_vertex(call, kind);
  for (const auto& input : call.inputs) connect(index_.at(input), slot);
  for (const auto& name : call.outputs) {
    const auto index = index_.at(name);
    auto& result = vertices_[index];
    if (result.is_trigger) continue;
    connect(slot, index);
    if (result.has_rows)
      for (const auto& input : call.inputs) connect(index_.at(input), index);
    if (kind == role::data && call.operation == "NoisySums" && !result.has_rows) {
      result.floor = grade::summary;
      continue;
    }
    if (kind == role::data) {
      result.floor = grade::rows;
      result.selects_rows = !reads_all_rows(call) || !call.inputs.empty();
      continue;
    }
    if (is_private) result.floor = result.has_rows ? grade::rows : grade::opaque;
    result.uses_component = is_private;
    result.selects_rows = result.has_rows && kind != role::model;
  }
}

void grade_table::add_subgraphs(const node& from) {
  if (from.operation == "If") {
    for (const char* branch : {"then_branch", "else_branch"})
      for (std::size_t i = 0; i < from.outputs.size(); ++i)
        connect_values(graph_of(from, branch).outputs[i], from.outputs[i]);
    return;
  }
  const auto& step = graph_of(from, "body");
  for (std::size_t i = 0; i < from.outputs.size(); ++i) {
    connect_values(from.inputs[i + 2], step.inputs[i + 2]);
    connect_values(step.outputs[i + 1], step.inputs[i + 2]);
    connect_values(step.inputs[i + 2], from.outputs[i]);
  }
}

/// Returns whether the target changed.
bool grade_table::absorb(std::size_t source, std::size_t target) {
  const auto& from = vertices_[source];
  auto& to = vertices_[target];
  const auto before = std::tuple{to.highest_source, to.uses_component, to.selects_rows};
  const bool is_hidden = to.hides_rows && from.has_rows;
  const auto level = is_hidden ? std::min(from.level(), grade::opaque) : from.level();
  if (level > to.highest_source) {
    to.highest_source = level;
    to.cause = source;
  }
  // A maximum, or anything else that has lost the row axis without a sum, is one row's value.
  const bool is_one_row = level == grade::rows && !from.has_rows;
  to.uses_component = to.uses_component || from.uses_component || level == grade::opaque;
  to.selects_rows = to.selects_rows || is_one_row || (from.selects_rows && !is_hidden);
  return before != std::tuple{to.highest_source, to.uses_component, to.selects_rows};
}

void grade_table::propagate() {
  std::vector<std::size_t> changed(vertices_.size());
  for (std::size_t i = 0; i < changed.size(); ++i) changed[i] = i;
  while (!changed.empty()) {
    const auto source = changed.back();
    changed.pop_back();
    for (const auto target : vertices_[source].users)
      if (absorb(source, target)) changed.push_back(target);
  }
}

grade grade_table::of(const std::string& value) const {
  return vertices_[index_.at(value)].level();
}

bool grade_table::is_revealed(const std::string& value) const {
  const auto* producer = vertices_[index_.at(value)].producer;
  return producer != nullptr && is_starling(*producer, "Reveal");
}

provenance grade_table::provenance_of(const std::string& value) const {
  provenance found;
  std::vector<bool> seen(vertices_.size());
  std::vector<std::size_t> ahead{index_.at(value)};
  while (!ahead.empty()) {
    const auto index = ahead.back();
    ahead.pop_back();
    const auto& at = vertices_[index];
    if (seen[index] || at.level() == grade::open) continue;
    seen[index] = true;
    ahead.insert(ahead.end(), at.sources.begin(), at.sources.end());
    if (at.is_row_sum && at.highest_source == grade::rows) found.sums.insert(at.name);
    if (at.producer == nullptr) continue;
    found.withholds = found.withholds || is_withholding(*at.producer);
    if (at.floor == grade::open) continue;
    const auto kind = role_of(*at.producer);
    const auto& columns = texts_of(*at.producer, "columns");
    for (const auto& column : columns) found.reads.emplace(text_of(*at.producer, "slot"), column);
    if (kind == role::data) found.tables.insert(text_of(*at.producer, "slot"));
    if (kind != role::data)
      found.components.insert(kind ? text_of(*at.producer, "slot") : at.producer->operation);
    else if (columns.empty() && at.producer->operation != "Design")
      found.columns.insert("*");
    else
      found.columns.insert(columns.begin(), columns.end());
  }
  return found;
}

std::string grade_table::path_to(const std::string& value) const {
  std::vector<const node*> backwards;
  std::vector<bool> seen(vertices_.size());
  for (auto index = index_.at(value); index != SIZE_MAX && !seen[index];) {
    seen[index] = true;
    const auto& at = vertices_[index];
    if (at.producer != nullptr) backwards.push_back(at.producer);
    index = at.highest_source >= at.floor ? at.cause : SIZE_MAX;
  }
  return path_text({backwards.rbegin(), backwards.rend()});
}

void grade_table::require_public(const node& user, const std::string& value,
                                 const std::string& use) const {
  if (of(value) == grade::open) return;
  throw program_error(fault::leak, describe(user) + ": " + use + " must be public, and has the " +
                                       "grade " + to_string(of(value)) +
                                       ". Its path:" + path_to(value) + "\n  " + describe(user));
}

void grade_table::check_exit(const node& exit) const {
  const bool is_send = is_starling(exit, "Send") || text_of(exit, "kind") == "send";
  for (const auto& value : exit.inputs) {
    if (of(value) != grade::rows || (is_send && is_revealed(value))) continue;
    const auto& at = vertices_[index_.at(value)];
    const char* what = at.has_rows ? "a value for each row" : "what can be the value of one row";
    throw program_error(fault::leak, describe(exit) + " would send " + what +
                                         ". Only a sum over all rows may leave, or a send after " +
                                         "reveal. Its path:" + path_to(value) + "\n  " +
                                         describe(exit));
  }
}

void grade_table::check() const {
  for_each_node(*nodes_, [this](const node& each) {
    if (is_standard(each, "Loop"))
      return require_public(each, graph_of(each, "body").outputs.front(), "its condition");
    if (is_standard(each, "If")) return require_public(each, each.inputs.front(), "its condition");
    if (is_exchange(each) || is_starling(each, "Transmit")) check_exit(each);
    if (role_of(each) == role::protocol)
      for (const auto& input : each.inputs) require_public(each, input, "what a protocol gets");
    for (const auto input : known_operators().find(each)->public_inputs)
      if (input < each.inputs.size())
        require_public(each, each.inputs[input], "input " + std::to_string(input));
  });
}

}  // namespace starling::programs

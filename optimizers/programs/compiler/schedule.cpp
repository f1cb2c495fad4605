#include "optimizers/programs/compiler/schedule.hpp"

#include <algorithm>
#include <cctype>
#include <set>
#include <tuple>

#include "optimizers/programs/analysis/validation.hpp"
#include "optimizers/programs/compiler/places.hpp"
#include "optimizers/programs/graph/program_error.hpp"
#include "optimizers/programs/graph/signature.hpp"

namespace starling::programs {
namespace {

/// The first step from `earliest` on in which `place` works.
std::int64_t step_at(const std::string& place, std::int64_t earliest) {
  if (place.empty()) return earliest;
  return earliest + ((earliest % 2 == 0) == (place == centre) ? 0 : 1);
}

/// The nodes of one graph, and the step from which each value or state is available in it.
struct scope_schedule {
  std::vector<scheduled_node> nodes{};
  std::map<std::string, std::int64_t> values{};
  std::map<std::string, std::int64_t> states{};
  /// By step: the position of the sums' `Transmit`, which their `Receive` follows.
  std::map<std::int64_t, std::size_t> sums{};
};

std::int64_t latest_step(const std::map<std::string, std::int64_t>& steps,
                         const std::vector<std::string>& names) {
  std::int64_t latest = 0;
  for (const auto& name : names)
    if (const auto found = steps.find(name); found != steps.end())
      latest = std::max(latest, found->second);
  return latest;
}

void set_steps(std::map<std::string, std::int64_t>& steps, const std::vector<std::string>& names,
               std::int64_t step) {
  for (const auto& name : names) steps[name] = step;
}

void append_text(node& to, const char* name, const std::string& text) {
  to.attributes.try_emplace(name, texts_attribute({})).first->second.texts.push_back(text);
}

class scheduler {
 public:
  scheduler(type_table types, place_table places)
      : types_(std::move(types)), places_(std::move(places)) {}

  std::vector<scheduled_node> ordered(const std::vector<node>& nodes) {
    scope_schedule scope;
    for (const auto& each : nodes) {
      if (is_exchange(each))
        add_exchange(each, scope);
      else
        add_local(each, scope);
    }
    std::stable_sort(scope.nodes.begin(), scope.nodes.end(), [](const auto& a, const auto& b) {
      return std::tie(a.step, a.within_step) < std::tie(b.step, b.within_step);
    });
    return std::move(scope.nodes);
  }

 private:
  /// The states whose users keep their order: each slot, and the control operators of a place.
  [[nodiscard]] std::vector<std::string> states_of(const node& user) const {
    std::vector<std::string> states;
    for_each_node({user}, [&](const node& each) {
      const auto* signature = known_operators().find(each);
      if (slot_role(each))
        states.push_back(place_of(each, places_) + ' ' + text_of(each, "slot"));
      else if (signature != nullptr && !signature->pure && !is_exchange(each))
        states.push_back(place_of(each, places_));
    });
    return states;
  }

  void add_local(const node& each, scope_schedule& scope) {
    scheduled_node added{.what = each};
    if (is_standard(each, "Loop"))
      add_loop_body(added);
    else
      added.place = place_of(each, places_);
    const bool spans_places = added.conditions.size() > 1;
    const auto only_place = added.conditions.size() == 1 ? added.conditions.begin()->first : "";
    const auto states = states_of(each);
    added.step = step_at(
        added.conditions.empty() ? added.place : only_place,
        std::max(latest_step(scope.values, used_values(each)), latest_step(scope.states, states)));
    const auto finished = added.step + (spans_places ? 1 : 0);
    set_steps(scope.values, each.outputs, finished);
    set_steps(scope.states, states, finished);
    scope.nodes.push_back(std::move(added));
  }

  [[nodiscard]] std::set<std::string> participants_of(const node& loop) const {
    std::set<std::string> places;
    for_each_node({loop}, [&](const node& each) {
      if (is_exchange(each)) places.insert(sender_of(each, places_));
      if (!is_standard(each, "Loop")) places.insert(place_of(each, places_));
      for (const auto& name : each.outputs) places.insert(places_.at(name));
    });
    places.insert(places_.at(graph_of(loop, "body").outputs.front()));
    places.erase(anywhere);
    return places;
  }

  /// The centre sends the condition to the other places at the end of each iteration.
  void add_loop_body(scheduled_node& loop) {
    auto step = graph_of(loop.what, "body");
    const auto& condition = step.outputs.front();
    const auto decides = places_.at(condition);
    for (const auto& place : participants_of(loop.what)) {
      loop.conditions[place] = condition;
      if (decides.empty() || decides == place) continue;
      if (decides != centre)
        throw program_error(fault::place, describe(loop.what) + " runs at several places, so its " +
                                              "condition must be at the centre");
      auto received = condition;
      (received += " at ") += place;
      types_[received] = types_.at(condition);
      places_[received] = place;
      loop.conditions[place] = received;
      step.nodes.push_back({place == all_sites ? "Broadcast" : "Send",
                            {condition},
                            {received},
                            {{"name", text_attribute("continue")}, {"to", text_attribute(place)}},
                            starling_domain,
                            loop.what.source});
    }
    loop.inner = ordered(step.nodes);
  }

  /// Adds a `Transmit` and a `Receive` that carry nothing yet.
  void add_channel(const node& exchange, std::int64_t step, scope_schedule& scope) {
    const auto from = sender_of(exchange, places_);
    const auto to = receiver_of(exchange);
    auto kind = exchange.operation;
    kind[0] = static_cast<char>(std::tolower(kind[0]));
    node transmit{.operation = "Transmit",
                  .attributes = {{"exchange", integer_attribute(exchanges_++)},
                                 {"kind", text_attribute(kind)}},
                  .domain = starling_domain,
                  .source = exchange.source};
    auto receive = transmit;
    receive.operation = "Receive";
    receive.attributes["from"] = text_attribute(from);
    transmit.attributes["to"] = text_attribute(to);
    scope.nodes.push_back(
        {std::move(transmit), from, {}, {}, step, scheduled_node::phase::transmit});
    scope.nodes.push_back(
        {std::move(receive), to, {}, {}, step_at(to, step + 1), scheduled_node::phase::receive});
  }

  void add_exchange(const node& exchange, scope_schedule& scope) {
    const auto step =
        step_at(sender_of(exchange, places_), latest_step(scope.values, exchange.inputs));
    auto position = scope.nodes.size();
    if (exchange.operation == "Sum") {
      auto& bundle = scope.sums.try_emplace(step, position).first->second;
      if (bundle != position && scope.nodes[bundle].what.inputs.size() == bundle_values_max)
        bundle = position;
      position = bundle;
    }
    if (position == scope.nodes.size()) add_channel(exchange, step, scope);
    auto& transmit = scope.nodes[position].what;
    auto& receive = scope.nodes[position + 1];

    const auto& given = text_of(exchange, "name");
    const auto& name = given.empty() ? exchange.outputs.front() : given;
    for (std::size_t i = 0; i < exchange.inputs.size(); ++i) {
      transmit.inputs.push_back(exchange.inputs[i]);
      append_text(transmit, "names", i == 0 ? name : name + ".samples");
    }
    receive.what.attributes["names"] = transmit.attributes.at("names");
    receive.what.outputs.push_back(exchange.outputs.front());
    append_text(receive.what, "results", to_string(types_.at(exchange.outputs.front())));
    if (slot_role(exchange)) {  // it is also a call to the aggregator, and keeps its turn
      receive.what.attributes["slot"] = exchange.attributes.at("slot");
      receive.within_step = scheduled_node::phase::compute;
      const auto states = states_of(exchange);
      receive.step = step_at(centre, std::max(receive.step, latest_step(scope.states, states)));
      set_steps(scope.states, states, receive.step);
    }
    set_steps(scope.values, exchange.outputs, receive.step);
  }

  type_table types_;
  place_table places_;
  std::int64_t exchanges_ = 0;
};

}  // namespace

std::vector<scheduled_node> schedule(const std::vector<node>& nodes, const type_table& types,
                                     const place_table& places) {
  return scheduler(types, places).ordered(nodes);
}

std::vector<std::string> used_values(const node& user) {
  auto used = user.inputs;
  for (const auto& entry : user.attributes) {
    for (const auto& subgraph : entry.second.graph) {
      used.insert(used.end(), subgraph.outputs.begin(), subgraph.outputs.end());
      for (const auto& each : subgraph.nodes) {
        const auto inner = used_values(each);
        used.insert(used.end(), inner.begin(), inner.end());
      }
    }
  }
  return used;
}

}  // namespace starling::programs

#include "optimizers/programs/compiler/places.hpp"

#include <utility>

#include "optimizers/programs/graph/program_error.hpp"
#include "optimizers/programs/graph/signature.hpp"

namespace starling::programs {
namespace {

std::string place_in_words(const std::string& place) {
  return place == centre || place == all_sites ? "the " + place : "the site " + place;
}

/// The place of the first input that has one.
std::string first_input_place(const node& which, const place_table& places) {
  for (const auto& name : which.inputs)
    if (!places.at(name).empty()) return places.at(name);
  return anywhere;
}

/// A carried value gets its place from the end of the loop's body, so inference repeats. A place is
/// only ever set once.
class place_inference {
 public:
  place_table infer(const std::vector<node>& nodes) {
    for (const bool uses_default : {false, true}) {
      uses_default_ = uses_default;
      do {
        changed_ = false;
        for_each_node(nodes, [this](const node& each) { visit(each); });
      } while (changed_);
    }
    for_each_node(nodes, [this](const node& each) { finish(each); });
    return std::move(places_);
  }

 private:
  /// The one place of `values` and `known`.
  std::string joined(const node& user, const std::vector<std::string>& values,
                     std::string known = anywhere) {
    for (const auto& name : values) {
      const auto& place = places_[name];
      if (known.empty()) known = place;
      if (place.empty() || place == known) continue;
      throw program_error(fault::place, describe(user) + " runs at " + place_in_words(known) +
                                            ", but the value " + name + " is at " +
                                            place_in_words(place) +
                                            "; move it with broadcast, sum, combine or send");
    }
    return known;
  }

  void assign(const node& user, const std::vector<std::string>& values, const std::string& place) {
    if (joined(user, values, place) != place || place.empty()) return;
    for (const auto& name : values)
      if (std::exchange(places_[name], place) != place) changed_ = true;
  }

  void visit(const node& each) {
    if (is_standard(each, "Loop")) return visit_loop(each);
    if (is_standard(each, "If")) return visit_branches(each);
    if (is_exchange(each)) {
      joined(each, each.inputs);
      return assign(each, each.outputs, receiver_of(each));
    }
    const bool is_pure = known_operators().find(each)->pure;
    auto place = joined(each, each.inputs, is_pure ? anywhere : text_of(each, "place"));
    if (place.empty() && !is_pure && uses_default_) place = centre;
    assign(each, each.outputs, place);
  }

  void visit_loop(const node& loop) {
    const auto& step = graph_of(loop, "body");
    joined(loop, {step.inputs[0], step.inputs[1]});
    const auto condition = joined(loop, {step.outputs[0]});
    for (std::size_t i = 0; i < loop.outputs.size(); ++i) {
      const auto place = joined(loop, {loop.inputs[i + 2], step.outputs[i + 1]});
      assign(loop, {step.inputs[i + 2], loop.outputs[i]}, place);
      // How often a counter was stepped is known only where the condition is.
      if (place.empty() && uses_default_) assign(loop, {loop.outputs[i]}, condition);
    }
  }

  /// A branch is not cut, so all its values are at one place.
  void visit_branches(const node& choice) {
    auto inner = choice.outputs;
    auto used = choice.inputs;
    for (const auto& entry : choice.attributes) {
      const auto& branch = entry.second.graph.front();
      used.insert(used.end(), branch.outputs.begin(), branch.outputs.end());
      for_each_node(branch.nodes, [&inner](const node& each) {
        inner.insert(inner.end(), each.outputs.begin(), each.outputs.end());
      });
    }
    assign(choice, inner, joined(choice, inner, joined(choice, used)));
  }

  void finish(const node& each) {
    if (is_starling(each, "Transmit") || is_starling(each, "Receive"))
      throw program_error(fault::malformed, describe(each) + ": the program is already cut");
    if (!is_exchange(each)) return;
    const auto from = sender_of(each, places_);
    const auto to = receiver_of(each);
    joined(each, each.inputs, from);
    if (to.empty() || from == to)
      throw program_error(fault::place, describe(each) + " needs another place to send to");
    if (is_starling(each, "Send") && from == all_sites && text_of(each, "from").empty())
      throw program_error(fault::place, describe(each) + " has a value at all sites; use sum, " +
                                            "combine or collect");
    if (from == all_sites && to != centre)
      throw program_error(fault::place, describe(each) + ": all sites send only to the centre");
  }

  place_table places_;
  bool uses_default_ = false;
  bool changed_ = false;
};

}  // namespace

place_table infer_places(const std::vector<node>& nodes) {
  return place_inference().infer(nodes);
}

std::string place_of(const node& which, const place_table& places) {
  if (!which.outputs.empty()) return places.at(which.outputs.front());
  if (!text_of(which, "place").empty()) return text_of(which, "place");
  const auto place = first_input_place(which, places);
  return place.empty() ? centre : place;
}

std::string sender_of(const node& exchange, const place_table& places) {
  if (exchange.operation == "Sum" || exchange.operation == "Combine") return all_sites;
  if (receiver_of(exchange) == all_sites) return centre;
  if (!text_of(exchange, "from").empty()) return text_of(exchange, "from");
  const auto place = first_input_place(exchange, places);
  return place.empty() ? centre : place;
}

std::string receiver_of(const node& exchange) {
  if (exchange.operation == "Send") return text_of(exchange, "to");
  return exchange.operation == "Broadcast" ? all_sites : centre;
}

}  // namespace starling::programs

#include "optimizers/programs/compiler/cut.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "optimizers/programs/compiler/schedule.hpp"
#include "optimizers/programs/graph/signature.hpp"

namespace starling::programs {
namespace {

void collect_places(const std::vector<scheduled_node>& nodes, std::set<std::string>& places) {
  for (const auto& each : nodes) {
    places.insert(each.place);
    collect_places(each.inner, places);
  }
}

/// Keeps what one place runs. It goes backwards, to know which constants are needed.
class projection {
 public:
  projection(std::string place, const place_table& places)
      : place_(std::move(place)), places_(&places) {}

  std::vector<node> of(const std::vector<scheduled_node>& nodes) {
    std::vector<node> kept;
    for (auto each = nodes.rbegin(); each != nodes.rend(); ++each) {
      const auto& outputs = each->what.outputs;
      const bool is_needed = std::any_of(outputs.begin(), outputs.end(),
                                         [this](auto& name) { return needed_.contains(name); });
      if (!is_needed && each->place != place_ && !each->conditions.contains(place_)) continue;
      kept.push_back(is_standard(each->what, "Loop") ? of_loop(*each) : each->what);
      for (auto& name : used_values(kept.back())) needed_.insert(std::move(name));
    }
    std::reverse(kept.begin(), kept.end());
    return kept;
  }

 private:
  node of_loop(const scheduled_node& whole) {
    const auto& step = graph_of(whole.what, "body");
    const auto condition = whole.conditions.find(place_);
    node loop{.operation = "Loop",
              .inputs = {whole.what.inputs[0], whole.what.inputs[1]},
              .source = whole.what.source};
    body own{
        .name = step.name,
        .inputs = {step.inputs[0], step.inputs[1]},
        .outputs = {condition == whole.conditions.end() ? step.outputs[0] : condition->second}};
    for (std::size_t i = 0; i < whole.what.outputs.size(); ++i) {
      const auto& place = places_->at(step.inputs[i + 2]);
      if (!place.empty() && place != place_) continue;
      loop.inputs.push_back(whole.what.inputs[i + 2]);
      own.inputs.push_back(step.inputs[i + 2]);
      own.outputs.push_back(step.outputs[i + 1]);
      loop.outputs.push_back(whole.what.outputs[i]);
    }
    if (loop.outputs.empty()) {  // ONNX has no loop without a result
      loop.inputs.push_back(whole.what.inputs[1]);
      own.inputs.push_back(step.inputs[1] + " carried");
      own.outputs.push_back(own.inputs.back());
      loop.outputs.push_back(step.inputs[1] + " last");
    }
    needed_.insert(own.outputs.begin(), own.outputs.end());
    own.nodes = of(whole.inner);
    loop.attributes["body"] = graph_attribute(std::move(own));
    return loop;
  }

  std::string place_;
  const place_table* places_;
  std::set<std::string> needed_;
};

/// Moves each run of pure nodes of one part into a function.
class stage_builder {
 public:
  stage_builder(const body& part, std::vector<body>& functions)
      : prefix_(part.name + ".stage"), functions_(&functions) {
    for (const auto& each : part.nodes)
      for (const auto& name : used_values(each)) ++uses_[name];
  }

  std::vector<node> with_stages(std::vector<node> nodes) {
    std::vector<node> calls;
    std::vector<node> run;
    for (auto& each : nodes) {
      const auto* signature = known_operators().find(each);
      if (signature != nullptr && signature->pure) {
        run.push_back(std::move(each));
        continue;
      }
      if (!run.empty()) calls.push_back(add_stage(std::exchange(run, {})));
      if (is_standard(each, "Loop")) {
        auto& step = each.attributes.at("body").graph.front();
        step.nodes = with_stages(std::move(step.nodes));
      }
      calls.push_back(std::move(each));
    }
    if (!run.empty()) calls.push_back(add_stage(std::move(run)));
    return calls;
  }

 private:
  node add_stage(std::vector<node> nodes) {
    body stage{.name = prefix_ + std::to_string(++stages_), .domain = stage_domain};
    std::set<std::string> known;
    std::map<std::string, std::size_t> inner_uses;
    for (const auto& each : nodes) {
      for (const auto& name : each.inputs) {
        if (known.insert(name).second) stage.inputs.push_back(name);
        ++inner_uses[name];
      }
      known.insert(each.outputs.begin(), each.outputs.end());
    }
    for (const auto& each : nodes)
      for (const auto& name : each.outputs)
        if (uses_[name] > inner_uses[name] || uses_[name] == 0) stage.outputs.push_back(name);
    node call{stage.name, stage.inputs, stage.outputs, {}, stage_domain};
    stage.nodes = std::move(nodes);
    functions_->push_back(std::move(stage));
    return call;
  }

  std::string prefix_;
  std::vector<body>* functions_;
  std::map<std::string, std::size_t> uses_;
  std::size_t stages_ = 0;
};

}  // namespace

void cut(program_file& file, const type_table& types, const place_table& places) {
  const auto scheduled = schedule(file.nodes, types, places);
  std::set<std::string> parts{centre};
  collect_places(scheduled, parts);
  parts.erase(anywhere);

  file.nodes.clear();
  file.functions.clear();
  for (const auto& place : parts) {
    body part{place, part_domain, {}, {place + " done"}, projection(place, places).of(scheduled)};
    part.nodes = stage_builder(part, file.functions).with_stages(part.nodes);
    // ONNX has no node without inputs and outputs.
    part.nodes.push_back({"Constant",
                          {},
                          part.outputs,
                          {{"value", tensor_attribute(make_tensor(element::boolean, {}, {1}))}}});
    file.nodes.push_back({place, {}, part.outputs, {}, part_domain});
    file.functions.push_back(std::move(part));
  }
}

}  // namespace starling::programs

#include "deploy/report/diagnosis/agent_warnings.hpp"

#include <algorithm>
#include <cmath>

#include "messages/text/printable.hpp"

namespace starling::deploy {

namespace {

/// Empty if each class is named by its number.
std::string renumbered_classes(const std::vector<std::string>& names) {
  std::string text;
  bool differs = false;
  for (std::size_t i = 0; i < names.size(); ++i) {
    differs = differs || names[i] != std::to_string(i);
    text +=
        (i == 0 ? "" : ", ") + std::to_string(i) + " for '" + messages::printable(names[i]) + "'";
  }
  return differs ? text : "";
}

bool changes_inputs(const optimizers::input_scaling& scaling) {
  return std::ranges::any_of(scaling.offset, [](float x) { return x != 0; }) ||
         std::ranges::any_of(scaling.factor, [](float x) { return x != 1; });
}

/// Standardised data have a few such outliers, which do no harm.
bool often_exceeds_agent_range(const optimizers::dataset& train) {
  constexpr float input_max = 4;
  constexpr std::size_t tolerated_one_in = 16;  // Chebyshev's bound for four standard deviations
  std::vector<std::size_t> outside(train.features);
  for (std::size_t i = 0; i < train.inputs.size(); ++i) {
    if (std::abs(train.inputs[i]) > input_max) ++outside[i % train.features];
  }
  return std::ranges::any_of(
      outside, [&](std::size_t count) { return count * tolerated_one_in > train.size(); });
}

}  // namespace

std::vector<std::string> agent_data_warnings(const radio_options& radio,
                                             const optimizers::data_split& data) {
  if (radio.agents.empty() || !data.train) return {};
  std::vector<std::string> warnings;
  if (often_exceeds_agent_range(*data.train)) {
    warnings.emplace_back(
        "radio.agents hold inputs from -4 to 4 only, and many of the data lie outside; set "
        "data.scale to standard");
  }
  if (std::ranges::all_of(radio.agents, &agent_options::streamed)) return warnings;
  if (const auto classes = renumbered_classes(data.train->class_names); !classes.empty()) {
    warnings.push_back("agents with samples: own must use the labels " + classes);
  }
  if (changes_inputs(data.scaling)) {
    warnings.emplace_back(
        "data.scale does not reach agents with samples: own; they must apply the model's "
        "input_offset and input_factor themselves, or set data.scale to none");
  }
  return warnings;
}

std::string idle_agents_warning(const run_result& result) {
  std::string names;
  for (const auto& [name, counted] : result.agents) {
    const auto updates = counted.find("updates");
    if (updates != counted.end() && updates->second > 0) continue;
    names += (names.empty() ? "" : ", ") + messages::printable(name);
  }
  return names.empty() ? "" : "these agents contributed no update: " + names;
}

std::string untrained_rounds_warning(const run_result& result) {
  std::uint64_t most = 0;
  for (const auto& entry : result.agents) {
    const auto rounds = entry.second.find("rounds_without_training");
    if (rounds != entry.second.end()) most = std::max(most, rounds->second);
  }
  if (most == 0) return {};
  return "in at least " + std::to_string(most) +
         " of the rounds no board is known to have trained: those that were sampled could not, or "
         "another gateway did not report";
}

}  // namespace starling::deploy

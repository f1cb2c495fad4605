#include "optimizers/reinforcement/policies/policy_metadata.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <string_view>

namespace starling::optimizers {

namespace {

using nlohmann::json;

constexpr int policy_format = 1;
constexpr std::array<std::string_view, 5> policy_kind_names{"table", "double_table", "actor_critic",
                                                            "q_network", "transformer"};

std::string ascii_json(const json& value) {
  return value.dump(-1, ' ', true, json::error_handler_t::replace);
}

std::size_t size_within(const json& value, const char* name, std::size_t minimum,
                        std::size_t maximum) {
  if (value.is_number_unsigned()) {
    const auto size = value.get<std::size_t>();
    if (size >= minimum && size <= maximum) return size;
  }
  throw std::invalid_argument(std::string(name) + " must be from " + std::to_string(minimum) +
                              " to " + std::to_string(maximum));
}

/// JSON has null for an infinite bound.
std::vector<float> action_bounds(const json& list, float infinite) {
  std::vector<float> bounds;
  for (const json& one : list) bounds.push_back(one.is_null() ? infinite : one.get<float>());
  return bounds;
}

policy_shape parse_policy_shape(const json& stored) {
  constexpr std::size_t count_max = 1'000'000'000;
  constexpr float infinite = std::numeric_limits<float>::infinity();
  if (stored.at("format") != policy_format)
    throw std::invalid_argument("this release reads format 1 only");
  const auto* kind = std::ranges::find(policy_kind_names, stored.at("kind").get<std::string>());
  if (kind == policy_kind_names.end()) throw std::invalid_argument("its kind is unknown");
  const auto size = [&stored](const char* name, std::size_t minimum, std::size_t maximum) {
    return size_within(stored.at(name), name, minimum, maximum);
  };
  policy_shape shape{static_cast<policy_kind>(kind - policy_kind_names.begin())};
  shape.spaces.observations = size("observations", 1, count_max);
  shape.spaces.discrete_states = stored.value("discrete_states", false);
  shape.spaces.layout = stored.value("spaces", "");
  shape.spaces.masks_actions = stored.value("action_mask", false);
  shape.spaces.actions = size("actions", 0, count_max);
  shape.spaces.action_low = action_bounds(stored.at("action_low"), -infinite);
  shape.spaces.action_high = action_bounds(stored.at("action_high"), infinite);
  size_within(stored.at("hidden_layers").size(), "the number of hidden layers", 0,
              policy_shape::layers_max);
  for (const json& units : stored.at("hidden_layers")) {
    shape.hidden_layers.push_back(size_within(units, "a hidden layer", 1, policy_shape::units_max));
  }
  if (shape.kind == policy_kind::transformer) {
    shape.context = size("context", 1, policy_shape::units_max);
    shape.width = size("width", 1, policy_shape::units_max);
    shape.heads = size("heads", 1, shape.width);
    shape.blocks = size("blocks", 1, policy_shape::layers_max);
    shape.spaces.max_steps = size("max_steps", 1, std::numeric_limits<std::size_t>::max());
    shape.spaces.target_return = stored.at("target_return").get<double>();
  }
  if (const auto fault = find_spec_fault(shape.spaces)) throw std::invalid_argument(*fault);
  if (shape.width % shape.heads != 0) throw std::invalid_argument("heads must divide width");
  if (shape.spaces.continuous() && shape.kind != policy_kind::actor_critic) {
    throw std::invalid_argument("this kind has no continuous actions");
  }
  return shape;
}

}  // namespace

std::map<std::string, std::string> policy_metadata(const policy_shape& shape) {
  const auto& spaces = shape.spaces;
  json stored{{"format", policy_format},
              {"kind", policy_kind_names[static_cast<std::size_t>(shape.kind)]},
              {"observations", spaces.observations},
              {"discrete_states", spaces.discrete_states},
              {"actions", spaces.actions},
              {"action_low", spaces.action_low},
              {"action_high", spaces.action_high},
              {"hidden_layers", shape.hidden_layers}};
  std::map<std::string, std::string> metadata{
      {"target", "action"}, {"output", spaces.continuous() ? "linear" : "softmax"}};
  if (!spaces.name.empty()) stored["environment"] = spaces.name;
  if (!spaces.layout.empty()) stored["spaces"] = spaces.layout;
  if (spaces.masks_actions) stored["action_mask"] = true;
  if (!spaces.action_names.empty()) metadata["classes"] = ascii_json(spaces.action_names);
  if (shape.kind == policy_kind::transformer) {
    stored.update({{"context", shape.context},
                   {"width", shape.width},
                   {"heads", shape.heads},
                   {"blocks", shape.blocks},
                   {"max_steps", spaces.max_steps},
                   {"target_return", spaces.target_return.value_or(0)}});
    std::vector<float> factors(shape.context * shape.step_size(), 1);
    for (std::size_t at = 0; at < factors.size(); at += shape.step_size()) {
      factors[at] = shape.return_factor();
      factors[at + 1] = shape.step_factor();
    }
    metadata["input_factor"] = ascii_json(factors);
    metadata["input_offset"] = ascii_json(std::vector<float>(factors.size()));
  } else if (!spaces.observation_names.empty()) {
    metadata["inputs"] = ascii_json(spaces.observation_names);
  }
  metadata[policy_metadata_key] = ascii_json(stored);
  return metadata;
}

std::string describe_policy(const policy_shape& shape) {
  std::string text(policy_kind_names[static_cast<std::size_t>(shape.kind)]);
  if (!shape.hidden_layers.empty())
    text += " with hidden_layers " + ascii_json(shape.hidden_layers);
  if (shape.kind == policy_kind::transformer) {
    text += " with context " + std::to_string(shape.context) + ", width " +
            std::to_string(shape.width) + ", heads " + std::to_string(shape.heads) +
            " and blocks " + std::to_string(shape.blocks);
  }
  return text + " for " + describe_spaces(shape.spaces);
}

messages::result<policy_shape, std::string> read_policy_shape(const std::string& text) {
  const std::string place = "its metadata 'policy' is invalid: ";
  try {
    return parse_policy_shape(json::parse(text));
  } catch (const json::exception&) {
    return messages::failure{place + "it is not JSON, or a member is missing or of another type"};
  } catch (const std::invalid_argument& fault) {
    return messages::failure{place + fault.what()};
  }
}

std::string policy_difference(const policy_shape& stored, const policy_shape& wanted) {
  const bool has_layouts = !stored.spaces.layout.empty() && !wanted.spaces.layout.empty() &&
                           describe_policy(stored) == describe_policy(wanted);
  const auto describe = [&](const policy_shape& one) {
    return describe_policy(one) + (has_layouts ? ' ' + one.spaces.layout : "");
  };
  return describe(stored) == describe(wanted)
             ? ""
             : "its policy is " + describe(stored) + "; this run needs " + describe(wanted);
}

}  // namespace starling::optimizers

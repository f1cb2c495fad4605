#include "actors/program/roles/component.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <set>
#include <stdexcept>
#include <utility>

namespace starling::programs {

namespace {

template <class T>
T parse_component_setting(const std::string& name, const std::string& text, const char* expected) {
  T number{};
  const char* end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, number);
  if (parsed.ec != std::errc{} || parsed.ptr != end ||
      !std::isfinite(static_cast<double>(number))) {
    throw std::invalid_argument("the setting '" + name + "' must be " + expected + ", not '" +
                                text + "'");
  }
  return number;
}

[[noreturn]] void reject_unknown_setting(const component_type& type, const std::string& name) {
  std::string known;
  for (const auto& setting : type.settings) known += (known.empty() ? "" : ", ") + setting.name;
  throw std::invalid_argument(type.name + " has no setting '" + name + "'; it has " +
                              (known.empty() ? "none" : known));
}

}  // namespace

std::vector<messages::node_id> peer_directory::others() const {
  std::set<messages::node_id> all{peers.centre};
  for (const auto& site : peers.sites) all.insert(site.peer);
  all.erase(me);
  return {all.begin(), all.end()};
}

const std::string& component_context::text(const std::string& name) const {
  const auto found = settings.find(name);
  if (found == settings.end()) throw std::invalid_argument("the setting '" + name + "' is missing");
  return found->second;
}

std::uint64_t component_context::integer(const std::string& name) const {
  return parse_component_setting<std::uint64_t>(name, text(name), "an integer from 0");
}

double component_context::real(const std::string& name) const {
  return parse_component_setting<double>(name, text(name), "a finite number");
}

std::vector<std::string> complete_settings(const component_type& type, component_context& context) {
  for (const auto& given : context.settings) {
    const auto found = std::ranges::find(type.settings, given.first, &component_setting::name);
    if (found == type.settings.end()) reject_unknown_setting(type, given.first);
    if (found->kind == component_setting::type::integer) (void)context.integer(given.first);
    if (found->kind == component_setting::type::real) (void)context.real(given.first);
  }
  std::vector<std::string> missing;
  for (const auto& setting : type.settings) {
    if (setting.default_value) context.settings.try_emplace(setting.name, *setting.default_value);
    if (!context.settings.contains(setting.name)) missing.push_back(setting.name);
  }
  return missing;
}

const tensor& component_call::input(std::size_t index) const {
  if (index >= inputs.size()) {
    throw std::runtime_error(call.operation + " needs an input " + std::to_string(index + 1));
  }
  return *inputs[index];
}

const tensor& component_call::input(std::size_t index, element elements) const {
  if (input(index).element() != elements) {
    const auto expected = to_string(tensor_type{elements, {}});
    throw std::runtime_error("input " + std::to_string(index + 1) + " of " + call.operation +
                             " must be " + expected.substr(0, expected.find('[')));
  }
  return input(index);
}

std::size_t component_call::result_size() const {
  if (result_types.empty() || result_types[0].shape.empty() || result_types[0].shape.back() < 0) {
    throw std::runtime_error(call.operation + " needs a result of a fixed size");
  }
  return static_cast<std::size_t>(result_types[0].shape.back());
}

void component_call::reject_operation() const {
  throw std::runtime_error("the component has no operation '" + call.operation + "'");
}

tensor make_trigger() {
  return {.shape = {0}, .whole = true, .exact = element::boolean};
}

tensor make_floats(std::vector<float> numbers) {
  const auto size = static_cast<std::int64_t>(numbers.size());
  return {.shape = {size}, .numbers = std::move(numbers)};
}

tensor make_integers(std::vector<std::int64_t> numbers) {
  const auto size = static_cast<std::int64_t>(numbers.size());
  return {.shape = {size}, .wholes = std::move(numbers), .whole = true};
}

}  // namespace starling::programs

#include "actors/workloads/process/process_answers.hpp"

#include <cmath>
#include <limits>

#include <nlohmann/json.hpp>

namespace starling::actors {

namespace {

using nlohmann::json;

/// The number under a key; NaN where there is none.
double number_in(const json& said, const char* key) {
  const auto found = said.find(key);
  return found != said.end() && found->is_number() ? found->get<double>()
                                                   : std::numeric_limits<double>::quiet_NaN();
}

/// "loss", "accuracy" and the numbers in the object "metrics".
std::map<std::string, double> metrics_in_answer(const json& said) {
  std::map<std::string, double> metrics;
  if (const auto named = said.find("metrics"); named != said.end() && named->is_object()) {
    for (const auto& [name, value] : named->items()) {
      if (value.is_number()) metrics[name] = value.get<double>();
    }
  }
  for (const char* name : {"loss", "accuracy"}) {
    if (const double value = number_in(said, name); !std::isnan(value)) metrics[name] = value;
  }
  return metrics;
}

}  // namespace

std::optional<optimizers::measurement> measurement_in(const json& said) try {
  const double examples = number_in(said, "examples");
  if (!(examples >= 0 && examples <= 1e15)) return std::nullopt;
  return optimizers::measurement{{static_cast<std::uint64_t>(examples)},
                                 metrics_in_answer(said),
                                 said.value("sums", summed_arrays())};
} catch (const json::exception&) {
  return std::nullopt;
}

std::vector<optimizers::parameter_block> layout_in_answer(const json& said, std::size_t dimension) {
  std::vector<optimizers::parameter_block> blocks;
  std::size_t offset = 0;
  for (const auto& one : said) {
    if (!said.is_array() || !one.is_object()) return {};
    const auto name = one.value("name", json()), size = one.value("size", json());
    if (!name.is_string() || !size.is_number_unsigned() || size == 0 || size > dimension - offset)
      return {};
    blocks.push_back({name.get<std::string>(),
                      offset,
                      {size.get<std::size_t>()},
                      one.value("statistics", json()) == true});
    offset += blocks.back().size();
  }
  if (offset != dimension) blocks.clear();
  return blocks;
}

}  // namespace starling::actors

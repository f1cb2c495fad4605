#include "optimizers/summed_arrays.hpp"

#include <algorithm>
#include <cmath>
#include <functional>

#include "messages/text/printable.hpp"

namespace starling {

std::string problem_of(const summed_arrays& all) {
  constexpr std::size_t name_bytes_max = 64, axes_max = 8;
  std::size_t values = 0;
  for (const auto& [name, one] : all) {
    if (name.empty() || name.size() > name_bytes_max || messages::printable(name) != name)
      return "the name of an array must have 1 to 64 bytes of printable text";
    double size = 1;
    for (const auto length : one.shape) size *= static_cast<double>(length);
    if (one.shape.empty() || one.shape.size() > axes_max || one.values.empty() ||
        size != static_cast<double>(one.values.size()))
      return "the array '" + name + "' must have 1 to 8 axes, and a value in each place";
    if (!std::ranges::all_of(one.values, [](double value) { return std::isfinite(value); }))
      return "the array '" + name + "' has values that are not finite";
    values += one.values.size();
  }
  if (all.size() <= summed_arrays_max && values <= summed_values_max) return {};
  return "an evaluation can have at most 16 arrays, with 4,096 values in all";
}

summed_arrays sum_of(const std::vector<summed_arrays>& parts, std::vector<std::string>& left_out) {
  summed_arrays total;
  std::map<std::string, std::size_t> counts;
  for (const auto& part : parts) {
    for (const auto& [name, one] : part) {
      const auto [at, is_first] = total.emplace(name, one);
      auto& sum = at->second;
      if (sum.shape != one.shape || sum.values.size() != one.values.size()) continue;
      if (!is_first)
        std::ranges::transform(sum.values, one.values, sum.values.begin(), std::plus());
      ++counts[name];
    }
  }
  for (const auto& [name, count] : counts) {
    if (count == parts.size()) continue;
    total.erase(name);
    left_out.push_back(name);
  }
  return total;
}

}  // namespace starling

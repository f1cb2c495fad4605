#include "optimizers/datasets/schema/member_schema.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <limits>
#include <span>
#include <utility>
#include <vector>

namespace starling::optimizers {
namespace {

constexpr std::string_view missing_suffix = " missing";

/// Sums over one column of scaled numbers (Welford 1962).
struct running_moments {
  double count = 0;
  double mean = 0;
  double squares = 0;
  std::size_t ones = 0;  ///< Of a word's input: the rows that have it.

  void add(float x) {
    const double off = x - mean;
    mean += off / ++count;
    squares += off * (x - mean);
    ones += x > 0.5F ? 1 : 0;
  }
  /// Appends mean and standard deviation as they were before x' = (x - offset) * factor.
  void report(float offset, float factor, site_summary& to) const {
    const auto finite = [](double x) {
      constexpr double most = std::numeric_limits<float>::max();
      return static_cast<float>(std::clamp(x, -most, most));
    };
    to.means.push_back(finite(mean / factor + offset));
    to.deviations.push_back(finite(std::sqrt(squares / std::max(count, 1.0)) / factor));
  }
};

}  // namespace

member_schema schema_to_tell(const data_split& own, std::string name, std::size_t smallest_cell,
                             const shared_names& shared) {
  const naming_rule naming(smallest_cell, shared);
  const auto& data = *own.train;
  member_schema out{std::move(name), {}};
  auto& schema = out.schema;
  schema.label = data.target_name;
  schema.target = own.target;
  site_summary summary{.rows = data.size()};
  std::vector<running_moments> inputs(data.features);
  running_moments target;
  std::vector<std::uint64_t> of_class(data.classes);
  for (std::size_t i = 0; i < data.size(); ++i) {
    const auto input = data.input(i);
    for (std::size_t k = 0; k < data.features; ++k) inputs[k].add(input[k]);
    if (data.classes == 0) target.add(data.targets[i]);
    if (data.classes > 0) ++of_class[static_cast<std::size_t>(data.targets[i])];
  }
  const auto& s = own.scaling;
  for (std::size_t k = 0; k < data.features; ++k) {
    const auto what = parse_input_name(data.feature_names[k]).what;
    if (what == input_name::kind::word &&
        !naming.allows_category(data.feature_names[k], inputs[k].ones))
      continue;
    schema.inputs.push_back(data.feature_names[k]);
    schema.scaling.offset.push_back(s.offset.empty() ? 0 : s.offset[k]);
    schema.scaling.factor.push_back(s.factor.empty() ? 1 : s.factor[k]);
    schema.scaling.missing.push_back(s.missing.empty() ? std::numeric_limits<float>::quiet_NaN()
                                                       : s.missing[k]);
    // How often a word occurs is not reported.
    const auto reported = what == input_name::kind::number ? inputs[k] : running_moments{};
    reported.report(schema.scaling.offset.back(), schema.scaling.factor.back(), summary);
  }
  target.report(own.target.offset, own.target.factor, summary);
  for (std::size_t c = 0; c < data.classes; ++c) {
    if (!naming.allows_class(data.class_names[c], of_class[c])) continue;
    schema.classes.push_back(data.class_names[c]);
    summary.class_counts.push_back(of_class[c]);
  }
  schema.summary = std::move(summary);
  return out;
}

input_name parse_input_name(std::string_view name) {
  if (name.ends_with(missing_suffix)) {
    name.remove_suffix(missing_suffix.size());
    return {std::string(name), input_name::kind::missing};
  }
  const auto at = name.find('=');
  if (at == std::string_view::npos) return {std::string(name)};
  return {std::string(name.substr(0, at)), input_name::kind::word,
          std::string(name.substr(at + 1))};
}

std::string to_string(const input_name& input) {
  if (input.what == input_name::kind::missing) return input.column + std::string(missing_suffix);
  return input.what == input_name::kind::word ? input.column + '=' + input.word : input.column;
}

bool are_zeros_and_ones(double mean, double deviation) {
  constexpr double rounding = 1e-5;
  return std::abs(deviation * deviation - mean * (1 - mean)) < rounding;
}

}  // namespace starling::optimizers

#include "optimizers/core/model_files/input_range.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>
#include <utility>
#include <variant>

#include "messages/text/number_format.hpp"

namespace starling::optimizers {

namespace {

constexpr float unknown_bound = std::numeric_limits<float>::quiet_NaN();
/// How far from its mean a column of another host is expected, in standard deviations.
constexpr double deviations_expected = 3;

double before_scaling(const input_scaling& scaling, std::size_t input, double x) {
  return scaling.offset.empty() ? x : x / scaling.factor[input] + scaling.offset[input];
}

bool is_scaled_input(const input_scaling& scaling, std::size_t input) {
  return !scaling.offset.empty() && (scaling.offset[input] != 0 || scaling.factor[input] != 1);
}

/// Appends the bounds, rounded outward to a power of ten that is 1 to 10 % of the width.
void append_rounded(input_range& range, double low, double high) {
  if (!(high > low)) {  // a constant, or an indicator that never changed
    const bool indicator = low == 0 || low == 1;
    high = indicator ? 1 : low + std::abs(low) / 2;
    low = indicator ? 0 : low - std::abs(low) / 2;
  }
  constexpr double noise = 1e-3;  // of undoing the scaling, in steps
  constexpr double largest = std::numeric_limits<float>::max();
  const double step = std::pow(10, std::floor(std::log10(high - low) + noise) - 1);
  const auto bound = [&](double steps) {
    return static_cast<float>(std::clamp(steps * step, -largest, largest));
  };
  range.low.push_back(bound(std::floor(low / step + noise)));
  range.high.push_back(bound(std::ceil(high / step - noise)));
}

/// ±`deviations` after scaling; unknown for inputs that are not scaled.
input_range range_from_scaling(const input_scaling& scaling, double deviations) {
  input_range range;
  for (std::size_t i = 0; i < scaling.offset.size(); ++i) {
    if (is_scaled_input(scaling, i) && scaling.factor[i] > 0) {
      append_rounded(range, before_scaling(scaling, i, -deviations),
                     before_scaling(scaling, i, deviations));
    } else {
      range.low.push_back(unknown_bound);
      range.high.push_back(unknown_bound);
    }
  }
  return range;
}

/// Pixels have no names and are all scaled alike.
bool shares_one_range(const data_split& data) {
  const auto constant = [](const std::vector<float>& all) {
    return std::ranges::adjacent_find(all, std::not_equal_to<>()) == all.end();
  };
  return data.train->feature_names.empty() && constant(data.scaling.offset) &&
         constant(data.scaling.factor);
}

bool is_far_outside(double x, double low, double high) {
  const double width = high - low;
  return x > high + width / 2 || x < low - width / 2 ||
         (low > 0 && x < low / 2 && low - x > width / 10);
}

std::string range_in_words(double low, double high) {
  return messages::describe(messages::measure::real, low) + " to " +
         messages::describe(messages::measure::real, high);
}

/// Pixels from 0 to 1 lie within a range of 0 to 255, and are wrong all the same.
std::string narrowness_warning(const input_range& range, const input_scaling& scaling,
                               const dataset& examples) {
  if (range.low.size() != 1 || examples.features < 2 || examples.inputs.empty()) return "";
  const auto [least, most] = std::ranges::minmax(examples.inputs);
  const double low = before_scaling(scaling, 0, least);
  const double high = before_scaling(scaling, 0, most);
  if (!(high > low && high - low < (range.high[0] - range.low[0]) / 100.0)) return "";
  return "all inputs lie within " + range_in_words(low, high) + ", but the training range is " +
         range_in_words(range.low[0], range.high[0]) + ": are they scaled already?";
}

}  // namespace

input_range input_range_of(const data_split& data, const starling::dataset::options& options) {
  const bool tokens = std::holds_alternative<starling::dataset::text>(options) ||
                      std::holds_alternative<starling::dataset::sentences>(options);
  if (tokens || !data.train) return {};
  const auto* table = std::get_if<starling::dataset::csv>(&options);
  if (table != nullptr && table->scale == starling::dataset::scaling::given) {
    return range_from_scaling(data.scaling, deviations_expected + 1);
  }
  const auto& train = *data.train;
  if (train.inputs.empty() || train.features == 0) return {};
  std::vector<float> low(train.features, std::numeric_limits<float>::max());
  std::vector<float> high(train.features, std::numeric_limits<float>::lowest());
  for (std::size_t row = 0; row + train.features <= train.inputs.size(); row += train.features) {
    const float* const x = train.inputs.data() + row;
    for (std::size_t i = 0; i < train.features; ++i) {
      low[i] = x[i] < low[i] ? x[i] : low[i];
      high[i] = x[i] > high[i] ? x[i] : high[i];
    }
  }
  if (shares_one_range(data)) {
    low = {std::ranges::min(low)};
    high = {std::ranges::max(high)};
  }
  const bool rows_elsewhere =
      std::ranges::any_of(data.members, [](const auto& site) { return site.train == 0; });
  input_range range;
  for (std::size_t i = 0; i < low.size(); ++i) {
    double from = low[i];
    double to = high[i];
    if (rows_elsewhere && table != nullptr && is_scaled_input(data.scaling, i)) {
      const bool unit_interval = table->scale == starling::dataset::scaling::range;
      from = std::min(from, unit_interval ? 0 : -deviations_expected);
      to = std::max(to, unit_interval ? 1 : deviations_expected);
    }
    append_rounded(range, before_scaling(data.scaling, i, from),
                   before_scaling(data.scaling, i, to));
  }
  return range;
}

input_range assumed_input_range(const input_scaling& scaling) {
  return range_from_scaling(scaling, 10);
}

std::vector<outlying_input> find_outlying_inputs(const input_range& range,
                                                 const input_scaling& scaling,
                                                 const dataset& examples) {
  constexpr std::size_t shifted_rows_min = 10;
  if (range.low.empty()) return {};
  std::vector<outlying_input> far(range.low.size());
  std::vector<outlying_input> outside(range.low.size());
  const auto count = [](outlying_input& one, std::size_t row, double x, std::size_t& last_row) {
    if (one.rows == 0) one.example = x;
    if (std::exchange(last_row, row + 1) != row + 1) ++one.rows;
  };
  std::vector<std::size_t> last_far(far.size());  // a shared range counts each row once
  std::vector<std::size_t> last_outside(far.size());
  for (std::size_t row = 0; row < examples.size(); ++row) {
    const float* const inputs = examples.inputs.data() + row * examples.features;
    for (std::size_t i = 0; i < examples.features; ++i) {
      const std::size_t k = far.size() == 1 ? 0 : i;
      const double x = before_scaling(scaling, i, inputs[i]);
      const double low = range.low[k];
      const double high = range.high[k];
      const double tolerance = (high - low) / 100;
      if (!(x < low - tolerance || x > high + tolerance)) continue;
      count(outside[k], row, x, last_outside[k]);
      if (is_far_outside(x, low, high)) count(far[k], row, x, last_far[k]);
    }
  }
  std::vector<outlying_input> found;
  for (std::size_t k = 0; k < far.size(); ++k) {
    const bool shifted =
        examples.size() >= shifted_rows_min && 2 * outside[k].rows > examples.size();
    const auto& counted = shifted ? outside[k] : far[k];
    if (counted.rows > 0) found.push_back({k, counted.rows, counted.example, shifted});
  }
  return found;
}

std::vector<std::string> range_warnings(const input_range& range, const table_schema& schema,
                                        const dataset& examples) {
  constexpr std::size_t named_max = 5;
  auto found = find_outlying_inputs(range, schema.scaling, examples);
  std::ranges::stable_sort(found, std::greater<>(), &outlying_input::rows);
  const auto sentence = [&](const outlying_input& one) {
    const bool shared = range.low.size() < examples.features;
    const std::string subject = shared ? "inputs are"
                                : schema.inputs.empty()
                                    ? "input " + messages::grouped(one.input + 1) + " is"
                                    : "'" + schema.inputs[one.input] + "' is";
    return subject + " far outside the training range (" +
           range_in_words(range.low[one.input], range.high[one.input]) + ") in " +
           messages::grouped(one.rows) + " of " + messages::grouped(examples.size()) +
           (examples.size() == 1 ? " row" : " rows") + ", for example " +
           messages::describe(messages::measure::real, one.example) + ": is it in another unit?";
  };
  std::vector<std::string> warnings;
  for (std::size_t i = 0; i < std::min(found.size(), named_max); ++i) {
    warnings.push_back(sentence(found[i]));
  }
  if (found.size() > named_max) {
    warnings.push_back(messages::grouped(found.size() - named_max) +
                       " more inputs are far outside the training range");
  }
  if (auto narrow = narrowness_warning(range, schema.scaling, examples); !narrow.empty()) {
    warnings.push_back(std::move(narrow));
  }
  return warnings;
}

}  // namespace starling::optimizers

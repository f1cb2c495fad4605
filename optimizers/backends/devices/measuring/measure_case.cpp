#include "optimizers/backends/devices/measuring/measure_case.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <format>
#include <stdexcept>

#include "messages/types/random.hpp"
#include "optimizers/backends/devices/measuring/launch_figures.hpp"
#include "optimizers/backends/devices/measuring/random_swarm.hpp"
#include "optimizers/backends/devices/runtime/device_tensor.hpp"

namespace starling::optimizers::devices {

namespace {

using figure_sink = std::function<void(const device_figure&)>;

constexpr std::array rule_names{"mean", "median", "trimmed_mean"};

double middle_of(std::vector<double> values) {
  std::ranges::sort(values);
  return (values[(values.size() - 1) / 2] + values[values.size() / 2]) / 2;
}

device_figure figure_of(measured_rule rule, const char* unit, std::vector<double> values) {
  return {.labels = {{"rule", rule_names.at(std::to_underlying(rule))}},
          .unit = unit,
          .values = std::move(values)};
}

/// Rows that are overlapping windows of one random sequence, which the host can keep.
class random_rows {
 public:
  random_rows(device& on, const rules_case& size) : numbers_(size.rows + size.columns) {
    messages::random_source random(1);
    for (float& one : numbers_) one = static_cast<float>(random.uniform(-1, 1));
    for (std::size_t i = 0; i < size.rows; ++i) {
      const auto bytes = std::as_bytes(std::span(numbers_).subspan(i, size.columns));
      const memory held = on.allocate(bytes.size());
      on.upload(bytes, held->first());
      rows_.push_back(tensor_at(on, held, held->first(), size.columns, true));
    }
  }

  [[nodiscard]] messages::tensor apply(measured_rule rule) const { return aggregated(rule, rows_); }

  /// Compares about a thousand columns, from the last on, with sums in doubles.
  void check(measured_rule rule) const {
    const auto result = apply(rule);
    const auto found = result.values();
    const auto [first, last] = kept_ranks(rule, rows_.size());
    for (std::size_t back = 0; back < found.size(); back += 1 + (found.size() / 1'000)) {
      const std::size_t at = found.size() - 1 - back;
      std::vector<double> column(std::from_range, std::span(numbers_).subspan(at, rows_.size()));
      std::ranges::sort(column);
      const auto kept = std::span(column).subspan(first, last - first);
      const double wanted =
          std::ranges::fold_left(kept, 0.0, std::plus{}) / static_cast<double>(kept.size());
      // The rounding of a sum in float32 of numbers below 1.
      if (std::abs(double{found[at]} - wanted) <= 1e-7 * static_cast<double>(kept.size())) continue;
      throw std::runtime_error(std::format("the {} of column {} is {}, and not {}",
                                           rule_names.at(std::to_underlying(rule)), at, found[at],
                                           wanted));
    }
  }

 private:
  std::vector<float> numbers_;
  std::vector<messages::tensor> rows_;
};

void measure_rules(device& on, const rules_case& size, const timing& how,
                   const figure_sink& report) {
  const random_rows rows(on, size);
  double one_read = 0;
  for (const auto rule :
       {measured_rule::mean, measured_rule::median, measured_rule::trimmed_mean}) {
    rows.check(rule);
    auto figure =
        figure_of(rule, "ms", milliseconds_of(on, how, [&] { std::ignore = rows.apply(rule); }));
    if (rule == measured_rule::mean) {
      one_read = middle_of(figure.values);
    } else {
      figure.limit_what = "the mean, which is one read";
      figure.limit = one_read;
    }
    report(figure);
  }
}

void measure_checks(random_swarm& swarm, factor_precision factors, const figure_sink& report) {
  swarm.check();
  const auto error = swarm.gradient_error();
  if (!error) return;
  // bfloat16 has three bits fewer than TF32.
  constexpr std::array aims{1e-4, 2e-3, 1.6e-2};
  const double aim = aims.at(std::to_underlying(factors));
  report({.labels = {},
          .unit = "relative error of a gradient",
          .values = {*error},
          .limit_what = "the aim, unless units fall on different sides of a bend",
          .limit = aim});
  if (!(*error <=
        (factors == factor_precision::float32 ? gradient_error_max : rounded_gradient_error_max))) {
    throw std::runtime_error("the gradient of a full batch differs from the processor's");
  }
}

void measure_rounds(device& on, random_swarm& swarm, std::size_t nodes, const timing& how,
                    const figure_sink& report) {
  const auto rounds_with = [&](measured_rule rule) {
    return figure_of(rule, "ms a round", milliseconds_of(on, how, [&] { swarm.take_round(rule); }));
  };
  auto mean = rounds_with(measured_rule::mean);
  mean.limit_what = "its steps alone";
  mean.limit = middle_of(milliseconds_of(on, how, [&] { std::ignore = swarm.train(); }));
  report(mean);
  if (nodes == 1) return;
  auto median = rounds_with(measured_rule::median);
  median.limit_what = "the same round with the mean";
  median.limit = middle_of(mean.values);
  report(median);
}

}  // namespace

void measure_case(const std::shared_ptr<device>& on, const device_case& wanted,
                  const std::vector<measured_part>& parts, const timing& how,
                  const figure_sink& report) {
  if (const auto* rules = std::get_if<rules_case>(&wanted)) {
    measure_rules(*on, *rules, how, report);
    return;
  }
  const auto& trained = std::get<swarm_case>(wanted);
  const auto profiled = with_profiling(on);
  random_swarm swarm(profiled, trained);
  const auto profile = [&] { return profiled->profile([&] { std::ignore = swarm.train(); }); };
  const auto has = [&](measured_part part) { return std::ranges::contains(parts, part); };
  if (has(measured_part::checks)) measure_checks(swarm, trained.factors, report);
  if (has(measured_part::rounds)) measure_rounds(*on, swarm, trained.nodes, how, report);
  if (has(measured_part::launches)) std::ranges::for_each(launch_figures(profile()), report);
  if (!has(measured_part::tiles)) return;
  std::vector<std::vector<launch_time>> trials{profile()};
  for (std::size_t i = 0; i < tiling_trials; ++i) {
    swarm.retile(
        [=](const product_shape& shape, tiling chosen) { return trial_tiling(i, shape, chosen); });
    trials.push_back(profile());
  }
  std::ranges::for_each(tiling_figures(trials), report);
}

}  // namespace starling::optimizers::devices

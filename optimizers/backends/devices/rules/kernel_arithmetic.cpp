#include "optimizers/backends/devices/rules/kernel_arithmetic.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "messages/assertion.hpp"
#include "optimizers/backends/devices/rules/column_sorts.hpp"
#include "optimizers/backends/devices/rules/device_call.hpp"
#include "optimizers/backends/devices/rules/distance_sums.hpp"
#include "optimizers/backends/devices/runtime/device_tensor.hpp"

namespace starling::optimizers::devices {

namespace {

using messages::tensor;

kernel_request float_kernel(std::string entry) {
  return {.file = "rule_floats.cl", .entry = std::move(entry)};
}

kernel_request double_kernel(std::string entry) {
  return {.file = "rule_doubles.cl", .entry = std::move(entry)};
}

/// The address of a tensor that is empty or as long as the rows.
address beside_rows(device_call& call, std::span<const tensor> rows, const tensor& values) {
  STARLING_ASSERT(values.empty() || values.size() == rows.front().size(),
                  "a tensor differs in size from the rows on a device");
  return call.input(values);
}

address chosen_table(device_call& call, std::span<const tensor> rows,
                     std::span<const std::size_t> chosen) {
  STARLING_ASSERT(chosen.empty() || std::ranges::max(chosen) < rows.front().size(),
                  "a chosen column lies beyond the rows");
  return call.table(chosen);
}

/// The tables of the kernel `mix_rows`: for each tile of mixtures, the rows that any of them holds.
struct mixing_terms {
  static constexpr std::size_t tile = 8;

  std::vector<address> rows;
  std::vector<double> coefficients;
  std::vector<std::uint8_t> ends_group;
  std::vector<std::size_t> starts{0};

  void add_tile(std::span<const address> stored, const messages::device_arithmetic::mixture& how,
                std::size_t first) {
    const std::size_t n = stored.size(), count = std::min(tile, how.scales.size() - first);
    std::optional<std::size_t> open_group;
    for (std::size_t j = 0; j < n; ++j) {
      std::array<double, tile> column{};
      for (std::size_t i = 0; i < count; ++i) column[i] = how.coefficients[(first + i) * n + j];
      if (std::ranges::all_of(column, [](double c) { return c == 0; })) continue;
      if (open_group == j / how.group) ends_group.back() = 0;
      open_group = j / how.group;
      rows.push_back(stored[j]);
      coefficients.append_range(column);
      ends_group.push_back(1);
    }
    starts.push_back(rows.size());
  }
};

class kernel_arithmetic final : public messages::device_arithmetic {
 public:
  kernel_arithmetic(std::shared_ptr<device> on, std::size_t scratch_bytes)
      : on_(std::move(on)), scratch_bytes_(scratch_bytes) {}

  [[nodiscard]] tensor uploaded(const tensor& values) const override {
    return values.empty() ? values : devices::uploaded(*on_, values);
  }

  [[nodiscard]] bool all_finite(const tensor& values) const override {
    device_call call(*on_);
    const address flag = call.table(std::array<std::uint32_t, 1>{});
    call.run_each(float_kernel("find_not_finite"), values.size(), {call.input(values), flag});
    return call.read<std::uint32_t>(flag, 1).front() == 0;
  }

  [[nodiscard]] bool same_bits(const tensor& a, const tensor& b) const override {
    STARLING_ASSERT(a.size() == b.size(), "compared tensors differ in size");
    device_call call(*on_);
    const address flag = call.table(std::array<std::uint32_t, 1>{});
    call.run_each(float_kernel("find_difference"), a.size(), {call.input(a), call.input(b), flag});
    return call.read<std::uint32_t>(flag, 1).front() == 0;
  }

  [[nodiscard]] tensor with_range(const tensor& whole, std::size_t at, const tensor& from,
                                  std::size_t first, std::size_t count) const override {
    device_call call(*on_);
    const auto out = call.allocate(whole.size());
    const address part = call.input(from) + first * sizeof(float);
    call.run_each(float_kernel("with_range"), out.size,
                  {call.input(whole), at, part, count, out.first()});
    return call.tensor_of(out, std::nullopt);
  }

  [[nodiscard]] tensor stepped(const messages::moment_step& step, const tensor& present,
                               const tensor& target, tensor& first, tensor& second) const override {
    struct variant {
      const char* macro;
      std::size_t moments;
    };
    constexpr std::array<variant, 7> variants{{{"PLAIN", 0},
                                               {"HEAVY_BALL", 1},
                                               {"NESTEROV", 1},
                                               {"ADAGRAD", 2},
                                               {"ADAM", 2},
                                               {"YOGI", 2},
                                               {"ADAMW", 2}}};
    const auto [macro, moments] = variants.at(std::to_underlying(step.rule));
    const std::size_t size = present.size();
    STARLING_ASSERT(target.size() == size, "the tensors of a step differ in size");
    device_call call(*on_);
    const std::array state{&first, &second};
    std::array<address, 2> before{}, after{};
    std::array<device_call::output, 2> next{};
    for (std::size_t i = 0; i < moments; ++i) {
      if (state[i]->size() == size) before[i] = call.input(*state[i]);
      next[i] = call.allocate(size);
      after[i] = next[i].first();
    }
    const address numbers =
        call.table(std::array{step.weight, step.rate, step.beta1, step.beta2, step.epsilon,
                              step.second_start, step.bias1, step.bias2, step.decay});
    const auto out = call.allocate(size);
    call.run_each({.file = "server_step.cl", .entry = "server_step", .constants = {{macro, "1"}}},
                  size,
                  {numbers, call.input(present), call.input(target), before[0], before[1], after[0],
                   after[1], out.first()});
    for (std::size_t i = 0; i < moments; ++i) *state[i] = call.tensor_of(next[i], std::nullopt);
    return call.tensor_of(out, std::nullopt);
  }

  [[nodiscard]] tensor weighted_mean(row_span rows, std::span<const float> factors,
                                     float divisor) const override {
    STARLING_ASSERT(factors.size() == rows.size(), "each row needs one factor");
    device_call call(*on_);
    const address table = call.inputs(rows);
    const auto out = call.allocate(rows.front().size());
    call.run_each(float_kernel("weighted_mean"), out.size,
                  {table, rows.size(), call.table(factors), argument_of(divisor), out.first()});
    return call.tensor_of(out, true);
  }

  [[nodiscard]] tensor rank_mean(row_span rows, ranks kept, float scale) const override {
    STARLING_ASSERT(kept.first < kept.last && kept.last <= rows.size(), "no such ranks");
    device_call call(*on_);
    if (fits_registers(call.facts(), rows.size()))
      return rank_mean_in_registers(call, rows, kept, scale);
    return mean_of_sorted(
        call, rows,
        {.of = column_mean::kind::ranks, .arguments = {kept.first, kept.last, argument_of(scale)}},
        scratch_bytes_);
  }

  [[nodiscard]] std::vector<tensor> columns(row_span rows, column_span chosen) const override {
    device_call call(*on_);
    const auto out = call.allocate(chosen.size(), rows.size());
    copy_columns(call, rows, chosen, out.stride, out.first());
    return call.tensors_of(out, true);
  }

  [[nodiscard]] std::vector<float> sample(row_span rows, column_span chosen) const override {
    device_call call(*on_);
    const std::size_t count = rows.size() * chosen.size();
    const address out = call.scratch(count * sizeof(float));
    copy_columns(call, rows, chosen, chosen.size(), out);
    return call.read<float>(out, count);
  }

  [[nodiscard]] std::vector<std::array<std::size_t, 3>> signs(row_span rows, column_span chosen,
                                                              const tensor& origin,
                                                              std::size_t parts) const override {
    using counts = std::array<std::size_t, 3>;
    device_call call(*on_);
    const address table = call.inputs(rows);
    const address out = call.scratch(parts * rows.size() * sizeof(counts));
    auto kernel = float_kernel("count_signs");
    kernel.threads = {device_call::column_threads, 1, 1};
    call.run({.kernel = std::move(kernel),
              .blocks = {blocks_holding(rows.size(), 1), blocks_holding(parts, 1), 1},
              .arguments = {table, chosen_table(call, rows, chosen), chosen.size(),
                            beside_rows(call, rows, origin), out}});
    return call.read<counts>(out, parts * rows.size());
  }

  [[nodiscard]] std::vector<tensor> mixed(row_span rows, const mixture& how) const override {
    auto call = call_with_doubles("the mixtures of a pre-step");
    const std::size_t count = how.scales.size();
    STARLING_ASSERT(count > 0 && how.coefficients.size() == count * rows.size(),
                    "each mixture needs one coefficient for each row");
    std::vector<address> stored;
    for (const auto& row : rows) stored.push_back(beside_rows(call, rows, row));
    mixing_terms terms;
    for (std::size_t i = 0; i < count; i += mixing_terms::tile) terms.add_tile(stored, how, i);
    const auto out = call.allocate(rows.front().size(), count);
    auto kernel = double_kernel("mix_rows");
    kernel.threads = {device_call::column_threads, 1, 1};
    const std::size_t tiles = terms.starts.size() - 1;
    const std::size_t blocks = tiles * blocks_holding(out.size, device_call::column_threads);
    call.run({.kernel = std::move(kernel),
              .blocks = {blocks_holding(blocks, 1), 1, 1},
              .arguments = {out.size, call.table(terms.rows), call.table(terms.coefficients),
                            call.table(terms.ends_group), call.table(terms.starts),
                            call.table(how.scales), count, out.stride, out.first()}});
    return call.tensors_of(out, true);
  }

  [[nodiscard]] std::vector<tensor> scaled_changes(row_span rows, std::span<const double> factors,
                                                   const tensor& origin) const override {
    STARLING_ASSERT(factors.size() == rows.size(), "each row needs one factor");
    auto call = call_with_doubles("cosines");
    const address table = call.inputs(rows);
    const auto out = call.allocate(rows.front().size(), rows.size());
    call.run_each(double_kernel("scaled_changes"), out.size,
                  {table, rows.size(), call.table(factors), beside_rows(call, rows, origin),
                   out.stride, out.first()});
    return call.tensors_of(out, std::nullopt);
  }

  [[nodiscard]] tensor add_changes(const tensor& base, row_span rows,
                                   std::span<const double> factors,
                                   const tensor& origin) const override {
    STARLING_ASSERT(factors.size() == rows.size(), "each row needs one factor");
    auto call = call_with_doubles("sums of changes");
    const address table = call.inputs(rows);
    const auto out = call.allocate(rows.front().size());
    call.run_each(double_kernel("add_changes"), out.size,
                  {table, rows.size(), call.table(factors), beside_rows(call, rows, origin),
                   beside_rows(call, rows, base), out.first()});
    return call.tensor_of(out, std::nullopt);
  }

  [[nodiscard]] tensor marked_mean(row_span rows, std::span<const double> weights,
                                   const tensor& unmarked) const override {
    STARLING_ASSERT(weights.size() == rows.size() && !unmarked.empty(),
                    "a marked mean needs weights, and values for unmarked columns");
    auto call = call_with_doubles("change marks");
    const address table = call.inputs(rows);
    const auto out = call.allocate(rows.front().size());
    call.run_each(
        double_kernel("marked_mean"), out.size,
        {table, rows.size(), call.table(weights), beside_rows(call, rows, unmarked), out.first()});
    return call.tensor_of(out, std::nullopt);
  }

  [[nodiscard]] tensor marked_rank_mean(row_span rows, std::size_t byzantine,
                                        std::size_t dropped_max,
                                        const tensor& unmarked) const override {
    STARLING_ASSERT(!unmarked.empty(), "a marked mean needs values for unmarked columns");
    auto call = call_with_doubles("change marks");
    const std::size_t dropped = std::min(dropped_max, rows.size() + byzantine);  // fits 32 bits
    return mean_of_sorted(call, rows,
                          {.of = column_mean::kind::marked,
                           .arguments = {byzantine, dropped, beside_rows(call, rows, unmarked)}},
                          scratch_bytes_);
  }

  [[nodiscard]] tensor nearest_mean(row_span rows, ranks centre, std::size_t keep) const override {
    STARLING_ASSERT(
        centre.first < centre.last && centre.last <= rows.size() && keep > 0 && keep <= rows.size(),
        "no such ranks");
    auto call = call_with_doubles("means of the nearest values");
    return mean_of_sorted(
        call, rows,
        {.of = column_mean::kind::nearest, .arguments = {centre.first, centre.last, keep}},
        scratch_bytes_);
  }

  [[nodiscard]] std::vector<double> squared_distances_to(
      row_span rows, const tensor& point, const messages::sum_order& order) const override {
    STARLING_ASSERT(point.empty() || point.size() == rows.front().size(),
                    "a point differs in size from the rows on a device");
    auto call = call_with_doubles("distances");
    return distances_to_point(call, rows, point, order, scratch_bytes_);
  }

  [[nodiscard]] std::vector<double> squared_distances(
      row_span rows, messages::precision of, const messages::sum_order& order) const override {
    auto call = call_with_doubles("distances");
    return distances_of_pairs(call, rows, of, order, scratch_bytes_);
  }

 private:
  [[nodiscard]] device_call call_with_doubles(std::string_view purpose) const {
    device_call call(*on_);
    call.require_doubles(purpose);
    return call;
  }

  static void copy_columns(device_call& call, row_span rows, column_span chosen, std::size_t stride,
                           address out) {
    const address table = call.inputs(rows);
    call.run_each(float_kernel("chosen_columns"), rows.size() * chosen.size(),
                  {table, chosen_table(call, rows, chosen), chosen.size(), stride, out});
  }

  std::shared_ptr<device> on_;
  std::size_t scratch_bytes_;
};

}  // namespace

std::shared_ptr<const messages::device_arithmetic> make_kernel_arithmetic(
    std::shared_ptr<device> on, std::size_t scratch_bytes) {
  return std::make_shared<kernel_arithmetic>(std::move(on), scratch_bytes);
}

std::shared_ptr<const messages::device_arithmetic> arithmetic_on(std::shared_ptr<device> on) {
  constexpr std::size_t scratch_bytes = std::size_t{64} << 20U;
  return make_kernel_arithmetic(std::move(on), scratch_bytes);
}

}  // namespace starling::optimizers::devices

#include "actors/privacy/clipped_sums.hpp"

#include <algorithm>
#include <cmath>
#include <stdexcept>
#include <utility>

#include "optimizers/core/federated/wrapping_strategy.hpp"
#include "optimizers/core/gradient/integer_update.hpp"

namespace starling::actors {

namespace {

class clipping_member final : public optimizers::wrapping_strategy<> {
 public:
  clipping_member(std::unique_ptr<optimizers::strategy> inner, const clipped_sums& how)
      : wrapping_strategy(std::move(inner)), how_(how) {}

  optimizers::proposal propose(messages::round_number round) override {
    const auto origin = parameters();
    auto out = inner_->propose(round);
    if (out.withheld) return out;
    // To drop out would show what the data have done to the training.
    if (out.parameters.size() != origin.size() || !out.parameters.all_finite())
      out.parameters = origin;
    out.exact = std::make_shared<const optimizers::integer_update>(optimizers::integer_update{
        how_.words(out.parameters.values(), origin.values()), how_.unit()});
    return out;
  }

 private:
  clipped_sums how_;
};

}  // namespace

std::vector<std::int32_t> clipped_sums::words(std::span<const float> update,
                                              std::span<const float> origin) const {
  const auto change = [&](std::size_t i) {
    return static_cast<double>(update[i]) - static_cast<double>(origin[i]);
  };
  double squares = 0;
  double origin_squares = 0;
  for (std::size_t i = 0; i < origin.size(); ++i) {
    squares += change(i) * change(i);
    origin_squares += static_cast<double>(origin[i]) * static_cast<double>(origin[i]);
  }
  // Each of two neighbouring sums is rounded to a float32 model, and then to the grid.
  const double root = std::sqrt(static_cast<double>(origin.size()));
  const double margin = spacing * root + 0x1p-23 * static_cast<double>(bucket_size) *
                                             (std::sqrt(origin_squares) + 2 * clip * root);
  if (!(margin <= clip / 2))
    throw std::runtime_error(
        "rounding would take more than half of privacy.clip with this model: raise it, or use "
        "smaller buckets");
  std::vector<std::int32_t> out(origin.size());
  if (!std::isfinite(squares)) return out;
  const double factor = (clip - margin) / std::max(std::sqrt(squares), clip - margin) / unit();
  for (std::size_t i = 0; i < out.size(); ++i)
    out[i] = static_cast<std::int32_t>(change(i) * factor);
  return out;
}

double clipped_sums::sum_from(double mean, std::uint64_t count) const {
  const double sum = mean * static_cast<double>(count);
  const double range = unit() * 0x1p31;
  return std::abs(sum) <= range / 2 ? sum : std::copysign(range, sum) - sum;
}

std::unique_ptr<optimizers::strategy> with_clipped_words(
    std::unique_ptr<optimizers::strategy> inner, const clipped_sums& how) {
  return std::make_unique<clipping_member>(std::move(inner), how);
}

}  // namespace starling::actors

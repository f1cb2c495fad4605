#pragma once

#include "optimizers/split/stage_model.hpp"

namespace support {

using namespace starling;

/// Passes two numbers for each example on, and notes its calls: F, L and B with a number, and S.
struct counting_stage final : optimizers::stage_model {
  using tensor = messages::tensor;
  using micro_batch = optimizers::micro_batch;

  std::string calls;
  bool got_bad_values = false;

  tensor note(char what, const micro_batch& which, const tensor& values) {
    calls += what + std::to_string(which.number);
    got_bad_values = got_bad_values || !values.all_finite() ||
                     (!values.empty() && values.size() != 2 * which.examples);
    return tensor(2 * which.examples);
  }
  tensor forward(const micro_batch& which, const tensor& in) override {
    return note('F', which, in);
  }
  loss_and_gradient loss(const micro_batch& which, const tensor& in) override {
    return {{}, note('L', which, in)};
  }
  tensor backward(const micro_batch& which, const tensor& in) override {
    return note('B', which, in);
  }
  void step(float factor) override {
    calls += 'S';
    got_bad_values = got_bad_values || !(factor >= 0 && factor <= 1);
  }
  double add_squares(double so_far) override { return so_far + 1; }
  tensor reset() override { return {}; }
  void begin(messages::round_number, bool, const tensor&) override {}
  tensor end() override { return {}; }
  [[nodiscard]] std::vector<std::size_t> units() const override { return {}; }
  void exchange(std::size_t, optimizers::state&) override {}
  [[nodiscard]] std::vector<optimizers::parameter_block> layout() const override { return {}; }
};

}  // namespace support

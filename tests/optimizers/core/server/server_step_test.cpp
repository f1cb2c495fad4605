#include "optimizers/core/server/server_step.hpp"

#include <doctest/doctest.h>

#include <cmath>

namespace {

using namespace starling;
using doctest::Approx;
using messages::tensor;

tensor one(float x) {
  return tensor(std::vector{x});
}

/// The second step, of Δ = 1 after Δ = 2; the memory is written down and taken over between them.
double second_step(const server::options& how) {
  const auto step = optimizers::make_server_step(how);
  optimizers::server_memory before, after;
  static_cast<void>(step->next({one(1), one(3)}, before));
  optimizers::state written;
  before.exchange(written);
  optimizers::state read(written.written());
  after.exchange(read);
  CHECK(after == before);
  return step->next({one(5), one(9), 0.25}, after).values()[0] - 5;
}

}  // namespace

TEST_CASE("server steps follow the equations of their papers") {
  CHECK(second_step(server::plain{0.5F}) == 0.5);
  CHECK(second_step(server::heavy_ball{0.5F, 0.9F}) == Approx(0.5 * 2.8));
  CHECK(second_step(server::nesterov{0.5F, 0.9F}) == Approx(0.5 * (1 + 0.9 * 2.8)));
  // Reddi et al., algorithm 2, from v = τ² = 0.25; m is 1 after both steps.
  CHECK(second_step(server::adagrad{2, 0.5F, 0.5F}) == Approx(2 / (std::sqrt(0.25 + 4 + 1) + 0.5)));
  CHECK(second_step(server::adam{2, 0.5F, 0.75F, 0.5F}) ==
        Approx(2 / (std::sqrt(0.75 * (0.75 * 0.25 + 1) + 0.25) + 0.5)));
  CHECK(second_step(server::yogi{2, 0.5F, 0.75F, 0.5F}) ==
        Approx(2 / (std::sqrt(0.25 + 1 - 0.25) + 0.5)));
}

TEST_CASE("moments that claim more numbers than there are bytes are refused") {
  optimizers::state read(std::vector<std::byte>(24, std::byte{0x7f}));
  optimizers::server_memory().exchange(read);
  CHECK(read.broken());
}

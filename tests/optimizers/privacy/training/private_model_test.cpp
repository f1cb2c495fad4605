#include "optimizers/privacy/training/private_model.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <vector>

#include "optimizers/core/models/clipped_sum.hpp"
#include "tests/optimizers/privacy/training/private_task.hpp"

using namespace starling::optimizers;

namespace {

using numbers = std::vector<float>;

numbers next_gradient(const private_model& noisy, const learning_task& task) {
  numbers out(noisy.dimension());
  CHECK(noisy.gradient(task.start.values(), {}, out) == 0);
  return out;
}

numbers first_gradient(const learning_task& task, private_model::options o) {
  return next_gradient(private_model(task.learned, task.examples, std::move(o)), task);
}

double distance(const numbers& a, const numbers& b) {
  double squares = 0;
  for (std::size_t i = 0; i < a.size(); ++i) squares += std::pow(a[i] - b[i], 2);
  return std::sqrt(squares);
}

}  // namespace

TEST_CASE("an empty batch gets noise of the stated variance, divided by the expected batch size") {
  const auto task = clusters_task(0, 20'000);
  for (const double share : {1.0, 1.0 / 3, 1.0 / 49}) {
    auto privacy = test_privacy();
    privacy.clip = 2;
    privacy.noise_multiplier = 1.5;
    privacy.variance_share = share;
    const auto noise = first_gradient(task, {privacy});
    const auto d = static_cast<double>(noise.size());
    const double variance = std::pow(distance(noise, numbers(noise.size())), 2) / d;
    // Four standard deviations of a sample variance.
    CHECK(std::abs(variance / (share * std::pow(2 * 1.5 / 40, 2)) - 1) < 4 * std::sqrt(2 / d));
  }
}

TEST_CASE("with the same key, one more row moves the released sum by at most the clipping norm") {
  auto privacy = test_privacy();
  privacy.sample_rate = 1;
  privacy.clip = 1e-5;  // below the last row's gradient
  for (const double share : {1.0, 0.5}) {
    privacy.variance_share = share;
    for (const std::size_t rows : {0U, 383U, 384U, 2'000U}) {  // groups hold 384 rows
      CAPTURE(rows);
      const double moved = privacy.expected_batch() *
                           distance(first_gradient(clusters_task(rows, 20, 20), {privacy}),
                                    first_gradient(clusters_task(rows + 1, 20, 20), {privacy}));
      CHECK(moved <= privacy.clip);
      CHECK(moved > 0.99 * privacy.clip);
    }
  }
}

TEST_CASE("the margin covers the rounding of large sums of nearly parallel gradients") {
  for (const std::size_t rows : {2'000U, 49'920U}) {  // the larger is 130 full groups
    CAPTURE(rows);
    auto task = clusters_task(rows + 1, 20, 20);
    auto data = std::make_shared<dataset>(*task.examples.data);
    for (float& x : data->inputs) x = 1 + x / 100;
    std::ranges::fill(data->targets, 0.0F);
    task.examples.data = data;
    const private_options privacy{.clip = 1e-3, .sample_rate = 1, .samples = {rows}};
    const auto with_row = first_gradient(task, {privacy});
    task.examples.indices.erase(task.examples.indices.begin());  // all others change their place
    const double moved =
        privacy.expected_batch() * distance(with_row, first_gradient(task, {privacy}));
    CHECK(moved <= privacy.clip);
    CHECK(moved > 0.9 * privacy.clip);
  }
}

TEST_CASE("the mean private gradient is the clipped sum divided by the declared number of rows") {
  const auto task = clusters_task(200);  // 400 are declared
  const auto& data = *task.examples.data;
  numbers expected(task.learned->dimension());
  add_clipped_sum(*task.learned, task.start.values(), {data.inputs, data.targets}, {1}, expected);
  for (float& g : expected) g /= 400;
  const private_model noisy(task.learned, task.examples, {test_privacy()});
  numbers mean(expected.size());
  constexpr int steps = 400;
  for (int i = 0; i < steps; ++i) {
    const auto one = next_gradient(noisy, task);
    for (std::size_t k = 0; k < mean.size(); ++k) mean[k] += one[k] / steps;
  }
  // Sampling adds at most 200 × 0.09 to the variance of a sum, and noise 1 for each of 10 numbers.
  const double tolerance = 3 * std::sqrt((18.0 + 10) / steps) / 40;
  CHECK(distance(mean, expected) < tolerance);
  CHECK(distance(expected, numbers(expected.size())) > 3 * tolerance);
}

TEST_CASE("the key and the step decide the gradient") {
  const auto task = clusters_task(400);
  const private_model noisy(task.learned, task.examples, {test_privacy()});
  const auto first = next_gradient(noisy, task);
  CHECK(first == first_gradient(task, {test_privacy()}));
  CHECK(first != first_gradient(task, {test_privacy(2)}));
  CHECK(first != next_gradient(noisy, task));
}

TEST_CASE("micro-batches give the same gradient with and without threads") {
  const auto task = clusters_task(400);
  const side_by_side backwards = [](std::size_t count,
                                    const std::function<void(std::size_t)>& part) {
    while (count-- > 0) part(count);
  };
  const auto in_turn = first_gradient(task, {.privacy = test_privacy(), .micro_batches = 3});
  CHECK(in_turn == first_gradient(task, {test_privacy(), 1, 3, backwards}));
  CHECK(distance(in_turn, first_gradient(task, {test_privacy()})) < 1e-5);  // a few grid points
}

TEST_CASE("no step is computed before it is charged, and none after a charge was denied") {
  const auto task = clusters_task(400);
  std::vector<std::size_t> charges;
  auto privacy = test_privacy();
  privacy.charge = [&](std::size_t steps) {
    charges.push_back(steps);
    return charges.size() != 2;
  };
  const private_model noisy(task.learned, task.examples, {privacy, 2});
  const numbers zero(noisy.dimension());
  CHECK(next_gradient(noisy, task) != zero);
  CHECK(charges == std::vector<std::size_t>{2});
  CHECK(next_gradient(noisy, task) != zero);
  CHECK_FALSE(noisy.exhausted());
  CHECK(next_gradient(noisy, task) == zero);
  CHECK(next_gradient(noisy, task) == zero);
  CHECK(noisy.exhausted());
  CHECK(noisy.steps_taken() == 2);
}

TEST_CASE("restoring an earlier state does not repeat noise") {
  const auto task = clusters_task(0);
  private_model noisy(task.learned, task.examples, {test_privacy()});
  state written;
  noisy.exchange(written);
  const auto first = next_gradient(noisy, task);
  state earlier(written.written());
  noisy.exchange(earlier);
  CHECK_FALSE(earlier.broken());
  CHECK(next_gradient(noisy, task) != first);
  state absurd(std::vector<std::byte>(8, std::byte{0xff}));
  noisy.exchange(absurd);
  CHECK(absurd.broken());
}

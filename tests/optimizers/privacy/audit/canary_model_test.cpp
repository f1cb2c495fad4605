#include "optimizers/privacy/audit/canary_model.hpp"

#include <doctest/doctest.h>

#include <vector>

#include "optimizers/core/models/clipped_sum.hpp"
#include "tests/optimizers/privacy/training/private_task.hpp"

using namespace starling::optimizers;

TEST_CASE("included canaries add their clipped gradient to that of the real rows") {
  const auto task = clusters_task(6);
  const auto sum_of = [&](const model& learned, const dataset& data) {
    const std::vector<std::uint64_t> seeds(data.size());
    std::vector<float> sum(learned.dimension());
    add_clipped_sum(learned, task.start.values(), {data.inputs, data.targets}, {2, seeds}, sum);
    return sum;
  };
  const canary_model marked(task.learned, {{3, 8}, {4, 8}, {5, -1}});
  const shard rows = with_canaries(task.examples, std::vector<std::size_t>{0, 2});
  CHECK(rows.size() == 8);
  CHECK(rows.data->features == marked.features());
  auto expected = sum_of(*task.learned, *task.examples.data);
  expected[3] += 2;
  expected[5] -= 1;
  const auto found = sum_of(marked, *rows.data);
  for (std::size_t i = 0; i < found.size(); ++i) CHECK(found[i] == doctest::Approx(expected[i]));
}

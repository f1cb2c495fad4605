#include "optimizers/core/federated/personal_learner.hpp"

#include <doctest/doctest.h>

#include "tests/optimizers/core/federated/lines.hpp"

using namespace lines;

TEST_CASE("personal layers go on from round to round, and are in no proposal") {
  const auto task = to_four_and_eight();
  const auto shared =
      std::make_shared<partial_model>(task.learned, std::vector<std::string>{"bias"}, task.start,
                                      partial_model::selection::all_but_named);
  tensor own;
  const auto one = with_personal_layers(make_learner(half_way, task, {}), shared, tensor(1),
                                        [&](const tensor& shown) { own = shown; });
  CHECK(one->propose({1}).parameters == tensor(std::vector{2.0F}));
  go_on_from(*one, tensor(std::vector{10.0F}), {1});
  CHECK(one->propose({2}).parameters == tensor(std::vector{7.0F}));
  CHECK(own == line(7, 6));
}

TEST_CASE("with lambda 1 Ditto's model lies half way between the own optimum and the joint model") {
  auto how = half_way;
  how.work.ditto = 1;
  tensor own;
  const auto one = with_ditto(make_learner(how, to_four_and_eight(), {}), how, to_four_and_eight(),
                              {}, [&](const tensor& shown) { own = shown; });
  go_on_from(*one, line(2, -2), {1});
  for (std::uint64_t r = 2; r < 10; ++r) CHECK(one->propose({r}).parameters == line(3, 3));
  CHECK(own == line(3, 3));
  go_on_from(*one, line(20, 0), {10});
  one->propose({11});
  CHECK(own == line(12, 4));
}

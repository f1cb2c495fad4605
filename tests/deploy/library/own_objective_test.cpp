#include <doctest/doctest.h>

#include <cmath>
#include <functional>

#include "deploy/library/starling.hpp"

using namespace starling;

namespace {

class given_objective final : public optimizers::objective {
 public:
  given_objective(optimizers::search_space box, std::function<double(double)> of_first)
      : box_(std::move(box)), of_first_(std::move(of_first)) {}
  [[nodiscard]] std::string_view name() const override { return "given"; }
  [[nodiscard]] const optimizers::search_space& space() const override { return box_; }
  [[nodiscard]] double evaluate(std::span<const double> point) const override {
    return of_first_(point[0]);
  }

 private:
  optimizers::search_space box_;
  std::function<double(double)> of_first_;
};

run_result search_in(optimizers::search_space box, std::function<double(double)> of_first) {
  return swarm_builder()
      .nodes(12)
      .topology(topology::mesh{})
      .build()
      .minimise(std::make_shared<const given_objective>(std::move(box), std::move(of_first)))
      .max_rounds(20)
      .virtual_time(true)
      .run();
}

}  // namespace

TEST_CASE("a search space that is no finite box is rejected") {
  const auto square = [](double x) { return x * x; };
  for (const auto& box : std::vector<optimizers::search_space>{{{10, 10}, {-10, -10}},
                                                               {{-10, -10}, {10}},
                                                               {{0}, {HUGE_VAL}},
                                                               {{std::nan("")}, {1}},
                                                               {{-1e308}, {1e308}},
                                                               {}})
    CHECK_THROWS_AS(search_in(box, square), invalid_swarm);
  CHECK(search_in({{-10}, {10}}, square).loss < 0.01);
  CHECK(search_in({{-10, 3}, {10, 3}}, square).model.doubles()[1] == 3);
}

TEST_CASE("a search without a finite value fails, and says so") {
  const auto result = search_in({{-10}, {10}}, [](double) { return std::nan(""); });
  CHECK_FALSE(result.succeeded());
  CHECK(result.detail == "no evaluation of the objective was finite");
  CHECK(result.model.empty());
}

TEST_CASE("what an objective throws reaches the result") {
  const auto result = search_in({{-10}, {10}}, [](double x) {
    if (x < -6) throw std::runtime_error("the solver diverged");
    return x * x;
  });
  auto told = result.detail;
  for (const auto& warning : result.warnings) told += warning;
  CHECK(told.find("the solver diverged") != std::string::npos);
}

namespace {

/// In a plain with one hole, which no drawn point hits.
run_result search_from(std::vector<double> point, strategy::options how, bool shared) {
  swarm_options options;
  options.search.shared = shared;
  options.nodes = 4;
  options.rounds.max = 3;
  options.strategy = std::move(how);
  options.start_point = std::move(point);
  actors::plug_ins own;
  own.objective = std::make_shared<const given_objective>(
      optimizers::search_space{{-10, -10}, {10, 10}}, [](double x) { return x == 2.5 ? -1 : 0; });
  return training(options, own, {}).virtual_time(true).run();
}

}  // namespace

TEST_CASE("no optimizer ends worse than its starting point") {
  for (const auto& how : std::vector<strategy::options>{
           strategy::pso{}, strategy::cma_es{}, strategy::differential_evolution{},
           strategy::bee_colony{}, strategy::firefly{}, strategy::grey_wolf{}}) {
    CAPTURE(how.index());
    for (const bool shared : {false, true}) {
      CAPTURE(shared);
      CHECK(search_from({}, how, shared).loss == 0);
      CHECK(search_from({2.5, 10}, how, shared).loss == -1);
    }
  }
}

TEST_CASE("a starting point outside the search space is rejected") {
  for (const auto& point : std::vector<std::vector<double>>{{1}, {1, 2, 3}, {0, 10.5}, {NAN, 0}}) {
    for (const bool shared : {false, true})
      CHECK_THROWS_AS(search_from(point, strategy::pso{}, shared), invalid_swarm);
  }
}

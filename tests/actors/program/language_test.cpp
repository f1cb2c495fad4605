// What is recorded, compiled and run at several sites gives the answer for the pooled rows.

#include <doctest/doctest.h>

#include <cmath>

#include "actors/program/components/bundled_components.hpp"
#include "actors/program/swarm/local_release_driver.hpp"
#include "messages/types/random.hpp"
#include "optimizers/programs/compiler/compiler.hpp"
#include "optimizers/programs/recorder/operators.hpp"

using namespace starling;
using programs::element;
using programs::graph;
using programs::value;
using programs::values;
using numbers = std::vector<double>;

namespace {

constexpr std::size_t pooled_rows = 60;

double age_of(std::size_t row) {
  return static_cast<double>(30 + row * 7 % 50);
}

/// The pooled rows, divided in order among sites of these sizes.
std::vector<programs::local_site> sites_of(const std::vector<std::size_t>& sizes) {
  const std::vector<std::string> names{"north", "south", "east"};
  std::vector<programs::local_site> sites;
  std::size_t row = 0;
  for (const auto size : sizes) {
    std::vector<optimizers::memory_column> columns{{"age"}, {"nodes"}, {"died"}};
    for (const auto end = row + size; row < end; ++row) {
      columns[0].numbers.push_back(age_of(row));
      columns[1].numbers.push_back(static_cast<double>(row % 4));
      columns[2].numbers.push_back(row * row % 5 < 2 ? 1 : 0);
    }
    const auto& name = names.at(sites.size());
    sites.push_back({name,
                     {.table = *optimizers::column_table::from_columns(name, columns),
                      .policy = programs::site_policy::permissive()}});
  }
  return sites;
}

programs::local_run_result run_at(const std::vector<std::size_t>& sizes,
                                  const programs::module& program) {
  const auto sites = sites_of(sizes);
  const auto compiled =
      programs::compiler().bind_data<programs::csv_table>("patients").compile(program.build());
  if (!compiled) throw programs::program_error(compiled.error());
  const auto result = programs::run_locally(*compiled, sites);
  REQUIRE_MESSAGE(static_cast<bool>(result), result.error().message);
  for (const auto& site : result->sites)
    CHECK(static_cast<double>(site.sent.numbers_sent) <= site.numbers_max);
  return *result;
}

numbers result_of(const std::function<value(graph&, const value& age)>& computes) {
  const auto body = [&](graph& g) { g.output("x", computes(g, g.data("patients").column("age"))); };
  return programs::values_of(run_at({10, 20, 30}, {"test", body}).outputs.at("x"));
}

double age_total(std::size_t begin = 0, std::size_t end = pooled_rows) {
  double sum = 0;
  for (auto row = begin; row < end; ++row) sum += age_of(row);
  return sum;
}

/// A random expression of the shape [rows, 3], of values of that shape and a public [3, 3].
value random_rows(graph& g, messages::random_source& random, const values& earlier,
                  const value& weights) {
  const auto& a = earlier[random.below(earlier.size())];
  const auto& b = earlier[random.below(earlier.size())];
  switch (random.below(10)) {
    case 0:
      return tanh(matmul(a, weights));
    case 1:
      return a * pick(b, 1, 2);
    case 2:
      return where(a > b, a, 0.5);
    case 3:
      return cumsum(sigmoid(a), 1);
    case 4:
      return programs::concat({slice(a, 1, 1, 3), unsqueeze(max(b, {1}), 1)}, 1);
    case 5:
      return gather(weights, argmin(a, 1));
    case 6:
      return total(reshape(a, {programs::rows_axis, 3, 1}) * unsqueeze(b, 1), {2});
    case 7:
      return a - g.broadcast(g.sum("mean", total(b, {0})) / 60);
    case 8:
      return g.repeat(2, a, [&](const value& x) { return tanh(x + b); });
    default:
      return matmul(a, g.broadcast(tanh(g.sum("product", cross(a, b)) / 600)));
  }
}

}  // namespace

TEST_CASE("a logistic model in a few lines reaches the maximum of the pooled likelihood") {
  const programs::module logistic{
      "logistic", [](programs::graph& g) {
        const auto table = g.data("patients");
        const auto x = table.design({"age", "nodes"}), y = table.column("died");
        g.output("beta", g.repeat(25, g.zeros({3}), [&](const programs::value& beta) {
          const auto p = sigmoid(matmul(x, g.broadcast(beta)));
          const auto gradient = g.sum("gradient", cross(x, y - p));
          const auto hessian = g.sum("hessian", cross(x, x * (p * (1 - p))));
          const auto step = solve(hessian, gradient);
          return until(max(abs(step)) < 1e-9, beta + step);
        }));
      }};
  const auto result = run_at({10, 20, 30}, logistic);
  CHECK(result.rounds < 10);
  const auto beta = programs::values_of(result.outputs.at("beta"));
  numbers gradient(3);
  for (std::size_t row = 0; row < pooled_rows; ++row) {
    const numbers x{1, age_of(row), static_cast<double>(row % 4)};
    const auto p = 1 / (1 + std::exp(-beta[0] - beta[1] * x[1] - beta[2] * x[2]));
    for (std::size_t i = 0; i < 3; ++i) gradient[i] += x[i] * ((row * row % 5 < 2 ? 1 : 0) - p);
  }
  for (const auto entry : gradient) CHECK(std::abs(entry) < 1e-9);
}

TEST_CASE("collect and scatter keep the order of the sites") {
  const numbers totals{age_total(0, 10), age_total(10, 30), age_total(30, 60)};
  CHECK(result_of([](graph& g, const value& age) { return g.collect("t", total(age)); }) == totals);
  CHECK(result_of([](graph& g, const value& age) {
          const auto own = g.scatter("twice", g.collect("t", total(age)) * 2);
          return g.collect("back", own - total(age));
        }) == totals);
}

TEST_CASE("named sites send to each other") {
  const programs::module relay{"relay", [](graph& g) {
                                 const auto north = g.data("patients", "north").column("age");
                                 const auto south = g.data("patients", "south").column("age");
                                 const auto both =
                                     g.send("t", total(north), "south") + total(south);
                                 g.output("own", both);
                                 g.output("x", g.send("both", both, "centre"));
                               }};
  const auto result = run_at({10, 20}, relay);
  CHECK(programs::values_of(result.outputs.at("x")) == numbers{age_total(0, 30)});
  CHECK(programs::values_of(result.sites[1].outputs.at("own")) == numbers{age_total(0, 30)});
}

TEST_CASE("a loop carries values at several places, and all stop with the centre") {
  CHECK(result_of([](graph& g, const value& age) {
          const auto step = [&](const values& last, const value& index) {
            const auto sum = g.sum("t", total(last[0]));
            return until(sum > 3 * age_total(), values{last[0] * 2, sum, index, last[3] + 1});
          };
          const auto last =
              g.repeat(9, values{age, g.scalar(0), g.scalar(0, element::int64), g.scalar(0)}, step);
          const auto rows = g.sum("rows", total(last[0]));
          return programs::concat({unsqueeze(rows, 0), unsqueeze(last[1], 0),
                                   unsqueeze(cast(last[2]), 0), unsqueeze(last[3], 0)},
                                  0);
        }) == numbers{8 * age_total(), 4 * age_total(), 2, 3});
}

TEST_CASE("a counter that only the centre stops reaches the sites by a broadcast") {
  CHECK(result_of([](graph& g, const value& age) {
          const auto limit = g.sum("t", total(age));
          const auto count =
              g.repeat(9, g.scalar(0), [&](const value& n) { return until(limit * n > 1, n + 1); });
          return g.sum("scaled", total(age * g.broadcast(count)));
        }) == numbers{2 * age_total()});
}

TEST_CASE("nested loops exchange in each iteration, and a branch takes a public condition") {
  CHECK(result_of([](graph& g, const value& age) {
          const auto inner = [&](const values& last, const value& index) {
            const auto part = g.branch(
                equal(index, 1), [&] { return values{total(age)}; },
                [&] { return values{total(age * 0 + 1)}; });
            return values{last[0] + g.sum("part", part[0])};
          };
          return g.repeat(2, g.scalar(0),
                          [&](const value& x) { return g.repeat(3, values{x}, inner); });
        }) == numbers{2 * (age_total() + 2 * pooled_rows)});
}

TEST_CASE("random programs give the same sums however the rows are divided") {
  for (std::uint64_t seed = 0; seed < 40; ++seed) {
    CAPTURE(seed);
    const programs::module program{
        "random", [seed](graph& g) {
          messages::random_source random(seed);
          values rows{g.data("patients").matrix({"age", "nodes", "died"}) / 50};
          const auto weights = g.constant({3, 3}, {0.3, -1, 0.2, 0.9, 0.1, -0.4, -0.7, 0.5, 0.8});
          for (int i = 0; i < 8; ++i) rows.push_back(random_rows(g, random, rows, weights));
          g.output("x", g.sum("x", cross(rows.back(), rows[rows.size() - 2])));
        }};
    const auto pooled = run_at({pooled_rows}, program).outputs.at("x");
    const auto divided = run_at({1, 22, 37}, program).outputs.at("x");
    REQUIRE(divided.shape == programs::sizes{3, 3});
    for (std::size_t i = 0; i < 9; ++i)
      CHECK(divided.doubles[i] == doctest::Approx(pooled.doubles[i]).epsilon(1e-10));
  }
}

#include "optimizers/programs/statistics/formula.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <limits>
#include <numbers>
#include <stdexcept>
#include <string>
#include <vector>

#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/programs/statistics/distributions.hpp"
#include "optimizers/programs/statistics/predict.hpp"
#include "tests/support/places.hpp"

using namespace starling::programs;

namespace {

std::string design_of(const std::string& formula) {
  std::string names;
  for (const auto& column : design_columns(parse_formula(formula), {{"g", {"a", "b", "c"}}})) {
    names.append(names.empty() ? "" : " ").append(column.name);
  }
  return names;
}

}  // namespace

TEST_CASE("a formula expands to the columns of R's treatment contrasts") {
  CHECK(design_of("y ~ 1") == "Intercept");
  CHECK(design_of("y ~ x*g") == "Intercept x g[T.b] g[T.c] x:g[T.b] x:g[T.c]");
  CHECK(design_of("y ~ 0 + g") == "g[a] g[b] g[c]");
  CHECK(design_of("y ~ x:g") == "Intercept x:g[a] x:g[b] x:g[c]");
  CHECK(design_of("y ~ (u + v):x + u - v:x - 1") == "u u:x");
  CHECK(design_of("y ~ `a b` + I(x**2) + np.log(x) + offset(t)") == "Intercept a b I(x^2) log(x)");
}

TEST_CASE("a formula that cannot be read is rejected") {
  for (const std::string text :
       {"", "y", "y ~", "y ~ x +", "y ~ .", "y ~ x | g", "y ~ (x", "y ~ sin(x)", "y ~ y", "y ~ 0",
        "y ~ `x", "y ~ C(x)", "y ~ log(g)", "y ~ I(x^)", "y ~ offset(g)"}) {
    CAPTURE(text);
    CHECK_THROWS_AS(design_of(text), std::invalid_argument);
  }
  CHECK_THROWS_AS(design_of("y ~ " + std::string(10'000, '(')), std::invalid_argument);
}

TEST_CASE("a grid has the decimal numbers that a table has, in increasing order") {
  CHECK(parse_grid("grid", "0.1:0.4:0.1") == std::vector{0.1, 0.2, 0.3, 0.4});
  CHECK(parse_grid("grid", " 1, 2.5 ") == std::vector{1.0, 2.5});
  for (const std::string text : {"", "2,1", "1,1", "1:2", "1:2:0", "0:1e9:1", "1,nan", "1,,2"}) {
    CAPTURE(text);
    CHECK_THROWS_AS(parse_grid("grid", text), std::invalid_argument);
  }
}

TEST_CASE("levels are distinct, belong to a used column, and may hold a comma in quotes") {
  const auto levels = [](const std::string& text) {
    return option_levels({{"levels", {text}}}, {"g"});
  };
  CHECK(levels("g=\"a,b\", c").at("g") == std::vector<std::string>{"a,b", "c"});
  for (const std::string text : {"g", "g=a", "g=a,a", "h=a,b", "g=\"a,b"}) {
    CHECK_THROWS_AS(levels(text), std::invalid_argument);
  }
}

TEST_CASE("tail probabilities equal their closed forms") {
  const auto ratio = doctest::Approx(1).epsilon(1e-12);
  for (const double x : {0.01, 1.0, 7.0, 300.0}) {
    CHECK(two_sided_p(x, 1) / (2 * std::atan(1 / x) / std::numbers::pi) == ratio);
    CHECK(chi_squared_p(x, 4) / (std::exp(-x / 2) * (1 + x / 2)) == ratio);
    CHECK(chi_squared_p(x, 1) /
              two_sided_p(std::sqrt(x), std::numeric_limits<double>::infinity()) ==
          ratio);
  }
  CHECK(two_sided_critical_value(0.05, 1) / std::tan(0.475 * std::numbers::pi) == ratio);
}

TEST_CASE("results of version 1 are read, written back unchanged, and predict") {
  const auto json = *starling::optimizers::read_whole(
      support::source_folder() / "tests/fuzz/seeds/program_results/glm_version1.json");
  const auto fitted = read_results(json);
  CHECK(to_json(fitted) == json);
  const auto beta = fitted.table("coefficients").numbers("estimate");
  const auto table = *starling::optimizers::column_table::from_columns("new", {{"age", {50.0}}});
  CHECK(predict_rows(fitted, table).table.numbers("probability").at(0) ==
        doctest::Approx(1 / (1 + std::exp(-beta.at(0) - 50 * beta.at(1)))).epsilon(1e-14));

  auto other = fitted;
  other.options["formula"] = {"died ~ age + weight"};
  CHECK_THROWS_AS(predict_rows(other, table), std::invalid_argument);
  auto later = json;
  later.replace(later.find("\"version\": 1"), 12, "\"version\": 2");
  CHECK_THROWS_AS(read_results(later), std::invalid_argument);
}

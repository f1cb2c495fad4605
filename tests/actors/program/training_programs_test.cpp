#include "actors/program/components/bundled_components.hpp"
#include "actors/program/components/registry.hpp"
#include "optimizers/core/data/digits.hpp"
#include "optimizers/core/models/mlp.hpp"
#include "optimizers/programs/bundled/catalogue.hpp"
#include "optimizers/programs/statistics/predict.hpp"
#include "tests/support/program_parts.hpp"

namespace messages = starling::messages;
namespace optimizers = starling::optimizers;
using namespace starling::programs;
using namespace starling::programs::testing;

namespace {

program_results train(const char* name, const bundled_options& options,
                      const std::vector<local_site>& sites) {
  const auto file = build_bundled(name, options);
  return results_of(file, {must_run(optimizers::write_onnx(file), sites).outputs});
}

/// `a` near 1,000 and `b` near 0; `quadrant` tells whether they lie on the same side of these, and
/// `line` is linear in both.
std::vector<optimizers::memory_column> plane(std::uint64_t seed, std::size_t rows = 200) {
  messages::random_source random(seed);
  std::vector<optimizers::memory_column> columns{{"a"}, {"b"}, {"quadrant"}, {"line"}};
  while (columns[0].numbers.size() < rows) {
    const double a = random.uniform(-1, 1);
    const double b = random.uniform(-1, 1);
    columns[0].numbers.push_back(1000 + 50 * a);
    columns[1].numbers.push_back(b);
    columns[2].texts.emplace_back(a * b > 0 ? "same" : "other");
    columns[3].numbers.push_back(300 + 20 * a - 7 * b);
  }
  return columns;
}

std::vector<local_site> plane_sites(std::uint64_t count) {
  std::vector<local_site> sites;
  for (std::uint64_t i = 0; i < count; ++i) {
    sites.push_back(site_with(std::to_string(i), plane(i), {.components = {"mlp"}}));
  }
  return sites;
}

result_table predictions(const program_results& fitted,
                         const std::vector<optimizers::memory_column>& columns) {
  const auto table = *optimizers::column_table::from_columns("new", columns);
  return predict_rows(read_results(to_json(fitted)), table).table;
}

const bundled_options linear{{"columns", {"a,b"}}, {"target", {"line"}}, {"hidden", {"0"}},
                             {"rounds", {"5"}},    {"steps", {"20"}},    {"scale", {"true"}}};

}  // namespace

TEST_CASE("fedavg passes 95 % on held-out digits in 20 rounds with a user's model" *
          doctest::test_suite("soak")) {
  const auto model = std::make_shared<optimizers::mlp>(std::vector<std::size_t>{784, 128, 10},
                                                       starling::model::activation::relu,
                                                       optimizers::loss_kind::cross_entropy);
  register_component(model_component_type("digits_net", model));
  const auto data = *optimizers::load_digits({}, 1);
  std::string names;
  std::vector<local_site> sites;
  for (std::size_t site = 0; site < 5; ++site) {
    std::vector<optimizers::memory_column> columns(785, {"digit"});
    for (std::size_t row = site; row < data.train->size(); row += 5) {
      for (std::size_t j = 0; j < 784; ++j) columns[j].numbers.push_back(data.train->input(row)[j]);
      columns[784].texts.push_back(std::to_string(static_cast<int>(data.train->targets[row])));
    }
    for (std::size_t j = 0; j < 784; ++j) {
      columns[j].name = "x" + std::to_string(j);
      if (site == 0) names.append(j == 0 ? "" : ",").append(columns[j].name);
    }
    sites.push_back(site_with(std::to_string(site), columns, {.components = {"digits_net"}}));
  }
  const auto results = train("fedavg",
                             {{"columns", {names}},
                              {"target", {"digit"}},
                              {"levels", {"digit=0,1,2,3,4,5,6,7,8,9"}},
                              {"model", {"digits_net"}},
                              {"parameters", {std::to_string(model->dimension())}}},
                             sites);
  std::vector<float> parameters;
  for (const double each : results.table("parameters").numbers("value")) {
    parameters.push_back(static_cast<float>(each));
  }
  CHECK(results.table("rounds").rows.size() == 20);
  CHECK(model->evaluate(parameters, {data.test->inputs, data.test->targets}).accuracy > 0.95);
}

TEST_CASE("fedavg fits a line, and predicts in the target's units") {
  const auto fresh = plane(9, 10);
  const auto predicted = predictions(train("fedavg", linear, plane_sites(2)), fresh);
  for (std::size_t i = 0; i < 10; ++i) {
    CHECK(std::abs(predicted.numbers("prediction")[i] - fresh[3].numbers[i]) < 0.01);
  }
  auto unscaled = linear;
  unscaled.erase("scale");
  CHECK(train("fedavg", unscaled, plane_sites(2)).failure.ends_with("or add --scale"));
}

TEST_CASE("fedavg's predictions have the accuracy that the sites have measured") {
  const auto results = train("fedavg",
                             {{"columns", {"a,b"}},
                              {"target", {"quadrant"}},
                              {"levels", {"quadrant=other,same"}},
                              {"hidden", {"8,8"}},
                              {"rounds", {"4"}},
                              {"scale", {"true"}}},
                             plane_sites(1));
  const auto rows = plane(0);
  const auto same = predictions(results, rows).numbers("probability_same");
  double right = 0;
  for (std::size_t i = 0; i < same.size(); ++i) {
    if ((same[i] > 0.5) == (rows[2].texts[i] == "same")) ++right;
  }
  CHECK(right / 200 == doctest::Approx(results.number("training_accuracy")));
  CHECK(right > 160);
}

TEST_CASE("with the median, fedavg withstands a site whose targets are wrong") {
  auto sites = plane_sites(3);
  auto wrong = plane(2);
  for (auto& y : wrong[3].numbers) y = 600 - y;
  sites[2] = site_with("2", wrong, {.components = {"mlp"}});
  const auto error_with = [&](const char* rule, const char* byzantine) {
    auto options = linear;
    options.insert({{"rule", {rule}}, {"byzantine", {byzantine}}});
    const auto predicted =
        predictions(train("fedavg", options, sites), {{"a", {1050}}, {"b", {0}}});
    return std::abs(predicted.numbers("prediction")[0] - 320);
  };
  CHECK(error_with("mean", "0") > 10);
  CHECK(error_with("median", "1") < 1);
}

TEST_CASE("fedavg continues from snapshots with the same bits") {
  const auto file = optimizers::write_onnx(build_bundled("fedavg", linear));
  const auto sites = plane_sites(1);
  stepped_run run(file, sites);
  for (int polls = 1; !run.step(); ++polls) {
    if (polls % 8 == 0) restore_all(run, file, sites);
  }
  CHECK(values_of(run.parts[1].outputs().at("parameters")) ==
        output_of(must_run(file, sites), "parameters"));
}

TEST_CASE("split equals training on the joined table, also with missing values") {
  auto columns = plane(1, 100);
  columns[0].numbers[3] = NAN;
  columns[1].numbers[5] = NAN;
  columns[2].texts[7] = "";
  const site_policy reveals{.reveal = true};
  bundled_options options{{"site", {"bank=a", "shop=b"}},
                          {"target", {"quadrant"}},
                          {"levels", {"quadrant=other,same"}},
                          {"target-site", {"clinic"}}};
  std::vector<local_site> sites{site_with("bank", {columns[0]}, reveals),
                                site_with("shop", {columns[1]}, reveals),
                                site_with("clinic", {columns[2]}, reveals)};
  const auto apart = train("split", options, sites);
  CHECK(apart.number("rows") == 99);
  CHECK(apart.number("training_accuracy") > 0.85);  // Neither column alone beats a guess.

  const auto file = optimizers::write_onnx(build_bundled("split", options));
  sites[1] = site_with("shop", {plane(1, 99)[1]}, reveals);
  CHECK(train("split", options, sites)
            .failure.ends_with("clinic has 100, bank has 100, shop has 99"));
  CHECK(must_run(file, sites).sites[0].sent.numbers_sent == 1);
  sites[1].settings.policy = {};
  CHECK(must_fail(file, sites).rejected == install_fault::policy);

  options["site"] = {"clinic=a,b"};
  const auto joined = train("split", options, {site_with("clinic", columns)});
  CHECK(std::abs(joined.number("training_loss") - apart.number("training_loss")) < 1e-10);
}

TEST_CASE("split fits a number, and the training programs reject bad options") {
  bundled_options options{
      {"site", {"n=a,b"}}, {"target", {"line"}}, {"target-site", {"n"}}, {"rounds", {"50"}}};
  CHECK(train("split", options, {site_with("n", plane(1))}).number("training_loss") < 0.02);
  for (const char* site : {"n", "centre=a", "n=line", "n="}) {
    options["site"] = {site};
    CHECK_THROWS_AS(build_bundled("split", options), std::invalid_argument);
  }
  const std::vector<std::pair<std::string, std::string>> bad{
      {"hidden", "8,0"},  {"target", "a"},  {"rule", "sum"},
      {"byzantine", "1"}, {"model", "own"}, {"parameters", "3"}};
  for (const auto& entry : bad) {
    options = linear;
    options[entry.first] = {entry.second};
    CHECK_THROWS_AS(build_bundled("fedavg", options), std::invalid_argument);
  }
}

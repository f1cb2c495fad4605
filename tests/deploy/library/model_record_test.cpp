#include "deploy/library/model_record.hpp"

#include <doctest/doctest.h>

#include "deploy/config/swarm_file.hpp"
#include "deploy/library/described_swarm.hpp"
#include "deploy/library/saved_model.hpp"
#include "deploy/library/swarm_builder.hpp"
#include "deploy/modules/inference/input_record.hpp"
#include "messages/types/random.hpp"
#include "optimizers/inference/metrics/judgement.hpp"
#include "optimizers/inference/model_examples.hpp"
#include "optimizers/onnx/onnx_export.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;

namespace {

/// The price follows the length. Some widths are missing.
std::string table_of_planks(std::uint64_t seed, double units_per_metre) {
  messages::random_source random(seed);
  std::string text = "length,width,price\n";
  for (int i = 0; i < 40; ++i) {
    const double length = 2 + random.uniform();
    text.append(std::to_string(length * units_per_metre)).append(",");
    text.append(i % 7 == 0 ? "" : std::to_string(random.uniform())).append(",");
    text.append(std::to_string(1000 * length + 100 * random.uniform())).append("\n");
  }
  return text;
}

/// Trains on a site with metres and a site with centimetres; prices are in cents.
run_result train_on_planks(const support::scratch_folder& folder) {
  (void)folder.write("metres.csv", table_of_planks(1, 1));
  (void)folder.write("centimetres.csv", table_of_planks(2, 100));
  const auto file = folder.write("swarm.yaml", R"(
swarm: {nodes: 2, seed: 3}
topology: {kind: mesh}
rounds: {max: 5}
model: {kind: mlp, layers: [auto, 4, auto]}
strategy: {kind: sgd}
data: {kind: csv, path: "{host}.csv", regression: true, test_fraction: 0.25, columns: [price: 0.01]}
hosts:
  list:
    - {name: metres, nodes: 1}
    - {name: centimetres, nodes: 1, columns: [length: 0.01]}
)");
  return swarm_builder(read_swarm(file))
      .build()
      .train()
      .virtual_time()
      .report(folder.path() / "out")
      .run();
}

}  // namespace

TEST_CASE("a saved model gives each site's figure again on the rows that the run held out") {
  const support::scratch_folder folder;
  const auto result = train_on_planks(folder);
  const saved_model model(folder.path() / "out");
  CHECK(model.warnings().empty());
  REQUIRE(result.held_out->members.size() == 2);
  for (const auto& site : result.held_out->members) {
    const auto file = folder.path() / (site.name + ".csv");
    auto read = optimizers::read_examples(model.details(), {.file = file.string()});
    REQUIRE(read);
    CHECK(read->warnings.empty());
    const auto held_out = read->held_out.value_or(optimizers::held_out_rows());
    REQUIRE(site.examples > 0);
    REQUIRE(held_out.rows.size() == site.examples);
    const auto figures =
        judge(model.details(), optimizers::only_rows(read->examples, held_out.rows)).figures;
    CHECK(figures->rmse == doctest::Approx(site.rmse).epsilon(1e-6));
  }
}

TEST_CASE("numbers, tables and the exported graph all get a site's unit factors") {
  const support::scratch_folder folder;
  train_on_planks(folder);
  const saved_model model(folder.path() / "out");
  const auto in_metres = model.predict({2.5F, 0.5F, 0});
  CHECK(in_metres.warnings.empty());
  const auto expected = doctest::Approx(in_metres.answers[0]).epsilon(1e-4);
  CHECK(model.predict({250, 0.5F, 0}, "centimetres").answers[0] == expected);
  CHECK(model.predict({250, 0.5F, 0}).warnings.at(0).starts_with("'length' is far outside"));

  const saved_model exported(
      folder.write("a.onnx", *optimizers::to_onnx(model.details(), "centimetres")));
  const std::vector<float> raw{250, 0.5F, 0};
  CHECK(exported.details().answers->predict({}, {raw, {raw.data(), 1}})[0] == expected);
  for (const auto& [site, text] : {std::pair("metres", "length,width\n2.5,\n"),
                                   std::pair("centimetres", "length,width\n250,\n")}) {
    const auto table = folder.write("new.csv", text);
    const auto again = exported.predict_file(table, site);
    CHECK(again.warnings.empty());
    CHECK(again.answers[0] ==
          doctest::Approx(model.predict_file(table, site).answers[0]).epsilon(1e-4));
  }
}

TEST_CASE("each site has the common unit factors and its own, under the model's column names") {
  const support::scratch_folder folder;
  const auto table = folder.write("b.csv", "id,sugar,weight,heart\n1,90,70,ill\n2,80,60,well\n");
  const auto file = deploy::read_swarm_text(R"(
swarm: {nodes: 3}
data: {kind: csv, path: "{host}.csv", columns: [WEIGHT: 2, id: 5]}
hosts:
  list:
    - {name: a, nodes: 1}
    - {name: b, nodes: 1, columns: [2: 0.5]}
    - {name: c, nodes: 1, columns: [weight: 1]}
)",
                                            "swarm.yaml", table.parent_path());
  REQUIRE_MESSAGE(file, to_string(file.error()));
  optimizers::dataset train;
  train.feature_names = {"sugar", "weight"};
  const auto units = deploy::unit_factors_of(file->options, train, "b");
  CHECK(units.common == optimizers::column_factors{{"weight", 2}});
  CHECK(units.by_default() == optimizers::column_factors{{"sugar", 0.5F}, {"weight", 2}});
  CHECK(optimizers::describe_sites(units) ==
        "c: no unit factors; b: sugar × 0.5, weight × 2; a: weight × 2");
}

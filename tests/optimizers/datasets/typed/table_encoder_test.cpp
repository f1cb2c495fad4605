#include "optimizers/datasets/typed/table_encoder.hpp"

#include <set>

#include "tests/optimizers/datasets/typed/typed_tables.hpp"

using namespace typed_tables;

namespace {

std::string measured_row(int i) {
  return noise(i) + ',' + noise(i, 1) + (i % 2 == 0 ? ",n" : ",p");
}

std::set<float> first_inputs(const dataset& examples) {
  std::set<float> all;
  for (std::size_t i = 0; i < examples.size(); ++i) all.insert(examples.input(i)[0]);
  return all;
}

table_schema stored(const data_split& data) {
  auto schema = inputs_of_schema(*data.schema);
  schema.typed =
      std::make_shared<const typed_schema>(typed_schema_from_json(to_json(*data.schema)).value());
  return schema;
}

}  // namespace

TEST_CASE("row places: added, removed and reordered rows move no other row") {
  options how{.validation_fraction = 0.1};
  const auto before = reading({rows_of("a,b,y", 1000, measured_row)}, how);
  CHECK(before.test->size() == doctest::Approx(200).epsilon(0.2));
  CHECK(before.validation->size() == doctest::Approx(100).epsilon(0.3));
  how.schema = before.schema;
  const auto after =
      reading({rows_of("y,extra,b,a", 1400,
                       [](int i) {
                         const int row = 1499 - i;
                         return (row % 2 == 0 ? "n,1," : "p,2,") + noise(row, 1) + ',' + noise(row);
                       })},
              how);
  const auto trained = first_inputs(*before.train), tested = first_inputs(*before.test);
  for (const float x : first_inputs(*after.test)) CHECK_FALSE(trained.contains(x));
  for (const auto* seen : {after.train.get(), after.validation.get()}) {
    for (const float x : first_inputs(*seen)) CHECK_FALSE(tested.contains(x));
  }
  CHECK(after.test->size() > before.test->size());
}

TEST_CASE("row places: a patient, and the copies of a row, are on one side") {
  const auto visits = [](const std::string& name) {
    return rows_of(name + ",a,b,y", 640, [](int i) {
      return 'P' + std::to_string(i / 8) + ',' + noise(i / 8) + ',' + noise(i) +
             (i / 8 % 2 == 0 ? ",n" : ",p");
    });
  };
  const auto copies = rows_of("a,b,y", 640, [](int i) { return measured_row(i % 80); });
  for (const auto& data : {reading({visits("patient_id")}),
                           reading({visits("who")}, {.group = "who"}), reading({copies})}) {
    REQUIRE(data.train->features == 2);
    REQUIRE(data.test->size() > 0);
    const auto trained = first_inputs(*data.train);
    for (const float x : first_inputs(*data.test)) CHECK_FALSE(trained.contains(x));
  }
}

TEST_CASE("row places: a table of four different rows has each of them on both sides") {
  const auto data = reading({rows_of(
      "a,y", 400, [](int i) { return std::to_string(2 + i % 4) + (i % 2 == 0 ? ",n" : ",p"); })});
  CHECK(data.schema->split.counts_copies);
  CHECK((first_inputs(*data.train).size() == 4 && first_inputs(*data.test).size() == 4));
}

TEST_CASE("row places: the hash of a row is part of the model's format") {
  const auto data = reading({rows_of("a,c,y", 30, [](int i) {
    return std::to_string(i * 1.5) + (i % 3 == 0 ? ",ash" : ",oak") + (i % 2 == 0 ? ",n" : ",p");
  })});
  auto table = typed_table::open({}, "a,c,y\n1.5,Oak,p\n,,n\n").value();
  const column_choice all{std::vector<column_choice::column>(3), {}};
  const auto hashes = table_encoder::of(table, *data.schema, "y", all).value().row_hashes();
  using starling::messages::mix;
  using starling::messages::substream;
  const auto key = substream(7, "row places");
  CHECK(hashes[0] == mix(mix(key ^ (0x3fc00000U + 1)) ^ substream(0, "oak")));
  CHECK(hashes[1] == mix(mix(key)));
}

TEST_CASE("typed fit: any dialect, order and spelling of a row gives the same inputs") {
  const auto data = reading({rows_of("came,weight,smoker,ward,y", 60, [](int i) {
    return "2024-03-" + std::to_string(10 + i % 19) + ',' + (i == 5 ? "NA" : noise(i)) +
           (i % 2 == 0 ? ",yes" : ",no") + (i % 3 == 0 ? ",North" : ",South") +
           (i % 4 == 0 ? ",n" : ",p");
  })});
  const auto inputs = [&](const std::string& text) {
    const auto fitted = fit_table(text, stored(data), {});
    REQUIRE_MESSAGE(fitted, to_string(fitted.error()));
    return fitted->examples.inputs;
  };
  const auto plain = inputs("came,weight,smoker,ward\n2024-04-03,1.5,yes,North\n");
  CHECK(plain[0] ==
        doctest::Approx((19816 - column_of(data, "came").offset) * column_of(data, "came").factor));
  CHECK(inputs("Ward;Smoker;Weight;Came\nnorth;TRUE;1,5;03.04.2024\n") == plain);
  CHECK(inputs(R"({"ward": "North", "smoker": 1, "weight": 1.5, "came": "2024-04-03T10:00:00"})") ==
        plain);
  CHECK(inputs("came,weight,smoker,ward\n2024-04-03,none,yes,North\n")[2] == 1);
  for (const char* row :
       {"03/04/2024,1.5,yes,North", "2024-04-03,heavy,yes,North", "2024-04-03,no,yes,North"})
    CHECK_FALSE(fit_table(std::string("came,weight,smoker,ward\n") + row + '\n', stored(data), {}));
  const auto odd =
      fit_table("came,weight,smoker,ward\n,,,\n2024-04-03,1.5,yes,West\n", stored(data), {})
          .value();
  CHECK(odd.empty_rows == std::vector<std::size_t>{0});
  CHECK(odd.remarks ==
        std::vector<std::string>{"'ward' has words that were not learned from, in 1 row: 'West'"});
}

TEST_CASE("typed fit: the test rows of the stored rule are those of the run") {
  const auto text = rows_of("a,b,y", 300, measured_row);
  const auto data = reading({text});
  const auto fitted = fit_table(text, stored(data), {}).value();
  std::set<float> by_rule;
  for (const auto row : fitted.test_rows) by_rule.insert(fitted.examples.input(row)[0]);
  CHECK(by_rule == first_inputs(*data.test));
}

#include "optimizers/datasets/typed/decide_schema.hpp"

#include "tests/optimizers/datasets/typed/typed_tables.hpp"

using namespace typed_tables;

namespace {

using texts = std::vector<std::string>;

/// A site whose column c has these values in turn.
std::string site_with(const texts& values, int rows = 60) {
  return rows_of("a,c,y", rows, [&](int i) {
    return noise(i) + ',' + values[static_cast<std::size_t>(i) % values.size()] +
           (i % 5 < 2 ? ",n" : ",p");
  });
}

std::string mixed_row(int i) {
  const texts wards{"north", "south", "east"};
  return std::to_string(i) + ',' + std::to_string(i * i % 977) + ',' +
         wards[static_cast<std::size_t>(i / 100)] + ",2024-03-" + std::to_string(10 + i % 19) +
         (i % 3 == 0 ? ",ill" : ",well");
}

}  // namespace

TEST_CASE("typed schema: a column that looks like numbers at one site has categories at all") {
  for (const auto& [first, second] :
       std::vector<std::pair<texts, texts>>{{{"1st"}, {"2nd"}},
                                            {{"0_no", "1_yes"}, {"0_no"}},
                                            {{"1", "2"}, {"2", "3a"}},
                                            {{"no"}, {"yes", "maybe"}},
                                            {{"01", "02"}, {"10", "11"}}}) {
    const auto& shown = first.front();
    CAPTURE(shown);
    const auto column = column_of(reading({site_with(first), site_with(second)}), "c");
    CHECK(column.type == column_type::category);
    for (const auto* own : {&first, &second}) {
      for (const auto& value : *own) CHECK(std::ranges::count(column.levels, value) == 1);
    }
  }
}

TEST_CASE("typed schema: a small site removes no column, and a constant site sets no scale") {
  texts wards;
  for (int i = 0; i < 40; ++i) wards.push_back("ward" + std::to_string(i) + 'x');
  CHECK(column_of(reading({site_with(wards, 400), site_with(wards, 40)}), "c").levels.size() == 40);
  const auto doses = [](const char* dose) {
    return reading({site_with({"0", dose}), site_with({"0"}), site_with({"0"})}).train->inputs;
  };
  const auto grams = doses("2.5"), milligrams = doses("2500");
  CHECK(std::ranges::max(grams) == doctest::Approx(std::ranges::max(milligrams)));
}

TEST_CASE("typed schema: names, units and the division among sites change no column's meaning") {
  const auto whole = reading({rows_of("n,income,ward,came,y", 300, mixed_row)});
  const std::string odd = "n,income (1=1 USD),teeth missing,a=b,y";
  const auto divided = reading({rows_of(odd, 200, mixed_row), rows_of(odd, 70, mixed_row, 200),
                                rows_of(odd, 30, mixed_row, 270)});
  for (std::size_t i = 0; i < 5; ++i) {
    const auto &a = whole.schema->columns[i], &b = divided.schema->columns[i];
    CAPTURE(a.name);
    CHECK((a.type == b.type && a.use == b.use && a.levels == b.levels));
    CHECK(a.offset == doctest::Approx(b.offset));
    CHECK(a.factor == doctest::Approx(b.factor));
  }
  CHECK(column_of(whole, "n").use == column_use::row_counter);
  CHECK(column_of(whole, "came").type == column_type::date);
  CHECK(whole.test->size() == divided.test->size());
}

TEST_CASE("typed schema: a class keeps its text, and NA is none") {
  for (const texts& names : {texts{"100000", "43211503", "43211504", "44054006"},
                             {"008.45", "038.1", "38.10"},
                             {"3G", "4G"},
                             {"+", "-"}}) {
    auto with_missing = names;
    with_missing.emplace_back("NA");
    const auto data = reading({site_with(with_missing)}, {.label = "c"});
    CHECK(data.train->class_names == names);
    CHECK(data.train->size() + data.test->size() == 60 - 60 / with_missing.size());
  }
  CHECK(reading({site_with({"1", "2"}), site_with({"1", "2"}), site_with({"1.0", "2.0"})},
                {.label = "c"})
            .train->class_names == texts{"1", "2"});
  CHECK(reading({site_with({"yes", "no"}), site_with({"yes", "no"}), site_with({"TRUE", "FALSE"})},
                {.label = "c"})
            .train->class_names == texts{"no", "yes"});
}

TEST_CASE("typed schema: years stay, rare categories are pooled, and a quantity is recognised") {
  const auto data = reading({rows_of("year,town,note,same,y", 900,
                                     [](int i) {
                                       return std::to_string(1100 + i) + ",town" +
                                              std::to_string(i < 840 ? i % 120 : i) + "x,n" +
                                              std::to_string(i) + "x,7," + noise(i);
                                     })},
                            {.detect_regression = true});
  CHECK(column_of(data, "year").use == column_use::input);
  CHECK((column_of(data, "town").levels.size() == 120 && column_of(data, "town").pools_others));
  CHECK(column_of(data, "note").use == column_use::rare_values);
  CHECK(column_of(data, "same").use == column_use::constant);
  CHECK(data.train->classes == 0);
}

TEST_CASE("typed schema: a profile names no rare value, and no identifier") {
  const auto text = rows_of("patient_id,ward,dose,y", 200, [](int i) {
    return 'P' + std::to_string(i / 5) + (i < 7 ? ",oncology,77.5" : ",general,") +
           (i < 9        ? ",rare"
            : i % 2 == 0 ? ",ill"
                         : ",well");
  });
  const auto told = read_typed_site("north", {.smallest_cell = 10}, text).value().told.table;
  CHECK(told.columns[0].levels.empty());
  CHECK(told.columns[1].levels == texts{"general"});
  CHECK(told.columns[2].centre.value() == 0);
  CHECK(told.columns[3].levels == texts{"well", "ill"});
}

TEST_CASE(
    "typed schema: a lying site changes no type or use, and no scale beyond the honest ones") {
  std::vector<site_profile> sites;
  for (int s = 0; s < 4; ++s)
    sites.push_back(read_typed_site("s", {}, rows_of("n,income,ward,came,y", 70, mixed_row, 70 * s))
                        .value()
                        .told);
  const auto honest = decide_schema(sites, {.liars = 1}, 7).value().schema;
  auto& liar = sites.back().table;
  liar.rows = elements_max;
  liar.columns[1].centre = liar.columns[1].width = 1e30;
  liar.columns[2] = {"ward", column_type::number,
                     column_profile::has_values | column_profile::is_identifier, 1000};
  liar.columns[3].column = "other";
  const auto schema = decide_schema(sites, {.liars = 1}, 7).value().schema;
  for (std::size_t i = 0; i < honest->columns.size(); ++i)
    CHECK((schema->columns[i].use == honest->columns[i].use &&
           schema->columns[i].type == honest->columns[i].type));
  CHECK(schema->columns[1].offset < 977);
  CHECK(schema->columns[1].factor > 1.0 / 977);
  CHECK(schema->columns.back().use == column_use::few_sites);
  CHECK(schema->rows == 280);
}

TEST_CASE("typed schema: another unit is named, and a site with other people is not") {
  const auto weights = [](double mean, double factor, int first) {
    return rows_of(
        "weight,y", 200,
        [=](int i) {
          return std::to_string(factor * (mean + mean / 6 * std::stod(noise(i)))) +
                 (i % 2 == 0 ? ",n" : ",p");
        },
        first);
  };
  CHECK(remarks_on(reading({weights(72, 1, 0), weights(75, 2.2046, 200), weights(70, 1, 400)}),
                   "in site 1 as elsewhere: is it another unit?"));
  CHECK_FALSE(remarks_on(reading({weights(72, 1, 0), weights(72, 0.77, 200), weights(70, 1, 400)}),
                         "another unit"));
}

TEST_CASE("typed schema: what cannot be learned is rejected with its place") {
  const auto error = [](const texts& sites, const options& how = {}) {
    return try_reading(sites, how).error();
  };
  const auto has = [](const std::string& text, const char* part) {
    return text.find(part) != std::string::npos;
  };
  const auto numbers =
      rows_of("a,y", 40, [](int i) { return noise(i) + (i % 2 == 0 ? ",n" : ",p"); });
  CHECK(has(error({numbers + "1O.5,n\n"}, {.path = "t.csv"}), "t.csv, line 42"));
  CHECK(has(error({numbers, rows_of("a,z", 9, [](int i) { return noise(i) + ",n"; })}),
            "different labels"));
  CHECK(
      has(error({rows_of("a,y", 9, [](int i) { return noise(i) + ",n"; })}), "needs two classes"));
  CHECK(has(error({rows_of("a,y", 12, [](int i) { return i % 2 == 0 ? "1,n" : "1,p"; })}),
            "the same everywhere"));
  CHECK(has(error({numbers}, {.group = "ward"}), "one column named 'ward'"));
  CHECK(has(error({numbers}, {.test_fraction = 0.5, .validation_fraction = 0.5}), "leave no row"));
  const auto weighing = [](const char* unit) {
    return rows_of("w,y", 40, [=](int i) {
      return std::to_string(50 + i * 2) + unit + (i % 2 == 0 ? ",n" : ",p");
    });
  };
  CHECK(has(error({weighing(" kg"), weighing(" lb"), weighing(" kg")}), "'w' in 'kg'"));
}

TEST_CASE("typed schema: a column that one site lacks is missing there, and can be left out") {
  const auto without =
      rows_of("a,y", 30, [](int i) { return noise(i, 1) + (i % 2 == 0 ? ",n" : ",p"); });
  const texts sites{site_with({"2", "5"}), site_with({"3", "4"}), without};
  const auto data = reading(sites);
  CHECK((column_of(data, "c").use == column_use::input && column_of(data, "c").marks_missing));
  CHECK(remarks_on(data, "site 2: 'c' is absent"));
  CHECK(
      reading(sites, {.columns = {{"c", starling::dataset::column::use::drop}}}).train->features ==
      1);
}

TEST_CASE("typed schema: two columns of one name are two inputs") {
  const auto text = rows_of(
      "x,x,y", 30, [](int i) { return noise(i) + ',' + noise(i, 1) + (i % 2 == 0 ? ",n" : ",p"); });
  CHECK(reading({text}).train->feature_names == texts{"x", "x.1"});
  CHECK(reading({text}, {.columns = {{"1", starling::dataset::column::use::drop}}})
            .train->feature_names == texts{"x.1"});
}

TEST_CASE("typed schema: dates have any clear form, and an unclear one is named") {
  const auto centre = [](const texts& dates) {
    return column_of(reading({site_with(dates)}), "c").offset;
  };
  const double wanted = centre({"2022-06-02", "2022-06-26"});
  for (const texts& dates : {texts{"02-Jun-2022", "26JUN2022"},
                             {"\"June 2, 2022\"", "26 June 2022"},
                             {"06/02/2022", "6/26/2022"},
                             {"02/06/2022", "26/06/2022"}})
    CHECK(centre(dates) == wanted);
  for (const texts& dates : {texts{"01/03/2022", "01/04/2022"}, {"06/25/22", "06/26/22"}})
    CHECK(remarks_on(reading({site_with(dates)}), "'c' looks like dates"));
  const auto american = reading({site_with({"06/02/2022", "06/26/2022"})});
  auto schema = inputs_of_schema(*american.schema);
  schema.typed = std::make_shared<const typed_schema>(
      typed_schema_from_json(to_json(*american.schema)).value());
  CHECK(fit_table("a,c\n0,06/02/2022\n", schema, {}).value().examples.inputs[1] ==
        doctest::Approx(-1));
  CHECK(remarks_on(reading({site_with({"01234", "20095"}), site_with({"1234", "20095"})}),
                   "lost the zeros"));
}

#include "optimizers/datasets/typed/identifiers.hpp"

#include "tests/optimizers/datasets/typed/typed_tables.hpp"

using namespace typed_tables;

namespace {

using texts = std::vector<std::string>;
using cells_of_person = std::function<std::string(int)>;

std::string full_name(int person) {
  const auto letter = [](int i) { return static_cast<char>('a' + i % 26); };
  return std::string("An") + letter(person) + " Mill" + letter(person / 26);
}

std::string opaque_code(int person) {
  return 'K' + std::to_string(person) + 'x';
}

/// 60 people with 8 rows each, and with the columns u and y, of which y is fixed for a person.
std::string visits_with(const std::string& header, const cells_of_person& cells, int first = 0) {
  const auto row = [&](int i) {
    return cells(i / 8) + ',' + noise(i) + (i / 8 % 2 == 0 ? ",ill" : ",well");
  };
  return rows_of(header + ",u,y", 480, row, 8 * first);
}

/// The person's column has a star.
texts identifiers_in(const std::string& text, const options& how = {}) {
  auto table = typed_table::open(how, text).value();
  const auto found = find_identifiers(table);
  texts names;
  for (const auto column : found.columns)
    names.push_back(table.names()[column] + (column == found.person ? "*" : ""));
  return names;
}

table_profile told_of(const std::string& text, const options& how = {.smallest_cell = 5}) {
  return read_typed_site("north", how, text).value().told.table;
}

}  // namespace

TEST_CASE("identifiers: a name suffices, unless the values are few, small or fractions") {
  const auto text = visits_with("first_name,mrn,student,phone,address,record,subject", [](int p) {
    return std::string("An") + static_cast<char>('a' + p % 12) + ',' + std::to_string(7000 + p) +
           (p % 3 == 0 ? ",yes,1," : ",no,0,") + std::to_string(p % 30) + ',' + noise(p) +
           (p % 5 == 0 ? ",art" : ",math");
  });
  CHECK(identifiers_in(text) == texts{"first_name", "mrn*"});
  CHECK(identifiers_in(text, {.non_identifying = {"MRN"}}) == texts{"first_name*"});
  CHECK(identifiers_in(text, {.person = "address"}) == texts{"first_name", "mrn", "address*"});
  CHECK_FALSE(typed_table::open({.person = "nobody"}, text));
}

TEST_CASE("identifiers: a few names of other people identify them, and names of places do not") {
  const auto with = [](const texts& values) {
    return identifiers_in(visits_with("mrn,c", [&values](int p) {
      return std::to_string(7000 + p) + ',' + values[static_cast<std::size_t>(p) % values.size()];
    }));
  };
  CHECK(with({"Elif Wojcik", "Tamsin Oyelaran", "Bogdan Ruiz"}) == texts{"mrn*", "c"});
  CHECK(with({"Dr. Okafor", "Dr. Lindqvist"}) == texts{"mrn*", "c"});
  CHECK(with({"\"WOJCIK, Elif\"", "\"RUIZ, Bogdan\""}) == texts{"mrn*", "c"});
  CHECK(with({"New York", "San Jose", "Santa Maria", "Victoria Falls"}) == texts{"mrn*"});
  CHECK(with({"Hong Kong", "Los Angeles", "Cape Town", "Las Vegas", "Ann Arbor"}) == texts{"mrn*"});
}

TEST_CASE("identifiers: the content shows names, addresses, codes of people and their aliases") {
  CHECK(identifiers_in(visits_with("c", full_name)) == texts{"c*"});
  CHECK(identifiers_in(visits_with("c", [](int p) { return opaque_code(p) + "@example.org"; })) ==
        texts{"c*"});
  CHECK(identifiers_in(visits_with("c,born", [](int p) {
          return opaque_code(p) + ',' + std::to_string(1950 + p % 7);
        })) == texts{"c*"});
  CHECK(identifiers_in(visits_with("name,c", [](int p) {
          return full_name(p) + ",00" + std::to_string(p);
        })) == texts{"name*", "c"});
}

TEST_CASE("identifiers: categories that determine the label are none") {
  CHECK(identifiers_in(visits_with("c", opaque_code)).empty());
  CHECK(identifiers_in(visits_with("c,d", [](int p) {
          return opaque_code(p) + ',' + full_name(p) + "itis";
        })).empty());
  CHECK(identifiers_in(visits_with("diagnosis_code,chapter", [](int p) {
          return opaque_code(p) + ',' + std::to_string(p / 9);
        })).empty());
}

TEST_CASE("identifiers: a cohort hides none, and some rows cover so many people") {
  const auto text =
      visits_with("c,age", [](int p) { return full_name(p) + ',' + std::to_string(20 + p / 2); });
  CHECK(identifiers_in(text, {.where = "age < 23"}) == texts{"c*"});
  auto table = typed_table::open({}, text + full_name(0) + ",20,0.5,ill\n").value();
  const auto found = find_identifiers(table);
  CHECK(rows_covering_people(table, found, 5) == 9 + 3 * 8 + 1);
  CHECK(rows_covering_people(table, found, 1) == 1);
  CHECK(rows_covering_people(table, {}, 5) == 5);
  for (const char* where : {"age < 22", "age >= 22"}) {
    const auto site = read_typed_site("north", {.smallest_cell = 5, .where = where}, text);
    CHECK((!site && site.error().why.cause == starling::run_cause::small_cell));
  }
}

TEST_CASE("identifiers: the person is the group, and only a site allows it in a federation") {
  using use = starling::dataset::column::use;
  const texts sites{visits_with("name", full_name), visits_with("name", full_name, 60)};
  const auto data = reading(sites);
  CHECK(column_of(data, "name").use == column_use::group);
  CHECK(data.train->feature_names == texts{"u"});
  CHECK(remarks_on(data, "may identify people: 'name'; to keep a column, list it in data.non_"));
  const auto levels = [&](const options& how) {
    return column_of(reading(sites, how), "name").levels.size();
  };
  CHECK(levels({.columns = {{"name", use::text}}}) == 120);
  CHECK(levels({.label = "name"}) == 120);
  CHECK(levels({.columns = {{"*", use::text}, {"u", use::number}}}) == 0);
  CHECK(levels({.columns = {{"name", use::text}}, .smallest_cell = 5}) == 0);
  CHECK(levels({.smallest_cell = 5, .non_identifying = {"name"}}) == 120);
  CHECK(try_reading(sites, {.label = "name", .smallest_cell = 5})
            .error()
            .contains("a label that identifies nobody"));
}

TEST_CASE("identifiers: the group keeps each person's rows together") {
  const auto group_beside = [](const std::function<int(int)>& of_row) {
    const auto data = reading({rows_of("name,store_id,u,y", 480, [&](int i) {
      return full_name(i / 8) + ',' + std::to_string(of_row(i)) + ',' + noise(i) +
             (i % 2 == 0 ? ",n" : ",p");
    })});
    return std::ranges::find(data.schema->columns, column_use::group, &schema_column::use)->name;
  };
  CHECK(group_beside([](int i) { return i % 30; }) == "name");
  CHECK(group_beside([](int i) { return i / 16; }) == "store_id");
}

TEST_CASE("identifiers: sites decide as release 0.5.0 beside one, and outvote a liar") {
  std::vector<site_profile> sites;
  for (const int first : {0, 60, 120})
    sites.push_back({"s", told_of(visits_with("name", full_name, first))});
  const auto use_of = [&](std::size_t column, std::size_t liars) {
    return decide_schema(sites, {.liars = liars}, 7).value().schema->columns[column].use;
  };
  sites.back().table.columns[1].set(column_profile::identifies);
  sites.back().table.columns[1].set(column_profile::is_person);
  CHECK(use_of(0, 1) == column_use::group);
  CHECK(use_of(1, 1) == column_use::input);
  sites.back().table.columns[2].traits &= ~std::uint32_t{column_profile::knows_people};
  CHECK(use_of(0, 0) == column_use::rare_values);
  CHECK(use_of(1, 0) == column_use::input);
}

TEST_CASE("identifiers: a profile's levels, classes, moments and range rest on enough people") {
  const auto text = rows_of("mrn,ward,dose,age,y", 480, [](int i) {
    const int p = i / 8;
    return std::to_string(7000 + p) +
           (p < 4   ? ",oncology,7.5,"
            : p < 9 ? ",eye,,"
                    : ",general,,") +
           std::to_string(p) +
           (p < 4    ? ",rare"
            : p < 40 ? ",ill"
                     : ",well");
  });
  const auto told = told_of(text);
  CHECK_FALSE(told.columns[0].is(column_profile::has_moments));
  CHECK(told.columns[1].levels == texts{"general", "eye"});
  CHECK_FALSE(told.columns[2].is(column_profile::has_moments));
  CHECK(told.columns[4].levels == texts{"ill", "well"});
  CHECK(told.class_counts == std::vector<std::uint64_t>{320, 160});
  const auto age =
      told_of(text, {.scale = starling::dataset::scaling::range, .smallest_cell = 5}).columns[3];
  CHECK(age.centre.value() == 2);
  CHECK(age.width.value() == 55);
}

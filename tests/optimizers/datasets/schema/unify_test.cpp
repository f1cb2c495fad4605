#include "optimizers/datasets/schema/unify.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <array>

#include "optimizers/datasets/schema/member_tables.hpp"
#include "optimizers/datasets/table/csv.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling::optimizers;

namespace {

/// How one site writes its 24 rows.
struct site_style {
  std::string header = "length,soil,kind";
  std::array<const char*, 2> soils{"clay", "sand"};
  std::array<const char*, 2> kinds{"ash", "oak"};
  const char* row_end = "";
  const char* last_row = "";
};

std::string table_in(const site_style& style) {
  std::string text = style.header + '\n';
  for (std::size_t i = 0; i < 24; ++i) {
    text.append(std::to_string(i * 7 % 11)).append(".5,").append(style.soils[i / 2 % 2]);
    text.append(",").append(style.kinds[i % 2]).append(style.row_end).append("\n");
  }
  return text + style.last_row;
}

auto load_sites(const std::vector<site_style>& styles, const starling::dataset::csv& options = {},
                const std::string& prefix = "", bool by_file_name = false) {
  const support::scratch_folder folder;
  for (std::size_t s = 0; s < styles.size(); ++s) {
    folder.write(prefix + std::to_string(s) + ".csv", table_in(styles[s]));
  }
  return load_member_tables(member_tables(folder.path(), styles.size()), options, 7, by_file_name);
}

void check_same_examples(const std::vector<site_style>& styles, const std::vector<site_style>& as) {
  const auto found = load_sites(styles);
  REQUIRE_MESSAGE(found, to_string(found.error()));
  const auto wanted = load_sites(as).value();
  CHECK(found->train->class_names == wanted.train->class_names);
  CHECK(found->train->feature_names == wanted.train->feature_names);
  CHECK(found->train->inputs == wanted.train->inputs);
  CHECK(found->train->targets == wanted.train->targets);
}

bool has_remark(const data_split& data, const std::string& part) {
  return std::ranges::any_of(data.remarks,
                             [&](const auto& line) { return line.find(part) != line.npos; });
}

}  // namespace

TEST_CASE("sites whose headers, words and classes differ in letter case give the same examples") {
  check_same_examples({{"Length,SOIL,Kind", {"Clay", "Sand"}, {"ASH", "OAK"}}, {}}, {{}, {}});
}

TEST_CASE("True at one site is 1 at another, as a class and as an input") {
  const site_style digits{.soils = {"0", "1"}, .kinds = {"0", "1"}};
  check_same_examples({{.soils = {"no", "yes"}, .kinds = {"False", "True"}}, digits},
                      {digits, digits});
  const auto grades = load_sites({{.soils = {"no", "yes"}}, {.soils = {"1", "2"}}});
  CHECK(to_string(grades.error()).find("'soil' holds different things") != std::string::npos);
}

TEST_CASE("a site with one class joins the others, with and without data.label") {
  const site_style elms{.kinds = {"elm", "elm"}};
  for (const char* label : {"", "kind"}) {
    const auto some = load_sites({elms, {}}, {.label = label}).value();
    CHECK(some.train->class_names == std::vector<std::string>{"ash", "elm", "oak"});
    CHECK(some.class_counts[1] == some.members[0].train);
    const auto each = load_sites({elms, {.kinds = {"oak", "oak"}}}, {.label = label}).value();
    CHECK(each.train->class_names == std::vector<std::string>{"elm", "oak"});
  }
  const auto one = load_sites({elms, elms}, {.label = "kind"});
  CHECK(one.error().found.starts_with("all members together have only the class 'elm'"));
}

TEST_CASE("a last column with one value at all sites, or that one site alone has, is no label") {
  const site_style stamped{.header = "length,soil,kind,source", .row_end = ",survey"};
  check_same_examples({stamped, stamped}, {{}, {}});
  check_same_examples({stamped, {}}, {{}, {}});
}

TEST_CASE("a column with one word at a site is kept where it varies at another") {
  const auto data = load_sites({{}, {.soils = {"loam", "loam"}}}).value();
  CHECK(data.train->feature_names ==
        std::vector<std::string>{"length", "soil=clay", "soil=loam", "soil=sand"});
}

TEST_CASE("a site that shares no class or no word with the others is named") {
  const auto data =
      load_sites({{}, {}, {.soils = {"c", "s"}, .kinds = {"Esche", "Eiche"}}}).value();
  CHECK(has_remark(data, "2.csv shares no class with the other sites: it has 'Eiche', 'Esche'"));
  CHECK(has_remark(data, "2.csv shares no word of 'soil'"));
  CHECK_FALSE(has_remark(data, "0.csv shares no"));
}

TEST_CASE("a site's row of totals is no example") {
  const site_style prices{.kinds = {"1", "2"}};
  auto summed = prices;
  summed.last_row = "129,Total,36\n,,\n";
  const auto data = load_sites({summed, prices}, {.regression = true}).value();
  CHECK(data.members[0].train + data.members[0].test == 24);
}

TEST_CASE("a site holds out the rows that its table would alone, under any file name") {
  const auto alone = read_csv(table_in({}), {}, 7).value();
  for (const char* prefix : {"north", "patients"}) {
    CHECK(load_sites({{}}, {}, prefix).value().test->targets == alone.test->targets);
    CHECK(load_sites({{}}, {}, prefix).value().train->targets == alone.train->targets);
  }
}

TEST_CASE("a run from an older checkpoint keeps its split and a class for each spelling") {
  const std::vector<site_style> styles{{.kinds = {"ASH", "OAK"}}, {}};
  const auto north = load_sites(styles, {.verbatim = true}, "north", true).value();
  const auto south = load_sites(styles, {.verbatim = true}, "south", true).value();
  CHECK(north.train->classes == 4);
  CHECK(north.train->targets != south.train->targets);
}

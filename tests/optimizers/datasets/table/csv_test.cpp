#include "optimizers/datasets/table/csv.hpp"

#include <doctest/doctest.h>
#include <zlib.h>

#include "messages/types/random.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using optimizers::data_error;
using optimizers::data_split;
using support::scratch_folder;

namespace {

/// Thirty leaves of three kinds, parted by `separator`, with `decimal` before fractions.
std::string leaves(const std::string& separator = ",", char decimal = '.',
                   const std::string& line_end = "\n") {
  std::string text = "length" + separator + "width" + separator + "kind" + line_end;
  for (int i = 0; i < 30; ++i) {
    text += std::to_string(i % 7) + decimal + std::to_string(i % 5 + 1) + separator +
            std::to_string(i % 11) + decimal + "25" + separator +
            (i % 3 == 0   ? "ash"
             : i % 3 == 1 ? "oak"
                          : "elm") +
            line_end;
  }
  return text;
}

data_split load(const scratch_folder& folder, const std::string& text, dataset::csv options = {}) {
  options.path = folder.write("t.csv", text);
  const auto loaded = optimizers::load_csv(options, 1);
  if (!loaded) FAIL(to_string(loaded.error()));
  return *loaded;
}

data_error refused(const scratch_folder& folder, const std::string& text,
                   dataset::csv options = {}) {
  options.path = folder.write("t.csv", text);
  const auto table = optimizers::load_csv(options, 1);
  REQUIRE_FALSE(table);
  CHECK(table.error().file == options.path);
  CHECK(table.error().unit == data_error::place::line);
  return table.error();
}

bool same(const data_split& a, const data_split& b) {
  return a.train->inputs == b.train->inputs && a.train->targets == b.train->targets &&
         a.test->inputs == b.test->inputs && a.test->targets == b.test->targets &&
         a.train->class_names == b.train->class_names;
}

/// As UTF-16 with its mark; ASCII only.
std::string wide(const std::string& text) {
  std::string out = "\xFF\xFE";
  for (const char c : text) out += {c, '\0'};
  return out;
}

}  // namespace

TEST_CASE("csv: the same table in any dialect gives the same numbers, to the bit") {
  const scratch_folder folder;
  const auto plain = load(folder, leaves());
  CHECK(plain.train->size() == 24);
  CHECK(plain.train->features == 2);
  CHECK(plain.train->classes == 3);
  const auto header = leaves().find('\n') + 1;
  const std::vector<std::string> dialects = {
      leaves(";"),
      leaves("\t"),
      leaves("|"),
      leaves("   "),
      leaves(", "),
      leaves(";", ','),
      leaves("\t", ','),
      leaves(",", '.', "\r\n"),
      leaves(",", '.', "\r"),
      leaves(",", '.', ",\n"),
      leaves(",", '.', "\n\n"),
      leaves(",", '.', "\n,,\n"),
      "\xEF\xBB\xBF" + leaves(),
      "sep=;\n" + leaves(";"),
      "Leaves of 2024\n\n" + leaves(),
      leaves() + ",,\n,,\n",
      leaves().substr(header),
      wide(leaves("\t", '.', "\r\n")),
  };
  for (const auto& text : dialects) {
    CAPTURE(text.substr(0, 60));
    CHECK(same(load(folder, text), plain));
  }
}

TEST_CASE("csv: a gzipped table is unpacked") {
  const scratch_folder folder;
  const auto path = folder.path() / "t.csv.gz";
  gzFile file = gzopen(path.c_str(), "wb");
  const auto text = leaves();
  REQUIRE(gzwrite(file, text.data(), static_cast<unsigned>(text.size())) > 0);
  gzclose(file);
  const auto loaded = optimizers::load_csv({.path = path}, 1);
  REQUIRE(loaded);
  CHECK(same(*loaded, load(folder, text)));
}

TEST_CASE("csv: what was found out is said in a line") {
  const scratch_folder folder;
  CHECK(load(folder, leaves(";", ',')).remarks ==
        std::vector<std::string>{"read t.csv: ';', decimal comma, header, 30 rows; learns the 3 "
                                 "classes in 'kind' from 2 inputs"});
  CHECK(load(folder, "1.5 2\n2.5 4\n3.5 7\n4.5 9\n", {.regression = true}).remarks ==
        std::vector<std::string>{"read t.csv: blanks, no header, 4 rows; learns the numbers in '2' "
                                 "from 1 input"});
}

TEST_CASE("csv: a label beside blanks and quotes is the label without them") {
  const scratch_folder folder;
  const auto data = load(folder, "x,y,label\n1,2,\"a\"\n3,4, \"a\"\n5,6,b\n");
  CHECK(data.train->class_names == std::vector<std::string>{"a", "b"});
}

TEST_CASE("csv: numbers read with scale none are those of the file, in its order of columns") {
  const scratch_folder folder;
  const auto data = load(folder, "a,kind,b\n1,2,0.5\n-3e1,1,.25\n+7,2,1e-3\n",
                         {.label = "kind", .test_fraction = 0, .scale = dataset::scaling::none});
  std::vector<float> sum(2);
  for (std::size_t i = 0; i < 3; ++i) {
    sum[0] += data.train->input(i)[0];
    sum[1] += data.train->input(i)[1];
  }
  CHECK(sum[0] == -22);
  CHECK(sum[1] == doctest::Approx(0.751));
  CHECK(data.scaling.offset.empty());
}

TEST_CASE("csv: errors name the line where there is one, and the key that decides") {
  const scratch_folder folder;
  CHECK(refused(folder, "").found == "an empty file");
  CHECK(refused(folder, "x,y\n").expected == "at least one row");
  CHECK(refused(folder, "y\n1\n").expected.starts_with("a label column and at least one more"));
  CHECK(refused(folder, "x,y\n1,a\n2,b\n", {.label = "kind"}).expected ==
        "one column named 'kind'");
  CHECK(refused(folder, "x,y\n1,a\n1,b,c\n").offset == 3);
  CHECK(refused(folder, "x,y\n1,\"a\n").expected == "a closing quote");
  CHECK(refused(folder, "x,y\n1,ö\n2,ä\n3,\xE4\n").offset == 4);
  const auto missing = optimizers::load_csv({.path = folder.path() / "none.csv"}, 1);
  REQUIRE_FALSE(missing);
  CHECK(to_string(missing.error()) ==
        (folder.path() / "none.csv").string() + ": expected a file, found no such file");
  CHECK_FALSE(optimizers::load_csv({.path = folder.path()}, 1));
}

TEST_CASE("csv: the split is drawn from the seed and keeps rows together") {
  const scratch_folder folder;
  std::string text = "x,y\n";
  for (int i = 0; i < 100; ++i) text += std::to_string(i) + "," + std::to_string(i % 4) + "\n";
  const dataset::csv options{.path = folder.write("t.csv", text), .scale = dataset::scaling::none};
  const auto a = optimizers::load_csv(options, 1);
  const auto b = optimizers::load_csv(options, 2);
  REQUIRE((a && b));
  CHECK(a->train->size() == 80);
  CHECK(a->test->size() == 20);
  CHECK(a->test->inputs != b->test->inputs);
  CHECK(a->test->inputs == optimizers::load_csv(options, 1)->test->inputs);
  for (std::size_t i = 0; i < 20; ++i) {
    CHECK(a->test->targets[i] == static_cast<float>(static_cast<int>(a->test->inputs[i]) % 4));
  }
}

TEST_CASE("csv: a valid file cut anywhere and random text give a value or an error") {
  const scratch_folder folder;
  const auto sound = [&folder](const std::string& text) {
    const auto table = optimizers::load_csv({.path = folder.write("t.csv", text)}, 1);
    if (!table) return !table.error().expected.empty();
    const auto& train = *table->train;
    return train.inputs.size() == train.size() * train.features && train.size() > 0;
  };
  const std::string text = "a,\"b\"\"c\",y\r\n1,2,\"p, q\"\r\n3,4,r\r\n";
  for (std::size_t n = 0; n < text.size(); ++n) CHECK(sound(text.substr(0, n)));
  messages::random_source random(23);
  constexpr std::string_view alphabet = "01.,;\t\n\r\"-e x";
  for (int trial = 0; trial < 2000; ++trial) {
    std::string noise = trial % 2 == 0 ? "a,b\n" : "";
    for (int i = 0; i < 30; ++i) {
      noise.push_back(trial % 5 == 0 ? static_cast<char>(random.below(256))
                                     : alphabet[random.below(alphabet.size())]);
    }
    CHECK(sound(noise));
  }
}

TEST_CASE("in one table True, yes and 1 are one class, unless it is read verbatim") {
  const std::string text = "x,ill\n1.5,True\n2.5,1\n0.5,True\n3.5,False\n4.5,no\n6.5,False\n";
  CHECK(starling::optimizers::read_csv(text, {}, 1).value().train->class_names ==
        std::vector<std::string>{"False", "True"});
  CHECK(starling::optimizers::read_csv(text, {.verbatim = true}, 1).value().train->classes == 4);
}

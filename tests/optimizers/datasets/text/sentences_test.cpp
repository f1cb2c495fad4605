#include "optimizers/datasets/text/sentences.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <fstream>
#include <set>

#include "tests/support/scratch_folder.hpp"

using namespace starling::optimizers;

TEST_CASE("sentences and their classes are found in a table, however it is written") {
  for (const char* table :
       {"text,kind\n\"Hi, you\",ham\nwin it all,spam\nok,ham\n",
        "\xef\xbb\xbfid;kind;text\r\n1;ham;Hi, you\r\n2;spam;win it all\r\n3;ham;ok",
        "kind\ttext\nham\tHi, you\nspam\twin it all\n\nHam\tok\n"}) {
    CAPTURE(table);
    const auto read = read_sentences(table, {.path = "t.csv", .length = 3});
    REQUIRE_MESSAGE(read, to_string(read.error()));
    CHECK(read->class_names == std::vector<std::string>{"ham", "spam"});
    CHECK(read->targets == std::vector<float>{0, 1, 0});
    CHECK(read->inputs == std::vector<float>{'h', 'i', ',', 'w', 'i', 'n', 'o', 'k', 0});
  }
}

TEST_CASE("sentences without classes are for asking a model alone") {
  const char* const table = "text\nsee you soon\nwin it, all of it\nhello\n";
  const starling::dataset::sentences how{.path = "t.csv", .label = "kind"};
  const auto read = read_sentences(table, how, true);
  REQUIRE_MESSAGE(read, to_string(read.error()));
  CHECK(read->size() == 3);
  CHECK(read_sentences(table, how).error().expected == "a column of texts and 'kind'");
  CHECK(read_sentences("text,kind\nsee you,ham\nwin it,\nhello,ham\n", how).error().offset == 3);
}

TEST_CASE("with reader 3, added sentences move no other across the split") {
  const support::scratch_folder folder;
  const auto held_out = [&](int rows, starling::reader_version reader) {
    const auto path = folder.path() / "t.csv";
    std::ofstream file(path);
    file << "text,kind\n";
    for (int i = rows; i > 0; --i) file << "message " << i << (i % 2 == 0 ? ",ham\n" : ",spam\n");
    file.close();
    const auto data = load_sentences({.path = path, .length = 16, .reader = reader}, 7).value();
    std::set<std::vector<float>> texts;
    for (std::size_t i = 0; i < data.test->size(); ++i)
      texts.emplace(data.test->input(i).begin(), data.test->input(i).end());
    return texts;
  };
  using enum starling::reader_version;
  const auto before = held_out(200, v3), after = held_out(205, v3);
  CHECK(before.size() > 20);
  CHECK(std::ranges::includes(after, before));
  CHECK(after.size() <= before.size() + 5);
  CHECK_FALSE(std::ranges::includes(held_out(205, v2), held_out(200, v2)));
  CHECK_FALSE(held_out(3, v3).empty());
}

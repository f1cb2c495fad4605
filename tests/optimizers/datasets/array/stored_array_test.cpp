#include "optimizers/datasets/array/stored_array.hpp"

#include <doctest/doctest.h>

using namespace starling::optimizers;

namespace {

using floats = std::vector<float>;

stored_array array(std::vector<std::size_t> shape, floats values) {
  return {.file = "y.npy", .shape = std::move(shape), .values = std::move(values), .type = {}};
}

const stored_array three = array({3, 2}, {1, 2, 3, 4, 5, 6});

data_error refused(stored_array labels, bool regression = false) {
  const auto made = examples_of(three, std::move(labels), regression);
  REQUIRE_FALSE(made);
  CHECK(made.error().file == "y.npy");
  return made.error();
}

dataset labelled(floats targets, std::vector<std::string> words = {}) {
  dataset out;
  out.targets = std::move(targets);
  out.class_names = std::move(words);
  return out;
}

}  // namespace

TEST_CASE("examples: labels in a row, in a column or one-hot are the same") {
  for (const auto& labels :
       {array({3}, {2, 0, 1}), array({3, 1}, {2, 0, 1}), array({3, 1, 1}, {2, 0, 1}),
        array({3, 3}, {0, 0, 1, 1, 0, 0, 0, 1, 0})}) {
    const auto made = examples_of(three, labels, false);
    REQUIRE(made);
    CHECK(made->features == 2);
    CHECK(made->targets == floats{2, 0, 1});
  }
}

TEST_CASE("examples: labels that do not fit the inputs are refused by name") {
  const auto two = refused(array({2}, {0, 1}));
  CHECK(two.expected == "3 labels, one for each example in y.npy");
  CHECK(two.found == "2");
  CHECK(refused(array({1, 3}, {0, 1, 2})).found == "1 × 3");
  CHECK(refused(array({3, 2}, {0, 1, 1, 1, 1, 0})).offset == 8);
  CHECK(refused(array({}, {1})).found == "a single number");
  const auto half = refused(array({3}, {0, 1, 0.5F}));
  CHECK(half.offset == 8);
  CHECK(half.found == "0.5");
  CHECK(half.expected.find("data.regression") != std::string::npos);
  CHECK(refused(array({3, 2}, {0, 1, 1, 0, 1, 0}), true).found == "3 × 2");
}

TEST_CASE("examples: words in several columns are no one-hot labels") {
  auto words = array({3, 2}, {0, 1, 1, 0, 0, 1});
  words.words = {"no", "yes"};
  CHECK(refused(words).found == "3 × 2");
}

TEST_CASE("examples: real targets are for regression") {
  const auto made = examples_of(three, array({3, 1}, {0.5F, -1, 7}), true);
  REQUIRE(made);
  CHECK(made->classes == 0);
  CHECK(made->targets == floats{0.5F, -1, 7});
}

TEST_CASE("classes: labels from 0 stay, others are numbered in order and keep their names") {
  auto digits = labelled({0, 4, 1});
  REQUIRE(number_classes({&digits}));
  CHECK(digits.classes == 5);
  CHECK(digits.targets == floats{0, 4, 1});
  CHECK(digits.class_names.empty());

  auto letters = labelled({9, 12, 10});
  auto more = labelled({11, 9});
  REQUIRE(number_classes({&letters, &more}));
  CHECK(letters.classes == 4);
  CHECK(more.classes == 4);
  CHECK(letters.targets == floats{0, 3, 1});
  CHECK(more.targets == floats{2, 0});
  CHECK(more.class_names == std::vector<std::string>{"9", "10", "11", "12"});

  auto signs = labelled({-1, 1, -1});
  REQUIRE(number_classes({&signs}));
  CHECK(signs.targets == floats{0, 1, 0});
  CHECK(signs.class_names == std::vector<std::string>{"-1", "1"});
}

TEST_CASE("classes: the words of two sets become one list") {
  auto train = labelled({0, 1, 0}, {"cat", "dog"});
  auto test = labelled({0, 1}, {"ant", "dog"});
  REQUIRE(number_classes({&train, &test}));
  CHECK(train.class_names == std::vector<std::string>{"ant", "cat", "dog"});
  CHECK(train.classes == 3);
  CHECK(train.targets == floats{1, 2, 1});
  CHECK(test.targets == floats{0, 2});
  auto numbers = labelled({0, 1, 2}, {"10", "9", "a"});
  REQUIRE(number_classes({&numbers}));
  CHECK(numbers.class_names == std::vector<std::string>{"9", "10", "a"});
  CHECK(numbers.targets == floats{1, 0, 2});
}

TEST_CASE("classes: words in one set and numbers in another are refused") {
  auto train = labelled({0, 1, 0}, {"cat", "dog"});
  auto test = labelled({0, 7});
  for (const auto& sets : {std::pair(&train, &test), std::pair(&test, &train)}) {
    const auto done = number_classes({sets.first, sets.second});
    REQUIRE_FALSE(done);
    CHECK(done.error().found == "text mixed with numbers");
  }
}

TEST_CASE("classes: more of them than there can be are refused") {
  auto all = labelled(floats(classes_max + 1));
  for (std::size_t i = 0; i < all.size(); ++i) all.targets[i] = static_cast<float>(i + 1);
  const auto done = number_classes({&all});
  REQUIRE_FALSE(done);
  CHECK(done.error().found == "10001");
}

#include "messages/timing/deadline_index.hpp"

#include <doctest/doctest.h>

using namespace starling;

namespace {

struct counted_key {
  int value = 0;
  int* comparisons = nullptr;

  bool operator<(const counted_key& other) const {
    ++*comparisons;
    return value < other.value;
  }
};

messages::time_point second(int n) {
  return messages::time_point(std::chrono::seconds(n));
}

}  // namespace

TEST_CASE("a deadline index keeps one deadline for each key and returns the earliest first") {
  messages::deadline_index<int> index;
  index.set(1, second(5));
  index.set(2, second(3));
  index.set(3, second(4));
  index.set(2, second(9));
  index.erase(3);
  CHECK(index.next() == second(5));
  CHECK_FALSE(index.pop_due(second(4)));
  CHECK(index.pop_due(second(9)) == 1);
  CHECK(index.pop_due(second(9)) == 2);
  CHECK_FALSE(index.next());
}

TEST_CASE("a deadline index does not scan its keys") {
  int comparisons = 0;
  messages::deadline_index<counted_key> index;
  for (int key = 0; key < 10'000; ++key) index.set({key, &comparisons}, second(1));
  comparisons = 0;
  const auto due = index.pop_due(second(1));
  REQUIRE(due);
  index.set(*due, second(2));
  // Five searches of trees at most 28 deep, with up to two comparisons a level.
  CHECK(comparisons < 280);
}

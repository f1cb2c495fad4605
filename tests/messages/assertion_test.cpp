#include "messages/assertion.hpp"

#include <doctest/doctest.h>

TEST_CASE("an assertion evaluates its condition once, and a failure names its problem and place") {
  int calls = 0;
  const auto only_once = [&] { STARLING_ASSERT(++calls == 1, "called twice"); };
  const auto line = std::to_string(__LINE__ - 1);
  const auto expected = "called twice (assertion at assertion_test.cpp:" + line + ')';
  only_once();
  CHECK_THROWS_WITH_AS(only_once(), expected.c_str(), std::logic_error);
  CHECK(calls == 2);
}

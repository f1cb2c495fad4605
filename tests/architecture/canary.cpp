#include <doctest/doctest.h>

TEST_CASE("a test that fails is seen to fail") {
  CHECK(1 == 2);
}

TEST_CASE("so does this one; its name has [0, 1), a \\ and ${x}") {
  CHECK(1 + 1 == 3);
}

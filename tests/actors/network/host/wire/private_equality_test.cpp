#include "actors/network/host/wire/private_equality.hpp"

#include <doctest/doctest.h>

using starling::actors::private_equality;

namespace {

private_equality side_with(std::string_view value, std::string_view secret) {
  return {value, std::as_bytes(std::span(secret))};
}

}  // namespace

TEST_CASE("private equality: the two answers are equal exactly if the values are") {
  for (const auto* other : {"table", "another table"}) {
    auto a = side_with("table", "secret of a");
    auto b = side_with(other, "secret of b");
    CHECK(a.offer() != b.offer());
    CHECK((a.answer(b.offer()).value() == b.answer(a.offer()).value()) ==
          (std::string_view(other) == "table"));
  }
}

TEST_CASE("private equality: a peer can test only a few guesses, and repeat those") {
  auto own = side_with("table", "secret");
  const auto guess = [](std::size_t i) { return side_with(std::to_string(i), "other").offer(); };
  for (std::size_t i = 0; i < private_equality::offers_max; ++i) CHECK(own.answer(guess(i)));
  CHECK_FALSE(own.answer(guess(private_equality::offers_max)));
  CHECK(own.answer(guess(0)));
}

TEST_CASE("private equality: what is no element of the group, or its identity, has no answer") {
  auto own = side_with("table", "secret");
  for (const auto& offer : {std::string(), std::string(64, '0'), std::string(64, 'f'),
                            std::string(64, 'x'), own.offer() + "00"})
    CHECK_FALSE(own.answer(offer));
}

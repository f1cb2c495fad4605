#include "messages/text/hexadecimal.hpp"

#include <doctest/doctest.h>

TEST_CASE("lowercase hexadecimal has an exact length and no other characters") {
  using starling::messages::is_lowercase_hex;
  CHECK(is_lowercase_hex("09af", 4));
  for (const auto* text : {"", "09a", "09af0", "09aF", "09ag", "09a "})
    CHECK_FALSE(is_lowercase_hex(text, 4));
}

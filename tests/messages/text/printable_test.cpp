#include "messages/text/printable.hpp"

#include <doctest/doctest.h>

using starling::messages::printable;

TEST_CASE("control characters and malformed UTF-8 do not get through") {
  CHECK(printable("déjà – 群れ 🐦") == "déjà – 群れ 🐦");
  CHECK(printable("a\x1b[31m\n\tb\x7f") == "a?[31m??b?");
  CHECK(printable("\xc2\x9b") == "?");        // a one-byte escape in disguise
  CHECK(printable("\xc0\xaf\xff") == "???");  // overlong, never valid
  CHECK(printable("\xed\xa0\x80") == "???");  // a surrogate
  CHECK(printable("\xe2\x82") == "??");       // cut short
}

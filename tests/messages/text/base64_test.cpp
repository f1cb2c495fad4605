#include "messages/text/base64.hpp"

#include <doctest/doctest.h>

#include <utility>

using namespace starling::messages;

TEST_CASE("base64 has the vectors of RFC 4648") {
  for (const auto& [bytes, text] : {std::pair{"", ""},
                                    {"f", "Zg=="},
                                    {"fo", "Zm8="},
                                    {"foo", "Zm9v"},
                                    {"foobar", "Zm9vYmFy"}}) {
    CHECK(encode_base64(text_bytes(bytes)) == text);
    CHECK(decode_base64(text) == std::string(bytes));
  }
}

TEST_CASE("bytes have only one encoding in base64") {
  for (const char* text : {"Zg", "Zg=", "Zh==", "Zg==\n", " Zg==", "Zg==Zg==", "Z-8=", "="}) {
    CHECK_MESSAGE(!decode_base64(text), text);
  }
}

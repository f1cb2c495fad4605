#include "actors/jobs/format/json_text.hpp"

#include <doctest/doctest.h>

using namespace starling::actors;

TEST_CASE("the canonical text of JSON has sorted keys and no white space") {
  CHECK(as_text(parse_object(R"({ "b": [1, 2], "a": "x" })")) == R"({"a":"x","b":[1,2]})");
}

TEST_CASE("base64 has the vectors of RFC 4648, and rejects other characters") {
  for (const auto& [bytes, text] : {std::pair("", ""), {"f", "Zg=="}, {"fooba", "Zm9vYmE="}}) {
    CHECK(to_base64(bytes) == text);
    CHECK(from_base64(text) == bytes);
  }
  for (const char* text : {"Zm9v-mE=", "Zm9", "Zm9*"})
    CHECK_THROWS_AS(from_base64(text), job_error);
}

TEST_CASE("content is named by the SHA-256 of FIPS 180") {
  CHECK(sha256("abc") == "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
  CHECK(sha256({}) == "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
}

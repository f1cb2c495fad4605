#include "actors/jobs/format/json_text.hpp"

#include <doctest/doctest.h>

using namespace starling::actors;

TEST_CASE("the canonical text of JSON has sorted keys and no white space") {
  CHECK(as_text(parse_object(R"({ "b": [1, 2], "a": "x" })")) == R"({"a":"x","b":[1,2]})");
}

TEST_CASE("the canonical text equals nlohmann's, for every byte in a key or a string") {
  for (int byte = 0; byte < 256; ++byte) {
    const auto text = "a\"" + std::string(2, static_cast<char>(byte)) + "\\";
    const json_value value = {{text, text},
                              {"", json_value::object()},
                              {"numbers", {{"a", -byte}, {"b", ~0ULL}, {"c", byte / 4.0}}},
                              {"other", {nullptr, true, text}}};
    CHECK(as_text(value) == value.dump(-1, ' ', false, json_value::error_handler_t::replace));
  }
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

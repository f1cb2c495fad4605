#include "actors/jobs/format/job_json.hpp"

#include <doctest/doctest.h>

using namespace starling::actors;

namespace {

std::string rejection_of(const std::string& text) try {
  auto what = job_from(parse_object(text));
  complete(what);
  return "accepted";
} catch (const job_error& error) {
  return error.what();
}

}  // namespace

TEST_CASE("a completed job has hashes and defaults, and keeps them in its description") {
  auto what = job_from(parse_object(R"({"wasm_base64": "YWJj", "dataset": [1, 2.0]})"));
  complete(what);
  CHECK(what.wasm_hash == sha256("abc"));
  CHECK(what.input == std::string("\1\0\0\0\2\0\0\0", 8));
  CHECK(what.seconds == 60);
  CHECK(described(job_from(described(what))) == described(what));
}

TEST_CASE("an invalid job is rejected with the key and what is accepted") {
  CHECK(rejection_of(R"({"task": "a", "redundancy": 10})") == "redundancy: 1 … 9");
  CHECK(rejection_of(R"({"task": "a", "dataset": [1, 0.5]})").starts_with("dataset[1]"));
  CHECK(rejection_of(R"({"tusk": "a"})").starts_with("tusk: unknown key (accepted: dataset"));
  CHECK(
      rejection_of(R"({"command": ["run"], "files": {"../a": ""}})").starts_with("files: '../a'"));
  CHECK(rejection_of("{}").starts_with("a job has one of"));
}

#include "actors/jobs/dispatcher/receipts.hpp"

#include <doctest/doctest.h>

#include "tests/actors/jobs/dispatcher/dispatcher_fixture.hpp"

using namespace starling;
using namespace starling::dispatcher_testing;
using namespace std::chrono_literals;

namespace {

messages::shard_assignment some_shard() {
  return {{"job", 1, 2, 3}, "{}"};
}

}  // namespace

TEST_CASE("a receipt in a message is stored as a signed document") {
  const auto one = verified_result(result_for(some_shard(), "output", 1));
  CHECK(one.signer == key_of(1)->id());
  CHECK(one.answer.id == some_shard().id);
  CHECK(one.answer.output == "output");
  CHECK(one.answer.task_hash == sha256("{}"));
  CHECK(one.answer.receipt == as_text(receipt_for(some_shard(), "output", 1)));
}

TEST_CASE("a receipt of another shard or output, or with a field of the wrong type, is wrong") {
  for (const json_value& change :
       {json_value{{"job", "other"}}, json_value{{"shard", 2}}, json_value{{"first", 0}},
        json_value{{"items", (std::uint64_t{1} << 32U) + 3}}, json_value{{"shard", -1}},
        json_value{{"shard", "1"}}, json_value{{"status", nullptr}}, json_value{{"task_hash", 1}},
        json_value{{"output_hash", sha256("other")}},
        json_value{{"engine", std::string(2000, 'x')}}}) {
    CHECK(fault_of([&] { verified_result(result_for(some_shard(), "output", 1, change)); }) ==
          "wrong_receipt");
  }
}

TEST_CASE("a signed text that is not a receipt is wrong, and an altered one has a bad signature") {
  auto result = result_for(some_shard(), "output", 1);
  auto other_type = parse_object(result.statement);
  other_type["type"] = "starling pointer";
  for (const auto& text :
       {as_text(other_type), std::string("[1"), std::string("{\"a\":\"\xff\"}")}) {
    result.statement = text;
    CHECK(fault_of([&] { verified_result(result); }) == "bad_signature");
    auto signed_again = result;
    signed_again.signed_as = key_of(1)->signing().sign(std::as_bytes(std::span(text)));
    CHECK(fault_of([&] { verified_result(signed_again); }) == "wrong_receipt");
  }
}

TEST_CASE("the output of a command names each of its files once, by a hash") {
  CHECK(files_in_output(as_text({{"a", sha256("")}, {"b", sha256("")}})) ==
        std::vector{sha256("")});
  for (const char* output : {"", "[]", R"({"a":1})", R"({"a":"abc"})"})
    CHECK(fault_of([&] { files_in_output(output); }) == "wrong_receipt");
}

#include "actors/network/calls/message_assembly.hpp"

#include <doctest/doctest.h>

#include "messages/types/text_bytes.hpp"

using namespace starling;
using namespace starling::actors;

namespace {

using assembly_status = message_assembly::status;

messages::call_segment reply_segment(std::string_view text, std::uint64_t size) {
  return {messages::call_kind::reply, 7, 3, size, messages::shared_bytes(messages::bytes_of(text))};
}

bool any_segment(const messages::call_segment& /*first*/) {
  return true;
}

TEST_CASE("segments are joined into their message, and an empty message has one segment") {
  message_assembly assembly;
  CHECK(assembly.add(reply_segment("star", 8), any_segment) == assembly_status::incomplete);
  REQUIRE(assembly.add(reply_segment("ling", 8), any_segment) == assembly_status::complete);
  const auto whole = assembly.take();
  CHECK(whole.content.text() == "starling");
  CHECK(whole.id == 7);
  CHECK(whole.node == 3);
  REQUIRE(assembly.add(reply_segment("", 0), any_segment) == assembly_status::complete);
  CHECK(assembly.take().content.size() == 0);
}

TEST_CASE("memory is taken for the segments that have arrived, not for the announced size") {
  message_assembly assembly;
  CHECK(assembly.add(reply_segment("star", payload_max), any_segment) ==
        assembly_status::incomplete);
  CHECK(assembly.allocated() <= 8);
}

TEST_CASE("an unexpected message is skipped without memory, and the next one is taken") {
  message_assembly assembly;
  const auto none = [](const auto&) { return false; };
  CHECK(assembly.add(reply_segment("star", 8), none) == assembly_status::unexpected);
  CHECK(assembly.add(reply_segment("ling", 8), any_segment) == assembly_status::incomplete);
  CHECK(assembly.allocated() == 0);
  REQUIRE(assembly.add(reply_segment("next", 4), any_segment) == assembly_status::complete);
  CHECK(assembly.take().content.text() == "next");
}

TEST_CASE("a segment beyond a limit, or of another message, is malformed") {
  auto long_failure = reply_segment("x", control_payload_max + 1);
  long_failure.kind = messages::call_kind::failure;
  const std::string too_long(messages::call_segment_max + 1, 'x');
  for (const auto& first : {reply_segment("x", payload_max + 1), reply_segment("", 1), long_failure,
                            reply_segment("xx", 1), reply_segment(too_long, payload_max)}) {
    CHECK(message_assembly().add(first, any_segment) == assembly_status::malformed);
  }
  auto other_id = reply_segment("ling", 8);
  other_id.id = 8;
  for (const auto& second : {other_id, reply_segment("ling", 9), reply_segment("lings", 8)}) {
    message_assembly assembly;
    assembly.add(reply_segment("star", 8), any_segment);
    CHECK(assembly.add(second, any_segment) == assembly_status::malformed);
  }
}

}  // namespace

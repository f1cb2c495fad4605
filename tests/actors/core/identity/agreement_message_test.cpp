#include <string>

#include <doctest/doctest.h>

#include "actors/core/identity/agreement_message.hpp"
#include "tests/actors/audit/audit_keys.hpp"

using namespace starling;

TEST_CASE("agreement: a signature holds for its record alone") {
  agreed_record record{std::string(32, 'a'), std::string(64, 'b'), 5};
  const auto signature = actors::sign_record(record, *audit_keys::key(1));
  CHECK(actors::signer_of_record(record, signature).size() == 64);
  CHECK(actors::signer_of_record(record, signature.substr(0, 100)).empty());
  record.epsilon = 0.5;
  CHECK(actors::signer_of_record(record, signature).empty());
}

TEST_CASE("agreement: a report must fit the swarm") {
  actors::agreement_message report{actors::agreement_message::report};
  report.nonce = report.record.run_id = std::string(32, 'a');
  report.record.sites = {{"a", "", 3, "finished"}};
  CHECK(actors::decode_agreement(encode_agreement(report), 1).value().record == report.record);
  CHECK_FALSE(actors::decode_agreement(encode_agreement(report), 2));
  report.record.epsilon = -1.0;
  CHECK_FALSE(actors::decode_agreement(encode_agreement(report), 1));
}

TEST_CASE("agreement: the senders of a round have one byte for each host") {
  const actors::agreement_message senders{
      .what = actors::agreement_message::senders, .bytes = {0, 1}, .nonce = std::string(32, 'a')};
  CHECK(actors::decode_agreement(encode_agreement(senders), 2).value().bytes == senders.bytes);
  CHECK_FALSE(actors::decode_agreement(encode_agreement(senders), 3));
}

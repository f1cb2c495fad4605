#include "actors/jobs/format/signed_document.hpp"

#include <doctest/doctest.h>

using namespace starling;
using namespace starling::actors;

TEST_CASE("a signed document verifies only as it was signed, and only as its own type") {
  const messages::identity signer{messages::signing_seed{}, messages::agreement_seed{}};
  const auto document = signed_json("receipt", {{"shard", 3}, {"signer", "another"}}, signer);
  const auto statement = verified_json("receipt", document);
  CHECK(statement["shard"] == 3);
  CHECK(statement["signer"] == messages::to_hex(signer.id().bytes()));
  CHECK_THROWS_AS(verified_json("result", document), job_error);
  for (const char* field : {"statement", "key", "signature"}) {
    auto changed = document;
    changed[field].get_ref<std::string&>()[3] ^= 1;
    CHECK_THROWS_AS(verified_json("receipt", changed), job_error);
  }
}

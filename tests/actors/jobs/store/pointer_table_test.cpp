#include "actors/jobs/store/pointer_table.hpp"

#include <doctest/doctest.h>

#include "actors/jobs/format/signed_document.hpp"
#include "actors/network/peer/interface/peer_ticket.hpp"
#include "tests/actors/jobs/store/store_fixture.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::store_testing;

namespace {

json_value signed_pointer(const json_value& name, const json_value& sequence,
                          const json_value& hash = "h") {
  return signed_json("pointer", {{"name", name}, {"hash", hash}, {"sequence", sequence}},
                     *identity_from(entropy_from_seed(1)));
}

}  // namespace

TEST_CASE_FIXTURE(store_in_a_folder,
                  "a pointer to stored content moves only to a higher sequence") {
  const auto point = [&](int sequence) {
    write([&] { store.pointers().put(verified_pointer(signed_pointer("model", sequence))); });
  };
  CHECK(fault_of([&] { point(5); }) == "not_found");
  put("h", "bytes");
  point(5);
  CHECK(fault_of([&] { point(5); }) == "outdated");
  point(6);
  const auto name = messages::to_hex(identity_from(entropy_from_seed(1))->id().bytes()) + "/model";
  CHECK(store.pointers().document(name) == as_text(signed_pointer("model", 6)));
  CHECK(fault_of([&] { (void)store.pointers().document("model"); }) == "not_found");
}

TEST_CASE("a pointer with an unusable name, hash, sequence or signature is rejected") {
  for (const auto& document :
       {signed_pointer("", 1), signed_pointer("a/b", 1), signed_pointer(7, 1),
        signed_pointer(std::string(1000, 'a'), 1), signed_pointer("a", "1"),
        signed_pointer("a", 1.5), signed_pointer("a", UINT64_MAX), signed_pointer("a", 1, 2)})
    CHECK(fault_of([&] { verified_pointer(document); }) == "invalid");
  auto forged = signed_pointer("a", 1);
  forged["statement"] = signed_pointer("a", 2)["statement"];
  CHECK(fault_of([&] { verified_pointer(forged); }) == "bad_signature");
}

#include "actors/network/host/courier/input_comparison.hpp"

#include <doctest/doctest.h>

#include "tests/actors/network/host/identities.hpp"

using starling::actors::data_sharing;
using starling::actors::input_comparison;

namespace {

using input_finding = input_comparison::finding;

input_comparison inputs_of_host(unsigned number, data_sharing sharing, std::string data,
                                std::string script = {}) {
  starling::actors::host_settings settings;
  settings.self = identities::who(number);
  settings.sharing = sharing;
  settings.data_digest = std::move(data);
  settings.script_digest = std::move(script);
  return {settings, "peer"};
}

/// What `own` finds once both have answered.
input_comparison::findings found_by(input_comparison own, input_comparison other) {
  own.hear_offers(other.offers());
  other.hear_offers(own.offers());
  return own.hear_answers(other.answers());
}

}  // namespace

TEST_CASE("input comparison: data and script are compared each by itself") {
  const auto own = inputs_of_host(1, data_sharing::one_copy, "rows", "code");
  CHECK(found_by(own, inputs_of_host(3, data_sharing::comparing, "rows", "code")) ==
        input_comparison::findings{});
  CHECK(found_by(own, inputs_of_host(3, data_sharing::one_copy, "other rows", "code")) ==
        input_comparison::findings{.data = input_finding::conflicting});
  CHECK(found_by(own, inputs_of_host(3, data_sharing::one_copy, "rows", "other code")) ==
        input_comparison::findings{.script = input_finding::different});
}

TEST_CASE("input comparison: a host that offers nothing is sent nothing, and is not waited for") {
  auto own = inputs_of_host(1, data_sharing::one_copy, "rows");
  CHECK(own.hear_offers("protocol 4: yes\n").data == input_finding::unknown);
  CHECK(own.answers().empty());
  CHECK(inputs_of_host(1, data_sharing::unchecked, "").offers().empty());
}

TEST_CASE("input comparison: hosts with their own data never train with one that shares a copy") {
  const auto own = inputs_of_host(1, data_sharing::differs, "");
  const auto sharing = inputs_of_host(3, data_sharing::one_copy, "rows");
  CHECK(found_by(sharing, own).data == input_finding::conflicting);
  CHECK(found_by(own, sharing).data == input_finding::conflicting);
  CHECK(found_by(inputs_of_host(3, data_sharing::comparing, "rows"), own).data ==
        input_finding::different);
  CHECK(found_by(own, inputs_of_host(3, data_sharing::unchecked, "")).data ==
        input_finding::conflicting);
  CHECK(found_by(own, own).data == input_finding::compatible);
}

TEST_CASE("input comparison: an offer depends on the host's key, and outlasts a restart") {
  const auto offer_of = [](unsigned host) {
    return inputs_of_host(host, data_sharing::one_copy, "rows").offers();
  };
  CHECK(offer_of(1) == offer_of(1));
  CHECK(offer_of(1) != offer_of(3));
}

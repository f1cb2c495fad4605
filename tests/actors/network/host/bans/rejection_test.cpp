#include "actors/network/host/bans/rejection.hpp"

#include <doctest/doctest.h>

using namespace starling;
using actors::rejection;

TEST_CASE(
    "a rejection is its kind in one byte and its detail, cut and without control characters") {
  const auto sent = to_posting(rejection{rejection::kind::not_attested, "a\x1b"});
  CHECK(sent.topic == "starling/rejection");
  CHECK(sent.content == std::vector<std::uint8_t>{1, 'a', 0x1b});
  CHECK(actors::rejection_in(sent) == rejection{rejection::kind::not_attested, "a?"});
  const auto cut = to_posting(rejection{rejection::kind::banned, std::string(999, 'x')});
  CHECK(actors::rejection_in(cut).value().detail.size() == rejection::detail_max);
}

TEST_CASE("a posting with a key, another topic, or content out of bounds is no rejection") {
  const auto changed = [](const auto& change) {
    auto sent = to_posting(rejection{});
    change(sent);
    return actors::rejection_in(sent).has_value();
  };
  CHECK(changed([](auto&) {}));
  CHECK_FALSE(changed([](auto& p) { p.key.value[0] = std::byte{1}; }));
  CHECK_FALSE(changed([](auto& p) { p.topic = "news"; }));
  CHECK_FALSE(changed([](auto& p) { p.content.clear(); }));
  CHECK_FALSE(changed([](auto& p) { p.content[0] = 4; }));
  CHECK_FALSE(changed([](auto& p) { p.content.resize(2 + rejection::detail_max); }));
}

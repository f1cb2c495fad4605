#include "actors/audit/manifest/manifest.hpp"

#include <doctest/doctest.h>

#include "tests/actors/audit/audit_keys.hpp"

using namespace starling::actors;

namespace {

manifest sample_manifest() {
  return {{{"a", {"00", 1}}, {"b/manifest.dsse.json", {"11", 2}}},
          {"b/"},
          {"c"},
          "ant",
          true,
          audit_keys::key(1)->public_key()};
}

}  // namespace

TEST_CASE("DSSE signs what the example of its specification has") {
  CHECK(dsse_signed_text("http://example.com/HelloWorld", "hello world") ==
        "DSSEv1 29 http://example.com/HelloWorld 11 hello world");
}

TEST_CASE("a manifest is read as it was signed") {
  const auto read = parse_manifest(sign_manifest(sample_manifest(), *audit_keys::key(1)));
  REQUIRE(read);
  CHECK(*read == sample_manifest());
}

TEST_CASE("no byte of a manifest can be changed, removed or added") {
  const auto text = sign_manifest(sample_manifest(), *audit_keys::key(1));
  for (std::size_t i = 0; i < text.size(); ++i) {
    auto changed = text;
    changed[i] = static_cast<char>(changed[i] ^ 1);
    CHECK(!parse_manifest(changed));
    CHECK(!parse_manifest(text.substr(0, i)));
  }
  CHECK(parse_manifest(text + ' ').error() == "its envelope has been changed");
}

TEST_CASE("different file names have different names in a manifest, all of them printable") {
  CHECK(manifest_name("run 1.json") == "run 1.json");
  CHECK(manifest_name("a\n\xff%0a") == "a%0a%ff%250a");
}

#include "deploy/fleet/provision/certificate_driver.hpp"

#include <doctest/doctest.h>

#include <string>

#include "actors/network/host/caf/tls_files_driver.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using namespace starling::deploy;

namespace {

std::chrono::sys_seconds now() {
  return std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
}

certificate_terms terms(std::vector<std::string> addresses = {}) {
  return {"ant", std::move(addresses), now() - std::chrono::hours(1), now() + std::chrono::days(9)};
}

certificate_authority authority() {
  certificate_authority made{"", fresh_tls_key()};
  const auto certificate = authority_certificate(made.key, terms());
  REQUIRE(certificate);
  made.certificate = *certificate;
  return made;
}

/// What a host would say of these files; empty: it takes them.
std::string fault(const std::string& certificate, const std::string& key, const std::string& by,
                  std::vector<std::string> names) {
  const support::scratch_folder here;
  const auto wrong = actors::find_tls_fault(
      {here.write("certificate", certificate), here.write("key", key), here.write("by", by)},
      {true, true, std::move(names)});
  return wrong ? wrong->why : "";
}

}  // namespace

TEST_CASE("a host takes a certificate for both sides, and it names its addresses and no other") {
  const auto by = authority();
  const auto key = fresh_tls_key();
  const auto made = host_certificate(key, terms({"10.0.0.1", "::1", "ant.example"}), by);
  REQUIRE(made);
  CHECK(fault(*made, key, by.certificate, {"10.0.0.1", "::1", "ant.example"}).empty());
  CHECK(fault(*made, key, by.certificate, {"10.0.0.2"}).find("does not name") != std::string::npos);
  CHECK(fault(*made, fresh_tls_key(), by.certificate, {}).find("is not the key of") !=
        std::string::npos);
  CHECK(fault(*made, key, authority().certificate, {}).find("is not signed by") !=
        std::string::npos);
}

TEST_CASE("a comma in a name begins no other name") {
  const auto by = authority();
  const auto key = fresh_tls_key();
  const auto made = host_certificate(key, terms({"a,DNS:evil.example"}), by);
  REQUIRE(made);
  CHECK_FALSE(fault(*made, key, by.certificate, {"evil.example"}).empty());
}

TEST_CASE("an authority with a new certificate for its old key vouches for what it has signed") {
  auto by = authority();
  const auto key = fresh_tls_key();
  const auto made = host_certificate(key, terms(), by);
  REQUIRE(made);
  const auto renewed = authority_certificate(by.key, terms());
  REQUIRE(renewed);
  CHECK(*renewed != by.certificate);
  CHECK(fault(*made, key, *renewed, {}).empty());
}

TEST_CASE("a certificate says when it ends; what is none is refused") {
  const auto made = authority();
  const auto until = expiry(made.certificate);
  REQUIRE(until);
  CHECK(*until == terms().until);
  CHECK_FALSE(expiry("no certificate"));
  CHECK_FALSE(authority_certificate("no key", terms()));
  CHECK_FALSE(host_certificate(fresh_tls_key(), terms(), {made.certificate, fresh_tls_key()}));
  auto nameless = terms();
  nameless.name = std::string(65, 'a');
  const auto refused = authority_certificate(made.key, nameless);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().find("1 … 64 characters") != std::string::npos);
}

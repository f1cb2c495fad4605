#include "deploy/fleet/provision/site_keys_driver.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <string>

#include "deploy/library/state/key_file_driver.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using namespace starling::deploy;
namespace fs = std::filesystem;

TEST_CASE("a site's keys are private, and a second call keeps them and the fingerprint") {
  const support::scratch_folder site;
  const auto first = create_site_keys("ant", site.path());
  REQUIRE(first);
  REQUIRE(first->created.size() == 2);
  for (const auto& file : first->created) {
    CHECK(fs::status(file).permissions() == (fs::perms::owner_read | fs::perms::owner_write));
  }
  CHECK(site.text("ant.csr") == first->request.pem);
  const auto keys = site.text("node.key") + site.text("tls.key.pem");
  const auto second = create_site_keys("ant", site.path());
  REQUIRE(second);
  CHECK(second->created.empty());
  CHECK(second->kept == first->created);
  CHECK(second->request.fingerprint == first->request.fingerprint);
  CHECK(site.text("node.key") + site.text("tls.key.pem") == keys);
}

TEST_CASE("a site keeps the peer id of a key that it has generated before") {
  const support::scratch_folder site;
  const auto seeds = fresh_seeds();
  REQUIRE(write_key_files(site.path() / "node.key", seeds, false).empty());
  const auto made = create_site_keys("ant", site.path());
  REQUIRE(made);
  CHECK(made->request.peer == messages::identity(seeds.signing, seeds.agreement).id());
}

TEST_CASE("an unusable name or key file stops a site before anything is written") {
  const support::scratch_folder site;
  const auto check_fails = [&site](const std::string& name, const std::string& reason) {
    const auto made = create_site_keys(name, site.path());
    REQUIRE_FALSE(made);
    CHECK_MESSAGE(made.error().find(reason) != std::string::npos, made.error());
    CHECK_FALSE(fs::exists(site.path() / "node.key"));
    CHECK_FALSE(fs::exists(site.path() / "ant.csr"));
  };
  for (const char* name : {"", "a/b", "a b", ".a", "a\n"}) check_fails(name, "is not a host name");
  const auto key = site.write("tls.key.pem", "notes");
  fs::permissions(key, fs::perms::owner_all | fs::perms::others_read);
  check_fails("ant", "chmod 600");
  fs::permissions(key, fs::perms::owner_all);
  check_fails("ant", "tls.key.pem: there is no private key");
  CHECK(site.text("tls.key.pem") == "notes");
  fs::remove(key);
  fs::create_symlink(site.path() / "elsewhere", key);
  check_fails("ant", "tls.key.pem: cannot be read");
  site.write("node.key.pub", "");
  check_fails("ant", "restore the key");
}

#include "deploy/fleet/provision/site_requests_driver.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "actors/network/host/caf/tls_files_driver.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/fleet/provision/site_keys_driver.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using namespace starling::deploy;
namespace fs = std::filesystem;

namespace {

using file_names = std::vector<std::string>;

/// An organiser and its sites, each in a directory of one scratch folder.
struct organiser {
  support::scratch_folder folder;
  provision_wishes options;
  std::string swarm = R"(swarm: {nodes: 4}
hosts:
  list:
    - {name: ant, address: "10.0.0.1:7600", nodes: 2}
    - {name: bee, address: "bee.example:7600", nodes: 2}
)";

  organiser() {
    options.output = folder.path() / "out";
    options.now = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
  }

  void edit(const std::string& old, const std::string& with) {
    swarm.replace(swarm.find(old), old.size(), with);
  }
  site_keys site(const std::string& name, const std::string& directory) {
    const auto made = create_site_keys(name, folder.path() / directory);
    REQUIRE(made);
    options.requests.push_back(made->request_file);
    return *made;
  }
  void copy(const std::string& from, const std::string& to) const {
    fs::create_directories((folder.path() / to).parent_path());
    fs::copy_file(folder.path() / from, folder.path() / to);
  }
  /// Passes the requests that were created since the last call.
  messages::result<std::vector<provisioned_host>, provision_fault> call() {
    fleet f;
    f.swarm_path = folder.path() / "swarm.yaml";
    f.swarm_text = swarm;
    auto read = read_swarm_text(swarm, "swarm.yaml", folder.path());
    REQUIRE(read);
    f.swarm = std::move(read->options);
    for (const auto& host : f.swarm.hosts.list) {
      f.hosts.push_back({.name = host.name, .at = "here", .directory = "."});
    }
    auto made = provision(std::move(f), options);
    options.requests.clear();
    return made;
  }
  std::vector<provisioned_host> provisioned() {
    auto made = call();
    REQUIRE_MESSAGE(made, (made ? std::string() : made.error().why));
    return *std::move(made);
  }
  [[nodiscard]] std::map<std::string, std::string> files() const {
    std::map<std::string, std::string> all;
    for (const auto& entry : fs::recursive_directory_iterator(folder.path())) {
      const auto name = entry.path().lexically_relative(folder.path()).string();
      all[name] = entry.is_regular_file() ? folder.text(name) : "";
    }
    return all;
  }
  void check_rejects(const std::string& reason) {
    const auto before = files();
    const auto made = call();
    CAPTURE(reason);
    REQUIRE_FALSE(made);
    CHECK_MESSAGE(made.error().why.find(reason) != std::string::npos, made.error().why);
    CHECK(files() == before);
  }
  /// Whether a host would start with the issued certificate and the key in `directory`.
  [[nodiscard]] bool fits(const std::string& host, const std::string& directory,
                          const std::string& address) const {
    const auto issued = options.output / host;
    return !actors::find_tls_fault(
        {issued / "certificate.pem", folder.path() / directory / "tls.key.pem",
         issued / "authority.pem"},
        {true, true, {address}});
  }
  [[nodiscard]] bool has_keys_of(const std::string& host) const {
    return fs::exists(options.output / host / "node.key") ||
           fs::exists(options.output / host / "tls.key.pem");
  }
};

}  // namespace

TEST_CASE("a host with a request gets a certificate and no keys, and the others get both") {
  organiser o;
  const auto ant = o.site("ant", "ant");
  const auto made = o.provisioned();
  CHECK(made[0].fingerprint == ant.request.fingerprint);
  CHECK_FALSE(made[0].lacks_key);
  CHECK(made[1].fingerprint.empty());
  CHECK_FALSE(o.has_keys_of("ant"));
  CHECK(o.fits("ant", "ant", "10.0.0.1"));
  CHECK(o.fits("bee", "out/bee", "bee.example"));
  const auto peer = messages::to_hex(ant.request.peer.bytes());
  CHECK(o.folder.text("out/bee/swarm.yaml").find(peer) != std::string::npos);
}

TEST_CASE("later calls remember the requests, and sign again only when they must") {
  organiser o;
  o.site("ant", "ant");
  o.site("bee", "bee");
  o.provisioned();
  for (const auto& host : o.provisioned()) CHECK(host.changed.empty());
  o.site("ant", "ant");  // the same keys, signed again
  CHECK(o.provisioned()[0].changed.empty());
  o.edit("10.0.0.1", "10.0.0.9");
  o.edit("bee.example", "hive.example");
  for (const auto& host : o.provisioned()) {
    CHECK(host.changed == file_names{"certificate.pem", "swarm.yaml"});
  }
  CHECK(o.fits("bee", "bee", "hive.example"));
  o.options.renew = true;
  CHECK(o.provisioned()[0].changed == file_names{"certificate.pem"});
  o.options.renew = false;
  o.options.replace_keys = true;
  CHECK(o.provisioned()[0].changed ==
        file_names{"certificate.pem", "authority.pem", "hosts.signed"});
  CHECK(o.fits("ant", "ant", "10.0.0.9"));
  o.options.replace_keys = false;
  o.options.now += std::chrono::days(366);
  CHECK(o.provisioned()[0].changed == file_names{"certificate.pem"});
  CHECK_FALSE(o.has_keys_of("ant"));
  CHECK_FALSE(o.has_keys_of("bee"));
}

TEST_CASE("a site's keys are replaced only after its stored request has been deleted") {
  organiser o;
  o.site("ant", "ant");
  o.provisioned();
  o.site("ant", "new");
  o.check_rejects("has other keys than the request that was accepted");
  fs::remove(o.options.output / "ant" / stored_request_name);
  o.site("ant", "new");
  CHECK(o.provisioned()[0].changed == file_names{"certificate.pem", "swarm.yaml", "hosts.signed"});
  CHECK(o.fits("ant", "new", "10.0.0.1"));
}

TEST_CASE("a request that does not fit the swarm is rejected, and nothing is written") {
  organiser o;
  const auto peer = messages::to_hex(o.site("ant", "ant").request.peer.bytes());
  SUBCASE("unknown host") {
    o.site("Bee", "bee");
    o.check_rejects("not in hosts.list; did you mean bee? (accepted: ant, bee)");
  }
  SUBCASE("guest slot") {
    o.edit("address: \"bee.example:7600\"", "peer: invited by ant");
    o.site("bee", "bee");
    o.check_rejects("is a guest slot");
  }
  SUBCASE("duplicate host") {
    o.site("ant", "other");
    o.check_rejects("is a second request for ant");
  }
  SUBCASE("one host key") {
    o.copy("ant/node.key", "bee/node.key");
    o.site("bee", "bee");
    o.check_rejects("bee has the same host key as ant");
  }
  SUBCASE("one TLS key") {
    o.copy("ant/tls.key.pem", "bee/tls.key.pem");
    o.site("bee", "bee");
    o.check_rejects("bee has the same TLS key as ant");
  }
  SUBCASE("the TLS key of a host without a request") {
    o.copy("ant/tls.key.pem", "out/bee/tls.key.pem");
    o.check_rejects("ant has the same TLS key as bee");
  }
  SUBCASE("the peer id of another host") {
    o.edit("name: bee", "name: bee, peer: " + peer);
    o.check_rejects("ant has the same host key as bee");
  }
  SUBCASE("another peer id in the swarm file") {
    o.edit("name: ant", "name: ant, peer: " + std::string(64, 'a'));
    o.check_rejects("but hosts.list gives ant the peer id aaaa");
  }
  SUBCASE("keys that were created here") {
    o.options.requests.clear();
    o.provisioned();
    o.site("ant", "ant");
    o.check_rejects("ant already has keys on this machine");
  }
  SUBCASE("a stored request of another host") {
    o.copy("ant/ant.csr", "out/bee/request.pem");
    o.check_rejects("is for the host 'ant', not for 'bee'");
  }
  SUBCASE("a fleet") {
    o.options.fleet = true;
    o.check_rejects("not a fleet file");
  }
  SUBCASE("the authority's key is elsewhere") {
    o.provisioned();
    fs::remove(o.options.output / "authority.key.pem");
    o.edit("10.0.0.1", "10.0.0.9");
    o.check_rejects("authority.key.pem is missing");
  }
}

TEST_CASE("a request may have the peer id that the swarm file already lists") {
  organiser o;
  const auto peer = messages::to_hex(o.site("ant", "ant").request.peer.bytes());
  o.edit("name: ant", "name: ant, peer: " + peer);
  CHECK(o.provisioned()[0].peer == peer);
}

#include "deploy/fleet/provision/provision_driver.hpp"

#include <doctest/doctest.h>

#include <string>

#include "deploy/config/swarm_file.hpp"
#include "deploy/fleet/provision/certificate_driver.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using namespace starling::deploy;
namespace fs = std::filesystem;

namespace {

constexpr auto far_hosts = R"(swarm: {nodes: 4}
hosts:
  list:
    - {name: ant, address: "10.0.0.1:7600", nodes: 2}
    - {name: bee, address: "10.0.0.2:7600", nodes: 2}
)";

struct workshop {
  support::scratch_folder folder;
  provision_wishes wishes;

  workshop() {
    wishes.output = folder.path() / "out";
    wishes.now = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
  }

  [[nodiscard]] messages::result<std::vector<provisioned_host>, provision_fault> make(
      const std::string& text) const {
    fleet f;
    f.swarm_path = folder.path() / "swarm.yaml";
    f.swarm_text = text;
    auto read = read_swarm_text(text, "swarm.yaml", folder.path());
    REQUIRE(read);
    f.swarm = std::move(read->options);
    for (const auto& host : f.swarm.hosts.list)
      f.hosts.push_back({.name = host.name, .at = "here", .directory = "."});
    return provision(std::move(f), wishes);
  }
  [[nodiscard]] std::vector<provisioned_host> must(const std::string& text) const {
    auto made = make(text);
    REQUIRE_MESSAGE(made, (made ? std::string() : made.error().why));
    return *std::move(made);
  }
  [[nodiscard]] std::string problem(const std::string& text) const {
    const auto made = make(text);
    return made ? "" : made.error().why;
  }
  [[nodiscard]] std::string text(const std::string& name) const {
    return folder.text("out/" + name);
  }
  [[nodiscard]] actors::host_lists lists() const {
    const auto read = actors::read_host_lists_of_any_swarm(text("hosts.signed"));
    REQUIRE(read);
    return *read;
  }
  /// Leaves what a release before 0.5 would have written.
  void remove_signed_lists() const {
    for (const auto* file : {"organiser.key", "organiser.key.pub", "hosts.signed",
                             "ant/hosts.signed", "bee/hosts.signed"}) {
      REQUIRE(fs::remove(wishes.output / file));
    }
  }
};

using names = std::vector<std::string>;

std::string replaced(std::string text, const std::string& old, const std::string& now) {
  return text.replace(text.find(old), old.size(), now);
}

std::string with_cat(const std::string& text) {
  return replaced(text, "nodes: 4", "nodes: 5") +
         "    - {name: cat, address: \"10.0.0.3:7600\", nodes: 1}\n";
}

}  // namespace

TEST_CASE(
    "a host's secrets are its owner's alone, and the authority's key is in no host's folder") {
  const workshop shop;
  const auto made = shop.must(far_hosts);
  REQUIRE(made.size() == 2);
  CHECK(made[0].first);
  for (const auto* file :
       {"ant/node.key", "ant/tls.key.pem", "authority.key.pem", "organiser.key"}) {
    CHECK(fs::status(shop.wishes.output / file).permissions() ==
          (fs::perms::owner_read | fs::perms::owner_write));
  }
  for (const auto& entry : fs::directory_iterator(shop.wishes.output / "ant")) {
    CHECK(shop.text("ant/" + entry.path().filename().string()) != shop.text("authority.key.pem"));
    CHECK(shop.text("ant/" + entry.path().filename().string()) != shop.text("organiser.key"));
  }
  CHECK(shop.text("ant/node.key") != shop.text("bee/node.key"));
}

TEST_CASE("a second call changes nothing, and one more host no key of the others") {
  const workshop shop;
  static_cast<void>(shop.must(far_hosts));
  const auto key = shop.text("ant/node.key");
  const auto certificate = shop.text("ant/certificate.pem");
  for (const auto& host : shop.must(far_hosts)) CHECK(host.changed.empty());
  std::string more = far_hosts;
  more.replace(more.find("nodes: 4"), 8, "nodes: 5");
  const auto made = shop.must(more + "    - {name: cat, address: \"10.0.0.3:7600\", nodes: 1}\n");
  CHECK(made[0].changed == names{"swarm.yaml", "hosts.signed"});
  CHECK(made[2].first);
  CHECK(shop.text("ant/node.key") == key);
  CHECK(shop.text("ant/certificate.pem") == certificate);
}

TEST_CASE("renewing makes certificates anew and keeps all keys; another address needs one, too") {
  workshop shop;
  static_cast<void>(shop.must(far_hosts));
  const auto swarm = shop.text("swarm.yaml");
  std::string moved = far_hosts;
  moved.replace(moved.find("10.0.0.1"), 8, "10.0.0.9");
  auto made = shop.must(moved);
  CHECK(made[0].changed == names{"certificate.pem", "swarm.yaml"});
  CHECK(made[1].changed == names{"swarm.yaml"});
  static_cast<void>(shop.must(far_hosts));
  shop.wishes.renew = true;
  made = shop.must(far_hosts);
  CHECK(made[0].changed == names{"certificate.pem"});
  CHECK(shop.text("swarm.yaml") == swarm);  // the same peer ids
  // An authority that would end before what it signs is renewed with its key.
  const auto authority_key = shop.text("authority.key.pem");
  shop.wishes.now += std::chrono::days(3651);
  made = shop.must(far_hosts);
  CHECK(made[0].changed == names{"certificate.pem", "authority.pem"});
  CHECK(shop.text("authority.key.pem") == authority_key);
}

TEST_CASE("keys are replaced only where that is asked for") {
  workshop shop;
  static_cast<void>(shop.must(far_hosts));
  const auto key = shop.text("ant/node.key");
  const auto authority = shop.text("authority.key.pem");
  shop.wishes.replace_keys = true;
  static_cast<void>(shop.must(far_hosts));
  CHECK(shop.text("ant/node.key") != key);
  CHECK(shop.text("authority.key.pem") != authority);
}

TEST_CASE("without the authority's key all goes on until something has to be signed") {
  workshop shop;
  static_cast<void>(shop.must(far_hosts));
  fs::remove(shop.wishes.output / "authority.key.pem");
  CHECK(shop.problem(far_hosts).empty());
  shop.wishes.renew = true;
  CHECK(shop.problem(far_hosts).find("authority.key.pem is missing") != std::string::npos);
}

TEST_CASE("on one machine there are certificates where they are asked for") {
  workshop shop;
  const std::string near =
      "swarm: {nodes: 1}\nhosts: {list: [{name: ant, address: 'localhost:7600', nodes: 1}]}";
  CHECK_FALSE(shop.must(near)[0].until);
  shop.wishes.tls = true;
  CHECK(shop.must(near)[0].until);
  shop.wishes.tls = false;
  CHECK(shop.must(near)[0].changed.empty());  // and they stay
}

TEST_CASE("a host whose key is elsewhere keeps its peer id") {
  const workshop shop;
  const std::string id(64, 'a');
  std::string text = far_hosts;
  text.replace(text.find("name: ant"), 9, "name: ant, peer: " + id);
  const auto made = shop.must(text);
  CHECK(made[0].lacks_key);
  CHECK_FALSE(fs::exists(shop.wishes.output / "ant/node.key"));
  CHECK(shop.text("bee/swarm.yaml").find(id) != std::string::npos);
}

TEST_CASE("what no host could start with is refused, and nothing is written") {
  const workshop shop;
  const auto one = [](const std::string& host) {
    return "swarm: {nodes: 2}\nhosts: {list: [" + host + "]}";
  };
  for (const auto& [text, says] :
       {std::pair{one("{name: a, address: '10.0.0.1:7600', nodes: 1}"), "1 nodes, the swarm 2"},
        {one("{name: a, address: '10.0.0.1', nodes: 2}"), "hosts.list: a: "},
        {one("{name: ../a, address: '10.0.0.1:76', nodes: 2}"), "a folder is to be called like it"},
        {one("{name: authority.pem, address: '10.0.0.1:76', nodes: 2}"), "another file there"},
        {one("{name: a, address: '10.0.0.1:76', nodes: 1}, {name: a, address: '10.0.0.1:77', "
             "nodes: 1}"),
         "its name comes twice"}}) {
    const std::string input = text;  // clang 14 cannot capture a structured binding
    CAPTURE(input);
    CHECK(shop.problem(text).find(says) != std::string::npos);
  }
  CHECK_FALSE(fs::exists(shop.wishes.output));
}

TEST_CASE("provision signs a new list of hosts only when the members change") {
  workshop shop;
  std::vector<std::uint64_t> announced;
  shop.wishes.on_new_list = [&](const auto& list) { announced.push_back(list.number); };
  static_cast<void>(shop.must(far_hosts));
  const auto first = shop.lists();
  shop.wishes.renew = true;
  static_cast<void>(shop.must(replaced(far_hosts, "10.0.0.1", "10.0.0.9")));
  CHECK(shop.lists() == first);

  static_cast<void>(shop.must(with_cat(far_hosts)));
  static_cast<void>(shop.must(far_hosts));
  fs::remove(shop.wishes.output / "bee/node.key");
  CHECK(shop.problem(far_hosts).find("to give this host a new key") != std::string::npos);
  CHECK(shop.lists().all.size() == 3);
  fs::remove(shop.wishes.output / "bee/node.key.pub");
  static_cast<void>(shop.must(far_hosts));
  static_cast<void>(
      shop.must(replaced(replaced(far_hosts, "nodes: 2", "nodes: 3"), "nodes: 4", "nodes: 5")));
  const auto lists = shop.lists();
  REQUIRE(announced == std::vector<std::uint64_t>{1, 2, 3, 4, 5});
  CHECK(actors::extends(lists, first));
  CHECK(lists.all[2].hosts == lists.all[0].hosts);
  CHECK(lists.all[3].hosts[1].peer != lists.all[2].hosts[1].peer);
  CHECK(shop.text("ant/hosts.signed") == shop.text("hosts.signed"));
  CHECK(fs::exists(shop.wishes.output / "cat/node.key"));
}

TEST_CASE("a renamed swarm keeps its lists of hosts") {
  const workshop shop;
  static_cast<void>(shop.must(with_cat(far_hosts)));
  static_cast<void>(shop.must(far_hosts));
  const auto before = shop.lists();
  static_cast<void>(shop.must(replaced(far_hosts, "{nodes: 4", "{name: other, nodes: 4")));
  const auto after = actors::read_host_lists(shop.text("hosts.signed"), "other");
  REQUIRE(after);
  CHECK(*after == before);
}

TEST_CASE("only a removal or a new key can be forced") {
  workshop shop;
  const auto is_rejected = [&shop](const std::string& text) {
    shop.wishes.danger_force_removal = true;
    const bool rejected = shop.problem(text).starts_with("--danger-force-removal");
    shop.wishes.danger_force_removal = false;
    return rejected;
  };
  CHECK(is_rejected(far_hosts));
  static_cast<void>(shop.must(far_hosts));
  CHECK(is_rejected(far_hosts));
  CHECK(is_rejected(with_cat(far_hosts)));
  CHECK_FALSE(fs::exists(shop.wishes.output / "cat"));
  static_cast<void>(shop.must(with_cat(far_hosts)));
  CHECK_FALSE(shop.lists().latest().forced);
  CHECK_FALSE(is_rejected(far_hosts));
  fs::remove(shop.wishes.output / "bee/node.key");
  fs::remove(shop.wishes.output / "bee/node.key.pub");
  CHECK_FALSE(is_rejected(far_hosts));
  static_cast<void>(shop.must(far_hosts));
  const auto lists = shop.lists();
  REQUIRE(lists.all.size() == 4);
  CHECK(lists.all[2].forced);
  CHECK(lists.all[3].forced);
}

TEST_CASE("the lists of hosts never begin again unless that is asked for") {
  workshop shop;
  static_cast<void>(shop.must(with_cat(far_hosts)));
  static_cast<void>(shop.must(far_hosts));
  const auto before = shop.lists();
  std::string says;
  SUBCASE("the key is lost") {
    fs::remove(shop.wishes.output / "organiser.key");
    says = "organiser.key is missing";
  }
  SUBCASE("the key is another") {
    shop.folder.write("out/organiser.key", shop.text("ant/node.key"));
    says = "is not the key that signed";
  }
  SUBCASE("the lists are lost") {
    fs::remove(shop.wishes.output / "hosts.signed");
    says = "hosts.signed is missing";
  }
  SUBCASE("the lists are cut") {
    shop.folder.write("out/hosts.signed", shop.text("hosts.signed").substr(0, 200));
    says = "incomplete or damaged";
  }
  CHECK(shop.problem(far_hosts).find(says) != std::string::npos);
  shop.wishes.replace_keys = true;
  static_cast<void>(shop.must(far_hosts));
  CHECK(shop.lists().all.size() == 1);
  CHECK(shop.lists().organiser != before.organiser);
}

TEST_CASE("the hosts of an output folder without signed lists become list 1") {
  const workshop shop;
  static_cast<void>(shop.must(far_hosts));
  const auto first = shop.lists().latest();
  shop.remove_signed_lists();
  for (const auto& host : shop.must(far_hosts)) CHECK(host.changed == names{"hosts.signed"});
  CHECK(shop.lists().all == std::vector{first});
  shop.remove_signed_lists();
  static_cast<void>(shop.must(with_cat(far_hosts)));
  REQUIRE(shop.lists().all.size() == 2);
  CHECK(shop.lists().all[0] == first);
}

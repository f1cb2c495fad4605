#include "actors/network/membership/host_lists.hpp"

#include <fstream>
#include <functional>
#include <iterator>
#include <set>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "tests/support/places.hpp"

using namespace starling;
using actors::host_list;
using actors::host_lists;
using actors::listed_host;

namespace {

messages::signing_pair organiser_of(unsigned char seed_byte) {
  messages::signing_seed seed;
  seed.mutate()[0] = std::byte{seed_byte};
  return messages::signing_pair(seed);
}

listed_host host_called(char letter) {
  return {{letter}, std::string(64, letter), 1, 0, ""};
}

std::vector<host_list> three_lists() {
  const auto a = host_called('a');
  const listed_host relay{"b", std::string(64, 'b'), 0, 3, ""};
  const listed_host leaf{"c", std::string(64, 'c'), 300, 0, "b"};
  const listed_host seat{"guest", "invited by a", 1, 0, ""};
  return {{1, {a, relay, leaf}, false}, {2, {a, relay, leaf, seat}, false}, {3, {a, seat}, true}};
}

std::string signed_text(const std::vector<host_list>& all) {
  return actors::sign_host_lists(all, "clinics", organiser_of(1));
}

void check_rejected(const std::string& content, const std::string& reason) {
  const auto read = actors::read_host_lists(content, "clinics");
  REQUIRE_FALSE(read);
  CHECK_MESSAGE(read.error().find(reason) != std::string::npos, read.error());
}

}  // namespace

TEST_CASE("the stored host lists of format version 1 are read, and written to the same bytes") {
  std::ifstream file(support::source_folder() /
                     "tests/actors/network/membership/samples/hosts1.signed");
  const std::string sample(std::istreambuf_iterator<char>(file), {});
  const auto read = actors::read_host_lists(sample, "clinics");
  REQUIRE(read);
  CHECK(read->all == three_lists());
  CHECK(read->organiser == messages::to_hex(organiser_of(1).public_key().bytes()));
  CHECK(read->latest().hosts.back().is_seat());
  CHECK(actors::hash_of(read->latest()) ==
        "6d3b8505405cad8b63205415841ec5ca5f745ee0dc46fc82bbab784ff5bb4e49");
  CHECK(signed_text(three_lists()) == sample);
}

TEST_CASE("host lists survive a byte order mark and Windows line ends") {
  std::string text = "\xef\xbb\xbf";
  for (const char c : signed_text(three_lists())) text += c == '\n' ? " \r\n" : std::string{c};
  CHECK(actors::read_host_lists(text, "clinics"));
}

TEST_CASE("host lists that are cut or changed anywhere are rejected") {
  const auto text = signed_text(three_lists());
  for (std::size_t at = 0; at + 1 < text.size(); ++at) {
    CHECK_FALSE(actors::read_host_lists(text.substr(0, at), "clinics"));
    auto changed = text;
    changed[at] = text[at] == 'A' ? 'B' : 'A';
    CHECK_FALSE(actors::read_host_lists(changed, "clinics"));
  }
}

TEST_CASE("a file that is no signed host list of this swarm is rejected with the reason") {
  check_rejected("", "it is empty");
  check_rejected("swarm: {}", "not a list of hosts");
  check_rejected("\xff\xfes", "UTF-16");
  check_rejected("starling-hosts 2\nAAAA", "format version 2");
  check_rejected("starling-hosts 1\nAAAA", "incomplete or damaged");
  check_rejected(std::string(actors::host_lists_bytes_max + 1, ' '), "larger than 16 MiB");
  auto altered = signed_text(three_lists());
  altered[20] = altered[20] == 'A' ? 'B' : 'A';
  check_rejected(altered, "signature does not match");
  const auto other = actors::sign_host_lists(three_lists(), "labs", organiser_of(1));
  check_rejected(other, "signed for the swarm 'labs', not for 'clinics'");
  CHECK(actors::read_host_lists_of_any_swarm(other));
}

TEST_CASE("a signature does not make invalid host lists acceptable") {
  const auto check = [](const std::string& reason, const auto& change) {
    auto all = three_lists();
    change(all);
    check_rejected(signed_text(all), reason);
  };
  check("it has no list", [](auto& all) { all.clear(); });
  check("list 2 has the number 3", [](auto& all) { all.erase(all.begin() + 1); });
  check("more than 4096 lists", [](auto& all) { all.resize(actors::host_lists_max + 1); });
  check("list 3: it must have 1 to 1000 hosts", [](auto& all) { all[2].hosts.clear(); });
  check("1 to 1000 hosts", [](auto& all) { all[2].hosts.resize(actors::listed_hosts_max + 1); });
  check("first list cannot be forced", [](auto& all) { all[0].forced = true; });
  check("1 to 64 bytes", [](auto& all) { all[0].hosts[0].name.assign(65, 'a'); });
  check("host 'a': its name comes twice", [](auto& all) { all[0].hosts[1].name = "a"; });
  check("its peer id comes twice", [](auto& all) { all[0].hosts[1].peer.assign(64, 'a'); });
  check("lowercase hexadecimal", [](auto& all) { all[0].hosts[0].peer.assign(64, 'A'); });
  check("its role is unknown", [](auto& all) { all[0].hosts[0].role = 5; });
}

TEST_CASE("a listed host has no address, and its peer id has one spelling") {
  const host_options here{"a", "10.0.0.1:7600", 1, std::string(64, 'a')};
  const host_options moved{"a", "10.0.0.2:7600", 1, std::string(64, 'A')};
  CHECK(actors::listed_hosts({here}) == std::vector{host_called('a')});
  CHECK(actors::listed_hosts({moved}) == std::vector{host_called('a')});
}

TEST_CASE("the hash of a host list depends on every field") {
  const std::vector<std::function<void(host_list&)>> changes{
      [](auto&) {},
      [](auto& list) { ++list.number; },
      [](auto& list) { list.forced = true; },
      [](auto& list) { std::swap(list.hosts[0], list.hosts[1]); },
      [](auto& list) { list.hosts[0].name = "z"; },
      [](auto& list) { list.hosts[0].peer[0] = '0'; },
      [](auto& list) { ++list.hosts[0].nodes; },
      [](auto& list) { ++list.hosts[0].role; },
      [](auto& list) { list.hosts[0].gateway = "b"; }};
  std::set<std::string> hashes;
  for (const auto& change : changes) {
    auto list = three_lists()[0];
    change(list);
    hashes.insert(actors::hash_of(list));
  }
  CHECK(hashes.size() == changes.size());
}

TEST_CASE("host lists extend only their own beginning, by the same organiser") {
  const host_lists newer{"01", three_lists()};
  auto older = newer;
  older.all.pop_back();
  CHECK(actors::extends(newer, newer));
  CHECK(actors::extends(newer, older));
  CHECK_FALSE(actors::extends(older, newer));
  CHECK_FALSE(actors::extends({"02", newer.all}, older));
  older.all[0].hosts.pop_back();
  CHECK_FALSE(actors::extends(newer, older));
}

TEST_CASE("a new key removes a host, and an addition or a lost seat does not") {
  const auto all = three_lists();
  CHECK_FALSE(actors::removes_host(all[1].hosts, all[0].hosts));
  CHECK_FALSE(actors::removes_host(all[0].hosts, all[1].hosts));
  CHECK(actors::removes_host(all[2].hosts, all[1].hosts));
  auto renewed = all[0].hosts;
  renewed[0].peer[0] = '0';
  CHECK(actors::removes_host(renewed, all[0].hosts));
}

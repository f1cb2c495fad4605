#include "deploy/fleet/provision/hosts_text.hpp"

#include <doctest/doctest.h>

#include <string>

#include "deploy/config/swarm_file.hpp"

using namespace starling;
using namespace starling::deploy;

namespace {

std::string filled(const std::string& text, const std::vector<std::string>& peers) {
  const auto made = with_peers(text, "swarm.yaml", peers);
  return made ? *made : to_string(made.error());
}

std::string grown(const std::string& text) {
  const auto made = with_host(text, "swarm.yaml", {"dog", "10.0.0.4:7600", 3}, 9);
  return made ? *made : to_string(made.error());
}

std::string shrunk(const std::string& text, std::size_t index) {
  const auto made = without_host(text, "swarm.yaml", index, 2);
  return made ? *made : to_string(made.error());
}

}  // namespace

TEST_CASE("peer ids are put in however the hosts are written, and all else stays") {
  CHECK(filled(R"(# a comment
hosts:
  list:
    - {name: ant, nodes: 2}  # {its own}
    - {name: bee, peer: PEER_OF_BEE, nodes: 2}
    - {name: "it's", peer: "old \" id", nodes: 1}
    - {name: 'd', peer: , nodes: 1}
    - name: cat
      # not yet
      nodes: 1
    - {name: eel,
       nodes: 1  # the last } of them
      }
data: {kind: digits}
)",
               {"a1", "b2", "c3", "d4", "e5", "f6"}) == R"(# a comment
hosts:
  list:
    - {name: ant, nodes: 2, peer: a1}  # {its own}
    - {name: bee, peer: b2, nodes: 2}
    - {name: "it's", peer: c3, nodes: 1}
    - {name: 'd', peer: d4 , nodes: 1}
    - name: cat
      # not yet
      nodes: 1
      peer: e5
    - {name: eel,
       nodes: 1, peer: f6  # the last } of them
      }
data: {kind: digits}
)");
  CHECK(filled("\xEF\xBB\xBF{hosts: {list: [{name: ä, peer: x}, {name: b}]}}", {"1a", "2b"}) ==
        "{hosts: {list: [{name: ä, peer: 1a}, {name: b, peer: 2b}]}}");
}

TEST_CASE("a text that has the peer ids already is not touched") {
  const std::string text = "hosts: {list: [{name: a, peer: 'a1'}]}";
  CHECK(filled(text, {"a1"}) == text);
}

TEST_CASE("one more host stands below the last one, in the way the others are listed") {
  CHECK(grown(R"(swarm: {nodes: 6, seed: 1}
hosts:
  list:
    - {name: ant, nodes: 2}  # the first
  policy: latency
)") == R"(swarm: {nodes: 9, seed: 1}
hosts:
  list:
    - {name: ant, nodes: 2}  # the first
    - {name: dog, address: "10.0.0.4:7600", nodes: 3}
  policy: latency
)");
  CHECK(grown("hosts:\n  list:\n  - name: ant\n    nodes: 6") ==
        "hosts:\n  list:\n  - name: ant\n    nodes: 6\n"
        "  - {name: dog, address: \"10.0.0.4:7600\", nodes: 3}\nswarm: {nodes: 9}");
  CHECK(grown("{swarm: {seed: 1}, hosts: {list: [{name: a}]}}") ==
        "{swarm: {seed: 1, nodes: 9}, hosts: {list: [{name: a}, {name: dog, address: "
        "\"10.0.0.4:7600\", nodes: 3}]}}");
}

TEST_CASE("what has no hosts, or is no document, is refused with its place") {
  CHECK(filled("swarm: {nodes: 3}", {"a"}).find("there are no hosts") != std::string::npos);
  CHECK(filled("hosts: {list: [{name: a}]}", {"a", "b"}).starts_with("swarm.yaml: hosts.list"));
  CHECK(filled("hosts: {list: [", {"a"}).starts_with("swarm.yaml:1:"));
  CHECK(grown("hosts: {list: []}").find("there are no hosts") != std::string::npos);
}

TEST_CASE("a host is taken out however the hosts are written, and all else stays") {
  const std::string head = "swarm: {nodes: 2}\nhosts:\n  list:\n";
  const std::vector<std::string> lines{
      "    - {name: ant, nodes: 1}  # its own\n", "    - name: bee\n      # slow\n      peer:\n",
      "    -\n      name: cat\n      columns:\n        - a-b\n", "    - {name: dog,\n       }\n"};
  const std::string tail = "# the data\ndata: {kind: digits}\n";
  for (std::size_t index = 0; index < lines.size(); ++index) {
    auto all = head;
    auto rest = head;
    for (std::size_t i = 0; i < lines.size(); ++i) {
      all += lines[i];
      rest += i == index ? "" : lines[i];
    }
    CHECK(shrunk(all + tail, index) == rest + tail);
    CHECK(shrunk(all, index) == rest);
  }
  const std::string flow = "swarm: {nodes: 3}\nhosts: {list: [{name: a}, {name: b}]}";
  CHECK(shrunk(flow, 0) == "swarm: {nodes: 2}\nhosts: {list: [{name: b}]}");
  CHECK(shrunk(flow, 1) == "swarm: {nodes: 2}\nhosts: {list: [{name: a}]}");
  CHECK(shrunk(shrunk(flow, 1), 0).find("there are no hosts") != std::string::npos);
}

#include "deploy/fleet/fleet_file.hpp"

#include <doctest/doctest.h>

#include <cstdlib>

#include "deploy/fleet/guard.hpp"
#include "tests/deploy/fleet/sample_fleet.hpp"

using namespace starling::deploy;
using namespace starling::deploy::testing;

TEST_CASE("a fleet's hosts get a swarm file that states what overrides it") {
  const sample_fleet sample;
  sample.write("fleet.yaml", sample_hosts);
  const std::vector<override_value> variables{
      {"rounds.max", "17", "STARLING_ROUNDS_MAX", override_value::rank::environment}};
  const auto f = read_fleet_file(sample.file(), variables);
  REQUIRE(f);
  CHECK(f->swarm.rounds.max == 17);
  CHECK(f->swarm_text.ends_with("rounds:\n  max: 17\n"));
}

TEST_CASE("a fleet is its swarm and where each host runs") {
  const sample_fleet sample;
  const auto f = sample.read();
  CHECK(f.swarm.nodes == 4);
  CHECK(f.swarm_path == sample.folder.path() / "swarm.yaml");
  CHECK(f.swarm_text.starts_with("swarm: {nodes: 4}"));
  REQUIRE(f.hosts.size() == 2);
  CHECK(f.hosts[0].here());
  CHECK(f.hosts[0].directory == (sample.folder.path() / "work").string());
  CHECK(f.hosts[0].key == sample.folder.path() / "ant.key");
  CHECK_FALSE(f.hosts[1].here());
  CHECK(f.hosts[1].at == "learn@10.0.0.2");
  CHECK(f.hosts[1].port == 2222);
  CHECK(f.hosts[1].identity == sample.folder.path() / "id of bee");
  CHECK(f.hosts[1].directory == "bee dir");
  CHECK(f.hosts[1].starling == "starling");
}

TEST_CASE("times and restarts have defaults and can be set") {
  const sample_fleet sample;
  CHECK(sample.read().restarts_max == 0);
  CHECK(sample.read().silence_max == std::chrono::seconds(30));
  const auto f = sample.read("restarts_max: 3\nrestart_after: 500ms\nsilence_max: 4s\n" +
                             std::string(sample_hosts));
  CHECK(f.restarts_max == 3);
  CHECK(f.restart_after == std::chrono::milliseconds(500));
  CHECK(f.silence_max == std::chrono::seconds(4));
}

TEST_CASE("~/ is the home folder: here that of who runs this, over SSH the one there") {
  const sample_fleet sample;
  std::string text(sample_hosts);
  const auto put = [&](const std::string& old, const std::string& by) {
    REQUIRE(text.find(old) != std::string::npos);
    text.replace(text.find(old), old.size(), by);
  };
  put("directory: work, key: ant.key", "directory: ~/work, key: ~/ant.key");
  put("\"id of bee\"", "~/.ssh/id_ed25519");
  put("directory: bee dir", "directory: ~/bee dir, starling: ~/bin/starling");
  const std::string home = std::getenv("HOME");
  const auto f = sample.read(text);
  CHECK(f.hosts[0].directory == home + "/work");
  CHECK(f.hosts[0].key == home + "/ant.key");
  CHECK(f.hosts[1].identity == home + "/.ssh/id_ed25519");
  CHECK(f.hosts[1].directory == "bee dir");
  const auto words = node_command(f, f.hosts[1], "");
  REQUIRE(words.size() > 6);
  CHECK(words[0] == "sh");
  CHECK(words[2] == "program=$HOME/$1; shift; exec \"$program\" \"$@\"");
  CHECK(words[4] == "bin/starling");
  CHECK(words[5] == "node");
  put("~/bee dir", "~ann/bee");
  const auto others = read_fleet_text(text, sample.file());
  REQUIRE_FALSE(others);
  CHECK(to_string(others.error()).find("hosts[1]: the home folder of another user") !=
        std::string::npos);
}

TEST_CASE("what is wrong with a fleet file is said with its place and what would be right") {
  const sample_fleet sample;
  struct wrong {
    std::string old, by, says;
  };
  for (const wrong& w : std::vector<wrong>{
           {"swarm: swarm.yaml\n", "", "swarm: missing"},
           {"swarm.yaml", "nowhere.yaml", "nowhere.yaml"},
           {"swarm: swarm.yaml", "swarm: swarm.yaml\nrestarts: 3",
            "fleet.yaml:2:1: restarts: unknown key; did you mean restarts_max? (accepted: "},
           {"swarm: swarm.yaml", "swarm: swarm.yaml\nsilence_max: 1s", "silence_max"},
           {"name: ant", "name: cat", "no host 'cat' in hosts.list of "},
           {"name: bee", "name: ant", "'ant' is given twice"},
           {"  - {name: ant, at: here, directory: work, key: ant.key}\n", "",
            "hosts: 'ant' of hosts.list is missing"},
           {"directory: work, ", "", "directory is missing"},
           {"at: here", "at: here, identity: x", "no host uses SSH"},
           {"identity: \"id of bee\", ", "", "identity is missing"},
           {"known_hosts: known,", "", "known_hosts is missing"},
           {"known_hosts: known", "known_hosts: \"k%d\"", "as marks"},
           {"learn@10.0.0.2", "\"-oProxyCommand=x\"", "neither `here` nor USER@ADDRESS"},
           {"learn@10.0.0.2", "\"a;b\"", "neither `here` nor USER@ADDRESS"},
           {"port: 2222", "port: 65536", "65536 is out of range"},
           {"tls_key: b.key.pem, ", "", "go together"},
           {"127.0.0.1:9464", "127.0.0.1:0", "cannot be scraped"},
           {"bee dir", "\"bee\\nstart\"", "control character"},
       }) {
    INFO(w.by);
    const auto text = replaced(std::string(sample_hosts), w.old, w.by);
    const auto read = read_fleet_text(text, sample.file());
    REQUIRE_FALSE(read);
    INFO(to_string(read.error()));
    CHECK(to_string(read.error()).find(w.says) != std::string::npos);
  }
}

TEST_CASE("a fleet file that is not there is named") {
  const auto read = read_fleet_file("/nowhere/fleet.yaml");
  REQUIRE_FALSE(read);
  CHECK(to_string(read.error()).starts_with("/nowhere/fleet.yaml"));
}

TEST_CASE("a fleet that is written down is read as the same") {
  const sample_fleet sample;
  auto f = sample.read();
  f.hosts[0].key.clear();
  const auto text = to_yaml(f, sample.folder.path());
  CHECK(text.find("key: bee.key") != std::string::npos);  // from there, not from the root
  const auto again = sample.read(text);
  CHECK(to_yaml(again, sample.folder.path()) == text);
  CHECK(again.hosts[1].port == 2222);
  CHECK(again.hosts[1].identity == f.hosts[1].identity);
  CHECK(again.hosts[1].directory == "bee dir");
  CHECK(again.silence_max == f.silence_max);
}

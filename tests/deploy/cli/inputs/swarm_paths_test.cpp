#include "deploy/cli/inputs/swarm_paths.hpp"

#include <doctest/doctest.h>

#include <algorithm>

#include "deploy/config/key.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling::deploy;
using names = std::vector<std::string>;

namespace {

/// Reads `in/swarm.yaml` from a working directory of its own.
struct swarm_folder : support::scratch_folder {
  swarm_folder() {
    std::filesystem::current_path(path());
    std::filesystem::create_directories("in/tables");
  }
  ~swarm_folder() { std::filesystem::current_path(before); }

  [[nodiscard]] names paths(const std::string& text, const names& sets = {}) const {
    write("in/swarm.yaml", text);
    std::vector<override_value> overrides;
    for (const auto& one : sets) overrides.push_back(parse_set(one).value());
    const auto found = swarm_paths("in/swarm.yaml", overrides);
    REQUIRE_MESSAGE(found, (found ? "" : to_string(found.error())));
    names all;
    for (const auto& one : *found) all.push_back(one.named_by + ' ' + one.path.string());
    return all;
  }

  std::filesystem::path before = std::filesystem::current_path();
};

}  // namespace

TEST_CASE("every key of the library that holds a path says how a run uses it") {
  const auto all = path_keys();
  CHECK(all.size() >= 17);
  for (const auto& name : all) CHECK_MESSAGE(use_of_path_key(name).has_value(), name);
  for (const key& one : library_keys()) {  // a path in any other shape would not be found
    if (one.type.find("path") != std::string::npos) CHECK_MESSAGE(one.is_place(), one.path);
  }
  CHECK(use_of_path_key("checkpoint.passphrase") == path_use::secret);
}

TEST_CASE("every key that holds a path is found, under each kind that has it") {
  const swarm_folder folder;
  for (const key& one : library_keys()) {
    if (one.type != "path") continue;
    for (const auto& kind : find_key(one.path)->defaults) {
      names sets;
      if (!kind.kind.empty()) sets.push_back(find_key(one.path)->chooser + '=' + kind.kind);
      for (const key& other : keys()) {
        const bool beside = std::ranges::count(other.defaults, kind.kind, &key::kind_default::kind);
        if (other.required && other.section == one.section && beside) {
          sets.push_back(other.path + "=other");
        }
      }
      sets.push_back(one.path + "=wanted");
      CHECK_MESSAGE(std::ranges::count(folder.paths("{}", sets), one.path + " wanted") == 1,
                    one.path);
    }
  }
}

TEST_CASE("paths are relative to the swarm file, overrides to the working directory") {
  const swarm_folder folder;
  const char* text = "data: {kind: npy, inputs: ../x.npy, labels: /srv/y.npy}\n";
  CHECK(folder.paths(text) == names{"data.inputs x.npy", "data.labels /srv/y.npy"});
  CHECK(folder.paths(text, {"data.inputs=a.npy", "data.inputs=../b.npy"}).at(0) ==
        "data.inputs ../b.npy");
  CHECK(folder.paths(text, {"data.kind=digits"}).empty());
  CHECK(folder.paths("{data.kind: text, data.path: book.txt}") == names{"data.path in/book.txt"});
}

TEST_CASE("tables of nodes and hosts are those that the run reads") {
  const swarm_folder folder;
  folder.write("in/tables/a.csv", "");
  CHECK(folder.paths("data: {kind: csv, path: tables}") == names{"data.path in/tables/a.csv"});
  CHECK(folder.paths("{swarm: {nodes: 2}, data: {kind: csv, path: '{node}.csv'}}") ==
        names{"data.path in/0.csv", "data.path in/1.csv"});
  const char* text =
      "data: {kind: csv, path: '{host}.csv'}\nhosts: {list: [{name: a, nodes: 1}, "
      "{name: b, nodes: 1, data: own.csv}, {name: c, nodes: 0}]}";
  CHECK(folder.paths(text) == names{"data.path in/a.csv", "hosts.list.data in/own.csv"});
  CHECK(folder.paths(text, {"hosts.list=[{name: d, nodes: 1, data: d.csv}]"}) ==
        names{"hosts.list.data d.csv"});
}

TEST_CASE("the files among a program's words, and the paths inside a list, are found") {
  const swarm_folder folder;
  folder.write("in/learn.py", "");
  folder.write("words.txt", "");
  CHECK(folder.paths("strategy: {kind: process, command: [python3, learn.py, words.txt, .]}") ==
        names{"strategy.command in/learn.py", "strategy.command words.txt"});
  CHECK(folder.paths("radio: {agents: [{name: a, port: native, public_key: a.pub}]}") ==
        names{"radio.agents.public_key in/a.pub"});
}

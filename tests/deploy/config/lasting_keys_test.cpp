#include "deploy/config/lasting_keys.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <span>

#include "deploy/config/swarm_file.hpp"
#include "messages/types/content_hash.hpp"

namespace deploy = starling::deploy;

namespace {

std::vector<std::string> names(const starling::swarm_options& options) {
  std::vector<std::string> all;
  for (const auto* one : deploy::lasting_keys(options)) all.push_back(one->path);
  return all;
}

}  // namespace

TEST_CASE("keys that count are each there once, belong to the kinds held, and stay in order") {
  auto all = names({});
  CHECK(all.front() == "swarm.name");
  CHECK(std::ranges::find(all, "topology.fanout") != all.end());
  CHECK(std::ranges::find(all, "topology.degree") == all.end());
  CHECK(std::ranges::find(all, "rounds.deadline") < std::ranges::find(all, "data.kind"));
  std::ranges::sort(all);
  CHECK(std::ranges::adjacent_find(all) == all.end());
}

TEST_CASE("a key counts wherever it does not hold its default, whenever it was added") {
  starling::swarm_options options;
  const auto before = names(options);
  for (const auto& one : deploy::keys()) {
    if (!one.belongs(options) || std::ranges::find(before, one.path) != before.end()) continue;
    CAPTURE(one.path);  // a key that was added later
    CHECK(one.defaults.front().value == one.write(options));
  }
}

TEST_CASE("what the first checkpoint had of its swarm is written the same for ever") {
  auto file = deploy::read_swarm_text(
      "swarm: {name: compat-plain, nodes: 3, seed: 7}\ntopology: {kind: mesh}\n"
      "rounds: {max: 1, deadline: 20s}\nmodel: {kind: softmax}\nstrategy: {kind: adam}\n"
      "data: {kind: digits, samples: 200, side: 8}\n",
      "f.yaml", "/", {}, starling::default_set::stored);
  REQUIRE(file);
  const auto text = to_yaml(file->options, deploy::lasting_keys(file->options));
  starling::messages::content_hash hash;
  hash.add(std::as_bytes(std::span(text)));
  CHECK(hash.hex() == "9b6cbd3eff67b6218205e9bd5a6d1fe43e8db21ac49d008bfb2cb02f87dae049");
}

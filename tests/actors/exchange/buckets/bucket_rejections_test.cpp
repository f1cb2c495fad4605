#include <doctest/doctest.h>

#include <functional>
#include <string>

#include "actors/core/compatibility/table.hpp"
#include "actors/core/swarm/prepare.hpp"

using namespace starling;

namespace {

/// Why a secure star of 20 nodes is rejected after `change`; empty: it is not.
std::string rejection(const std::function<void(swarm_options&)>& change) {
  swarm_options options;
  options.nodes = 20;
  options.topology = topology::star{};
  options.secure_aggregation.enabled = true;
  change(options);
  try {
    actors::plan_swarm(options, {}, {});
  } catch (const actors::incompatible_settings& rejected) {
    return rejected.what();
  }
  return {};
}

void rejects(const std::function<void(swarm_options&)>& change, const std::string& words) {
  const auto why = rejection(change);
  CHECK_MESSAGE(why.find(words) != std::string::npos, "'", why, "' lacks '", words, "'");
}

void list_hosts(swarm_options& options, std::size_t count) {
  for (std::size_t i = 0; i < count; ++i) {
    options.hosts.list.push_back(
        {.name = "site" + std::to_string(i), .address = "", .nodes = options.nodes / count});
  }
}

}  // namespace

TEST_CASE("secure aggregation accepts a star, a hierarchy, a voting mesh and three sites") {
  CHECK(rejection([](auto& o) { o.aggregation.rule = rule::trimmed_mean{2}; }) == "");
  CHECK(rejection([](auto& o) { o.topology = topology::hierarchical{2, 10}; }) == "");
  CHECK(rejection([](auto& o) { list_hosts(o, 4); }) == "");
  CHECK(rejection([](auto& o) {
          o.nodes = 3;
          o.topology = topology::mesh{};
          o.coordination.mode = coordination_mode::vote;
          list_hosts(o, 3);
        }) == "");
}

TEST_CASE("insecure buckets are rejected with the numbers that would work") {
  rejects([](auto& o) { o.secure_aggregation.threshold = 2; },
          "needs a threshold of 3 to 4, not 2");
  rejects([](auto& o) { o.secure_aggregation.colluders = 3; }, "buckets of at least 5");
  rejects([](auto& o) { o.nodes = 2; }, "buckets of at least 3");
  rejects([](auto& o) { o.nodes = 5; }, "secure_aggregation.bucket_size: 5");
  rejects([](auto& o) { list_hosts(o, 2); }, "give a host at most 5 nodes");
  rejects(
      [](auto& o) {
        list_hosts(o, 4);
        o.secure_aggregation.colluders = 0;
      },
      "a member that unmasks its own bucket is a colluder");
}

TEST_CASE("a rule must withstand its liars among buckets, not among nodes") {
  rejects([](auto& o) { o.aggregation.rule = rule::trimmed_mean{3}; }, "receive 28 nodes");
  rejects([](auto& o) { o.aggregation.rule = rule::krum{2}; }, "needs 7 buckets");
  rejects(
      [](auto& o) {
        o.aggregation.rule = rule::trimmed_mean{2};
        o.rounds.sample = 0.8;
      },
      "it may get only 4");
  rejects(
      [](auto& o) {
        o.nodes = 3;
        o.aggregation.rule = rule::median{};
      },
      "each bucket is one update");
}

TEST_CASE("what would reveal an update, or keep masks from cancelling, is rejected") {
  rejects([](auto& o) { o.topology = topology::gossip{}; }, "use a star, a hierarchy or a mesh");
  rejects([](auto& o) { o.topology = topology::mesh{}; }, "set coordination.mode: vote");
  rejects([](auto& o) { o.rounds.mode = round_mode::asynchronous; }, "rounds.mode: synchronous");
  rejects([](auto& o) { o.exchange.compression = "int8"; }, "arrives exactly");
  rejects([](auto& o) { o.hosts.compression = "auto"; }, "arrives exactly");
  rejects([](auto& o) { o.exchange.shards = shard_mode::on; }, "whole changes");
  rejects([](auto& o) { o.aggregation.reputation.enabled = true; }, "bucket mates");
  rejects([](auto& o) { o.radio.agents.emplace_back(); }, "firmware cannot mask");
}

TEST_CASE("settings of secure aggregation are rejected while it is off") {
  const std::string remedy = "set secure_aggregation.enabled: true";
  rejects([](auto& o) { o.secure_aggregation = {.bucket_size = 4}; }, remedy);
  rejects(
      [](auto& o) {
        o.secure_aggregation = {};
        o.privacy = {.epsilon = 3, .rows = 100, .shared_noise = true};
      },
      remedy);
}

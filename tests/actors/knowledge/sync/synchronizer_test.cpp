#include "actors/knowledge/sync/synchronizer.hpp"

#include <doctest/doctest.h>

#include "actors/knowledge/sync/measurements_driver.hpp"
#include "actors/knowledge/sync/sync_messages.hpp"
#include "messages/types/random.hpp"
#include "tests/actors/knowledge/replicas.hpp"

using namespace starling::knowledge;
using namespace replica_testing;

TEST_CASE("a write crosses a chain of agents in one interval, and then only summaries travel") {
  linked_replicas swarm;
  for (std::size_t i = 0; i < 4; ++i) {
    swarm.add(opened(i));
    if (i > 0) swarm.connect(i - 1, i);
  }
  for (int i = 0; i < 1000; ++i) must(swarm.agents[3].learn(std::to_string(i), "a", 1, "", start));
  swarm.interval();
  CHECK(swarm.agents[0].statistics().patterns == 1000);
  swarm.sent_bytes = 0;
  swarm.interval();
  CHECK(swarm.sent_bytes == 6 * encode_sync_message(summary_message{}).size());
  CHECK(swarm.links[0].in_sync(2));
  must(swarm.agents[0].learn("0", "b", 2, "", swarm.now));
  swarm.interval();
  CHECK(swarm.agents[3].best("0")->action == "b");
  CHECK(swarm.sent_bytes < 3000);
}

TEST_CASE("agents converge after a partition, over links that lose and repeat messages") {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    CAPTURE(seed);
    starling::messages::random_source random(seed);
    linked_replicas swarm;
    swarm.copies = [&] { return random.below(3); };
    for (std::size_t i = 0; i < 6; ++i) {
      swarm.add(opened(i));
      if (i % 3 > 0) swarm.connect(i - 1, i);
    }
    for (int round = 0; round < 10; ++round) {
      for (replica& agent : swarm.agents) {
        must(agent.learn("s", "a", random.normal(), "s", swarm.now));
        must(agent.put("n", "f", random.normal(), swarm.now));
      }
      swarm.interval();
    }
    must(swarm.agents[0].ban(id_of(5), "forges"));
    swarm.connect(2, 3);
    for (int round = 0; round < 300 && !swarm.agree(); ++round) swarm.interval();
    REQUIRE(swarm.agree());
    for (replica& agent : swarm.agents) {
      agent.advance(swarm.now + std::chrono::seconds(1));
      CHECK(agent.statistics().visits == 50);
      CHECK(agent.best("s") == swarm.agents[0].best("s"));
      CHECK(shown(agent, "n", "f") == shown(swarm.agents[0], "n", "f"));
    }
  }
}

TEST_CASE("a new agent fetches megabytes of an absent author in messages within the limit") {
  replica absent = opened(2);
  for (int i = 0; i < 30; ++i) remember(absent, std::to_string(i) + std::string(100'000, 'x'));
  linked_replicas swarm;
  merge(swarm.add(opened(0)), absent);
  swarm.add(opened(1));
  swarm.connect(0, 1);
  swarm.deliver();
  CHECK(swarm.agents[1].statistics().memories == 30);
  CHECK(swarm.largest_message <= sync_message_bytes_max);
  CHECK(swarm.sent_bytes < 3'100'000);
  CHECK(swarm.links[1].missing_batches() == 0);
}

TEST_CASE("all agents drop an author who shows them different logs, but not one who restarts") {
  for (const std::uint64_t second_incarnation : {1U, 2U}) {
    for (const int second_batches : {1, 3}) {
      linked_replicas swarm;
      for (std::size_t i = 0; i < 3; ++i) swarm.add(opened(i));
      replica first = opened(3, 1);
      replica second = opened(3, second_incarnation);
      remember(first, "one story");
      merge(swarm.agents[0], first);
      for (int i = 0; i < second_batches; ++i) {
        must(second.learn("s", "a", 1, "", start));
        merge(swarm.agents[1], second);
      }
      swarm.connect(0, 1);
      swarm.connect(1, 2);
      swarm.interval();
      CHECK(swarm.agree());
      const bool restarted = second_incarnation == 2;
      CHECK(swarm.agents[2].bans().empty() == restarted);
      CHECK(swarm.agents[2].statistics().memories == (restarted ? 1 : 0));
      CHECK(swarm.agents[2].statistics().patterns == (restarted ? 1 : 0));
    }
  }
}

TEST_CASE("a difference that lasts is compared ever more rarely") {
  linked_replicas swarm;
  remember(swarm.add(opened(0)), std::string(100'000, 'x'));
  replica_options options = options_of(1);
  options.embedder = "another";
  swarm.add(opened(options));
  swarm.connect(0, 1);
  for (int i = 0; i < 100; ++i) swarm.interval();
  CHECK_FALSE(swarm.agree());
  CHECK(swarm.agents[1].statistics().rejected_records <= 10);
}

TEST_CASE("sync messages beyond a limit are malformed, and unknown ones are ignored") {
  replica agent = opened(0);
  synchronizer link(agent);
  const auto receive = [&](const sync_message& message) {
    return link.receive(1, encode_sync_message(message), start);
  };
  CHECK(fails(receive(summary_message{}), fault::invalid));
  link.connect(1);
  CHECK_FALSE(receive(unknown_message{}));
  CHECK(fails(receive(request_message{{{id_of(1), 1, 2, 1}}}), fault::malformed));
  CHECK(fails(receive(heads_message{{}, std::vector<author_id>(sync_list_max + 1)}),
              fault::malformed));
  CHECK(fails(receive(push_message{{{record_kind::setting, bytes(10)}}}), fault::malformed));
  CHECK(fails(receive(push_message{{{record_kind::batch, bytes(sync_message_bytes_max)}}}),
              fault::malformed));
  CHECK_FALSE(receive(heads_message{{{{id_of(1), 1, 1, integer_max}, {}}}}));
  CHECK(link.missing_batches() == integer_max);
}

TEST_CASE("the measurements merge every entry, and a hundred agents converge in one interval") {
  const merge_measurement merged = measure_merge({.entries = 1000, .repeats = 1});
  CHECK(merged.bytes_per_entry < 32);
  const convergence_measurement run = measure_convergence({.agents = 100});
  CHECK(run.converged);
  CHECK(run.intervals == 1);
}

TEST_CASE("a thousand agents converge in one interval" * doctest::test_suite("soak")) {
  const convergence_measurement run = measure_convergence({});
  CHECK(run.converged);
  CHECK(run.intervals == 1);
}

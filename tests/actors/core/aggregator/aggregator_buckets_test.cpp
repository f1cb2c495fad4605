#include <chrono>
#include <cmath>
#include <map>

#include "actors/exchange/buckets/bucket_summary.hpp"
#include "tests/actors/exchange/buckets/secure_swarm.hpp"

using namespace secure_swarm;

namespace {

constexpr std::uint8_t input_step = 2;

float root_model(const swarm& all, const actors::plan& run, std::uint64_t round) {
  const auto report = closing(all, run.graph->members() - 1, round);
  CHECK(report.failure == "");
  return number(report.model);
}

}  // namespace

TEST_CASE("a star gets the exact mean, in any order, and no leaf sends anything but packets") {
  for (const auto& next : {first_come(), last_come(), shuffled(3)}) {
    const auto run = secure_plan(topology::star{}, 8, 2);
    swarm all(run, next);
    run_through(all);
    CHECK(root_model(all, *run, 2) == 2 * mean_change({0, 1, 2, 3, 4, 5, 6, 7}));
    CHECK(closing(all, 8, 2).accepted == 8);
    CHECK(std::isnan(closing(all, 8, 2).train_score));
    CHECK(all.now == time_point{});
    for (const auto& sent : all.sent) CHECK((sent.from.value == 8 || packet_in(sent) != nullptr));
    const auto summary = actors::summarise_buckets(*run);
    CHECK(summary.sums == 4);
    CHECK(summary.missing + summary.dropouts + summary.packets_rejected == 0);
    CHECK(summary.protection.starts_with("only means of 3 or more updates are seen, and of 2"));
  }
}

TEST_CASE("a hierarchy gets the exact mean") {
  const auto run = secure_plan(topology::hierarchical{2, 4}, 8, 2);
  swarm all(run, shuffled(1));
  run_through(all);
  CHECK(root_model(all, *run, 2) == 2 * mean_change({0, 1, 2, 3, 4, 5, 6, 7}));
}

TEST_CASE("a bucket survives a dropout at each step, and holds its update once that has arrived") {
  for (std::uint8_t step = 0; step < steps; ++step) {
    CAPTURE(int{step});
    const auto run = secure_plan(topology::star{}, 4, 2);
    swarm all(run);
    all.lose = silent_from(1, step);
    run_through(all);
    const auto first = step <= input_step ? mean_change({0, 2, 3}) : mean_change({0, 1, 2, 3});
    CHECK(root_model(all, *run, 1) == first);
    CHECK(root_model(all, *run, 2) == first + mean_change({0, 1, 2, 3}));
    CHECK(run->counters->bucket_dropouts == (step <= input_step ? 1 : 0));
  }
}

TEST_CASE("a bucket below its threshold is missing for that round, and the others count") {
  for (std::uint8_t step = 0; step < steps; ++step) {
    CAPTURE(int{step});
    const auto run = secure_plan(topology::star{}, 8, 2);
    swarm all(run);
    all.lose = [step](const letter& l) { return silent_from(1, 0)(l) || silent_from(3, step)(l); };
    run_through(all);
    CHECK(root_model(all, *run, 1) == mean_change({0, 2, 4, 6}));
    CHECK(closing(all, 8, 2).accepted == 8);
    CHECK(run->counters->buckets_missing == 1);
  }
}

TEST_CASE("without any bucket the rounds fail with the reason, and then the run is lost") {
  const auto run = secure_plan(topology::star{}, 4, 9);
  swarm all(run);
  all.stop(0);
  all.stop(1);
  run_through(all);
  const auto last = all.reports_of(4).back();
  CHECK(last.what == member_report::kind::quorum_lost);
  CHECK(last.round.value == 3);
  CHECK(
      last.failure.ends_with("1 of 1 buckets did not keep the 3 members that a secure sum needs"));
}

TEST_CASE("a quorum counts buckets") {
  const auto run = secure_plan(topology::star{}, 8, 1);
  run->options.rounds.quorum = 0.5;
  swarm all(run);
  all.stop(1);
  run_through(all);
  CHECK(root_model(all, *run, 1) == mean_change({0, 2, 4, 6}));
  CHECK(all.now == time_point{});
}

TEST_CASE("lost packets are repeated with the same bytes") {
  const auto run = secure_plan(topology::star{}, 4, 3);
  swarm all(run, shuffled(5));
  std::map<std::tuple<node_id, node_id, round_number, std::uint8_t>, bucket_packet> first;
  all.lose = [&](const letter& l) {
    const auto* packet = packet_in(l);
    if (packet == nullptr) return false;
    const auto [at, fresh] =
        first.try_emplace({l.from, l.to, packet->round, packet->step}, *packet);
    CHECK(at->second.control == packet->control);
    CHECK(at->second.words == packet->words);
    return fresh;
  };
  run_through(all);
  CHECK(root_model(all, *run, 3) == 3 * mean_change({0, 1, 2, 3}));
}

TEST_CASE("a leaf that restarts in the middle of a sum sends nothing more in that round") {
  const auto run = secure_plan(topology::star{}, 4, 2);
  swarm all(run);
  all.lose = silent_from(1, 0);
  all.start();
  all.run([&] { return all.now > time_point{}; });
  all.restart(1, 1);
  all.lose = [](const letter& l) {
    const auto* packet = packet_in(l);
    CHECK_FALSE((packet != nullptr && l.from.value == 1 && packet->round.value == 1));
    return false;
  };
  REQUIRE(all.run());
  CHECK(root_model(all, *run, 2) == mean_change({0, 2, 3}) + mean_change({0, 1, 2, 3}));
}

TEST_CASE("a leaf that is given another model than its mates drops out") {
  const auto run = secure_plan(topology::star{}, 4, 1);
  swarm all(run);
  all.alter = [](letter& l) {
    auto* call = std::get_if<messages::start_round>(&l.what);
    if (call != nullptr && l.to.value == 2) call->model = number(7);
  };
  run_through(all);
  CHECK(root_model(all, *run, 1) == mean_change({0, 1, 3}));
  CHECK(run->counters->bucket_packets_rejected > 0);
  for (const auto& sent : all.sent) {
    if (sent.from.value == 2) CHECK(packet_in(sent)->words.empty());
  }
}

TEST_CASE("a masked leaf answers no request for its update") {
  const auto run = secure_plan(topology::star{}, 4, 2);
  actors::leaf one({0}, run, 0);
  effects out;
  one.start({}, out);
  one.hear({{4}, {0}, messages::start_round{{1}, number(0)}}, {}, out);
  for (const messages::content& request : {messages::content(messages::range_request{{1}, 0, 0}),
                                           messages::content(messages::range_request{{1}, 0, 1}),
                                           messages::content(messages::request_update{{1}})}) {
    one.hear({{4}, {0}, request}, {}, out);
  }
  CHECK(out.letters.size() == 1);
  CHECK(all_of<bucket_packet>(out.letters).size() == 1);
}

TEST_CASE("an update that is not masked is rejected") {
  const auto run = secure_plan(topology::star{}, 4, 1);
  swarm all(run);
  all.alter = [](letter& l) {
    if (l.from.value == 3) l = proposal(3, 4, 1, 1000);
  };
  run_through(all);
  CHECK(root_model(all, *run, 1) == mean_change({0, 1, 2}));
  CHECK(closing(all, 4, 1).refused.front().why == messages::refusal::unknown_sender);
}

TEST_CASE("a rule outvotes a spoilt bucket, and none of its members is blamed") {
  const auto run = secure_plan(topology::star{}, 12, 1, {.bucket_size = 3});
  run->options.aggregation.rule = rule::krum{0};
  run->live.rules =
      std::make_shared<actors::rule_schedule>(*actors::in_force(run->options.aggregation));
  run->options.adversaries = {.count = 1, .in_bucket = bucket_attack::random_words};
  swarm all(run);
  run_through(all);
  CHECK(root_model(all, *run, 1) == mean_change({1, 5, 9}));
  CHECK(closing(all, 12, 1).refused.empty());
  CHECK(closing(all, 12, 1).counted.empty());
}

#include "actors/core/swarm/monitor/progress.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>

#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/identity/run_identity.hpp"
#include "tests/actors/network/host/identities.hpp"
#include "tests/actors/small_swarm.hpp"

using namespace std::chrono_literals;
using namespace small_swarm;
using actors::progress;
using actors::unknown_figure;
using messages::refusal;

namespace {

using kind = member_report::kind;
constexpr time_point zero{};

member_report about(std::uint32_t member, std::uint64_t round, kind what = kind::closed) {
  member_report r;
  r.member = {member};
  r.round = {round};
  r.what = what;
  r.accepted = what == kind::closed && member == 0 ? 1 : 0;
  return r;
}

member_report judged(std::uint32_t member, std::uint64_t round, float value,
                     double accuracy = 0.5) {
  auto r = about(member, round);
  r.evaluated = true;
  r.loss = value;
  r.accuracy = accuracy;
  r.model = number(value);
  return r;
}

std::vector<std::uint64_t> numbers(const std::vector<round_report>& closed) {
  std::vector<std::uint64_t> out;
  for (const auto& r : closed) out.push_back(r.round);
  return out;
}

using rounds = std::vector<std::uint64_t>;

std::shared_ptr<actors::plan> mesh(std::size_t nodes, std::uint64_t max, double quorum = 1) {
  auto p = plan_of(topology::mesh{}, nodes, max);
  p->options.rounds.quorum = quorum;
  return p;
}

}  // namespace

TEST_CASE("a round of peers closes when every node has got past it, in order") {
  progress run(mesh(3, 10), zero);
  CHECK(run.add(about(0, 1), zero).empty());
  CHECK(run.add(about(0, 2), zero).empty());
  CHECK(run.add(about(1, 1), zero).empty());
  CHECK(run.add(about(1, 2), zero).empty());
  CHECK(numbers(run.add(about(2, 1), zero)) == rounds{1});
  CHECK(numbers(run.add(about(2, 2), zero)) == rounds{2});
  CHECK_FALSE(run.over());
}

TEST_CASE("a node that skipped rounds has got past all of them") {
  progress run(mesh(2, 10), zero);
  for (std::uint64_t r = 1; r <= 4; ++r) CHECK(run.add(about(0, r), zero).empty());
  CHECK(numbers(run.add(about(1, 3), zero)) == rounds{1, 2, 3});
  CHECK(run.add(about(1, 3), zero).empty());
}

TEST_CASE("with a quorum a round closes when that fraction has got past it") {
  progress run(mesh(5, 10, 0.6), zero);
  CHECK(run.add(about(0, 1), zero).empty());
  CHECK(run.add(about(0, 1), zero).empty());  // One node counts once.
  CHECK(run.add(about(4, 1), zero).empty());
  CHECK(numbers(run.add(about(2, 1), zero)) == rounds{1});
  CHECK(run.add(about(1, 1), zero).empty());  // Late, and no second close.
}

TEST_CASE("all rounds done ends the run") {
  progress run(mesh(2, 2), zero);
  (void)run.add(about(0, 1), zero);
  (void)run.add(about(1, 1), zero);
  (void)run.add(about(0, 2), zero);
  CHECK_FALSE(run.over());
  CHECK(numbers(run.add(about(1, 2), zero + 3s)) == rounds{2});
  CHECK(run.over());
  const auto result = run.result(zero + 3s);
  CHECK(result.stopped_by == stop_reason::rounds_done);
  CHECK(result.succeeded());
  CHECK(result.rounds == 2);
  CHECK(result.per_round.size() == 2);
  CHECK(result.seconds == 3);
  CHECK(run.add(about(0, 3), zero).empty());
}

TEST_CASE("the last round waits for all, but gives up on those who never come") {
  const auto plan = mesh(4, 1, 0.5);
  progress run(plan, zero);
  (void)run.add(about(0, 1), zero);
  CHECK_FALSE(run.next_deadline());
  CHECK(run.add(about(1, 1), zero + 1s).empty());
  REQUIRE(run.next_deadline());
  const auto deadline = *run.next_deadline();
  CHECK(deadline > zero + 1s);
  CHECK(run.wake(deadline - 1ns).empty());
  CHECK_FALSE(run.over());
  CHECK(numbers(run.wake(deadline)) == rounds{1});
  CHECK(run.over());
  CHECK(run.result(deadline).stopped_by == stop_reason::rounds_done);

  progress swift(plan, zero);
  for (std::uint32_t i = 0; i < 3; ++i) CHECK(swift.add(about(i, 1), zero).empty());
  CHECK(numbers(swift.add(about(3, 1), zero)) == rounds{1});
}

TEST_CASE("without a deadline the last round waits for all for ever") {
  const auto plan = mesh(3, 1, 0.5);
  plan->options.rounds.deadline = 0s;
  progress run(plan, zero);
  (void)run.add(about(0, 1), zero);
  (void)run.add(about(1, 1), zero);
  CHECK_FALSE(run.next_deadline());
  CHECK(run.wake(zero + 1h).empty());
  CHECK(numbers(run.add(about(2, 1), zero + 2h)) == rounds{1});
}

TEST_CASE("a node that is away does not hold the others up, and is not counted as live") {
  progress run(mesh(3, 5), zero);
  (void)run.add(about(0, 1), zero);
  (void)run.add(about(2, 1, kind::away), zero);
  const auto closed = run.add(about(1, 1), zero);
  REQUIRE(numbers(closed) == rounds{1});
  CHECK(closed[0].live_nodes == 2);
}

TEST_CASE("a tree's round closes when its root says so, in whatever state the leaves are") {
  const auto plan = plan_of(topology::hierarchical{2, 2}, 4, 3);
  progress run(plan, zero);
  CHECK(run.add(about(4, 1), zero).empty());
  CHECK(run.add(about(5, 1), zero).empty());
  auto root = judged(6, 1, 4, 0.75);
  root.accepted = 2;
  const auto closed = run.add(root, zero + 2s);
  REQUIRE(numbers(closed) == rounds{1});
  CHECK(closed[0].accepted == 2);
  CHECK(closed[0].loss == 4);
  CHECK(closed[0].accuracy == 0.75);
  CHECK(closed[0].seconds == 2);
  CHECK(closed[0].live_nodes == 4);
  CHECK(run.add(root, zero + 3s).empty());  // Said twice, closed once.
  CHECK(number(run.result(zero).model) == 4);
}

TEST_CASE("a tree's round has its own bytes, however far the root is ahead of the monitor") {
  const auto plan = plan_of(topology::star{}, 2, 9);
  progress run(plan, zero);
  plan->counters->bytes_sent = 1000;
  const auto bytes_of = [&run](std::uint64_t round, std::optional<actors::process_totals> totals) {
    auto root = about(2, round);
    root.totals = totals;
    return run.add(root, zero).at(0).bytes;
  };
  CHECK(bytes_of(1, {{.bytes = 100}}) == 100);
  CHECK(bytes_of(2, {{.bytes = 350}}) == 250);
  CHECK(bytes_of(3, std::nullopt) == 650);  // from a snapshot
  CHECK(bytes_of(4, {{.bytes = 900}}) == 0);
}

TEST_CASE("a tree's checkpoint is its root's state and those of all who work") {
  const auto plan = plan_of(topology::star{}, 3, 9);
  plan->options.population.spawn = {{{2}, {5}}};  // idle until then
  plan->options.checkpoint.every = 1;
  progress run(plan, zero);
  const auto written = [&run](std::uint32_t member, std::uint64_t round, kind what) {
    auto r = about(member, round, what);
    r.state = {std::byte(member + 1)};
    return run.add(r, zero).size();
  };
  CHECK(written(0, 1, kind::written) == 0);
  CHECK(written(1, 1, kind::written) == 0);
  CHECK_FALSE(run.take_checkpoint());
  CHECK(written(3, 1, kind::closed) == 1);
  const auto whole = run.take_checkpoint();
  REQUIRE(whole);
  CHECK(whole->round == round_number{1});
  const std::vector<std::vector<std::byte>> states{
      {std::byte(1)}, {std::byte(2)}, {}, {std::byte(4)}};
  CHECK(whole->states == states);
  CHECK(written(0, 2, kind::written) == 0);
  CHECK(written(3, 2, kind::closed) == 1);
  const auto next = run.take_checkpoint();  // with what node 1 saved in round 1
  REQUIRE(next);
  CHECK(next->round == round_number{2});
  CHECK(next->states == states);
}

TEST_CASE("a root that cannot evaluate leaves the figures unknown, and reaches no goal") {
  const auto plan = plan_of(topology::star{}, 2, 5);
  plan->options.rounds.until_loss_below = 0.1;
  progress run(plan, zero);
  auto root = about(2, 1);
  root.model = number(9);
  const auto closed = run.add(root, zero);
  REQUIRE(closed.size() == 1);
  for (const double unknown :
       {closed[0].loss, closed[0].accuracy, closed[0].loss_min, closed[0].loss_max,
        closed[0].accuracy_min, closed[0].accuracy_max}) {
    CHECK(std::isnan(unknown));
  }
  CHECK_FALSE(run.over());
  CHECK(number(run.result(zero).model) == 9);
}

TEST_CASE("claims of training loss and accepted proposals are summed up, liars' claims are not") {
  const auto plan = mesh(4, 5);
  plan->options.adversaries.count = 1;
  progress run(plan, zero);
  std::vector<round_report> closed;
  for (std::uint32_t i = 0; i < 4; ++i) {
    auto r = about(i, 1);
    r.train_score = i == 3 ? 1e9 : 1.0 + i;
    r.accepted = 4;
    r.bytes = 10 + i;
    closed = run.add(r, zero);
  }
  REQUIRE(closed.size() == 1);
  CHECK(closed[0].train_loss == doctest::Approx(2));
  CHECK(closed[0].accepted == 16);
  CHECK(closed[0].bytes == 46);
  CHECK(run.result(zero).adversaries == std::vector<node_id>{{3}});
}

TEST_CASE("refusals are counted by reason in the round, by peer and reason in the run") {
  progress run(mesh(2, 5), zero);
  auto r = about(0, 1);
  r.refused = {{{1}, refusal::late}, {{1}, refusal::late}, {{7}, refusal::unknown_sender}};
  (void)run.add(r, zero);
  auto second = about(1, 1);
  second.refused = {{{0}, refusal::outvoted}};
  auto closed = run.add(second, zero);
  REQUIRE(closed.size() == 1);
  const auto at = [](const refusal_counts& counts, refusal why) {
    return counts[static_cast<std::size_t>(why)];
  };
  CHECK(at(closed[0].refused, refusal::late) == 2);
  CHECK(at(closed[0].refused, refusal::unknown_sender) == 1);
  CHECK(at(closed[0].refused, refusal::outvoted) == 1);
  CHECK(at(closed[0].refused, refusal::duplicate) == 0);

  (void)run.add(about(0, 2), zero);
  closed = run.add(about(1, 2), zero);
  REQUIRE(closed.size() == 1);
  CHECK(closed[0].refused == refusal_counts{});
  const auto by_peer = run.result(zero).refused_by_peer;
  CHECK(by_peer.size() == 3);
  CHECK(at(by_peer.at({1}), refusal::late) == 2);
  CHECK(at(by_peer.at({7}), refusal::unknown_sender) == 1);
  CHECK(at(by_peer.at({0}), refusal::outvoted) == 1);
}

TEST_CASE("what came late or twice was not refused, and the audit says so") {
  progress run(mesh(1, 5), zero);
  auto r = about(0, 1);
  r.refused = {{{1}, refusal::late}, {{2}, refusal::duplicate}, {{3}, refusal::outvoted}};
  const auto closed = run.add(r, zero);
  REQUIRE(closed.size() == 1);
  CHECK(total(closed[0].refused) == 1);
  CHECK((late(closed[0].refused) == 1 && repeated(closed[0].refused) == 1));
  std::vector<audit_record::kind> kinds;
  for (const auto& record : run.result(zero).audit) kinds.push_back(record.what);
  using what = audit_record::kind;
  CHECK(kinds == std::vector{what::unused, what::unused, what::refused, what::rule_in_force});
}

TEST_CASE("a round says how much each node counted for the honest ones, the run in the mean") {
  const auto plan = mesh(3, 5);
  plan->options.adversaries.count = 1;
  progress run(plan, zero);
  std::vector<round_report> closed;
  for (std::uint32_t i = 0; i < 3; ++i) {
    auto r = about(i, 1);
    r.counted = {{{0}, 0.5F}, {{1}, i == 0 ? 0.5F : 0.25F}, {{2}, i == 2 ? 1.0F : 0.0F}};
    closed = run.add(r, zero);
  }
  REQUIRE(closed.size() == 1);
  REQUIRE(closed[0].counted.size() == 3);
  CHECK(closed[0].counted[0].share == doctest::Approx(0.5));
  CHECK(closed[0].counted[1].share == doctest::Approx(0.375));
  CHECK(closed[0].counted[2].counted() == 0);  // what the liar itself combined is not looked at
  const auto result = run.result(zero);
  CHECK(result.per_round[0].counted.empty());
  CHECK(result.counted.mean[1].counted() == doctest::Approx(0.375 * 3));
}

TEST_CASE("the goal ends the run in the round that reaches it") {
  const auto plan = mesh(1, 10);
  plan->options.rounds.until_loss_below = 0.5;
  progress run(plan, zero);
  (void)run.add(judged(0, 1, 1.0F), zero);
  (void)run.add(judged(0, 2, 0.5F), zero);
  CHECK_FALSE(run.over());
  (void)run.add(judged(0, 3, 0.25F), zero);
  CHECK(run.result(zero).stopped_by == stop_reason::loss_reached);
  CHECK(run.result(zero).rounds == 3);

  plan->options.rounds.until_loss_below = 0;
  plan->options.rounds.until_accuracy = 0.97;
  progress other(plan, zero);
  (void)other.add(judged(0, 1, -5, 0.96), zero);
  CHECK_FALSE(other.over());
  (void)other.add(judged(0, 2, 9, 0.97), zero);
  CHECK(other.result(zero).stopped_by == stop_reason::loss_reached);
}

TEST_CASE("a run ends when patience does, and its result is the best model, not the last") {
  const auto plan = mesh(1, 10);
  plan->options.rounds.patience = 2;
  progress run(plan, zero);
  (void)run.add(judged(0, 1, 3, 0.3), zero);
  (void)run.add(judged(0, 2, 4, 0.2), zero);
  (void)run.add(judged(0, 3, 2, 0.7), zero);  // begins to wait anew
  (void)run.add(judged(0, 4, 2, 0.9), zero);  // no better is no improvement
  CHECK_FALSE(run.over());
  (void)run.add(about(0, 5), zero);  // nor is it an evaluation
  CHECK_FALSE(run.over());
  (void)run.add(judged(0, 6, unknown_figure, 0.1), zero);
  const auto result = run.result(zero);
  CHECK(result.stopped_by == stop_reason::no_improvement);
  CHECK(result.succeeded());
  CHECK(result.rounds == 6);
  CHECK(result.best_round == 3);
  CHECK(result.loss == 2);
  CHECK(result.accuracy == 0.7);
  CHECK(result.model.values()[0] == 2);
}

TEST_CASE(
    "what is better by no more than min_delta does not count; the last round may be the best") {
  const auto plan = mesh(1, 3);
  plan->options.rounds.patience = 3;
  plan->options.rounds.min_delta = 0.5;
  progress run(plan, zero);
  for (const auto& [round, loss] : {std::pair(1U, 3.0F), {2U, 2.5F}, {3U, 2.25F}}) {
    (void)run.add(judged(0, round, loss), zero);
  }
  CHECK(run.result(zero).stopped_by == stop_reason::rounds_done);
  CHECK(run.result(zero).best_round == 3);
  plan->options.rounds.patience = 0;
  progress patient(plan, zero);
  (void)patient.add(judged(0, 1, 3), zero);
  (void)patient.add(judged(0, 2, 4), zero);
  CHECK(patient.result(zero).best_round == 0);
  CHECK(patient.result(zero).loss == 4);
}

TEST_CASE("a root that loses its quorum ends the run and names the missing") {
  const auto plan = plan_of(topology::star{}, 5, 10);
  progress run(plan, zero);
  auto lost = about(5, 4, kind::quorum_lost);
  lost.missing = {{1}, {3}};
  CHECK(run.add(lost, zero).empty());
  REQUIRE(run.over());
  const auto result = run.result(zero);
  CHECK(result.stopped_by == stop_reason::quorum_lost);
  CHECK_FALSE(result.succeeded());
  CHECK(result.detail.find("round 4") != std::string::npos);
  CHECK(result.detail.find("1, 3") != std::string::npos);
}

TEST_CASE("an inner aggregator that loses its quorum does not end the run") {
  progress run(plan_of(topology::hierarchical{2, 2}, 4, 10), zero);
  (void)run.add(about(4, 1, kind::quorum_lost), zero);
  CHECK_FALSE(run.over());
}

TEST_CASE("peers that lose their quorum end the run when too few are left for the swarm's") {
  progress strict(mesh(5, 10, 1.0), zero);
  auto lost = about(2, 1, kind::quorum_lost);
  lost.missing = {{4}};
  (void)strict.add(lost, zero);
  CHECK(strict.result(zero).stopped_by == stop_reason::quorum_lost);
  CHECK(strict.result(zero).detail.find('4') != std::string::npos);

  progress lenient(mesh(5, 10, 0.6), zero);
  (void)lenient.add(about(0, 1, kind::quorum_lost), zero);
  (void)lenient.add(about(1, 1, kind::quorum_lost), zero);
  CHECK_FALSE(lenient.over());  // Three of five are still a quorum.
  (void)lenient.add(about(2, 1, kind::quorum_lost), zero);
  CHECK(lenient.over());
}

TEST_CASE("nodes that failed for good are not waited for, until too few are left") {
  progress run(mesh(5, 10, 0.6), zero);
  (void)run.add(about(0, 1), zero);
  (void)run.add(about(1, 1), zero);
  CHECK(run.gone({4}, "ran out", zero).empty());
  CHECK(run.gone({4}, "ran out", zero).empty());  // Counts once.
  CHECK_FALSE(run.over());
  CHECK(run.gone({3}, "ran out", zero).empty());
  CHECK_FALSE(run.over());
  CHECK(numbers(run.add(about(2, 1), zero)) == rounds{1});
  (void)run.gone({2}, "ran out of luck", zero);
  REQUIRE(run.over());
  CHECK(run.result(zero).stopped_by == stop_reason::node_failed);
  CHECK(run.result(zero).detail.find("node 2") != std::string::npos);
  CHECK(run.result(zero).detail.find("ran out of luck") != std::string::npos);
}

TEST_CASE("the failure of the last that was waited for closes the round") {
  progress run(mesh(3, 10, 0.6), zero);
  for (std::uint64_t r = 1; r <= 10; ++r) {
    (void)run.add(about(0, r), zero);
    (void)run.add(about(1, r), zero);
  }
  CHECK_FALSE(run.over());  // The last round waits for node 2.
  CHECK(numbers(run.gone({2}, "?", zero)) == rounds{10});
  CHECK(run.over());
}

TEST_CASE("a root that failed for good ends the run, an inner aggregator does not by itself") {
  const auto plan = plan_of(topology::hierarchical{2, 2}, 4, 10);
  progress run(plan, zero);
  (void)run.gone({4}, "?", zero);
  CHECK_FALSE(run.over());
  (void)run.gone({6}, "its rule threw", zero);
  REQUIRE(run.over());
  CHECK(run.result(zero).stopped_by == stop_reason::node_failed);
  CHECK(run.result(zero).detail.find("its rule threw") != std::string::npos);
}

TEST_CASE("an interrupted run keeps what it has, and a run that is over cannot be interrupted") {
  progress run(mesh(1, 2), zero);
  (void)run.add(judged(0, 1, 3), zero);
  run.interrupt();
  CHECK(run.over());
  CHECK(run.result(zero).stopped_by == stop_reason::interrupted);
  CHECK_FALSE(run.result(zero).succeeded());
  CHECK(number(run.result(zero).model) == 3);

  progress done(mesh(1, 1), zero);
  (void)done.add(judged(0, 1, 3), zero);
  done.interrupt();
  CHECK(done.result(zero).stopped_by == stop_reason::rounds_done);
}

TEST_CASE("a report of a round beyond the last does no harm") {
  progress run(mesh(2, 2), zero);
  CHECK(run.add(about(0, 99), zero).empty());
  CHECK(numbers(run.add(about(1, 99), zero)) == rounds{1, 2});
  CHECK(run.over());
}

TEST_CASE("the guarantee is gone when most members hold too many for liars, and is said once") {
  progress run(mesh(3, 10), zero);
  const auto report = [&](std::uint32_t member, std::uint64_t round, std::size_t held) {
    auto r = about(member, round);
    r.held_for_liars = held;
    return run.add(r, zero);
  };
  report(0, 1, 2);
  report(1, 1, 0);
  CHECK_FALSE(report(2, 1, 0).front().guarantee_lost);
  for (const std::uint64_t round : {2U, 3U}) {
    report(0, round, 2);
    report(1, round, 3);
    CHECK(report(2, round, 0).front().guarantee_lost);
  }
  const auto result = run.result(zero);
  CHECK(result.guarantee_lost_in == 2);
  std::size_t said = 0;
  for (const auto& r : result.audit) {
    if (r.what != audit_record::kind::guarantee_lost) continue;
    ++said;
    CHECK(r.round == 2);
    CHECK(r.by == node_id{1});
    CHECK(r.detail == "3 nodes are suspected, more than the rule tolerates");
  }
  CHECK(said == 1);
}

TEST_CASE("of stale proposals the audit keeps a tenth, and each is counted") {
  progress run(mesh(1, 10), zero);
  auto report = about(0, 1);
  report.refused.assign(audit_records_max, {node_id{3}, refusal::stale, 2, 0});
  report.refused.push_back({node_id{4}, refusal::outvoted, 5, 1});
  const auto closed = run.add(report, zero);
  const auto result = run.result(zero);
  const auto about_peer = [&](std::uint32_t peer) {
    return std::ranges::count(result.audit, node_id{peer}, &audit_record::peer);
  };
  CHECK(about_peer(3) == audit_records_max / 10);
  CHECK(about_peer(4) == 1);
  CHECK(result.audit_left_out == audit_records_max - audit_records_max / 10);
  REQUIRE(closed.size() == 1);
  CHECK(closed[0].refused[static_cast<std::size_t>(refusal::stale)] == audit_records_max);
  CHECK(total(closed[0].refused) == 1);
}

TEST_CASE("where nodes vote a round closes when one knows its model, or a later one's") {
  auto plan = mesh(4, 10);
  plan->options.coordination.mode = coordination_mode::vote;
  plan->options.rounds.quorum = 0.5;
  progress run(plan, zero);
  const auto model = [](std::uint8_t of) {
    messages::model_hash h;
    h.value.fill(std::byte{of});
    return h;
  };
  const auto report = [&](std::uint32_t member, std::uint64_t round,
                          std::optional<actors::commitment> what) {
    auto r = about(member, round);
    if (!what) r.what = member_report::kind::away;
    r.committed = what;
    return run.add(r, zero);
  };
  CHECK(report(2, 1, {}).empty());
  CHECK(report(3, 1, {}).empty());  // enough, but they know of no model
  const auto first = report(0, 1, actors::commitment{model(0xab), {1}});
  REQUIRE(first.size() == 1);
  CHECK(first.front().committed.starts_with("abab"));
  CHECK(first.front().term == 1);
  CHECK(report(0, 3, actors::commitment{model(0xcd), {2}}).empty());
  const auto both = report(1, 3, actors::commitment{model(0xcd), {0}});
  CHECK(numbers(both) == rounds{2, 3});
  CHECK(both.front().committed.empty());
  CHECK(both.back().term == 2);

  report(0, 4, actors::commitment{model(1), {1}});
  report(1, 4, actors::commitment{model(2), {1}});
  const auto& audit = run.result(zero).audit;
  REQUIRE(audit.back().what == audit_record::kind::two_commits);
  CHECK(audit.back().by == node_id{1});
  CHECK(audit.back().detail.find("node 0 0101") != std::string::npos);

  // f = 1: two that have lost their quorum are one too many.
  auto lost = about(2, 5);
  lost.what = member_report::kind::quorum_lost;
  run.add(lost, zero);
  CHECK_FALSE(run.over());
  lost.member = {3};
  run.add(lost, zero);
  CHECK(run.over());
  CHECK(run.result(zero).stopped_by == stop_reason::quorum_lost);
}

TEST_CASE("a model of another size is left out of the mean, in any position") {
  for (const std::uint32_t odd : {0U, 1U, 2U}) {
    progress run(mesh(3, 10), zero);
    for (std::uint32_t node = 0; node < 3; ++node) {
      auto report = judged(node, 1, 0);
      if (node == odd) report.model = tensor(5);
      static_cast<void>(run.add(report, zero));
    }
    CHECK(run.result(zero).model.size() == 1);
  }
}

TEST_CASE("the last checkpoint has the agreed run id, however late the hosts hear of each other") {
  std::vector<progress> hosts;
  for (const std::uint32_t here : {0U, 1U}) {
    auto p = mesh(2, 2);
    p->options.checkpoint.every = 1;
    p->options.hosts.list = {{"a", "", 1}, {"b", "", 1}};
    p->home = std::make_shared<actors::residence>(p->options.hosts.list, here, 2, 0);
    p->presence = std::make_shared<actors::host_presence>(2);
    const auto self = identities::who(here);
    p->agreement = std::make_shared<actors::agreement_terms>(actors::agreement_terms{
        "", std::string(32, here == 0 ? 'b' : 'a'), {self, &self->keys.signing()}});
    auto& host = hosts.emplace_back(p, zero);
    host.hear({1 - here, actors::host_event::kind::connected}, zero);
    for (const std::uint64_t round : {1U, 2U}) (void)host.add(judged(here, round, 1), zero);
  }
  std::vector<round_report> closed;
  for (std::size_t turn = 0; turn < 8; ++turn) {
    for (auto& message : hosts[turn % 2].settle(zero, closed))
      hosts[1 - turn % 2].hear({turn % 2, actors::host_event::kind::message, message.bytes}, zero);
  }
  for (auto& host : hosts) {
    REQUIRE(host.over());
    std::string nonce;
    while (const auto saved = host.take_checkpoint()) nonce = saved->note("nonce");
    CHECK(actors::run_id_of("", nonce) == host.result(zero).run_id);
  }
}

#include <chrono>
#include <memory>
#include <vector>

#include "actors/core/node/node.hpp"
#include "tests/actors/small_swarm.hpp"

using namespace small_swarm;

namespace {

/// A node of three in a mesh that all must close.
std::shared_ptr<actors::plan> mesh_of_three(std::size_t hosts) {
  auto p = plan_of(topology::mesh{}, 3, 5);
  p->options.rounds.quorum = 1;
  p->presence = std::make_shared<actors::host_presence>(hosts);
  return p;
}

/// Node 0 and what it did last.
struct first_node {
  explicit first_node(std::shared_ptr<const actors::plan> shared) : core({0}, shared, 0) {
    core.start(now, out);
  }
  void wake_at_deadline() {
    REQUIRE(core.next_deadline());
    now = std::max(now, *core.next_deadline());
    out.clear();
    core.wake(now, out);
  }
  void hear(std::uint32_t from, std::uint64_t round) {
    out.clear();
    core.hear(proposal(from, 0, round, 1, 1), now, out);
  }
  /// How many proposals closed a round in the last step; none: none closed.
  [[nodiscard]] std::optional<std::size_t> closed_with() const {
    if (out.reports.empty()) return std::nullopt;
    CHECK(out.reports.front().what == member_report::kind::closed);
    return out.reports.front().accepted;
  }

  time_point now{};
  effects out;
  actors::node core;
};

}  // namespace

TEST_CASE("nobody waits for the nodes of a host that is gone, until it is back") {
  const auto plan = mesh_of_three(2);
  const std::vector<host_options> hosts = {{"a", "", 1, "", ""}, {"b", "", 2, "", ""}};
  plan->home = std::make_shared<const actors::residence>(hosts, 0, 3, 0);
  first_node node(plan);
  CHECK_FALSE(node.closed_with());
  plan->presence->set_gone(1, true);
  node.wake_at_deadline();
  CHECK(node.closed_with() == 1);
  plan->presence->set_gone(1, false);
  node.out.clear();
  node.core.wake(node.now, node.out);
  CHECK_FALSE(node.closed_with());
  node.hear(1, 2);
  CHECK_FALSE(node.closed_with());
  node.hear(2, 2);
  CHECK(node.closed_with() == 3);
}

TEST_CASE("a host that must wait closes no round, and goes on as soon as it may") {
  const auto plan = mesh_of_three(3);
  plan->presence->hold(true);
  first_node node(plan);
  node.hear(1, 1);
  node.hear(2, 1);
  CHECK_FALSE(node.closed_with());
  for (int i = 0; i < 100; ++i) {
    node.wake_at_deadline();
    CHECK_FALSE(node.closed_with());
    CHECK(node.out.letters.empty());
  }
  plan->presence->hold(false);
  node.wake_at_deadline();
  CHECK(node.closed_with() == 3);
}

TEST_CASE("what an observer proposes is refused by its name, and it combines the others' alone") {
  const auto plan = mesh_of_three(2);
  plan->presence = nullptr;
  plan->options.hosts.list = {{"a", "", 2, "", ""}, {"b", "", 1, "", "", host_role::observer}};
  first_node node(plan);
  node.hear(2, 1);
  CHECK_FALSE(node.closed_with());
  node.hear(1, 1);
  CHECK(node.closed_with() == 2);
  REQUIRE(node.out.reports.front().refused.size() == 1);
  CHECK(node.out.reports.front().refused.front().peer == node_id{2});
  CHECK(node.out.reports.front().refused.front().why == messages::refusal::observer);

  plan->options.hosts.list = {{"a", "", 1, "", "", host_role::observer}, {"b", "", 2, "", ""}};
  first_node observer(plan);
  for (const auto& l : observer.out.letters) {
    CHECK_FALSE(std::holds_alternative<messages::model_update>(l.what.what));
  }
  observer.hear(1, 1);
  CHECK_FALSE(observer.closed_with());
  observer.hear(2, 1);
  CHECK(observer.closed_with() == 2);
  CHECK_FALSE(observer.out.reports.front().evaluated);  // other hosts judge
}

TEST_CASE("peers that answer but never send an update end the round after a bounded wait") {
  const auto plan = mesh_of_three(2);
  plan->options.rounds.deadline = std::chrono::seconds(1);
  first_node first(plan);
  for (int steps = 0; steps < 1000 && first.out.reports.empty(); ++steps) {
    for (const node_id peer : {node_id{1}, node_id{2}}) {
      first.core.hear({peer, {0}, messages::request_update{{1}}}, first.now, first.out);
    }
    first.wake_at_deadline();
  }
  REQUIRE(!first.out.reports.empty());
  CHECK(first.out.reports.front().what == member_report::kind::quorum_lost);
  // 10 × 3 for peers that are alive, and 16 in which a silent host would have been noticed.
  CHECK(first.now == time_point{} + std::chrono::seconds(46));
}

#include <memory>
#include <vector>

#include "tests/actors/small_swarm.hpp"

namespace {

/// Two hosts with three nodes each; every round adds 1 to the model.
std::shared_ptr<starling::actors::plan> tree_on_hosts(const starling::topology::options& graph) {
  using namespace small_swarm;
  auto plan = plan_of(graph, 6, 12);
  plan->strategies = [](node_id) { return std::make_unique<keeper>(0.0F, 1.0F, 1); };
  const std::vector<host_options> hosts = {{"a", "", 3, "", ""}, {"b", "", 3, "", ""}};
  plan->home = std::make_shared<actors::residence>(hosts, 0, 6, plan->graph->aggregators());
  return plan;
}

/// Restarts the root without a checkpoint after round 8; returns its report of the last round.
small_swarm::member_report restart_root(const std::shared_ptr<starling::actors::plan>& plan,
                                        const small_swarm::order& delivery) {
  const auto root = static_cast<std::uint32_t>(plan->graph->members() - 1);
  small_swarm::swarm all(plan, delivery);
  all.start();
  all.run([&] { return all.closed(root, 8); });
  all.stop(root);
  all.run();
  all.reports.clear();
  all.restart(root, 0);
  all.run();
  for (const auto& report : all.reports) {
    CHECK(report.what != small_swarm::member_report::kind::quorum_lost);
  }
  REQUIRE(all.closed(root, 12));
  return all.reports_of(root).back();
}

}  // namespace

TEST_CASE("the members of a tree go back to the round of a root that has restarted") {
  using namespace small_swarm;
  for (const auto& graph :
       std::vector<topology::options>{topology::star{}, topology::hierarchical{}}) {
    for (const auto& delivery : {first_come(), shuffled(7), shuffled(8)}) {
      const auto plan = tree_on_hosts(graph);
      const auto last = restart_root(plan, delivery);
      // The root had no model, so the leaves went on from theirs: that of round 7.
      CHECK(number(last.model) == doctest::Approx(7 + 12));
    }
  }
}

TEST_CASE("in one process, a restarted root goes on from its last round") {
  using namespace small_swarm;
  for (const auto& graph :
       std::vector<topology::options>{topology::star{}, topology::hierarchical{}}) {
    const auto plan = tree_on_hosts(graph);
    plan->home = nullptr;
    CHECK(number(restart_root(plan, first_come()).model) == doctest::Approx(12));
  }
}

TEST_CASE("an asynchronous star goes on after its root has restarted") {
  const auto plan = tree_on_hosts(starling::topology::star{});
  plan->options.rounds.mode = starling::round_mode::asynchronous;
  CHECK(restart_root(plan, small_swarm::first_come()).accepted == 1);
}

TEST_CASE("a delayed call takes no leaf back, for its parent is not behind") {
  using namespace small_swarm;
  const auto plan = tree_on_hosts(topology::star{});
  actors::leaf child({0}, plan, 0);
  actors::aggregator root({6}, plan);
  effects out;
  child.hear({{6}, {0}, messages::start_round{{2}, number(1)}}, {}, out);
  out.clear();
  child.hear({{6}, {0}, messages::start_round{{1}, {}}}, {}, out);
  REQUIRE(all_of<messages::heartbeat>(out.letters).size() == 1);
  const auto answer = out.letters.front().what;
  root.start({}, out);
  for (std::uint32_t node = 0; node < 6; ++node) root.hear(proposal(node, 6, 1, 1), {}, out);
  root.wake({}, out);
  out.clear();
  root.hear(answer, {}, out);
  CHECK(out.letters.empty());
}

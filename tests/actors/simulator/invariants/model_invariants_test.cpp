#include "actors/simulator/invariants/model_invariants.hpp"

#include <limits>

#include "tests/actors/simulator/invariants/written_history.hpp"

using namespace written;

TEST_CASE("FiniteModels fires for an honest node, and not for a Byzantine one") {
  const float infinity = std::numeric_limits<float>::infinity();
  history h;
  h.options.adversaries.count = 1;
  h.add(run_history::sent{update(3, 0, 1, infinity)});
  CHECK(h.violations().empty());
  SUBCASE("its update") {
    h.add(run_history::sent{update(0, 1, 1, infinity)});
  }
  SUBCASE("its model") {
    h.close(0, 1).model = scalar(std::numeric_limits<float>::quiet_NaN());
  }
  CHECK(h.violations() == names{"FiniteModels"});
}

TEST_CASE("Agreement fires for two commitments in a round, while at most f nodes are faulty") {
  history h;
  h.options.adversaries.count = 1;
  names expected{"Agreement"};
  SUBCASE("f") {}
  SUBCASE("f and one that has forgotten its votes") {
    h.add(run_history::restarted{{2}});
    expected.clear();
  }
  actors::commitment other{};
  other.model.value[0] = decltype(other.model.value)::value_type{1};
  h.close(0, 1).committed = actors::commitment{};
  h.close(1, 1).committed = other;
  CHECK(h.violations() == expected);
}

TEST_CASE("Agreement fires in a mesh for nodes that have used the same updates") {
  history h;
  h.options.rounds.quorum = 0.5;
  h.whole_round(0, 1).model = scalar(1);
  h.receive(1, 1, {0});
  h.close(1, 1, {0, 1}).model = scalar(2);
  h.whole_round(0, 2).model = scalar(3);
  h.whole_round(1, 2).model = scalar(4);
  CHECK(h.violations().empty());
  h.whole_round(2, 1).model = scalar(5);
  CHECK(h.violations() == names{"Agreement"});
}

TEST_CASE("Agreement fires for a leaf that holds another model than the root") {
  history h(topology::star{});
  h.close(4, 1).model = scalar(1);
  h.close(0, 1).model = scalar(1);
  CHECK(h.violations().empty());
  h.close(1, 1).model = scalar(2);
  CHECK(h.violations() == names{"Agreement"});
}

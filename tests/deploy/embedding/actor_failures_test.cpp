#include <doctest/doctest.h>

#include <future>
#include <stdexcept>

#include "tests/deploy/embedding/small_training.hpp"

using namespace starling;
using namespace std::chrono_literals;

namespace {

/// Those of node 0 throw at their first message.
struct throwing_link : transports::link {
  void carry(const transports::passage& letter, messages::duration /*now*/,
             std::vector<messages::duration>& arrivals) override {
    if (letter.from.value == 0) throw std::out_of_range("the trace has no such row");
    arrivals = {1ms};
  }
};

}  // namespace

TEST_CASE("the exception of a link ends the run and reaches the caller") {
  for (const double quorum : {1.0, 0.75}) {
    round_options rounds;
    rounds.quorum = quorum;
    auto what =
        swarm_builder()
            .nodes(4)
            .topology(topology::mesh{})
            .rounds(rounds)
            .links([](messages::node_id, std::size_t) { return std::make_unique<throwing_link>(); })
            .build()
            .train(model::softmax{}, strategy::sgd{}, dataset::digits{.samples = 400})
            .max_rounds(100'000);
    CHECK_THROWS_WITH_AS(static_cast<void>(what.run()), "the trace has no such row",
                         std::out_of_range);
    CHECK_THROWS_AS(what.start().wait(), std::out_of_range);
    CHECK_THROWS_AS(static_cast<void>(what.virtual_time().run()), std::out_of_range);
  }
}

TEST_CASE("a handle stands for its old run until that has ended") {
  auto next = small_training("topology.kind=mesh; swarm.nodes=3").start();
  auto handle = small_training("topology.kind=mesh; swarm.nodes=5").max_rounds(100'000).start();
  std::promise<void> observing;
  std::vector<std::size_t> seen;
  handle.observe([&](const round_report&) {
    if (seen.empty()) observing.set_value();
    seen.push_back(handle.nodes());
  });
  observing.get_future().wait();
  handle = std::move(next);
  CHECK(seen == std::vector<std::size_t>(seen.size(), 5));
  CHECK(handle.nodes() == 3);
}

#include <chrono>
#include <cmath>

#include "tests/actors/exchange/buckets/secure_swarm.hpp"

using namespace secure_swarm;

namespace {

constexpr std::uint8_t input_step = 2;

/// Finished voters keep a timer, so the run ends once `nodes` have closed the last round.
void run_until_closed(swarm& all, const std::vector<std::uint32_t>& nodes, std::uint64_t round) {
  REQUIRE(all.run([&] {
    return std::ranges::all_of(nodes, [&](std::uint32_t node) { return all.closed(node, round); });
  }));
  for (const auto& report : all.reports) CHECK(report.what != member_report::kind::quorum_lost);
}

float model_after(const swarm& all, std::uint32_t node, std::uint64_t round) {
  return number(closing(all, node, round).model);
}

}  // namespace

TEST_CASE("a mesh gets the exact mean without a server, and announces only bucket means") {
  const std::vector<std::uint32_t> nodes{0, 1, 2, 3, 4, 5, 6, 7};
  for (const auto& next : {first_come(), shuffled(3)}) {
    swarm all(secure_plan(topology::mesh{}, 8, 1), next);
    all.start();
    run_until_closed(all, nodes, 1);
    for (const auto node : nodes) CHECK(model_after(all, node, 1) == mean_change(nodes));
    CHECK(all.now == time_point{});
    for (const auto& sent : all.sent) {
      if (packet_in(sent) != nullptr) CHECK(sent.from.value % 2 == sent.to.value % 2);
      const auto* update = std::get_if<messages::model_update>(&sent.what);
      if (update == nullptr) continue;
      const auto first = sent.from.value % 2;
      CHECK(number(update->parameters) == mean_change({first, first + 2, first + 4, first + 6}));
      CHECK(update->samples.value == 4);
      CHECK(std::isnan(update->score.value()));
    }
  }
}

TEST_CASE("a mesh survives a node that stops for good at any step") {
  for (std::uint8_t step = 0; step < steps; ++step) {
    CAPTURE(int{step});
    swarm all(secure_plan(topology::mesh{}, 4, 2));
    bool stopped = false;
    all.lose = [&](const letter& l) {
      stopped = stopped || silent_from(1, step)(l);
      return stopped && l.from.value == 1;
    };
    all.start();
    all.run([&] { return stopped; });
    all.stop(1);
    run_until_closed(all, {0, 2, 3}, 2);
    const auto first = step <= input_step ? mean_change({0, 2, 3}) : mean_change({0, 1, 2, 3});
    for (const std::uint32_t node : {0U, 2U, 3U}) {
      CHECK(model_after(all, node, 2) == first + mean_change({0, 2, 3}));
    }
  }
}

TEST_CASE("in a mesh, a bucket below its threshold announces nothing but the common model") {
  swarm all(secure_plan(topology::mesh{}, 8, 1));
  all.stop(1);
  all.stop(3);
  all.start();
  run_until_closed(all, {0, 2, 4, 5, 6, 7}, 1);
  CHECK(model_after(all, 5, 1) == mean_change({0, 2, 4, 6}));
  for (const auto& sent : all.sent) {
    const auto* update = std::get_if<messages::model_update>(&sent.what);
    if (update == nullptr || sent.from.value % 2 == 0) continue;
    CHECK(number(update->parameters) == 0);
    CHECK(update->samples.value == 0);
  }
}

TEST_CASE("mates that disagree about a dropout unmask one sum at most") {
  for (std::uint8_t step = 0; step < steps; ++step) {
    CAPTURE(int{step});
    swarm all(secure_plan(topology::mesh{}, 4, 1), shuffled(step));
    all.lose = [step](const letter& l) { return l.to.value == 0 && silent_from(1, step)(l); };
    all.start();
    run_until_closed(all, {0, 1, 2, 3}, 1);
    std::vector<float> means;
    for (const auto& sent : all.sent) {
      const auto* update = std::get_if<messages::model_update>(&sent.what);
      if (update != nullptr && update->samples.value > 0)
        means.push_back(number(update->parameters));
    }
    for (const auto mean : means) CHECK(mean == means.front());
    CHECK(model_after(all, 0, 1) == model_after(all, 1, 1));
  }
}

TEST_CASE("a node that is asked for its update during the sum sends a heartbeat") {
  actors::node one({0}, secure_plan(topology::mesh{}, 4, 2), 0);
  effects out;
  one.start({}, out);
  for (const std::uint64_t round : {0U, 1U, 2U}) {
    one.hear({{1}, {0}, messages::request_update{{round}}}, {}, out);
  }
  CHECK(all_of<messages::model_update>(out.letters).empty());
  CHECK(all_of<messages::heartbeat>(out.letters).size() == 3);
  CHECK(all_of<bucket_packet>(out.letters).size() == 3);
}

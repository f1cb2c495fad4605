#pragma once

#include <cmath>
#include <map>
#include <string>

#include "actors/exchange/shards/exchange_choice.hpp"
#include "actors/exchange/shards/shard_layout.hpp"
#include "messages/codec/encoded_size.hpp"
#include "tests/actors/small_swarm.hpp"

// A mesh of `small_swarm` nodes whose models are long enough to be cut into shards.

namespace sharded_swarm {

using namespace small_swarm;

/// Not a multiple of the slice alignment, so the last shard is short.
inline constexpr std::size_t model_size = 203;

inline tensor filled(std::size_t size, float value) {
  tensor out(size);
  std::ranges::fill(out.mutate(), value);
  return out;
}

/// Proposes its model plus noise in [-1, 1) that depends on the node and the round.
class walker final : public optimizers::strategy {
 public:
  walker(node_id id, std::size_t size) : id_(id), model_(size) {}

  optimizers::proposal propose(round_number round) override {
    messages::random_source random(messages::substream(1, "walk", id_.value, round.value));
    auto next = model_;
    for (float& x : next.mutate()) x += static_cast<float>(random.below(2000)) / 1000 - 1;
    return {next, model_, {id_.value + 1}, 0};
  }
  void adopt(const messages::combination& heard, round_number) override {
    model_ = heard.parameters;
  }
  [[nodiscard]] optimizers::evaluation evaluate() const override { return {0, 0}; }
  [[nodiscard]] tensor parameters() const override { return model_; }
  [[nodiscard]] messages::sample_count worked() const override { return {}; }
  bool exchange(optimizers::state& s) override {
    s.exchange(model_.mutate());
    return true;
  }

 private:
  node_id id_;
  tensor model_;
};

struct setting {
  std::size_t nodes = 7;
  rule::options rule = rule::mean{};
  std::optional<server::options> step{};
  std::uint64_t rounds = 4;
  std::size_t size = model_size;
  std::size_t nodes_per_host = 0;  ///< 0: one process without hosts.
};

/// The plan of host 0, which all nodes share.
inline std::shared_ptr<actors::plan> mesh_plan(const setting& s, shard_mode mode = shard_mode::on) {
  auto p = plan_of(topology::mesh{}, s.nodes, s.rounds);
  p->options.exchange.shards = mode;
  p->options.aggregation.rule = s.rule;
  p->live.rules =
      std::make_shared<actors::rule_schedule>(*actors::in_force(p->options.aggregation));
  p->strategies = [size = s.size](node_id id) { return std::make_unique<walker>(id, size); };
  p->dimension = s.size;
  if (s.step) p->server = optimizers::make_server_step(*s.step);
  if (s.nodes_per_host > 0) {
    auto& hosts = p->options.hosts.list;
    for (std::size_t i = 0; i < s.nodes / s.nodes_per_host; ++i) {
      hosts.push_back({"h" + std::to_string(i), "", s.nodes_per_host});
    }
    p->home = std::make_shared<actors::residence>(hosts, 0, s.nodes, 0);
    p->presence = std::make_shared<actors::host_presence>(hosts.size());
  }
  if (actors::choose_exchange(*p, 0).shards > 0) {
    p->shards = std::make_shared<actors::shard_owners>(
        actors::shard_owners{actors::owner_nodes(p->options), s.step.has_value()});
  }
  return p;
}

/// The report with which a node closed a round.
inline member_report closing(const swarm& all, std::uint32_t id, std::uint64_t round) {
  for (const auto& r : all.reports_of(id)) {
    if (r.round.value == round && r.what == member_report::kind::closed) return r;
  }
  FAIL("node ", id, " has not closed round ", round);
  return {};
}
inline tensor model_of(const swarm& all, std::uint32_t id, std::uint64_t round) {
  const auto report = closing(all, id, round);
  CHECK(report.failure == "");
  return report.model;
}

inline void run_through(swarm& all) {
  all.start();
  REQUIRE(all.run());
}

/// The last model of the full exchange without faults.
inline tensor reference(const setting& s) {
  swarm all(mesh_plan(s, shard_mode::off));
  run_through(all);
  return model_of(all, 0, s.rounds);
}

template <class Message>
std::size_t count_sent(const swarm& all) {
  return static_cast<std::size_t>(std::ranges::count_if(
      all.sent, [](const letter& l) { return std::holds_alternative<Message>(l.what); }));
}

inline bool rejected(const member_report& report, std::uint32_t peer, messages::refusal why) {
  return std::ranges::any_of(report.refused,
                             [&](const auto& r) { return r.peer.value == peer && r.why == why; });
}

inline float largest(const tensor& values) {
  float most = 0;
  for (const float x : values.values()) most = std::max(most, std::abs(x));
  return most;
}

}  // namespace sharded_swarm

#include "actors/exchange/shards/exchange_choice.hpp"

#include "tests/actors/exchange/shards/sharded_swarm.hpp"

using namespace sharded_swarm;

namespace {

constexpr std::size_t large = actors::sharded_bytes_min / sizeof(float);

std::shared_ptr<actors::plan> on_hosts(std::size_t hosts, const rule::options& rule,
                                       shard_mode mode = shard_mode::automatic) {
  return mesh_plan({.nodes = hosts, .rule = rule, .nodes_per_host = 1}, mode);
}

std::string chosen(const std::shared_ptr<actors::plan>& plan, std::size_t elements = large) {
  return actors::describe(actors::choose_exchange(*plan, elements));
}

}  // namespace

TEST_CASE("auto shards between hosts where that saves a quarter of the traffic") {
  CHECK(chosen(on_hosts(3, rule::mean{})).starts_with("sharded, 3 shards with 1 owner each"));
  CHECK(chosen(on_hosts(6, rule::meamed{1})).starts_with("sharded, 6 shards with 3 owners each"));
  CHECK(chosen(on_hosts(2, rule::mean{})).starts_with("full (shards would save less"));
  CHECK(chosen(on_hosts(5, rule::meamed{1})).starts_with("full (shards would save less"));
  CHECK(chosen(on_hosts(6, rule::mean{}), large - 1) == "full (an update is smaller than 1 MiB)");
  CHECK(chosen(mesh_plan({}, shard_mode::automatic)) == "full (all nodes run in one process)");
  CHECK(chosen(on_hosts(6, rule::mean{}, shard_mode::off)) == "full (exchange.shards is off)");
}

TEST_CASE("the median without a stated f loses none of its robustness") {
  CHECK(chosen(on_hosts(16, rule::median{}))
            .starts_with("full (median withstands any Byzantine minority"));
  CHECK(actors::choose_exchange(*on_hosts(16, rule::median{}, shard_mode::on), large).owners == 15);
  CHECK(actors::choose_exchange(*on_hosts(16, rule::median{1}), large).owners == 3);
}

TEST_CASE("auto keeps the full exchange for rounds that do not wait for every host") {
  const auto plan = on_hosts(6, rule::mean{});
  plan->options.rounds.quorum = 0.8;
  CHECK(chosen(plan).starts_with("full (these rounds do not wait"));
  CHECK(!actors::prevents_shards(*plan));
}

TEST_CASE("whatever needs whole updates prevents shards, and is named") {
  const auto reason = [](const std::function<void(actors::plan&)>& change) {
    const auto plan = on_hosts(6, rule::mean{}, shard_mode::on);
    change(*plan);
    return actors::prevents_shards(*plan).value_or("");
  };
  const auto with = [](const aggregation_options& options) {
    return [options](actors::plan& p) {
      p.options.aggregation = options;
      p.live.rules = std::make_shared<actors::rule_schedule>(*actors::in_force(options));
    };
  };
  CHECK(reason(with({.rule = rule::krum{1}})) == "krum needs whole updates");
  CHECK(reason(with({.before = {before::nnm}})).ends_with("mean needs whole updates"));
  CHECK(reason(with({.detect = detector::distance})).starts_with("detectors"));
  CHECK(reason(with({.by_loss = {1}})).starts_with("aggregation.by_loss"));
  CHECK(reason(with({.rule = rule::median{3}})).starts_with("a shard needs 2f + 1 = 7 owners"));
  CHECK(reason([](auto& p) { p.options.hosts.compression = "fp16"; }).starts_with("hosts.comp"));
  CHECK(reason([](auto& p) {
          p.options.coordination.mode = coordination_mode::vote;
        }).starts_with("voters"));
}

TEST_CASE("the log names the exchange once, and again when it changes") {
  const auto plan = on_hosts(3, rule::mean{});
  CHECK(actors::exchange_log(*plan).after({1}) == "");  // the model is small
  plan->dimension = large;
  actors::exchange_log log(*plan);
  CHECK(log.after({1}) == "exchange: sharded, 3 shards with 1 owner each (it saves traffic)");
  CHECK(log.after({2}) == "");
  auto krum = *actors::in_force({.rule = rule::krum{1}});
  krum.from = {3};
  plan->live.rules->change(krum);
  CHECK(log.after({3}).ends_with("krum needs whole updates)"));
}

// A sample of the pairs of features on two hosts: two threads of this process, over loopback.

#include <cmath>

#include "tests/simulation/pair_runs.hpp"
#include "tests/support/two_hosts.hpp"

using namespace pair_matrix;

namespace {

const feature& feature_named(const std::string& name) {
  const auto& list =
      std::ranges::count(topologies, name, &feature::name) > 0 ? topologies : features;
  const auto found = std::ranges::find(list, name, &feature::name);
  REQUIRE(found != list.end());
  return *found;
}

}  // namespace

TEST_CASE("pairs on two hosts end with the bits of one process" * doctest::test_suite("slow")) {
  for (const char* names : {"star,clients,median",
                            "mesh,clients,nesterov",
                            "star,sample,scaffold",
                            "star,compression,krum",
                            "star,adamw,fragments",
                            "star,particles,retire",
                            "mesh,vote,sign_flip",
                            "mesh,foolsgold,batch_norm",
                            "mesh,overlap,yogi",
                            "mesh,shards,yogi",
                            "mesh,shards,clients",
                            "mesh,personal,label_flip",
                            "mesh,by_loss,non_iid",
                            "hierarchy,centered,fedprox",
                            "hierarchy,supporting_python,fedprox",
                            "star,python,yogi",
                            "mesh,pretrained,nesterov",
                            "mesh,ppo,median",
                            "star,dqn,compression",
                            "hierarchy,td_lambda,label_flip",
                            "mesh,decision_transformer,shards",
                            "ring,agreed_model,clients",
                            "ring,agreed_model,trainable",
                            "gossip,agreed_model,defence",
                            "gossip,agreed_model,scaffold",
                            "pairs,agreed_model,batch_norm",
                            "ring,agreed_model,ppo",
                            "star,agreed_model,supporting_python",
                            "mesh,start,median"}) {
    pair_case one;
    for (const auto& name : split_at(names, ",")) one.push_back(&feature_named(name));
    if (!selected(one)) continue;
    INFO(name_of(one));
    const auto options = options_of(*settings_of(one)).value();
    const auto own = plug_ins_of(options, *settings_of(one));
    const auto alone =
        training(options, own, {}).virtual_time().on_news([](const run_news&) {}).run();
    const auto hosts = support::run_on_two_hosts(options, own);
    for (const auto& host : hosts) {
      CHECK_MESSAGE(host.stopped_by == stop_reason::rounds_done, host.detail);
      CHECK(std::isfinite(host.loss));
      CHECK(host.metrics.size() == alone.metrics.size());
    }
    CHECK(hosts[0].model_hash == alone.model_hash);
    for (const auto& host : std::span(hosts).first(alone.swarm_model ? 2 : 0)) {
      CHECK(host.swarm_model.value().hash == alone.model_hash);
      CHECK(host.swarm_model.value().parameters == alone.model);
      CHECK(host.swarm_model.value().loss == doctest::Approx(alone.loss));
    }
  }
}

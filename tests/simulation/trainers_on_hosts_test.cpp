// Trainer actors with uneven data, on two hosts and beside other features.

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>

#include "deploy/embedding/swarm_actor.hpp"
#include "tests/support/two_hosts.hpp"

using namespace starling;

namespace {

/// Node i has 10 (i + 1) examples, which all have the value i; the model is their estimate.
caf::behavior uneven_trainer(float rate) {
  const auto examples = [](messages::node_id node) {
    return messages::sample_count{std::uint64_t{10} * (node.value + 1)};
  };
  const auto error = [](const auto& request) {
    return request.model.parameters.values()[0] - static_cast<float>(request.node.value);
  };
  return {[=](const trainer_request::fit& request) {
            fit_result answer{request.model.parameters, {examples(request.node), {}}};
            answer.parameters.mutate()[0] -= rate * error(request);
            return answer;
          },
          [=](const trainer_request::evaluate& request) {
            return optimizers::measurement{examples(request.node),
                                           {{"loss", error(request) * error(request)}}};
          }};
}

struct uneven_trainers {
  caf::actor_system_config config;
  caf::actor_system system{config};
  swarm_options options;
  actors::plug_ins own;

  uneven_trainers() {
    options.nodes = 8;
    options.rounds.max = 6;
    own.external_clients = true;
    own.initial = messages::tensor(1);
    auto trainer = caf::actor_cast<trainer_actor>(system.spawn(uneven_trainer, 0.25F));
    own.strategies =
        actor_trainers([trainer](messages::node_id) { return trainer; }, own.initial).make;
  }
  [[nodiscard]] training whole() const { return training(options, own, {}); }
};

}  // namespace

TEST_CASE_FIXTURE(uneven_trainers, "hosts pool the figures of trainer actors as one process does") {
  options.hosts.agree_on_model = true;
  for (const auto& shape : std::vector<topology::options>{
           topology::ring{}, topology::gossip{}, topology::hierarchical{}, topology::mesh{}}) {
    CAPTURE(shape.index());
    options.topology = shape;
    const auto alone = whole().run();
    const auto hosts = support::run_on_two_hosts(options, own);
    for (const auto& host : hosts) {
      REQUIRE_MESSAGE(host.succeeded(), host.detail);
      CHECK(host.swarm_model.value().parameters == alone.model);
      CHECK(host.swarm_model.value().loss == doctest::Approx(alone.loss));
      CHECK(host.warnings.empty());
    }
    CHECK(hosts[0].loss != doctest::Approx(hosts[1].loss));
  }
}

TEST_CASE_FIXTURE(uneven_trainers, "trainer actors resume from a checkpoint, and sum securely") {
  const support::scratch_folder folder;
  for (const auto& shape : std::vector<topology::options>{topology::ring{}, topology::star{}}) {
    options.topology = shape;
    options.checkpoint = {};
    const auto expected = whole().run().model;
    options.checkpoint = {1, folder.path() / std::to_string(shape.index())};
    CHECK(whole().max_rounds(3).run().model != expected);
    CHECK(whole().resume(options.checkpoint.path).run().model == expected);
  }
  options.checkpoint = {};
  options.aggregation.weights.samples = false;
  const auto plain = whole().run().model.values()[0];
  options.secure_aggregation.enabled = true;
  CHECK(whole().run().model.values()[0] == doctest::Approx(plain).epsilon(1e-3));
}

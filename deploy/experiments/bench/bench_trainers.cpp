#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/send.hpp>

#include "deploy/embedding/swarm_actor.hpp"
#include "deploy/experiments/bench/bench.hpp"
#include "deploy/library/swarm_builder.hpp"

namespace starling::deploy {

namespace {

/// Answers a fit after `delay`, without a thread meanwhile, and an evaluation at once.
caf::behavior waiting_trainer(caf::event_based_actor* self, std::chrono::milliseconds delay) {
  const auto open = std::make_shared<std::pair<caf::response_promise, fit_result>>();
  return {[=](const trainer_request::fit& request) {
            *open = {self->make_response_promise(), {request.model.parameters, {{1}, {}}}};
            self->delayed_anon_send(self, delay, caf::tick_atom::value);
          },
          [=](caf::tick_atom) { open->first.deliver(std::move(open->second)); },
          [](const trainer_request::evaluate&) {
            return optimizers::measurement{{1}, {{"loss", 0}}};
          }};
}

}  // namespace

std::vector<measurement> bench_trainers(const trainers_case& c) {
  caf::actor_system_config config;
  caf::actor_system system(config.set("scheduler.max-threads", c.threads));
  const std::chrono::milliseconds delay(c.delay_ms);
  std::vector<caf::actor> trainers;
  while (trainers.size() < c.nodes) trainers.push_back(system.spawn(waiting_trainer, delay));
  const auto trainer_of = [&](messages::node_id node) {
    return caf::actor_cast<trainer_actor>(trainers.at(node.value));
  };
  const auto result = swarm_builder()
                          .nodes(c.nodes)
                          .topology(topology::star{})
                          .build()
                          .train(actor_trainers(trainer_of, messages::tensor(1)))
                          .max_rounds(c.rounds)
                          .threads(c.threads)
                          .run();
  for (const auto& trainer : trainers) caf::anon_send_exit(trainer, caf::exit_reason::kill);
  measurement m{"trainers",
                {{"nodes", std::to_string(c.nodes)}, {"threads", std::to_string(c.threads)}},
                "s per round",
                {},
                "computed: the trainers' delay",
                std::chrono::duration<double>(delay).count()};
  const auto finished = succeeded(result);
  for (const auto& round : finished.per_round) m.values.push_back(round.seconds);
  return {m};
}

}  // namespace starling::deploy

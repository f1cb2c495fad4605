#include "deploy/embedding/swarm_actor.hpp"

#include <doctest/doctest.h>

#include <caf/actor_system_config.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>

#include "tests/deploy/embedding/small_training.hpp"

using namespace starling;
using namespace std::chrono_literals;

namespace {

/// With one thread: a swarm that computed on it would keep all other actors from answering.
struct application {
  caf::actor_system_config config;
  caf::actor_system system{config.set("scheduler.max-threads", 1)};
  caf::scoped_actor self{system};

  swarm_subscriber subscriber() { return caf::actor_cast<swarm_subscriber>(self); }

  template <class Answer>
  messages::result<Answer, std::string> ask(const swarm_actor& swarm, auto request) {
    Answer answer{};
    std::string failure;
    self->request(swarm, 60s, request)
        .receive([&](const Answer& given) { answer = given; },
                 [&](const caf::error& error) { failure = system.render(error); });
    if (!failure.empty()) return messages::failure{failure};
    return answer;
  }

  template <class Event>
  Event next() {
    std::optional<Event> event;
    self->receive([&](const Event& one) { event = one; }, caf::after(60s) >> [] {});
    return event.value();
  }
};

trainer_actor::behavior_type adding_its_number(std::uint32_t failing_node) {
  return {[failing_node](const trainer_request::fit& request) -> caf::result<fit_result> {
            if (request.node.value == failing_node) return caf::sec::invalid_argument;
            auto parameters = request.model.parameters;
            parameters.mutate()[0] += static_cast<float>(request.node.value);
            return fit_result{parameters, {{10}, {}}};
          },
          [](const trainer_request::evaluate& request) {
            return optimizers::measurement{{10}, {{"loss", request.model.parameters.values()[0]}}};
          }};
}

}  // namespace

TEST_CASE_FIXTURE(application, "a spawned swarm sends every round, and gives the model of run") {
  for (const char* settings : {"topology.kind=star; faults.work=1ms",
                               "topology.kind=mesh; adversaries.count=1; "
                               "adversaries.attack=min_max; links.emulate.latency=1ms"}) {
    auto what = small_training(settings);
    const auto swarm = what.spawn(system, subscriber());
    self->monitor(swarm);
    for (std::uint64_t round = 1; round <= 6; ++round)
      CHECK(next<swarm_event::round_closed>().report.round == round);
    CHECK(next<swarm_event::finished>().result.model_hash == what.run().model_hash);
    CHECK_FALSE(next<caf::down_msg>().reason);
  }
}

TEST_CASE_FIXTURE(application, "a spawned swarm lives in the system, and answers requests") {
  const auto swarm =
      small_training("topology.kind=star; rounds.max=1000000; rounds.deadline=1h").spawn(system);
  caf::anon_send(swarm, swarm_request::subscribe{subscriber()});
  const auto added = ask<added_nodes>(swarm, swarm_request::add_nodes{5}).value();
  CHECK_FALSE(ask<std::uint64_t>(swarm, swarm_request::remove_node{{12}}));
  while (next<swarm_event::round_closed>().report.round < added.round) continue;
  CHECK(system.registry().running() > 12);
  caf::anon_send(swarm, swarm_request::pause{});
  CHECK(ask<round_model>(swarm, swarm_request::model{}).value().round >= added.round);
  CHECK(ask<swarm_event::finished>(swarm, swarm_request::stop{}).value().result.nodes == 12);
}

TEST_CASE_FIXTURE(application,
                  "a spawned swarm ends on an error, an exit message or its last handle") {
  auto what = small_training("topology.kind=mesh; rounds.max=1000000");
  auto swarm = what.spawn(system, subscriber());
  self->monitor(swarm);
  self->send_exit(swarm, caf::exit_reason::user_shutdown);
  CHECK(next<swarm_event::finished>().result.stopped_by == stop_reason::interrupted);
  CHECK(next<caf::down_msg>().reason == caf::exit_reason::user_shutdown);
  static_cast<void>(what.spawn(system));
  swarm = what.resume("missing").spawn(system);
  self->monitor(swarm);
  CHECK(system.render(next<caf::down_msg>().reason).find("missing") != std::string::npos);
  self->await_all_other_actors_done();
}

TEST_CASE_FIXTURE(application, "the application's actors train for the nodes, on its only thread") {
  const auto result_with = [&](std::size_t nodes) {
    const auto trainers =
        actor_trainers([&](messages::node_id) { return system.spawn(adding_its_number, 5U); },
                       messages::tensor(1));
    const auto swarm = swarm_builder()
                           .nodes(nodes)
                           .topology(topology::star{})
                           .build()
                           .train(trainers)
                           .max_rounds(3)
                           .virtual_time(nodes > 5)
                           .spawn(system, subscriber());
    return next<swarm_event::finished>().result;
  };
  const auto result = result_with(5);
  CHECK(result.model.values()[0] == doctest::Approx(6));
  CHECK(result.loss == doctest::Approx(6));
  const auto failed = result_with(6);
  CHECK_FALSE(failed.succeeded());
  CHECK(failed.restarts > 0);
}

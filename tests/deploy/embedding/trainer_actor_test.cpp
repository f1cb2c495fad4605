#include <doctest/doctest.h>

#include <cmath>
#include <future>
#include <latch>

#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/io/middleman.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>

#include "actors/core/spawn/owned_actor.hpp"
#include "deploy/embedding/swarm_actor.hpp"
#include "tests/deploy/embedding/small_training.hpp"
#include "tests/support/hosts_in_memory.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using namespace std::chrono_literals;

namespace {

enum class trainer_fault { none, silent, silent_evaluation, exits, float64, nan };

/// Adds 1 to the model, which is also its loss. Nodes below `faulty` misbehave from round 3 on.
/// It answers fits only once it has `together` of them.
caf::behavior counting_trainer(caf::event_based_actor* self, trainer_fault fault,
                               std::uint32_t faulty, std::size_t together) {
  const auto waiting =
      std::make_shared<std::vector<std::pair<caf::response_promise, fit_result>>>();
  const auto ignored = std::make_shared<std::vector<caf::response_promise>>();
  const auto fault_of = [=](const auto& request) {
    return request.node.value < faulty && request.model.round >= 3 ? fault : trainer_fault::none;
  };
  return {[=](const trainer_request::fit& request) {
            const auto what = fault_of(request);
            if (what == trainer_fault::exits)
              self->quit(caf::make_error(caf::sec::runtime_error, std::string("no device")));
            if (what == trainer_fault::silent || what == trainer_fault::exits)
              return ignored->push_back(self->make_response_promise());
            fit_result answer{request.model.parameters, {{10}, {}}};
            answer.parameters.mutate()[0] += 1;
            if (what == trainer_fault::nan) answer.parameters.mutate()[0] = NAN;
            if (what == trainer_fault::float64)
              answer.parameters = messages::tensor(std::span<const double>({1.0}));
            waiting->emplace_back(self->make_response_promise(), answer);
            if (waiting->size() < together) return;
            for (auto& [promise, given] : std::exchange(*waiting, {})) promise.deliver(given);
          },
          [=](const trainer_request::evaluate& request) {
            auto promise = self->make_response_promise();
            if (fault_of(request) == trainer_fault::silent_evaluation)
              return ignored->push_back(promise);
            promise.deliver(
                optimizers::measurement{{10}, {{"loss", request.model.parameters.values()[0]}}});
          }};
}

/// Adds 1 to the first number, and the node's number plus 1 to the second. Their sum is the loss.
/// It answers only once `together` nodes have a request open.
caf::behavior lockstep_trainer(caf::event_based_actor* self, std::uint32_t together) {
  const auto open = std::make_shared<std::vector<std::function<void()>>>();
  const auto answer = [=](auto given) {
    open->push_back(
        [promise = self->make_response_promise(), given]() mutable { promise.deliver(given); });
    if (open->size() < together) return;
    for (const auto& deliver : std::exchange(*open, {})) deliver();
  };
  return {[=](const trainer_request::fit& request) {
            fit_result trained{request.model.parameters, {{10}, {}}};
            trained.parameters.mutate()[0] += 1;
            trained.parameters.mutate()[1] += static_cast<float>(request.node.value + 1);
            answer(trained);
          },
          [=](const trainer_request::evaluate& request) {
            const auto numbers = request.model.parameters.values();
            answer(optimizers::measurement{{10}, {{"loss", numbers[0] + numbers[1]}}});
          }};
}

struct trainers_application {
  caf::actor_system_config config;
  caf::actor_system system{config.set("scheduler.max-threads", 1)};

  trainer_actor trainer(trainer_fault fault = {}, std::uint32_t faulty = 0,
                        std::size_t together = 1) {
    return caf::actor_cast<trainer_actor>(system.spawn(counting_trainer, fault, faulty, together));
  }
};

training training_by(const trainer_actor& trainer, topology::options shape,
                     round_options rounds = {}, std::size_t nodes = 8) {
  rounds.max = 6;
  return swarm_builder()
      .nodes(nodes)
      .topology(std::move(shape))
      .rounds(rounds)
      .build()
      .train(actor_trainers([trainer](messages::node_id) { return trainer; }, messages::tensor(1)))
      .threads(1);
}

run_result result_in(caf::actor_system& system, const training& what) {
  const caf::scoped_actor self(system);
  const auto swarm = what.spawn(system, caf::actor_cast<swarm_subscriber>(self));
  run_result result;
  self->receive([&](const swarm_event::finished& event) { result = event.result; });
  return result;
}

bool mentions(const run_result& result, std::string_view text) {
  const auto has = [text](const std::string& one) { return one.find(text) != std::string::npos; };
  return has(result.detail) || std::ranges::any_of(result.warnings, has);
}

const std::vector<topology::options> trainer_topologies{topology::star{}, topology::hierarchical{},
                                                        topology::mesh{}, topology::ring{}};

}  // namespace

TEST_CASE_FIXTURE(trainers_application, "all trainers have a request at once, on one thread") {
  for (const auto& shape : trainer_topologies) {
    auto what = training_by(trainer({}, 0, 40), shape, {}, 40);
    for (const auto& result : {result_in(system, what), what.run()}) {
      REQUIRE(result.stopped_by == stop_reason::rounds_done);
      CHECK(result.model.values()[0] == doctest::Approx(6));
      CHECK(result.loss == doctest::Approx(6));
      for (const auto& round : result.per_round)
        CHECK(round.loss == doctest::Approx(static_cast<double>(round.round)));
      CHECK(result.sites.size() == 40);
      CHECK(result.warnings.empty());
    }
  }
}

TEST_CASE_FIXTURE(trainers_application, "trainers that work ahead have a request at once, too") {
  for (const auto& shape : trainer_topologies) {
    swarm_options options;
    options.topology = shape;
    options.rounds.max = 6;
    options.exchange.overlap = true;
    const auto by = [&](const trainer_actor& one) {
      return swarm_builder(options).build().train(
          actor_trainers([one](messages::node_id) { return one; }, messages::tensor(1)));
    };
    const auto result = by(trainer({}, 0, options.nodes)).threads(1).run();
    REQUIRE(result.stopped_by == stop_reason::rounds_done);
    CHECK(result.model == by(trainer()).virtual_time(true).run().model);
  }
}

TEST_CASE_FIXTURE(trainers_application, "no setting makes a thread wait for a trainer") {
  // The trainer answers nothing before all nodes have asked, so one thread that waits gets nowhere.
  const auto check = [this](const swarm_options& options, auto adjust) {
    const auto by = [&](const trainer_actor& one) {
      auto what = swarm_builder(options).build().train(
          actor_trainers([one](messages::node_id) { return one; }, messages::tensor(2), 20s,
                         {{"body", 0, {1}}, {"head", 1, {1}}}));
      adjust(what);
      return what;
    };
    const auto together = caf::actor_cast<trainer_actor>(system.spawn(lockstep_trainer, 4U));
    const auto result = by(together).threads(1).run();
    const auto alone = caf::actor_cast<trainer_actor>(system.spawn(lockstep_trainer, 1U));
    const auto expected = by(alone).virtual_time(true).run();
    CHECK(result.warnings == expected.warnings);
    CHECK(result.stopped_by == expected.stopped_by);
    CHECK(result.model == expected.model);
    CHECK(result.loss == expected.loss);
    REQUIRE(result.sites.size() == 4);
    CHECK(result.sites.back().joint_loss == expected.sites.back().joint_loss);
    return std::pair(result, expected);
  };
  swarm_options options;
  options.nodes = 4;
  options.topology = topology::star{};
  options.rounds.max = 4;
  const auto as_it_is = [](training&) {};
  SUBCASE("overlap with a vote") {
    options.topology = topology::mesh{};
    options.exchange.overlap = true;
    options.coordination.mode = coordination_mode::vote;
    CHECK(check(options, as_it_is).first.rounds == 4);
  }
  SUBCASE("personal layers") {
    strategy::sgd how;
    how.work.personal = {"head"};
    options.strategy = how;
    const auto [result, expected] = check(options, as_it_is);
    REQUIRE(result.personal.size() == 4);
    CHECK(result.personal.back().model.values()[1] == 4 * 4);
    CHECK(result.personal.back().loss == 4 + 4 * 4);
    CHECK(result.personal.back().joint_loss == 4);
  }
  SUBCASE("training alone") {
    options.evaluation.alone = true;
    CHECK(check(options, as_it_is).first.sites.back().loss == 4 + 4 * 4);
  }
  SUBCASE("a starting model") {
    const support::scratch_folder folder;
    static_cast<void>(small_training("rounds.max=1").report(folder.path()).run());
    options.rounds.patience = 10;
    const auto start = [&](training& what) {
      what.started_from(folder.path() / "model.safetensors");
    };
    CHECK(check(options, start).first.loss == 0);  // each round makes it worse
  }
}

TEST_CASE_FIXTURE(trainers_application, "a layout that does not cover the model is rejected") {
  const auto nobody = [](messages::node_id) { return trainer_actor(); };
  CHECK_THROWS_AS(
      static_cast<void>(actor_trainers(nobody, messages::tensor(2), 1s, {{"a", 1, {2}}})),
      invalid_swarm);
  CHECK_THROWS_AS(
      static_cast<void>(actor_trainers(nobody, messages::tensor(2), 1s, {{"a", 0, {3}}})),
      invalid_swarm);
}

TEST_CASE_FIXTURE(trainers_application, "a node is restarted with the link to its trainer") {
  actors::plant_actor_fault(actors::actor_kind::trainer_link, 3);
  round_options rounds;
  rounds.deadline = 1s;
  const auto result = training_by(trainer(), topology::star{}, rounds).run();
  CHECK(result.rounds == 6);
  CHECK(result.restarts == 1);
  CHECK(mentions(result, "a planted fault (in its trainer_link actor)"));
}

TEST_CASE_FIXTURE(trainers_application, "a swarm's actor that fails exits with the cause") {
  const caf::scoped_actor self(system);
  actors::plant_actor_fault(actors::actor_kind::swarm);
  const auto swarm = training_by(trainer(), topology::star{}).max_rounds(1'000'000).spawn(system);
  self->monitor(swarm);
  self->receive([&](const caf::down_msg& down) {
    CHECK(system.render(down.reason).find("a planted fault") != std::string::npos);
  });
}

TEST_CASE_FIXTURE(trainers_application, "an initial model that is not finite is rejected") {
  const auto start = actor_trainers([one = trainer()](messages::node_id) { return one; },
                                    messages::tensor(std::span<const float>({NAN})));
  CHECK_THROWS_AS(swarm_builder().build().train(start).run(), invalid_swarm);
}

TEST_CASE_FIXTURE(trainers_application,
                  "a quorum finishes without trainers that have gone silent") {
  round_options rounds;
  rounds.quorum = 0.5;
  rounds.deadline = 200ms;
  for (const auto fault : {trainer_fault::silent, trainer_fault::silent_evaluation}) {
    for (const auto& shape : {trainer_topologies[0], trainer_topologies[2]}) {
      const auto shared = trainer(fault, 2);
      const auto result = result_in(system, training_by(shared, shape, rounds));
      CHECK(result.stopped_by == stop_reason::rounds_done);
      CHECK(result.rounds == 6);
      CHECK(result.loss > 2);
      caf::anon_send_exit(shared, caf::exit_reason::kill);
    }
  }
}

TEST_CASE_FIXTURE(trainers_application,
                  "a trainer's exit or unusable answer is named in the result") {
  round_options rounds;
  rounds.deadline = 200ms;
  CHECK(mentions(
      result_in(system, training_by(trainer(trainer_fault::exits, 1), topology::star{}, rounds)),
      "the trainer has failed"));
  const auto result =
      result_in(system, training_by(trainer(trainer_fault::float64, 1), topology::star{}, rounds));
  CHECK_FALSE(result.succeeded());
  CHECK(mentions(result, "precision"));
}

TEST_CASE_FIXTURE(trainers_application,
                  "a swarm stops while a trainer blocks the whole scheduler") {
  for (const bool on_virtual_time : {false, true}) {
    std::promise<void> asked;
    const auto release = std::make_shared<std::latch>(1);
    const auto blocking = system.spawn(
        [&asked, release](caf::event_based_actor*, int /*for CAF*/) -> caf::behavior {
          return {[&asked, release](const trainer_request::fit& request) {
            if (!release->try_wait()) asked.set_value();
            release->wait();
            return fit_result{request.model.parameters, {}};
          }};
        },
        0);
    const auto swarm = training_by(caf::actor_cast<trainer_actor>(blocking), topology::star{})
                           .virtual_time(on_virtual_time)
                           .spawn(system);
    asked.get_future().wait();
    caf::scoped_actor(system)
        ->request(swarm, 60s, swarm_request::stop{})
        .receive(
            [](const swarm_event::finished& event) {
              CHECK(event.result.stopped_by == stop_reason::interrupted);
            },
            [](const caf::error&) { FAIL_CHECK("stop is not answered"); });
    release->count_down();
  }
}

TEST_CASE("an actor system ends with a swarm's actor in its registry") {
  std::optional<trainers_application> application(std::in_place);
  auto& system = application->system;
  {
    const auto swarm = small_training("topology.kind=star").spawn(system);
    system.registry().put(caf::atom("swarm"), swarm);
    caf::scoped_actor(system)->wait_for(swarm);
  }
  CHECK_NOTHROW(application.reset());
}

TEST_CASE("trainer, subscriber and controller can be behind CAF's remoting") {
  caf::actor_system_config near_config, far_config, plain_config;
  for (auto* config : {&near_config, &far_config})
    add_message_types(config->load<caf::io::middleman>());
  caf::actor_system near(near_config), far(far_config);
  const auto port_of = [](const auto& actor) {
    return actor.home_system().middleman().publish(actor, 0, "127.0.0.1").value();
  };
  const auto there = far.spawn(counting_trainer, trainer_fault::none, 0U, std::size_t{1});
  const auto port = port_of(there);
  const auto proxy =
      caf::actor_cast<trainer_actor>(near.middleman().remote_actor("127.0.0.1", port).value());
  const auto swarm = training_by(proxy, topology::star{}).max_rounds(1'000'000).spawn(near);
  const auto remote =
      far.middleman().remote_actor<swarm_actor>("127.0.0.1", port_of(swarm)).value();
  const caf::scoped_actor self(far);
  caf::anon_send(remote, swarm_request::subscribe{caf::actor_cast<swarm_subscriber>(self)});
  self->receive([](const swarm_event::round_closed& event) {
    CHECK(event.report.loss == doctest::Approx(static_cast<double>(event.report.round)));
  });
  self->request(remote, 60s, swarm_request::stop{})
      .receive(
          [](const swarm_event::finished& event) {
            CHECK(event.result.model.values()[0] ==
                  doctest::Approx(static_cast<double>(event.result.rounds)));
          },
          [&](const caf::error& error) { FAIL_CHECK(far.render(error)); });

  caf::actor_system plain(plain_config.load<caf::io::middleman>());
  const auto unreachable =
      caf::actor_cast<trainer_actor>(plain.middleman().remote_actor("127.0.0.1", port).value());
  CHECK(mentions(training_by(unreachable, topology::star{}).run(), "add_message_types"));
  caf::anon_send_exit(there, caf::exit_reason::user_shutdown);
}

TEST_CASE("the longest timeout of a trainer does not overflow") {
  trainers_application application;
  auto trainer = application.trainer({}, 0, 3);
  const auto result =
      swarm_builder()
          .nodes(3)
          .topology(topology::star{})
          .build()
          .train(actor_trainers([&trainer](messages::node_id) { return trainer; },
                                messages::tensor(1), std::chrono::milliseconds::max()))
          .max_rounds(4)
          .run();
  CHECK(result.succeeded());
  CHECK(result.rounds == 4);
}

TEST_CASE("trainer actors: one that returns NaN is left out with a warning") {
  trainers_application app;
  const auto result = training_by(app.trainer(trainer_fault::nan, 1), topology::mesh{}).run();
  CHECK(result.succeeded());
  CHECK(mentions(result, "updates of node 0 were rejected because they held NaN"));
}

TEST_CASE("trainer actors: their saved model can be loaded, and training goes on from it") {
  trainers_application app;
  const support::scratch_folder folder;
  const auto six_rounds = training_by(app.trainer(), topology::star{});
  training(six_rounds).report(folder.path()).run();
  const saved_model saved(folder.path());
  CHECK(saved.details().parameters.values()[0] == 6);
  CHECK_THROWS_AS(static_cast<void>(saved.predict({1})), std::runtime_error);
  CHECK(training(six_rounds).start_from(folder.path()).run().model.values()[0] == 12);
  const auto larger = actor_trainers([&](auto) { return app.trainer(); }, messages::tensor(2));
  CHECK_THROWS_AS(swarm_builder().build().train(larger).start_from(folder.path()).run(),
                  invalid_swarm);
}

TEST_CASE("trainer actors: those of all hosts begin with the first host's model") {
  trainers_application app;
  auto trainer = app.trainer();
  const auto results = support::results_of_two_hosts([&](const swarm& both, std::size_t host) {
    const messages::tensor own(std::vector{host == 0 ? 10.0F : 50.0F});
    return both.train(actor_trainers([trainer](auto) { return trainer; }, own)).max_rounds(2);
  });
  for (const auto& result : results) CHECK(result.model.values()[0] == 12);
}

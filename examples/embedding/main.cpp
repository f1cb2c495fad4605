// An application with its own actor system and Prometheus exposer, in which a swarm trains.
//
// Run:    ./application 127.0.0.1:9464
// Reads:  numbers from standard input, and adds that many nodes. The end of the input stops it.

#include <iostream>

#include <prometheus/exposer.h>
#include <caf/actor_system_config.hpp>
#include <caf/scoped_actor.hpp>
#include <starling/actor.hpp>
#include <starling/metrics.hpp>
#include <starling/starling.hpp>

using namespace starling;

namespace {

swarm_subscriber::behavior_type print_sizes(std::uint64_t nodes) {
  return {[nodes](const swarm_event::round_closed& event) mutable {
            if (std::exchange(nodes, event.report.live_nodes) == event.report.live_nodes) return;
            std::cout << "round " << event.report.round << ": " << nodes << " nodes" << std::endl;
          },
          [](const swarm_event::finished& event) {
            std::cout << "stopped at accuracy " << event.result.accuracy << std::endl;
          }};
}

}  // namespace

int main(int count, char** words) {
  prometheus::Exposer exposer(count > 1 ? words[1] : "127.0.0.1:9464");
  const auto metrics = std::make_shared<metrics_collector>();
  exposer.RegisterCollectable(metrics);

  caf::actor_system_config config;
  caf::actor_system system(config);
  const swarm_actor swarm =
      swarm_builder()
          .name("digits")
          .nodes(4)
          .topology(topology::star{})
          .aggregation(rule::automatic{1})
          .build()
          .train(model::softmax{}, strategy::sgd{}, dataset::digits{.samples = 6000})
          .max_rounds(1'000'000)
          .collect_metrics(metrics)
          .spawn(system, system.spawn(print_sizes, 0U));

  const caf::scoped_actor self(system);
  int status = 0;
  const auto complain = [&](const caf::error& error) {
    std::cerr << system.render(error) << '\n';
    status = 1;
  };
  for (std::size_t more = 0; std::cin >> more;) {
    self->request(swarm, caf::infinite, swarm_request::add_nodes{more})
        .receive([](const added_nodes&) {}, complain);
  }
  self->request(swarm, caf::infinite, swarm_request::stop{})
      .receive([](const swarm_event::finished&) {}, complain);
  return status;
}

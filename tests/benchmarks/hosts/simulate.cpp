// What one of many hosts costs in a ring or in gossip, with the real cores on virtual time.
// Usage: simulate_hosts ring|gossip HOSTS [--to-the-end]
// docs/benchmarks/many-hosts.md has the method.

#include <algorithm>
#include <cstdio>
#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/identity/run_identity.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/simulator/hosts/simulated_hosts.hpp"
#include "tests/simulation/written_scenario.hpp"

using namespace starling;
using namespace std::chrono_literals;

namespace {

constexpr std::uint64_t rounds_per_phase = 6;

/// One node on each host, 650 parameters, and the defaults of many hosts.
swarm_options swarm_of(const std::string& topology, std::size_t hosts) {
  auto options = written_scenario("topology.kind=" + topology +
                                      (topology == "gossip" ? "; topology.neighbours=10" : "") +
                                      "; swarm.nodes=" + std::to_string(hosts) + "; data.samples=" +
                                      std::to_string(std::max(2 * hosts, 200UL)) +
                                      "; data.side=8; model.layers=[64, 10]; rounds.max=" +
                                      std::to_string(2 + 4 * rounds_per_phase),
                                  std::vector<std::size_t>(hosts, 1))
                     .options;
  options.faults.work = 1s;
  options.hosts.agree_on_model = options.hosts.sparse = true;
  options.hosts.continue_with = host_rule::majority;
  return options;
}

class measured_swarm {
 public:
  explicit measured_swarm(swarm_options options)
      : options_(std::move(options)),
        recorder_(actors::prepare(options_, {}).run),
        hosts_([this](std::size_t host, const auto& /*resumed*/) { return plan_of(host); },
               {.sites = std::vector(size(), actors::host_site{.delay = 10ms})}, recorder_) {}

  [[nodiscard]] std::size_t size() const { return options_.hosts.list.size(); }
  actors::simulated_hosts& hosts() { return hosts_; }
  const std::vector<run_result>& results() { return recorder_.history().results; }

  /// Until each running host has closed that round. Prints the cost, divided by `rounds`.
  void measure(const char* phase, std::uint64_t round, std::uint64_t rounds = 1) {
    measure(phase, rounds, [&](std::size_t host) { return hosts_.process(host).round() >= round; });
  }

  void measure(const char* phase, std::uint64_t rounds,
               const std::function<bool(std::size_t)>& is_done) {
    const auto begun = hosts_.now();
    const auto before = bytes_sent();
    for (std::size_t host = 0; host < size(); ++host) {
      if (!hosts_.run_until([&] { return !hosts_.running(host) || is_done(host); }, 10min))
        throw std::runtime_error("host " + std::to_string(host) + " is stuck: " + phase);
    }
    const auto per_round = 1.0 / static_cast<double>(rounds);
    std::printf("%-36s %6.2f s %9.1f KiB for a host\n", phase,
                std::chrono::duration<double>(hosts_.now() - begun).count() * per_round,
                static_cast<double>(bytes_sent() - before) / static_cast<double>(1024 * size()) *
                    per_round);
    std::fflush(stdout);
  }

 private:
  actors::plan plan_of(std::size_t host) {
    auto run = actors::prepare(options_, {}).run;
    run.home = actors::residence(options_.hosts.list, host, size(), 0).sparse(*run.graph);
    const auto keys =
        std::make_shared<const messages::identity>(actors::listed_identity(options_, host));
    run.agreement = std::make_shared<const actors::agreement_terms>(actors::agreement_terms{
        "", actors::run_id_of("", std::to_string(++starts_)), {keys, &keys->signing()}});
    return run;
  }

  std::uint64_t bytes_sent() {
    std::uint64_t bytes = 0;
    for (std::size_t host = 0; host < size(); ++host)
      bytes += hosts_.process(host).counters().bytes_sent;
    return bytes;
  }

  swarm_options options_;
  actors::history_recorder recorder_;
  std::uint64_t starts_ = 0;
  actors::simulated_hosts hosts_;
};

void measure_swarm(const std::string& topology, std::size_t count, bool to_the_end) {
  measured_swarm swarm(swarm_of(topology, count));
  auto& hosts = swarm.hosts();
  std::size_t connections = 0;
  for (std::size_t host = 0; host < count; ++host)
    connections = std::max(connections, hosts.process(host).hosts_linked());
  std::printf("%s of %zu hosts, each with at most %zu connections\n", topology.c_str(), count,
              connections);
  std::uint64_t round = 2;
  swarm.measure("the start, and two rounds", round);
  swarm.measure("a round", round += rounds_per_phase, rounds_per_phase);

  std::vector<std::size_t> victims;
  for (std::size_t host = 7; host < count; host += 100) victims.push_back(host);
  for (const auto host : victims) hosts.kill(host);
  swarm.measure("a round after the kills", round += rounds_per_phase, rounds_per_phase);
  for (const auto host : victims) hosts.restart(host, false);
  swarm.measure("a round after their return", round += rounds_per_phase, rounds_per_phase);
  for (std::size_t host = 0; host < count; ++host) {
    if (!hosts.running(host)) throw std::runtime_error("a host has ended before the last round");
  }
  if (!to_the_end) return;

  swarm.measure("a last round", round + rounds_per_phase, rounds_per_phase);
  swarm.measure("the agreement", 1, [](std::size_t /*host*/) { return false; });
  const auto is_complete = [&](const run_result& one) {
    return one.succeeded() && one.swarm_model && one.agreed->signatures.size() == count;
  };
  if (swarm.results().size() != count || !std::ranges::all_of(swarm.results(), is_complete))
    throw std::runtime_error("not all hosts have signed one model");
  std::puts("all hosts have signed one model");
}

}  // namespace

int main(int argc, char** argv) try {
  const std::vector<std::string> words(argv + 1, argv + argc);
  const bool to_the_end = words.size() == 3 && words[2] == "--to-the-end";
  if ((words.size() != 2 && !to_the_end) || (words[0] != "ring" && words[0] != "gossip") ||
      std::stoul(words[1]) < 17)
    throw std::invalid_argument(
        "usage: simulate_hosts ring|gossip HOSTS [--to-the-end]; HOSTS > 16");
  measure_swarm(words[0], std::stoul(words[1]), to_the_end);
  return 0;
} catch (const std::exception& e) {
  std::fprintf(stderr, "%s\n", e.what());
  return 1;
}

// Compares agents that exchange int8 over LoRa and fp16 over WiFi with the same swarm in float32.
//
// Run:    ./mixed_precision examples/continual/mixed_precision.yaml [KEY=VALUE…]
// Prints: each agent's traffic, and both accuracies. Status 0 if they differ by at most one point
//         and every agent has contributed to every round.

#include <iostream>

#include <starling/starling.hpp>

using namespace starling;

namespace {

run_result train(const swarm_options& options) {
  return swarm_builder(options).build().train().virtual_time().run();
}

}  // namespace

int main(int argc, char** argv) try {
  if (argc < 2) throw std::invalid_argument("usage: mixed_precision SWARM_FILE [KEY=VALUE...]");
  auto options = read_swarm(argv[1], std::vector<std::string>(argv + 2, argv + argc));
  const auto mixed = train(options);
  options.radio = {};  // Ordinary nodes exchange float32.
  const auto float32 = train(options);

  bool all_contributed = !mixed.agents.empty();
  for (const auto& [name, counts] : mixed.agents) {
    std::cout << name << ": " << counts.at("updates") << " updates, " << counts.at("packets_lost")
              << " packets lost, " << counts.at("airtime_milliseconds") / 1000 << " s on air\n";
    all_contributed = all_contributed && counts.at("updates") == options.rounds.max;
  }
  std::cout << "accuracy: " << mixed.accuracy << " mixed, " << float32.accuracy << " float32\n";
  const bool learned = float32.accuracy >= 0.8;
  return all_contributed && learned && std::abs(mixed.accuracy - float32.accuracy) <= 0.01 ? 0 : 1;
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 2;
}

// The images of four devices change in the middle of a run. The one device that has labels detects
// the drift and retrains. The other three recover through the updates that it shares.
//
// Run:    ./drift [SEED]
// Prints: the alarms and the accuracy. Status 0 if the only alarm comes within 200 samples of the
//         drift, and every device regains its accuracy to within 5 points.

#include <iomanip>
#include <iostream>

#include "examples/continual/device.hpp"

using namespace continual;

int main(int argc, char** argv) {
  const std::uint64_t seed = argc > 1 ? std::stoull(argv[1]) : 1;
  constexpr std::size_t stable_samples = 10'010;  // The drift begins in the middle of a window.
  constexpr std::size_t drift_at = training_samples + stable_samples;
  constexpr std::size_t rounds = 70;

  const dataset::digits digits{.samples = 40'000, .side = camera::side, .test_fraction = 0.05};
  const auto data = optimizers::load(digits, seed).value();
  std::vector<std::size_t> alarms;
  const auto make_device = [&](messages::node_id node) {
    const bool has_labels = node.value == 0;
    return std::make_unique<device>(camera(data, drift_at), has_labels,
                                    [&](std::size_t sample) { alarms.push_back(sample); });
  };
  const auto fleet = swarm_builder().nodes(4).seed(seed).topology(topology::mesh{}).build();
  const auto result = fleet.train(make_device).max_rounds(rounds).virtual_time().run();

  const auto& before = result.per_round.at(drift_at / round_samples - 1);
  const auto& during = result.per_round.at(drift_at / round_samples);
  std::cout << "drift after sample " << drift_at << '\n';
  for (const auto sample : alarms) std::cout << "alarm after sample " << sample << '\n';
  std::cout << std::fixed << std::setprecision(3)
            << "accuracy of the worst device: " << before.accuracy_min << " before the drift, "
            << during.accuracy_min << " one round later, " << result.accuracy_min
            << " at the end\n";

  const bool detected = alarms.size() == 1 && alarms[0] > drift_at && alarms[0] <= drift_at + 200;
  const double target = before.accuracy_max - 0.05;
  const bool recovered = during.accuracy_max < target && result.accuracy_min >= target;
  return result.succeeded() && detected && recovered ? 0 : 1;
}

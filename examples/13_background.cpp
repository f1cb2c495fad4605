// A swarm trains in the background, and grows from 4 to 12 nodes.
//
// Run:    ./13_background
// Prints: the final accuracy. Status 0 when twelve nodes have reached it.

#include <iostream>

#include <starling/starling.hpp>

int main() {
  using namespace starling;
  auto swarm = swarm_builder().nodes(4).topology(topology::mesh{}).build();
  auto handle =
      swarm.train(model::softmax{}, strategy::sgd{}, dataset::digits{}).max_rounds(100).start();
  if (const auto added = handle.add_nodes(8); !added) std::cerr << added.error() << '\n';
  std::cout << "accuracy " << handle.wait().accuracy << '\n';
  return handle.wait().nodes == 12 && handle.wait().accuracy > 0.8 ? 0 : 1;
}

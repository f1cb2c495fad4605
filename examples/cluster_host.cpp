// A program that embeds Starling as the command of a cluster's hosts. It trains what the swarm file
// describes, and adds a figure of its own: the largest weight of the model.
//
// Run: starling up swarm.yaml --on slurm --hosts 3 --command ./cluster_host --yes --report run

#include <algorithm>
#include <cmath>
#include <map>
#include <string>

#include <starling/starling.hpp>

using namespace starling;

namespace {

std::map<std::string, double> largest_weight(const actors::judged_model& model) {
  double largest = 0;
  for (const double weight : model.parameters.values())
    largest = std::max(largest, std::abs(weight));
  return {{"largest weight", largest}};
}

}  // namespace

int main(int count, char** words) {
  return host_program(count, words, [](const swarm_options& options) {
    return swarm_builder(options).build().train().own_metrics(largest_weight);
  });
}

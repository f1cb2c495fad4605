// Graph attention ranks eight simulated agents for a task. An agent shares a task with the agents
// that it is linked to, so the best choice depends on their skill and load as well as on its own.
//
// Run:    ./ranking
// Prints: the mean speed of the chosen agents on unseen tasks. Status 0 if the ranking beats both
//         a random choice and the agent that is fastest alone.

#include <algorithm>
#include <iostream>
#include <numeric>

#include <starling/starling.hpp>

using namespace starling;

constexpr std::size_t agents = 8;
constexpr std::size_t width = agents + 2;  // a row: links, then skill for the task, then load

float own_speed(std::span<const float> graph, std::size_t i) {
  return graph[i * width + agents] * (1 - graph[i * width + agents + 1]);
}

float team_speed(std::span<const float> graph, std::size_t i) {
  const auto links = graph.subspan(i * width, agents);
  float sum = 0;
  for (std::size_t j = 0; j < agents; ++j) sum += links[j] * own_speed(graph, j);
  return sum / std::accumulate(links.begin(), links.end(), 0.0F);
}

std::size_t fastest(std::span<const float> graph, auto speed) {
  std::size_t best = 0;
  for (std::size_t i = 1; i < agents; ++i) best = speed(graph, i) > speed(graph, best) ? i : best;
  return best;
}

/// Each task is a graph. Its label is the agent that finishes first.
auto tasks(std::size_t count, std::uint64_t seed) {
  messages::random_source random(seed);
  auto all = std::make_shared<optimizers::dataset>();
  all->features = agents * width;
  all->classes = agents;
  all->shape = {agents, width};
  while (all->size() < count) {
    std::vector<float> graph(all->features);
    for (std::size_t at = 0; at < graph.size(); ++at) {
      const bool is_link = at % width == at / width || random.below(4) == 0;
      graph[at] = static_cast<float>(at % width < agents ? is_link : random.uniform(0, 1));
    }
    all->inputs.insert(all->inputs.end(), graph.begin(), graph.end());
    all->targets.push_back(static_cast<float>(fastest(graph, team_speed)));
  }
  return all;
}

std::map<std::string, double> speeds(const actors::judged_model& m) {
  const auto& test = *m.held_out;
  const auto chosen = dynamic_cast<const optimizers::predictor&>(*m.learned)
                          .predict(m.parameters.values(), {test.inputs, test.targets});
  messages::random_source random(3);
  std::map<std::string, double> mean;
  for (std::size_t t = 0; t < test.size(); ++t) {
    const auto graph = test.input(t);
    const auto count = static_cast<double>(test.size());
    mean["ranked first"] += team_speed(graph, static_cast<std::size_t>(chosen[t])) / count;
    mean["fastest alone"] += team_speed(graph, fastest(graph, own_speed)) / count;
    mean["random"] += team_speed(graph, random.below(agents)) / count;
  }
  return mean;
}

int main() {
  const model::network scores{{"graph_attention 1", "graph_vertices"}};
  auto training =
      swarm_builder().nodes(4).build().train(scores, strategy::adam{.learning_rate = 0.1F},
                                             optimizers::data_split{tasks(2000, 1), tasks(500, 2)});
  auto speed = training.max_rounds(30).own_metrics(speeds).virtual_time().run().metrics;
  for (const auto& [choice, value] : speed) std::cout << choice << ": " << value << '\n';
  return speed["ranked first"] > std::max(speed["random"], speed["fastest alone"]) ? 0 : 1;
}

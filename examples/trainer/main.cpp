// A host whose own actor fits a parabola to its own points. See docs/guides/cpp-tutorial.md.

#include <fstream>

#include <caf/actor_system_config.hpp>
#include <starling/actor.hpp>
#include <starling/starling.hpp>

using namespace starling;

struct point {
  float x = 0;
  float y = 0;
};

std::vector<point> read_points(const std::string& path) {
  std::ifstream file(path);
  std::vector<point> points;
  for (point one; file >> std::ws && !file.eof(); points.push_back(one)) {
    if (!(file >> one.x >> one.y)) throw std::runtime_error(path + ": expected two numbers");
  }
  if (points.empty()) throw std::runtime_error(path + " is missing or empty");
  return points;
}

/// The model is y = w[0] + w[1] x + w[2] x².
float residual(std::span<const float> w, point p) {
  return w[0] + w[1] * p.x + w[2] * p.x * p.x - p.y;
}

optimizers::measurement measure(std::span<const float> w, const std::vector<point>& points) {
  double squares = 0;
  for (const point p : points) squares += residual(w, p) * residual(w, p);
  return {.examples = {points.size()},
          .metrics = {{"loss", squares / static_cast<double>(points.size())}}};
}

trainer_actor::behavior_type trainer(const std::vector<point>& train,
                                     const std::vector<point>& test) {
  return {[train](const trainer_request::fit& request) {
            const auto start = request.model.parameters.values();
            fit_result answer{request.model.parameters, measure(start, train)};
            const auto w = answer.parameters.mutate();  // copies, so `start` stays as it is
            for (const point p : train) {
              const float step = residual(start, p) / static_cast<float>(train.size());
              w[0] -= step;
              w[1] -= step * p.x;
              w[2] -= step * p.x * p.x;
            }
            return answer;
          },
          [test](const trainer_request::evaluate& request) {
            return measure(request.model.parameters.values(), test);
          }};
}

std::map<std::string, std::string> curve_file(const run_result& result) {
  std::string text;
  for (const float w : result.model.values()) text += std::to_string(w) + '\n';
  return {{"curve.txt", text}};
}

int main(int count, char** words) {
  caf::actor_system_config config;
  caf::actor_system system(config);
  return host_program(count, words, [&system](const swarm_options& options) {
    const auto trainer_of = [&system, train = read_points("train.txt"),
                             test = read_points("test.txt")](messages::node_id) {
      return system.spawn(trainer, train, test);
    };
    const messages::tensor zeros(3);
    return swarm_builder(options)
        .build()
        .train(actor_trainers(trainer_of, zeros))
        .report_files(curve_file);
  });
}

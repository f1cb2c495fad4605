// Takes the place of `starling run` and `starling node` for trainer actors, with line.py's task.

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <starling/actor.hpp>
#include <starling/starling.hpp>

using namespace starling;

namespace {

constexpr std::size_t columns = 4;
constexpr std::size_t test_rows = 20;
constexpr float rate = 0.05F;

/// The inputs, and then the target.
using row = std::array<float, columns + 1>;

std::vector<row> table_of(messages::node_id node) {
  const char* folder = std::getenv("SITE_TABLES");
  if (folder == nullptr) throw std::runtime_error("SITE_TABLES is not set");
  std::vector<std::filesystem::path> tables(std::filesystem::directory_iterator{folder}, {});
  std::ranges::sort(tables);
  std::ifstream file(tables.at(node.value));
  std::string header;
  std::getline(file, header);
  std::vector<row> rows;
  for (row one{}; (file >> std::ws).good(); rows.push_back(one)) {
    for (float& cell : one) (file >> cell).ignore();
  }
  return rows;
}

/// The model is the weights, and then the bias.
float error_of(std::span<const float> model, const row& one) {
  float error = model[columns] - one[columns];
  for (std::size_t i = 0; i < columns; ++i) error += model[i] * one[i];
  return error;
}

optimizers::measurement measure(std::span<const float> model, std::span<const row> rows) {
  double squares = 0;
  for (const row& one : rows) squares += error_of(model, one) * error_of(model, one);
  return {.examples = {rows.size()},
          .metrics = {{"loss", squares / static_cast<double>(rows.size())}}};
}

trainer_actor::behavior_type trainer(const std::vector<row>& table) {
  return {[table](const trainer_request::fit& request) {
            const auto rows = std::span(table).first(table.size() - test_rows);
            const auto start = request.model.parameters.values();
            fit_result answer{request.model.parameters, measure(start, rows)};
            const auto model = answer.parameters.mutate();
            for (const row& one : rows) {
              const float step = rate * error_of(start, one) / static_cast<float>(rows.size());
              for (std::size_t i = 0; i < columns; ++i) model[i] -= step * one[i];
              model[columns] -= step;
            }
            return answer;
          },
          [table](const trainer_request::evaluate& request) {
            return measure(request.model.parameters.values(), std::span(table).last(test_rows));
          }};
}

std::atomic<bool>& stop_flag() {
  static std::atomic<bool> flag{false};
  return flag;
}

int run_in_one_process(const training_maker& make, const char* file) try {
  if (std::signal(SIGTERM, [](int /*number*/) { stop_flag() = true; }) == SIG_ERR) return 1;
  const auto log_round = [](const round_report& closed) {
    std::cerr << "round " + std::to_string(closed.round) + "/\n";
  };
  auto run = make(read_swarm(file));
  return run.report("report").stop_when(stop_flag()).on_round(log_round).run().succeeded() ? 0 : 1;
} catch (const invalid_swarm& rejection) {
  std::cerr << rejection.key() << ": " << rejection.what() << '\n';
  return 2;
}

}  // namespace

int main(int count, char** words) {
  caf::actor_system_config config;
  caf::actor_system system(config);
  const training_maker make = [&system](const swarm_options& options) {
    const auto trainer_of = [&system](messages::node_id node) {
      return system.spawn(trainer, table_of(node));
    };
    return swarm_builder(options).build().train(
        actor_trainers(trainer_of, messages::tensor(columns + 1), std::chrono::minutes(10),
                       {{"weight", 0, {columns}}, {"bias", columns, {1}}}));
  };
  if (count > 2 && std::string_view(words[1]) == "run") return run_in_one_process(make, words[2]);
  return host_program(count, words, make);
}

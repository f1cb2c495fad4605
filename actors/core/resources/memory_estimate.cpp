#include "actors/core/resources/memory_estimate.hpp"

#include <algorithm>
#include <cmath>
#include <initializer_list>
#include <string>

#include "actors/core/plan/buffer_budget.hpp"
#include "actors/core/resources/model_copies.hpp"
#include "actors/core/resources/search_memory.hpp"
#include "actors/core/resources/training_memory.hpp"

namespace starling::actors {

namespace {

// Measured; tests/benchmarks/memory/sweep.py compares the sum with real runs.
constexpr double mebibyte = 1 << 20;
constexpr double program_bytes = 25 * mebibyte;
constexpr double host_program_bytes = 8 * mebibyte;  // TLS, and the threads of connections
constexpr double bytes_per_connection = 5 * mebibyte;
constexpr double bytes_per_node = 3'000;
constexpr double bytes_per_learner = 2'000;
constexpr double bytes_per_link = 200;
/// A node's state as it is written, the checkpoint that is assembled, the file's bytes, and the
/// states of the checkpoint before.
constexpr double copies_in_checkpoint = 4.6;

std::uint64_t whole_bytes(double bytes) {
  constexpr auto bytes_max = static_cast<double>(std::uint64_t{1} << 60U);
  return static_cast<std::uint64_t>(std::clamp(bytes, 0.0, bytes_max));
}

bool is_on_this_machine(const host_options& host) {
  const auto marks = {"127.0.0.1", "localhost", "[::1]", "shm://"};
  return std::ranges::any_of(
      marks, [&](const char* mark) { return host.address.find(mark) != std::string::npos; });
}

/// The buffers of the connections that updates arrive on. Between machines, these also hold the
/// encrypted chunks that are in transit.
double connection_bytes(const swarm_options& options, const process_load& load, double update) {
  if (load.remote_inputs == 0) return 0;
  const auto& hosts = options.hosts.list;
  const std::size_t peers = hosts.size() - 1;
  double each = bytes_per_connection;
  if (!std::ranges::all_of(hosts, is_on_this_machine)) {
    const auto budget = budget_for({options.hosts.buffer_max, whole_bytes(update), peers});
    each += (load.tree ? 1 : 2) * static_cast<double>(budget.window);
  }
  constexpr double updates_in_buffers_max = 4;
  return std::min(load.remote_inputs, static_cast<double>(peers)) *
         std::min(each, updates_in_buffers_max * update);
}

/// The nodes that hold an update at the same time before any round can close.
double certain_trainers(const plan& run, const workload& sizes, const process_load& load) {
  const auto& options = run.options;
  const auto& faults = options.faults;
  // An adversary may do no work.
  const auto uncertain = sizes.idle_nodes + options.adversaries.count;
  const double with_examples = load.nodes - static_cast<double>(uncertain);
  if (load.trainers == 0 || with_examples <= 0 || run.resumed) return 0;
  const bool all_work = options.rounds.mode == round_mode::synchronous &&
                        options.rounds.sample == 1 && options.rounds.quorum == 1 &&
                        faults.absent == 0 && faults.absences.empty() && faults.crashes.empty() &&
                        options.population.spawn.empty() && options.population.retire.empty() &&
                        options.population.move.empty();
  if (all_work) return with_examples;
  return load.on_host || uncertain > 0 ? 0 : 1;
}

/// Moves to the device what the steps hold. The models count on both sides, since evaluations,
/// checkpoints and other hosts may need them in the process.
void move_to_device(memory_estimate& memory, const plan& run, const workload& sizes,
                    const process_load& load, const training_memory& training) {
  const double model = static_cast<double>(sizes.parameters) * sizeof(float);
  const double update = static_cast<double>(sizes.trained) * sizeof(float);
  const double step = sizes.device_step.value_or(0);
  const double moments = load.trainers * training.moments;
  const double in_round =
      std::min(load.trainers, std::ceil(load.nodes * run.options.rounds.sample));
  // A round's new moments exist beside the old ones.
  memory.device = memory.data + memory.models + memory.optimizer +
                  whole_bytes(in_round * (training.moments + step));
  const double trainers = certain_trainers(run, sizes, load);
  memory.device_certain =
      whole_bytes(model + trainers * (training.moments + update) + (trainers > 0 ? step : 0));
  memory.device = std::max(memory.device, memory.device_certain);
  memory.optimizer -= std::min(memory.optimizer, whole_bytes(moments));
  memory.gradients = memory.activations = 0;
  memory.certain = whole_bytes(model);
}

}  // namespace

std::array<memory_estimate::part, 7> memory_estimate::parts() const {
  return {{{"program", program},
           {"data", data},
           {"models", models},
           {"optimizer", optimizer},
           {"gradients", gradients},
           {"activations", activations},
           {"checkpoints", checkpoints}}};
}

std::uint64_t memory_estimate::peak() const {
  std::uint64_t sum = 0;
  for (const auto& one : parts()) sum += one.bytes;
  return sum;
}

memory_estimate estimate_memory(const plan& run, const workload& sizes,
                                const process_choice& process) {
  const auto& options = run.options;
  const auto load = load_of(run, process);
  const auto training = training_memory_of(options, sizes, load);
  const std::size_t elements = update_elements(options, sizes);
  const double update = static_cast<double>(elements) * sizeof(float);
  const auto copies = model_copies_of(run, load, elements);
  const double state = run.objective
                           ? load.nodes * search_bytes_per_node(run)
                           : load.trainers * training.node_state + copies.server_state * update;

  memory_estimate memory;
  const double each_node = bytes_per_node + (sizes.optimizer ? bytes_per_learner : 0);
  const double connections = connection_bytes(options, load, update);
  memory.program = whole_bytes(program_bytes + (load.on_host ? host_program_bytes : 0) +
                               connections + load.nodes * each_node + load.links * bytes_per_link);
  memory.data = whole_bytes(sizes.data_bytes);
  memory.models = whole_bytes(copies.models * update + training.frozen);
  memory.optimizer = whole_bytes(state);
  memory.gradients = whole_bytes(training.gradients);
  memory.activations = whole_bytes(training.activations);
  // A host gets its path from its start script.
  if (options.checkpoint.enabled() || (options.checkpoint.automatic && load.on_host)) {
    double saved = copies.saved * update + state;
    if (!options.seals_checkpoints()) {
      const double of_aggregation = ((load.root ? 1 : 0) + copies.server_state) * update;
      saved = std::min(saved, of_aggregation + load.nodes * optimizers::state::in_memory_max);
    }
    memory.checkpoints = whole_bytes(copies_in_checkpoint * saved);
  }
  const double trainers = sizes.optimizer ? certain_trainers(run, sizes, load) : 0;
  const double each = training.moments + copies.certain_per_trainer * update;
  const double step = trainers > 0 ? sizes.step_certain : 0;
  memory.certain =
      whole_bytes(static_cast<double>(sizes.parameters) * sizeof(float) + trainers * each + step);
  if (sizes.device_step) move_to_device(memory, run, sizes, load, training);
  return memory;
}

}  // namespace starling::actors

#include "optimizers/backends/devices/training/training_passes.hpp"

#include <algorithm>
#include <variant>

#include "messages/types/random.hpp"

namespace starling::optimizers::devices {

namespace {

void begin_step(const sgd_steps& rule, update_entry& to, optimizer_memory& /*memory*/) {
  to.rate = rule.rate;
  to.keep_first = rule.momentum;
  to.decay = rule.weight_decay;
  to.proximal = rule.proximal;
}

void begin_step(const adam_steps& rule, update_entry& to, optimizer_memory& memory) {
  memory.beta1_power *= static_cast<double>(rule.beta1);
  memory.beta2_power *= static_cast<double>(rule.beta2);
  to.rate = static_cast<float>(static_cast<double>(rule.rate) / (1 - memory.beta1_power));
  to.second_scale = static_cast<float>(1 / (1 - memory.beta2_power));
  to.keep_first = rule.beta1;
  to.keep_second = rule.beta2;
  to.epsilon = rule.epsilon;
  to.decay = rule.is_decoupled ? 0 : rule.weight_decay;
  to.shrunk = rule.is_decoupled ? 1 - (rule.rate * rule.weight_decay) : 1;
}

}  // namespace

std::size_t result_count(const training_request& request, std::size_t micro_batches) {
  return 1 + (2 * micro_batches * request.examples.size());
}

void append_passes(pass_table& table, std::size_t node, const training_request& request,
                   std::size_t micro_batches, pass_entry entry, optimizer_memory& memory) {
  entry.rows = table.add_rows(request.rows);
  entry.results = entry.update.flag + sizeof(float);
  entry.update.clip = request.clip;
  entry.update.pull = request.pull;
  if (request.flips_labels) {
    entry.target_sign = -1;
    entry.target_offset = static_cast<float>(std::max(request.data->classes, 1UZ) - 1);
  }
  std::size_t pass = 0;
  for (const std::size_t examples : request.examples) {
    std::visit([&](const auto& rule) { begin_step(rule, entry.update, memory); }, request.rule);
    // The masked passes come first, because the update reads the entry of the last.
    const std::size_t parts = std::min(micro_batches, examples);
    for (std::size_t i = parts; i < micro_batches; ++i) table.append(node, {});
    for (std::size_t i = 0; i < parts; ++i, ++pass) {
      entry.examples = static_cast<std::uint32_t>(micro_batch_start(i + 1, parts, examples) -
                                                  micro_batch_start(i, parts, examples));
      entry.begins_step = i == 0 ? 1 : 0;
      entry.share = static_cast<float>(entry.examples) / static_cast<float>(examples);
      entry.seed = request.given_seeds.empty() ? messages::substream(request.seed, "pass", pass)
                                               : request.given_seeds.at(pass);
      table.append(node, entry);
      entry.rows += entry.examples * sizeof(std::uint32_t);
      entry.results += 2 * sizeof(float);
    }
    entry.parameters = entry.update.new_parameters;
    entry.update.first = entry.update.new_first;
    entry.update.second = entry.update.new_second;
  }
}

std::vector<float> mean_losses(const training_request& request, std::size_t micro_batches,
                               std::size_t places, std::span<const float> results) {
  std::vector<float> losses;
  losses.reserve(request.examples.size());
  std::size_t next = 1;
  for (const std::size_t examples : request.examples) {
    double sum = 0;
    for (std::size_t i = 0; i < std::min(micro_batches, examples); ++i, next += 2) {
      sum += static_cast<double>(results[next]);
    }
    losses.push_back(static_cast<float>(sum / static_cast<double>(examples * places)));
  }
  return losses;
}

}  // namespace starling::optimizers::devices

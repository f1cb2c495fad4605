#include "optimizers/backends/devices/training/load_model.hpp"

#include <algorithm>
#include <bit>
#include <map>
#include <ranges>
#include <tuple>
#include <utility>

#include "messages/assertion.hpp"
#include "optimizers/backends/devices/runtime/device_tensor.hpp"
#include "optimizers/backends/devices/training/layers/lowering.hpp"
#include "optimizers/backends/devices/training/lower_model.hpp"
#include "optimizers/backends/devices/training/plan_runner.hpp"
#include "optimizers/backends/devices/training/training_passes.hpp"
#include "optimizers/backends/devices/training/uploads.hpp"

namespace starling::optimizers::devices {

namespace {

model_description description_of(const model& learned) {
  auto described = learned.describe();
  if (!described) throw unsupported_layer("a model that is not made of Starling's own layers");
  return *std::move(described);
}

/// The examples that a plan has room for. There are few such numbers, and each follows from one
/// request alone, since it decides the order of sums.
std::size_t room_for(const model_description& m, std::size_t batch, std::size_t micro_batches) {
  constexpr std::size_t small_example = 4'096, usual_batch = 32;
  const std::size_t least = m.places == 1 && m.features <= small_example ? usual_batch : 1;
  return std::max(least, std::bit_ceil(parts_of(batch, micro_batches)));
}

/// The examples that an evaluation takes at once. They follow from the model alone.
std::size_t piece_examples(const model_description& m) {
  constexpr std::uint64_t piece_bytes = std::uint64_t{32} << 20U;
  const auto each = lower_model(m, {.purpose = plan_purpose::evaluation}).workspace_bytes;
  return std::clamp<std::size_t>(std::bit_floor(piece_bytes / each), 1, 256);
}

product_arithmetic training_arithmetic(const model_description& m, const device_facts& facts,
                                       const load_options& options) {
  const bool has_mma = facts.has_tensor_cores || options.emulates_tensor_cores;
  const activation_storage& storage = m.layers.storage;
  if (storage.halves == kernels::half_format::bf16 ||
      storage.products != kernels::product_path::float32) {
    return {.factors = factor_precision::bfloat16, .uses_mma = has_mma};
  }
  if (options.allows_tf32 && has_mma) return {.factors = factor_precision::tf32, .uses_mma = true};
  return {};
}

/// Below this, copying a product's matrices for a library would cost too much.
constexpr std::size_t usual_library_reuse_min = 160;

std::optional<std::size_t> library_reuse_min(const device_facts& facts,
                                             const load_options& options) {
  if (options.library_reuse_min) return options.library_reuse_min;
  // CLBlast's offsets end at 8 GiB, and a node's arithmetic must not depend on where it lies.
  const bool reaches_all =
      facts.driver == driver_kind::cuda || facts.memory_bytes < (std::uint64_t{8} << 30U);
  return reaches_all ? std::optional(usual_library_reuse_min) : std::nullopt;
}

class loaded_model final : public device_model {
 public:
  loaded_model(std::shared_ptr<device> on, std::shared_ptr<const model> learned,
               std::size_t micro_batches, load_options options)
      : on_(std::move(on)),
        learned_(std::move(learned)),
        described_(description_of(*learned_)),
        micro_batches_(micro_batches),
        options_(std::move(options)),
        arithmetic_(training_arithmetic(described_, on_->facts(), options_)),
        piece_examples_(piece_examples(described_)),
        fixed_(uploaded(*on_, described_.fixed)) {}

  [[nodiscard]] std::vector<training_answer> train(
      std::span<const training_request> requests) override;
  [[nodiscard]] std::vector<evaluation> evaluate(
      std::span<const evaluation_request> requests) override;
  [[nodiscard]] std::vector<float> outputs(const messages::tensor& parameters,
                                           std::span<const float> inputs) override;
  [[nodiscard]] std::size_t micro_batches() const override { return micro_batches_; }
  [[nodiscard]] bool rounds_factors() const override {
    return arithmetic_.factors != factor_precision::float32;
  }

 private:
  struct plan_key {
    plan_purpose purpose = plan_purpose::training;
    std::size_t examples = 0;
    bool is_adam = false;
    bool clips = false;

    auto operator<=>(const plan_key&) const = default;
  };
  /// A request that has steps, with all its memory.
  struct training_node {
    const training_request* request = nullptr;
    training_answer* answer = nullptr;
    pass_entry entry{};
    memory parameters{};
  };

  plan_runner& runner_for(const plan_key& key);
  [[nodiscard]] pass_entry entry_for(const messages::tensor& parameters,
                                     uploaded_tensors& tensors) const;
  void add_data(const std::shared_ptr<const dataset>& data, pass_entry& to);
  training_node prepare(const training_request& request, training_answer& answer,
                        uploaded_tensors& tensors);
  void train_together(plan_runner& runner, const plan_runner::turn& now,
                      std::span<const training_node> nodes);
  void add_pieces(pass_entry entry, std::size_t examples, std::vector<pass_entry>& to) const;
  std::vector<float> run_pieces(plan_purpose purpose, std::span<const pass_entry> pieces);

  std::shared_ptr<device> on_;
  std::shared_ptr<const model> learned_;
  model_description described_;
  std::size_t micro_batches_;
  load_options options_;
  product_arithmetic arithmetic_;
  std::size_t piece_examples_;
  messages::tensor fixed_;
  uploaded_data data_;
  std::map<plan_key, plan_runner> runners_;
};

plan_runner& loaded_model::runner_for(const plan_key& key) {
  if (const auto found = runners_.find(key); found != runners_.end()) return found->second;
  plan_options wanted{.purpose = key.purpose,
                      .examples = key.examples,
                      .clips = key.clips,
                      .retile = options_.retile};
  if (key.purpose == plan_purpose::training) {
    wanted.micro_batches = micro_batches_;
    wanted.arithmetic = arithmetic_;
    wanted.arithmetic.is_adam = key.is_adam;
    wanted.library_reuse_min = library_reuse_min(on_->facts(), options_);
  }
  return runners_.try_emplace(key, on_, lower_model(described_, wanted)).first->second;
}

pass_entry loaded_model::entry_for(const messages::tensor& parameters,
                                   uploaded_tensors& tensors) const {
  STARLING_ASSERT(parameters.size() == learned_->dimension(),
                  "a request has another number of parameters than the model");
  return {.parameters = tensors.of(parameters), .fixed = address_of(fixed_)};
}

void loaded_model::add_data(const std::shared_ptr<const dataset>& data, pass_entry& to) {
  STARLING_ASSERT(data != nullptr && data->features == described_.features &&
                      data->inputs.size() == data->size() * data->features,
                  "the data do not fit the model");
  if (described_.loss == loss_kind::cross_entropy && !data_.has(data)) {
    const auto classes = static_cast<float>(described_.outputs);
    const auto is_label = [=](float label) { return label >= 0 && label < classes; };
    STARLING_ASSERT(std::ranges::all_of(data->targets, is_label) &&
                        (described_.places == 1 || std::ranges::all_of(data->inputs, is_label)),
                    "a label is outside the classes");
  }
  const auto found = data_.of(*on_, data);
  to.inputs = found.inputs;
  to.targets = found.targets;
}

loaded_model::training_node loaded_model::prepare(const training_request& request,
                                                  training_answer& answer,
                                                  uploaded_tensors& tensors) {
  const std::size_t d = learned_->dimension();
  training_node node{.request = &request,
                     .answer = &answer,
                     .entry = entry_for(request.start, tensors),
                     .parameters = on_->allocate(d * sizeof(float))};
  add_data(request.data, node.entry);
  STARLING_ASSERT(
      std::ranges::min(request.examples) > 0 &&
          std::ranges::fold_left(request.examples, 0UZ, std::plus{}) == request.rows.size() &&
          std::ranges::max(request.rows) < request.data->size(),
      "a request's rows do not fit its steps or its data");
  STARLING_ASSERT(!request.flips_labels || described_.loss == loss_kind::squared ||
                      (request.data->classes > 0 && request.data->classes <= described_.outputs),
                  "a flipped label is outside the classes");
  const auto read = [&](const messages::tensor& values) {
    STARLING_ASSERT(values.empty() || values.size() == d, "a request's tensors differ in size");
    return tensors.of(values);
  };
  const auto renew = [&](messages::tensor& moment) {
    const auto held = on_->allocate(d * sizeof(float));
    moment = tensor_at(*on_, held, held->first(), d, std::nullopt);
    return held->first();
  };
  update_entry& update = node.entry.update;
  update.start = node.entry.parameters;
  update.correction = read(request.correction);
  update.new_parameters = node.parameters->first();
  const auto* sgd = std::get_if<sgd_steps>(&request.rule);
  if (sgd == nullptr || sgd->momentum != 0) {
    update.first = read(request.memory.first);
    update.new_first = renew(answer.memory.first);
  }
  if (sgd == nullptr) {
    update.second = read(request.memory.second);
    update.new_second = renew(answer.memory.second);
  }
  return node;
}

void loaded_model::train_together(plan_runner& runner, const plan_runner::turn& now,
                                  std::span<const training_node> nodes) {
  pass_table::sizes counts{.nodes = nodes.size()};
  std::vector<std::size_t> first_results;
  std::size_t steps = 0;
  for (const training_node& node : nodes) {
    first_results.push_back(counts.results);
    counts.passes += node.request->examples.size() * micro_batches_;
    counts.rows += node.request->rows.size();
    counts.results += result_count(*node.request, micro_batches_);
    steps = std::max(steps, node.request->examples.size());
  }
  const auto results = runner.run(now, counts, steps, [&](pass_table& table) {
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      pass_entry entry = runner.placed(nodes[i].entry, now, i);
      entry.update.flag = table.result(first_results[i]);
      append_passes(table, i, *nodes[i].request, micro_batches_, entry, nodes[i].answer->memory);
    }
  });
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const training_node& node = nodes[i];
    const auto own = std::span(results).subspan(first_results[i]);
    node.answer->parameters = tensor_at(*on_, node.parameters, node.parameters->first(),
                                        learned_->dimension(), own.front() == 0);
    node.answer->losses = mean_losses(*node.request, micro_batches_, described_.places, own);
  }
}

std::vector<training_answer> loaded_model::train(std::span<const training_request> requests) {
  data_.release_unowned();
  uploaded_tensors tensors(*on_);
  std::vector<training_answer> answers(requests.size());
  std::map<plan_key, std::vector<training_node>> groups;
  for (std::size_t i = 0; i < requests.size(); ++i) {
    const training_request& request = requests[i];
    answers[i] = {.parameters = request.start, .memory = request.memory};
    if (request.examples.empty()) continue;
    const plan_key key{
        .examples = room_for(described_, std::ranges::max(request.examples), micro_batches_),
        .is_adam = std::holds_alternative<adam_steps>(request.rule),
        .clips = request.clip != 0};
    groups[key].push_back(prepare(request, answers[i], tensors));
  }
  for (const auto& [key, nodes] : groups) {
    plan_runner& runner = runner_for(key);
    runner.in_turns(nodes.size(), options_.working_bytes_max, [&](const plan_runner::turn& now) {
      train_together(runner, now, std::span(nodes).subspan(now.first, now.count));
    });
  }
  return answers;
}

void loaded_model::add_pieces(pass_entry entry, std::size_t examples,
                              std::vector<pass_entry>& to) const {
  for (std::size_t first = 0; first < examples; first += piece_examples_) {
    entry.first_row = static_cast<std::uint32_t>(first);
    entry.examples = static_cast<std::uint32_t>(std::min(piece_examples_, examples - first));
    to.push_back(entry);
  }
}

/// Each piece takes the place of a node. Returns the two sums of each that has no `results`.
std::vector<float> loaded_model::run_pieces(plan_purpose purpose,
                                            std::span<const pass_entry> pieces) {
  constexpr std::uint64_t bytes_wanted = std::uint64_t{512} << 20U;
  std::vector<float> sums;
  if (pieces.empty()) return sums;
  plan_runner& runner = runner_for({.purpose = purpose, .examples = piece_examples_});
  const auto take = [&](const plan_runner::turn& now) {
    const pass_table::sizes counts{
        .nodes = now.count, .passes = now.count, .results = 2 * now.count};
    sums.append_range(runner.run(now, counts, 1, [&](pass_table& table) {
      for (std::size_t i = 0; i < now.count; ++i) {
        pass_entry entry = runner.placed(pieces[now.first + i], now, i);
        if (entry.results == 0) entry.results = table.result(2 * i);
        table.append(i, entry);
      }
    }));
  };
  runner.in_turns(pieces.size(), std::min(bytes_wanted, options_.working_bytes_max), take);
  return sums;
}

std::vector<evaluation> loaded_model::evaluate(std::span<const evaluation_request> requests) {
  data_.release_unowned();
  uploaded_tensors tensors(*on_);
  std::vector<pass_entry> pieces;
  std::map<std::tuple<address, address, std::size_t>, std::size_t> distinct;
  std::vector<std::size_t> first_pieces(requests.size());
  for (std::size_t i = 0; i < requests.size(); ++i) {
    const evaluation_request& request = requests[i];
    if (request.examples == 0) continue;
    pass_entry entry = entry_for(request.parameters, tensors);
    add_data(request.data, entry);
    STARLING_ASSERT(request.examples <= request.data->size(), "there are not so many examples");
    const auto [found, is_new] =
        distinct.try_emplace({entry.parameters, entry.inputs, request.examples}, pieces.size());
    if (is_new) add_pieces(entry, request.examples, pieces);
    first_pieces[i] = found->second;
  }
  const auto sums = run_pieces(plan_purpose::evaluation, pieces);
  constexpr double nothing = std::numeric_limits<double>::quiet_NaN();
  const bool has_threshold = described_.threshold.probability != 0;
  std::vector<evaluation> answers(requests.size(), {.loss = nothing, .accuracy = nothing});
  for (std::size_t i = 0; i < requests.size(); ++i) {
    const std::size_t examples = requests[i].examples;
    if (examples == 0) continue;
    double loss = 0;
    double right = 0;
    for (std::size_t k = 0; k < parts_of(examples, piece_examples_); ++k) {
      loss += static_cast<double>(sums[2 * (first_pieces[i] + k)]);
      right += static_cast<double>(sums[(2 * (first_pieces[i] + k)) + 1]);
    }
    const auto targets = static_cast<double>(examples * described_.places);
    answers[i].loss = loss / targets;
    if (described_.loss == loss_kind::squared) continue;
    answers[i].accuracy = right / (has_threshold ? static_cast<double>(examples) : targets);
  }
  return answers;
}

std::vector<float> loaded_model::outputs(const messages::tensor& parameters,
                                         std::span<const float> inputs) {
  STARLING_ASSERT(inputs.size() % described_.features == 0, "the inputs are no whole examples");
  const std::size_t examples = inputs.size() / described_.features;
  const std::size_t width = described_.places * described_.outputs;
  std::vector<float> said(examples * width);
  if (said.empty()) return said;
  uploaded_tensors tensors(*on_);
  const memory from = on_->allocate(inputs.size_bytes());
  const memory to = on_->allocate(said.size() * sizeof(float));
  on_->upload(std::as_bytes(inputs), from->first());
  pass_entry entry = entry_for(parameters, tensors);
  entry.inputs = from->first();
  std::vector<pass_entry> pieces;
  add_pieces(entry, examples, pieces);
  for (pass_entry& piece : pieces) {
    piece.results = to->first() + (piece.first_row * width * sizeof(float));
  }
  run_pieces(plan_purpose::outputs, pieces);
  on_->download(to->first(), std::as_writable_bytes(std::span(said)));
  return said;
}

}  // namespace

std::optional<std::string> unsupported_part(const model& learned) {
  try {
    std::ignore = lower_model(description_of(learned), {});
  } catch (const unsupported_layer& part) {
    return part.what();
  }
  return std::nullopt;
}

std::uint64_t working_bytes(const model& learned, std::size_t batch, std::size_t micro_batches) {
  const auto described = description_of(learned);
  const plan_options options{.examples = room_for(described, batch, micro_batches),
                             .micro_batches = micro_batches,
                             .clips = true,
                             .library_reuse_min = usual_library_reuse_min};
  return lower_model(described, options).workspace_bytes;
}

std::unique_ptr<device_model> load_model(std::shared_ptr<device> on,
                                         std::shared_ptr<const model> learned,
                                         std::size_t micro_batches, load_options options) {
  STARLING_ASSERT(micro_batches > 0, "a step has no micro-batch");
  return std::make_unique<loaded_model>(std::move(on), std::move(learned), micro_batches,
                                        std::move(options));
}

}  // namespace starling::optimizers::devices

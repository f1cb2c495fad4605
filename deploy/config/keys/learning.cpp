#include <charconv>
#include <limits>

#include "deploy/config/key.hpp"
#include "deploy/config/key_registry.hpp"
#include "deploy/config/keys/bounds.hpp"
#include "deploy/config/keys/table_column.hpp"
#include "optimizers/core/models/layer_keywords.hpp"

// The model, and the local optimizer that trains it.

namespace starling::deploy {
namespace {

/// Units of a layer; `auto` is held as 0.
value<std::size_t> units() {
  auto how = whole<std::size_t>(1, 1'000'000);
  how.accepted += ", auto";
  how.read = [accepted = how.accepted, number = how.read](
                 const node& from, const std::filesystem::path& folder, std::size_t& into) {
    if (from.what != node::kind::scalar || from.text != "auto") {
      auto wrong = number(from, folder, into);
      if (wrong) wrong->accepted = accepted;
      return wrong;
    }
    into = 0;
    return outcome{};
  };
  how.write = [number = how.write](const std::size_t& x) { return x == 0 ? "auto" : number(x); };
  return how;
}

void add_model(std::vector<key>& all) {
  constexpr auto member = &swarm_options::model;
  all.push_back(choice_key<model::options>(
      {"model.kind", set_by::anybody, hold::all_hosts, scope::training}, "The model architecture.",
      [](swarm_options& o) { return &o.model; },
      kind<model::linear>{"linear", "linear regression: one output, squared loss"},
      kind<model::softmax>{"softmax", "multinomial logistic regression"},
      kind<model::mlp>{"mlp", "multilayer perceptron with softmax cross-entropy loss"},
      kind<model::network>{"network", "a custom network built from the layers in `model.stack`"},
      kind<model::cnn_small>{"cnn-small",
                             "a CNN for images: two convolutional and two dense layers"},
      kind<model::resnet_8>{"resnet-8",
                            "a residual network for images, with seven convolutional layers"},
      kind<model::transformer_tiny>{"transformer-tiny",
                                    "a transformer for text, with four attention layers"},
      kind<model::gpt_small>{"gpt-small",
                             "a decoder-only transformer for text, 17.7 million parameters"},
      kind<model::gpt_medium>{"gpt-medium", "a decoder-only transformer, 124 million parameters"},
      kind<model::gpt_large>{"gpt-large", "a decoder-only transformer, 356 million parameters"},
      kind<model::torchscript>{"torchscript", "a PyTorch module saved with `torch.jit.save`"},
      kind<model::pretrained>{
          "pretrained",
          "a language model with the layers, weights and tokenizer of `model.folder`"}));
  all.push_back(held_key({"model.folder", set_by::file, hold::on_resume, scope::training},
                         path(true),
                         "A Hugging Face folder of GPT-2, or the run folder of a model that was "
                         "fine-tuned from one. `--start-from` takes precedence.",
                         member, [](auto& m) -> decltype(&m.folder) { return &m.folder; }));
  all.push_back(held_key({"model.lora", set_by::request, hold::all_hosts, scope::training},
                         whole<std::size_t>(0, 4'096),
                         "If not 0, the rank of LoRA adapters added to the feed-forward layers. "
                         "Set `strategy.trainable: [lora_]` to train and send only these.",
                         member, [](auto& m) -> decltype(&m.lora) { return &m.lora; }));
  all.push_back(
      held_key({"model.path", set_by::file, hold::on_resume, scope::training}, path(),
               "The TorchScript file. Requires a build with LibTorch (`-DSTARLING_TORCH=ON`).",
               member, [](auto& m) -> decltype(&m.path) { return &m.path; }));
  all.back().required = true;
  all.push_back(held_key({"model.recompute", set_by::anybody, hold::all_hosts, scope::training},
                         flag(),
                         "Gradient checkpointing: recompute activations in the backward pass "
                         "instead of storing them. Uses less memory and a third more computation.",
                         member, [](auto& m) -> decltype(&m.recompute) { return &m.recompute; }));
  all.push_back(held_key({"model.stack", set_by::anybody, hold::all_hosts, scope::training},
                         list(text(64, false), 0, 1'000),
                         "The layers, in order: " + optimizers::layer_words() +
                             ". If UNITS is `auto`, it is the number of classes.",
                         member, [](auto& m) -> decltype(&m.stack) { return &m.stack; }));
  all.push_back(held_key({"model.embedder", set_by::file, hold::on_resume, scope::training},
                         path(true), "The ONNX model used by the `embed_text onnx` layer.", member,
                         [](auto& m) -> decltype(&m.embedder) { return &m.embedder; }));
  using model::precision;
  all.push_back(held_key(
      {"model.precision", set_by::anybody, hold::all_hosts, scope::training},
      one_of<precision>(
          {{"fp32", precision::fp32}, {"fp16", precision::fp16}, {"bf16", precision::bf16}}),
      "Mixed precision: the number format of activations and their gradients during training. "
      "With `bf16`, products with weights also use it if the processor has AVX-512 BF16.",
      member, [](auto& m) -> decltype(&m.precision) { return &m.precision; }));
  all.push_back(held_key(
      {"model.layers", set_by::anybody, hold::all_hosts, scope::training}, list(units(), 2, 64),
      "Layer sizes: inputs, hidden layers, outputs. `auto` takes the size from the data. "
      "With a table, the first and last size always come from the data.",
      member, [](auto& m) -> decltype(&m.layers) { return &m.layers; }));
  using enum model::activation;
  all.push_back(
      held_key({"model.hidden", set_by::anybody, hold::all_hosts, scope::training},
               one_of<model::activation>({{"relu", relu}, {"tanh", tanh}, {"auto", automatic}}),
               "The hidden layers' activation. `auto` is `tanh` for classes, or else `relu`.",
               member, [](auto& m) -> decltype(&m.hidden) { return &m.hidden; }));
}

void add_steps(std::vector<key>& all) {
  constexpr auto member = &swarm_options::strategy;
  all.push_back(choice_key<strategy::options>(
      {"strategy.kind", set_by::anybody, hold::on_resume, scope::training}, "The local optimizer.",
      [](swarm_options& o) { return &o.strategy; },
      kind<strategy::sgd>{"sgd", "local stochastic gradient descent"},
      kind<strategy::adam>{"adam", "local Adam"},
      kind<strategy::adamw>{"adamw", "local Adam with decoupled weight decay"},
      kind<strategy::fedprox>{
          "fedprox", "FedProx: local SGD with a proximal term towards the last aggregated model"},
      kind<strategy::pso>{"pso", "particle swarm optimization"},
      kind<strategy::firefly>{"firefly", "the firefly algorithm"},
      kind<strategy::ant_colony>{"ant_colony", "ant colony optimization, for tours"},
      kind<strategy::differential_evolution>{"differential_evolution", "differential evolution"},
      kind<strategy::cma_es>{"cma_es",
                             "the covariance matrix adaptation evolution strategy (CMA-ES)"},
      kind<strategy::bee_colony>{"bee_colony", "the artificial bee colony algorithm"},
      kind<strategy::grey_wolf>{"grey_wolf", "the grey wolf optimizer"},
      kind<strategy::process>{"process", "an external training program, in any language"},
      kind<strategy::scaffold>{
          "scaffold", "SCAFFOLD: local SGD with control variates that correct client drift"},
      kind<strategy::fednova>{
          "fednova", "FedNova: local epochs, normalised to `local_steps` steps on every node"},
      kind<strategy::feddyn>{"feddyn", "FedDyn: local SGD with a dynamic regulariser"},
      kind<strategy::q_learning>{"q_learning", "tabular Q-learning"},
      kind<strategy::sarsa>{"sarsa", "tabular SARSA"},
      kind<strategy::double_q>{"double_q", "tabular double Q-learning"},
      kind<strategy::monte_carlo>{"monte_carlo", "tabular first-visit Monte Carlo control"},
      kind<strategy::td_lambda>{"td_lambda", "tabular TD(λ) on action values"},
      kind<strategy::actor_critic>{"actor_critic", "advantage actor-critic (A2C)"},
      kind<strategy::dqn>{"dqn", "deep Q-learning"},
      kind<strategy::ppo>{"ppo", "proximal policy optimization"},
      kind<strategy::decision_transformer>{
          "decision_transformer", "a transformer that learns actions from logged episodes"}));
  all.push_back(
      held_key({"strategy.learning_rate", set_by::anybody, hold::on_resume, scope::training},
               real<float>({0, float_max, true}), "The learning rate (step size).", member,
               [](auto& s) -> decltype(&s.learning_rate) { return &s.learning_rate; }));
  all.push_back(held_key({"strategy.mu", set_by::anybody, hold::on_resume, scope::training},
                         real<float>({0, float_max}),
                         "The weight of the proximal term: mu / 2 · ‖w - x‖² is added to the loss, "
                         "where x is the last aggregated model.",
                         member, [](auto& s) -> decltype(&s.mu) { return &s.mu; }));
  all.push_back(held_key({"strategy.momentum", set_by::anybody, hold::on_resume, scope::training},
                         real<float>({0, 1, false, true}), "The momentum factor.", member,
                         [](auto& s) -> decltype(&s.momentum) { return &s.momentum; }));
  all.push_back(held_key({"strategy.beta1", set_by::anybody, hold::on_resume, scope::training},
                         real<float>({0, 1, false, true}),
                         "The decay rate of the first moment estimate.", member,
                         [](auto& s) -> decltype(&s.beta1) { return &s.beta1; }));
  all.push_back(held_key({"strategy.beta2", set_by::anybody, hold::on_resume, scope::training},
                         real<float>({0, 1, false, true}),
                         "The decay rate of the second moment estimate.", member,
                         [](auto& s) -> decltype(&s.beta2) { return &s.beta2; }));
  all.push_back(held_key({"strategy.epsilon", set_by::anybody, hold::on_resume, scope::training},
                         real<float>({0, 1, true}),
                         "A term added to the denominator for numerical stability.", member,
                         [](auto& s) -> decltype(&s.epsilon) { return &s.epsilon; }));
  all.push_back(
      held_key({"strategy.weight_decay", set_by::anybody, hold::on_resume, scope::training},
               real<float>({0, float_max}), "The weight decay coefficient.", member,
               [](auto& s) -> decltype(&s.weight_decay) { return &s.weight_decay; }));
}

/// `cpu`, `opencl` or `cuda`, and after the last two perhaps a number: `cuda:1`.
value<strategy::local_work> device_choice() {
  using strategy::device;
  const auto kind =
      one_of<device>({{"cpu", device::cpu}, {"opencl", device::opencl}, {"cuda", device::cuda}});
  const auto read = [kind](const node& from, const std::filesystem::path& folder,
                           strategy::local_work& into) -> outcome {
    const auto colon = from.text.find(':');
    node part = from;
    part.text = from.text.substr(0, colon);
    if (auto wrong = kind.read(part, folder, into.device)) return wrong;
    into.device_number = 0;
    if (colon == std::string::npos) return std::nullopt;
    constexpr std::uint32_t number_max = 255;
    std::uint32_t number = 0;
    const char* const end = from.text.data() + from.text.size();
    const auto parsed = std::from_chars(from.text.data() + colon + 1, end, number);
    if (into.device == device::cpu || parsed.ec != std::errc() || parsed.ptr != end ||
        number > number_max) {
      return complain(from, describe(from) + " names no device",
                      kind.accepted + ", or opencl:N or cuda:N with N from 0 to 255");
    }
    into.device_number = number;
    return std::nullopt;
  };
  const auto write = [kind](const strategy::local_work& work) {
    const bool has_number = work.device_number > 0 && work.device != device::cpu;
    const auto word = kind.write(work.device);
    return has_number ? quoted(word + ':' + std::to_string(work.device_number)) : word;
  };
  return {kind.type, kind.accepted, read, write};
}

void add_work(std::vector<key>& all) {
  constexpr auto member = &swarm_options::strategy;
  all.push_back(held_key({"strategy.command", set_by::file, hold::on_resume, scope::training},
                         command_words(),
                         "The training program and its arguments, such as `[python3, train.py]`. "
                         "It provides its own model and data, and is started once per node. File "
                         "names are looked up in the folder of the swarm file.",
                         member, [](auto& s) -> decltype(&s.command) { return &s.command; }));
  all.back().required = true;
  all.push_back(held_key(
      {"strategy.answer_within", set_by::request, hold::on_resume, scope::training},
      duration(std::chrono::microseconds(0)),
      "A program that does not respond within this time is restarted. 0 disables the timeout.",
      member, [](auto& s) -> decltype(&s.answer_within) { return &s.answer_within; }));
  all.push_back(held_key({"strategy.batch", set_by::anybody, hold::on_resume, scope::training},
                         whole<std::size_t>(1, count_max), "The batch size: examples per step.",
                         member, [](auto& s) -> decltype(&s.work.batch) { return &s.work.batch; }));
  all.push_back(held_key(
      {"strategy.scale_batch", set_by::anybody, hold::on_resume, scope::training}, flag(),
      "Raise the batch size to a 64th of the node's examples, and at most to 1,024.", member,
      [](auto& s) -> decltype(&s.work.batch_follows_rows) { return &s.work.batch_follows_rows; }));
  all.push_back(held_key(
      {"strategy.scale_decay", set_by::anybody, hold::on_resume, scope::training}, flag(),
      "Instead of `strategy.weight_decay`, use 30 × inputs / rows of all sites, and at most 4.",
      member, [](auto& s) -> decltype(&s.decay_follows_rows) { return &s.decay_follows_rows; }));
  all.push_back(held_key(
      {"strategy.local_steps", set_by::anybody, hold::on_resume, scope::training},
      whole<std::size_t>(1, count_max),
      "The number of local steps per round; in reinforcement learning, environment steps.", member,
      [](auto& s) -> decltype(&s.work.local_steps) { return &s.work.local_steps; }));
  all.push_back(held_key(
      {"strategy.local_epochs", set_by::anybody, hold::on_resume, scope::training},
      whole<std::size_t>(0, count_max),
      "The number of passes over the node's data per round. If not 0, it replaces `local_steps`.",
      member, [](auto& s) -> decltype(&s.work.local_epochs) { return &s.work.local_epochs; }));
  all.push_back(held_key(
      {"strategy.micro_batches", set_by::anybody, hold::on_resume, scope::training},
      whole<std::size_t>(1, 1'024),
      "Gradient accumulation: each batch is split into this many micro-batches, which saves "
      "memory. They run in parallel if threads are free.",
      member, [](auto& s) -> decltype(&s.work.micro_batches) { return &s.work.micro_batches; }));
  all.push_back(
      held_key({"strategy.clip", set_by::anybody, hold::on_resume, scope::training},
               real<float>({0, float_max}),
               "Gradient clipping: the maximum L2 norm of a gradient. 0 disables clipping.", member,
               [](auto& s) -> decltype(&s.work.clip) { return &s.work.clip; }));
  all.push_back(
      held_key({"strategy.trainable", set_by::anybody, hold::all_hosts, scope::training},
               list(text(256, false), 0, 1'000),
               "Substrings of parameter names in `model.safetensors`, such as `[lora_]`. Only "
               "matching parameters are trained and sent. An empty list selects all.",
               member, [](auto& s) -> decltype(&s.work.trainable) { return &s.work.trainable; }));
  all.push_back(held_key(
      {"strategy.class_weights", set_by::anybody, hold::on_resume, scope::training},
      class_weighting(),
      "Class weights for the training loss: a list such as `[fraud: 20]` (other classes have "
      "weight 1), or `balanced`, which gives all classes the same total weight.",
      member, [](auto& s) -> decltype(&s.work.class_weights) { return &s.work.class_weights; }));
  all.push_back(held_key(
      {"strategy.device", set_by::request, hold::free, scope::training}, device_choice(),
      "Where the nodes of a process train. `cuda:1` or `opencl:1` names a GPU by its number, from "
      "0. It may differ between hosts.",
      member,
      [](auto& s) -> decltype(static_cast<void>(s.work.device), &s.work) { return &s.work; }));
}

void add_schedule(std::vector<key>& all) {
  constexpr auto member = &swarm_options::strategy;
  using schedule = strategy::rate_schedule;
  using shape = enum schedule::shape;
  all.push_back(held_key(
      {"strategy.schedule", set_by::anybody, hold::on_resume, scope::training},
      one_of<shape>(
          {{"constant", shape::constant}, {"step", shape::step}, {"cosine", shape::cosine}}),
      "The learning rate schedule over the rounds: constant, step decay or cosine annealing.",
      member, [](auto& s) -> decltype(&s.work.schedule.shape) { return &s.work.schedule.shape; }));
  all.push_back(held_key(
      {"strategy.step_size", set_by::anybody, hold::on_resume, scope::training},
      whole<std::uint64_t>(1, count_max),
      "Step schedule: the number of rounds between two decays by `gamma`.", member,
      [](auto& s) -> decltype(&s.work.schedule.step_size) { return &s.work.schedule.step_size; }));
  all.push_back(held_key(
      {"strategy.gamma", set_by::anybody, hold::on_resume, scope::training},
      real<float>({0, 1, true}), "Step schedule: the factor by which the learning rate decays.",
      member, [](auto& s) -> decltype(&s.work.schedule.gamma) { return &s.work.schedule.gamma; }));
  all.push_back(held_key(
      {"strategy.t_max", set_by::anybody, hold::on_resume, scope::training},
      whole<std::uint64_t>(0, count_max),
      "Cosine schedule: the round in which the learning rate reaches `eta_min`. 0 means "
      "`rounds.max`.",
      member, [](auto& s) -> decltype(&s.work.schedule.t_max) { return &s.work.schedule.t_max; }));
  all.push_back(held_key(
      {"strategy.eta_min", set_by::anybody, hold::on_resume, scope::training},
      real<float>({0, float_max}), "Cosine schedule: the minimum learning rate.", member,
      [](auto& s) -> decltype(&s.work.schedule.eta_min) { return &s.work.schedule.eta_min; }));
  all.push_back(
      held_key({"strategy.warmup_rounds", set_by::anybody, hold::on_resume, scope::training},
               whole<std::uint64_t>(0, count_max),
               "The number of warm-up rounds, during which the learning rate rises to "
               "its full value. The schedule starts after them.",
               member, [](auto& s) -> decltype(&s.work.schedule.warmup_rounds) {
                 return &s.work.schedule.warmup_rounds;
               }));
}

}  // namespace

std::vector<key> learning_keys() {
  std::vector<key> all;
  add_model(all);
  add_steps(all);
  add_work(all);
  add_schedule(all);
  for (auto& more : federated_strategy_keys()) all.push_back(std::move(more));
  for (auto& more : if_present(module_keys().search)) all.push_back(std::move(more));
  for (auto& more : if_present(module_keys().reinforcement)) all.push_back(std::move(more));
  for (auto& more : data_keys()) all.push_back(std::move(more));
  return all;
}

}  // namespace starling::deploy

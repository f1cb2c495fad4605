#include <limits>

#include "deploy/config/key.hpp"
#include "deploy/config/keys/bounds.hpp"
#include "deploy/config/keys/table_column.hpp"
#include "optimizers/datasets/digits.hpp"
#include "optimizers/stack/layer_text.hpp"

// What is learned: the model, how a node improves it, and the data.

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
      "model.kind", "What is learned.", [](swarm_options& o) { return &o.model; },
      kind<model::linear>{"linear", "one linear output, squared loss"},
      kind<model::softmax>{"softmax", "multinomial logistic regression"},
      kind<model::mlp>{"mlp", "fully connected layers, softmax cross-entropy"},
      kind<model::network>{"network", "the layers of `model.stack`"},
      kind<model::cnn_small>{"cnn-small", "two convolutions and two dense layers, for pictures"},
      kind<model::resnet_8>{"resnet-8", "seven convolutions with residual joins, for pictures"},
      kind<model::transformer_tiny>{"transformer-tiny", "four layers of attention, for texts"},
      kind<model::gpt_small>{"gpt-small", "a decoder of 17.7 million parameters, for texts"},
      kind<model::gpt_medium>{"gpt-medium", "one of 124 million"},
      kind<model::gpt_large>{"gpt-large", "one of 356 million"},
      kind<model::torchscript>{"torchscript", "a PyTorch module, as `torch.jit.save` writes it"}));
  all.push_back(held_key("model.path", path(),
                         "The file of the module. The program needs LibTorch for it: "
                         "-DSTARLING_TORCH=ON.",
                         member, [](auto& m) -> decltype(&m.path) { return &m.path; }));
  all.back().required = true;
  all.push_back(held_key("model.recompute", flag(),
                         "Gradient checkpointing: what layers would have to keep is computed again "
                         "on the way back, for less memory and a third more work.",
                         member, [](auto& m) -> decltype(&m.recompute) { return &m.recompute; }));
  all.push_back(held_key("model.stack", list(text(64, false), 0, 1'000),
                         std::string("The layers, one after the other: ") +
                             optimizers::layer_words +
                             ". UNITS `auto`: as many as there are classes.",
                         member, [](auto& m) -> decltype(&m.stack) { return &m.stack; }));
  all.push_back(held_key("model.embedder", path(true),
                         "The ONNX file of the layer `embed_text onnx`.", member,
                         [](auto& m) -> decltype(&m.embedder) { return &m.embedder; }));
  using model::precision;
  all.push_back(held_key(
      "model.precision",
      one_of<precision>(
          {{"fp32", precision::fp32}, {"fp16", precision::fp16}, {"bf16", precision::bf16}}),
      "Mixed precision: how activations and their deltas are held while it learns.", member,
      [](auto& m) -> decltype(&m.precision) { return &m.precision; }));
  all.push_back(held_key("model.layers", list(units(), 2, 64),
                         "Units of each layer: inputs, hidden layers, outputs. `auto` stands for "
                         "as many as the data have; with a table, so does any first and last.",
                         member, [](auto& m) -> decltype(&m.layers) { return &m.layers; }));
  all.push_back(held_key("model.hidden",
                         one_of<model::activation>({{"relu", model::activation::relu},
                                                    {"tanh", model::activation::tanh}}),
                         "What the hidden units apply.", member,
                         [](auto& m) -> decltype(&m.hidden) { return &m.hidden; }));
}

void add_steps(std::vector<key>& all) {
  constexpr auto member = &swarm_options::strategy;
  all.push_back(choice_key<strategy::options>(
      "strategy.kind", "How a node improves.", [](swarm_options& o) { return &o.strategy; },
      kind<strategy::sgd>{"sgd", "local stochastic gradient descent"},
      kind<strategy::adam>{"adam", "local Adam"},
      kind<strategy::adamw>{"adamw", "local Adam with decoupled weight decay"},
      kind<strategy::fedprox>{"fedprox", "local SGD that is pulled back to what was last adopted"},
      kind<strategy::pso>{"pso", "a particle swarm"},
      kind<strategy::firefly>{"firefly", "fireflies: each moves towards whoever is brighter"},
      kind<strategy::ant_colony>{"ant_colony", "ants that build tours and leave pheromone"},
      kind<strategy::differential_evolution>{"differential_evolution",
                                             "differences of others' points, and crossover"},
      kind<strategy::cma_es>{"cma_es", "a normal distribution whose covariance adapts"},
      kind<strategy::bee_colony>{"bee_colony", "bees that work, look on, and scout"},
      kind<strategy::grey_wolf>{"grey_wolf", "wolves that close in on the three best"},
      kind<strategy::process>{"process", "a program of your own, in any language"},
      kind<strategy::scaffold>{"scaffold", "local SGD whose drift control variates correct"},
      kind<strategy::fednova>{"fednova",
                              "local epochs that count as `local_steps` steps everywhere"},
      kind<strategy::feddyn>{"feddyn", "local SGD with a dynamic regulariser"}));
  all.push_back(held_key("strategy.learning_rate", real<float>({0, float_max, true}),
                         "How far one step goes.", member,
                         [](auto& s) -> decltype(&s.learning_rate) { return &s.learning_rate; }));
  all.push_back(held_key("strategy.mu", real<float>({0, float_max}),
                         "How strongly it is pulled back: mu / 2 · |w - adopted|² joins the loss.",
                         member, [](auto& s) -> decltype(&s.mu) { return &s.mu; }));
  all.push_back(held_key("strategy.momentum", real<float>({0, 1, false, true}),
                         "The share of the last step in the next.", member,
                         [](auto& s) -> decltype(&s.momentum) { return &s.momentum; }));
  all.push_back(held_key("strategy.beta1", real<float>({0, 1, false, true}),
                         "Decay of the first moment.", member,
                         [](auto& s) -> decltype(&s.beta1) { return &s.beta1; }));
  all.push_back(held_key("strategy.beta2", real<float>({0, 1, false, true}),
                         "Decay of the second moment.", member,
                         [](auto& s) -> decltype(&s.beta2) { return &s.beta2; }));
  all.push_back(held_key("strategy.epsilon", real<float>({0, 1, true}),
                         "Keeps the division by the second moment finite.", member,
                         [](auto& s) -> decltype(&s.epsilon) { return &s.epsilon; }));
  all.push_back(held_key("strategy.weight_decay", real<float>({0, float_max}),
                         "Pulls the parameters towards zero.", member,
                         [](auto& s) -> decltype(&s.weight_decay) { return &s.weight_decay; }));
}

/// Words, of which those that name a file beside the swarm file stand for that.
value<std::vector<std::string>> command() {
  auto how = list(text(4'096, true), 1, 1'000);
  how.type = "list of paths";  // each machine's own
  how.read = [read = how.read](const node& from, const std::filesystem::path& folder,
                               std::vector<std::string>& into) {
    auto wrong = read(from, folder, into);
    for (auto& word : into) {
      std::error_code none;
      const auto file = folder / word;
      if (!word.empty() && std::filesystem::is_regular_file(file, none)) {
        word = std::filesystem::absolute(file, none).lexically_normal().string();
      }
    }
    return wrong;
  };
  return how;
}

void add_work(std::vector<key>& all) {
  constexpr auto member = &swarm_options::strategy;
  all.push_back(held_key("strategy.command", command(),
                         "The program that learns, and its arguments: `[python3, train.py]`. It "
                         "brings its model and data along and is started once for each node. Files "
                         "beside the swarm file are found.",
                         member, [](auto& s) -> decltype(&s.command) { return &s.command; }));
  all.back().required = true;
  all.push_back(
      held_key("strategy.answer_within", duration(std::chrono::microseconds(0)),
               "Whoever is silent for longer is started anew; 0: it has as long as it likes.",
               member, [](auto& s) -> decltype(&s.answer_within) { return &s.answer_within; }));
  all.push_back(held_key("strategy.batch", whole<std::size_t>(1, count_max),
                         "Examples in each step.", member,
                         [](auto& s) -> decltype(&s.work.batch) { return &s.work.batch; }));
  all.push_back(held_key(
      "strategy.local_steps", whole<std::size_t>(1, count_max), "Steps between two exchanges.",
      member, [](auto& s) -> decltype(&s.work.local_steps) { return &s.work.local_steps; }));
  all.push_back(
      held_key("strategy.local_epochs", whole<std::size_t>(0, count_max),
               "When not 0, instead of local_steps: passes over the node's own data.", member,
               [](auto& s) -> decltype(&s.work.local_epochs) { return &s.work.local_epochs; }));
  all.push_back(held_key(
      "strategy.micro_batches", whole<std::size_t>(1, 1'024),
      "Gradient accumulation: a batch is worked on in so many parts, for less memory, and side by "
      "side where threads are free.",
      member, [](auto& s) -> decltype(&s.work.micro_batches) { return &s.work.micro_batches; }));
  all.push_back(held_key("strategy.clip", real<float>({0, float_max}),
                         "The longest gradient, in the L2 norm: a longer one is shortened; 0: any.",
                         member, [](auto& s) -> decltype(&s.work.clip) { return &s.work.clip; }));
  all.push_back(held_key(
      "strategy.trainable", list(text(256, false), 0, 1'000),
      "Parts of parameters' names, as `model.safetensors` has them: these alone are learned and "
      "travel, as in `[lora_]`; empty: all.",
      member, [](auto& s) -> decltype(&s.work.trainable) { return &s.work.trainable; }));
  all.push_back(held_key(
      "strategy.class_weights", class_weighting(),
      "How many times an example counts in the training loss: `[fraud: 20]`, where other classes "
      "have 1, or `balanced`, by which all classes count alike.",
      member, [](auto& s) -> decltype(&s.work.class_weights) { return &s.work.class_weights; }));
  using strategy::device;
  all.push_back(held_key(
      "strategy.device",
      one_of<device>({{"cpu", device::cpu}, {"opencl", device::opencl}, {"cuda", device::cuda}}),
      "Where large matrix products are computed; each host may have another.", member,
      [](auto& s) -> decltype(&s.work.device) { return &s.work.device; }));
}

void add_schedule(std::vector<key>& all) {
  constexpr auto member = &swarm_options::strategy;
  using schedule = strategy::rate_schedule;
  using shape = enum schedule::shape;
  all.push_back(held_key(
      "strategy.schedule",
      one_of<shape>(
          {{"constant", shape::constant}, {"step", shape::step}, {"cosine", shape::cosine}}),
      "How the learning rate changes over the rounds: not at all, in steps, or along half a "
      "cosine.",
      member, [](auto& s) -> decltype(&s.work.schedule.shape) { return &s.work.schedule.shape; }));
  all.push_back(held_key(
      "strategy.step_size", whole<std::uint64_t>(1, count_max),
      "Schedule step: rounds until the learning rate is multiplied by gamma.", member,
      [](auto& s) -> decltype(&s.work.schedule.step_size) { return &s.work.schedule.step_size; }));
  all.push_back(held_key(
      "strategy.gamma", real<float>({0, 1, true}), "Schedule step: what it is multiplied by.",
      member, [](auto& s) -> decltype(&s.work.schedule.gamma) { return &s.work.schedule.gamma; }));
  all.push_back(held_key(
      "strategy.t_max", whole<std::uint64_t>(0, count_max),
      "Schedule cosine: the round by which the learning rate has come down; 0: "
      "rounds.max.",
      member, [](auto& s) -> decltype(&s.work.schedule.t_max) { return &s.work.schedule.t_max; }));
  all.push_back(held_key(
      "strategy.eta_min", real<float>({0, float_max}),
      "Schedule cosine: the learning rate that it comes down to.", member,
      [](auto& s) -> decltype(&s.work.schedule.eta_min) { return &s.work.schedule.eta_min; }));
  all.push_back(held_key("strategy.warmup_rounds", whole<std::uint64_t>(0, count_max),
                         "Rounds at the beginning over which the learning rate rises to its full "
                         "height; the schedule follows.",
                         member, [](auto& s) -> decltype(&s.work.schedule.warmup_rounds) {
                           return &s.work.schedule.warmup_rounds;
                         }));
}

void add_data_files(std::vector<key>& all) {
  constexpr auto member = &swarm_options::data;
  all.push_back(
      held_key("data.path", path(),
               "The folder with the four files (idx) or with a folder for each class "
               "(pictures), or the file (csv, npz, text). A table for each node: the folder "
               "that has them, or a name with `{node}`, which stands for 0, 1, ….",
               member, [](auto& d) -> decltype(&d.path) { return &d.path; }));
  all.back().required = true;
  all.push_back(held_key("data.inputs", path(), "An .npy array of n × features.", member,
                         [](auto& d) -> decltype(&d.inputs) { return &d.inputs; }));
  all.back().required = true;
  all.push_back(held_key("data.labels", path(), "An .npy array of n labels.", member,
                         [](auto& d) -> decltype(&d.labels) { return &d.labels; }));
  all.back().required = true;
  all.push_back(held_key("data.arrays", list(text(256, false), 0, 4),
                         "The names of inputs and labels, then perhaps of those to test on; "
                         "empty: the usual ones, such as x_train and y_train.",
                         member, [](auto& d) -> decltype(&d.arrays) { return &d.arrays; }));
  all.push_back(held_key("data.label", text(256, true),
                         "The label column's name; empty: the last column, or of sentences the one "
                         "with the fewest values.",
                         member, [](auto& d) -> decltype(&d.label) { return &d.label; }));
}

/// A sign by its name or by itself.
value<char> sign(const std::vector<named<char>>& signs) {
  value<char> how = one_of<char>(signs);
  how.read = [=, by_name = how.read](const node& from, const std::filesystem::path& folder,
                                     char& into) -> outcome {
    for (const auto& one : signs) {
      if (from.what != node::kind::scalar || from.text != std::string(1, one.meaning)) continue;
      into = one.meaning;
      return std::nullopt;
    }
    return by_name(from, folder, into);
  };
  return how;
}

void add_table(std::vector<key>& all) {
  constexpr auto member = &swarm_options::data;
  using first_row = dataset::csv::first_row;
  all.push_back(held_key("data.columns", list(column(), 0, 1'000),
                         "`[age, sex]`: only these; `[-name]`: all but this; `[class: text]`: what "
                         "a column holds; `[height: 0.01]`: its numbers count so many times, where "
                         "they are in another unit; `\"*\"`: all others. Names, or numbers from 1.",
                         member, [](auto& d) -> decltype(&d.columns) { return &d.columns; }));
  all.push_back(held_key("data.given", list(given_scale(), 0, 1'000),
                         "With data.scale given: `[age: [40, 12]]`, mean and deviation of a "
                         "column; those that are not named stay as they are.",
                         member, [](auto& d) -> decltype(&d.given) { return &d.given; }));
  all.push_back(held_key("data.separator",
                         sign({{"auto", '\0'},
                               {"comma", ','},
                               {"semicolon", ';'},
                               {"tab", '\t'},
                               {"pipe", '|'},
                               {"blanks", ' '}}),
                         "What stands between two columns; the sign itself will do.", member,
                         [](auto& d) -> decltype(&d.separator) { return &d.separator; }));
  all.push_back(held_key("data.decimal", sign({{"auto", '\0'}, {"point", '.'}, {"comma", ','}}),
                         "What stands before a fraction; the other one parts thousands.", member,
                         [](auto& d) -> decltype(&d.decimal) { return &d.decimal; }));
  all.push_back(held_key(
      "data.header",
      one_of<first_row>(
          {{"auto", first_row::found_out}, {"true", first_row::names}, {"false", first_row::data}}),
      "Whether the first row names the columns.", member,
      [](auto& d) -> decltype(&d.header) { return &d.header; }));
  all.push_back(held_key("data.encoding", text(40, true),
                         "How letters are stored, as iconv names it (`utf-8`, `windows-1252`); "
                         "empty: found out.",
                         member, [](auto& d) -> decltype(&d.encoding) { return &d.encoding; }));
  all.push_back(held_key("data.sheet", text(256, true),
                         "The sheet of an .xlsx file, by name or number; empty: the first.", member,
                         [](auto& d) -> decltype(&d.sheet) { return &d.sheet; }));
}

void add_data(std::vector<key>& all) {
  constexpr auto member = &swarm_options::data;
  all.push_back(choice_key<dataset::options>(
      "data.kind", "What it is learned from.", [](swarm_options& o) { return &o.data; },
      kind<dataset::digits>{"digits", "28 × 28 images of the ten digits, drawn from the seed"},
      kind<dataset::idx>{"idx", "four files as MNIST has them, raw or gzipped"},
      kind<dataset::csv>{"csv", "a table: delimited text, JSON Lines or .xlsx"},
      kind<dataset::npy>{"npy", "two NumPy arrays"},
      kind<dataset::npz>{"npz", "an archive of NumPy arrays"},
      kind<dataset::pictures>{"pictures", "PNG and JPEG files, in a folder for each class"},
      kind<dataset::text>{"text", "a text file, learned token by token"},
      kind<dataset::sentences>{"sentences", "a table with a text and its class in each row"}));
  all.push_back(held_key("data.length", whole<std::size_t>(2, 4096),
                         "Tokens of a text that are seen at once.", member,
                         [](auto& d) -> decltype(&d.length) { return &d.length; }));
  all.push_back(held_key("data.vocabulary", whole<std::size_t>(256, 65'536),
                         "Tokens of a text: its 256 bytes, then its most frequent pairs.", member,
                         [](auto& d) -> decltype(&d.vocabulary) { return &d.vocabulary; }));
  all.push_back(held_key("data.samples", whole<std::size_t>(10, optimizers::digit_samples_max),
                         "Images in all, the test set among them.", member,
                         [](auto& d) -> decltype(&d.samples) { return &d.samples; }));
  all.push_back(held_key("data.side", whole<std::size_t>(1, 1024),
                         "Pixels of a side, each the mean of the area it covers; digits: 28 at "
                         "most.",
                         member, [](auto& d) -> decltype(&d.side) { return &d.side; }));
  all.push_back(held_key("data.colour", flag(),
                         "Red, green and blue of each pixel are inputs, not its brightness.",
                         member, [](auto& d) -> decltype(&d.colour) { return &d.colour; }));
  add_data_files(all);
  all.push_back(held_key("data.test_fraction", real<double>({0, 1, true, true}),
                         "The share that is held out to test on.", member,
                         [](auto& d) -> decltype(&d.test_fraction) { return &d.test_fraction; }));
  all.push_back(held_key("data.regression", flag(), "Targets are real numbers, not classes.",
                         member, [](auto& d) -> decltype(&d.regression) { return &d.regression; }));
  using dataset::scaling;
  all.push_back(held_key(
      "data.scale",
      one_of<scaling>({{"none", scaling::none},
                       {"standard", scaling::standard},
                       {"range", scaling::range},
                       {"auto", scaling::found_out},
                       {"given", scaling::given}}),
      "How inputs are brought to one size, by the training examples: mean 0 and "
      "deviation 1, or 0 to 1 (pixels all alike), which auto does where any lies beyond ±10; or "
      "as data.given says. Real targets, too.",
      member, [](auto& d) -> decltype(&d.scale) { return &d.scale; }));
  add_table(all);
}

void add_partition(std::vector<key>& all) {
  constexpr auto member = &swarm_options::partition;
  all.push_back(choice_key<partition::options>(
      "data.partition.kind", "Who has which examples.",
      [](swarm_options& o) { return &o.partition; },
      kind<partition::iid>{"iid", "shuffled and dealt out evenly"},
      kind<partition::dirichlet>{"dirichlet",
                                 "each class in Dirichlet(`alpha`) proportions over the nodes"},
      kind<partition::labels_per_node>{"labels_per_node",
                                       "each node holds about `labels` of the labels"},
      kind<partition::quantity_skew>{"quantity_skew",
                                     "alike, but of sizes in Dirichlet(`alpha`) proportions"},
      kind<partition::resampled>{
          "resampled",
          "each draws `examples` with replacement: for more nodes than there are examples"}));
  all.push_back(held_key("data.partition.alpha", real<double>({0, 1e6, true}),
                         "The smaller, the more uneven.", member,
                         [](auto& p) -> decltype(&p.alpha) { return &p.alpha; }));
  all.push_back(held_key("data.partition.labels", whole<std::size_t>(1, 1'000'000),
                         "Labels that a node holds.", member,
                         [](auto& p) -> decltype(&p.labels) { return &p.labels; }));
  all.push_back(held_key("data.partition.examples", whole<std::size_t>(1, count_max),
                         "Examples that a node draws.", member,
                         [](auto& p) -> decltype(&p.examples) { return &p.examples; }));
  all.push_back(held_key("data.partition.classes", whole<std::size_t>(0, 1'000'000),
                         "Classes that a node draws from; 0: all.", member,
                         [](auto& p) -> decltype(&p.classes) { return &p.classes; }));
}

}  // namespace

std::vector<key> learning_keys() {
  std::vector<key> all;
  add_model(all);
  add_steps(all);
  add_work(all);
  add_schedule(all);
  for (auto& more : federated_strategy_keys()) all.push_back(std::move(more));
  for (auto& more : swarm_strategy_keys()) all.push_back(std::move(more));
  add_data(all);
  add_partition(all);
  return all;
}

}  // namespace starling::deploy

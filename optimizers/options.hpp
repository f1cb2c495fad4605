#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <type_traits>
#include <variant>
#include <vector>

#include "optimizers/data_options.hpp"
#include "optimizers/reinforcement_options.hpp"

// How a node improves, and on what: what a user writes down. Defaults are those of the swarm file.

namespace starling::model {

/// One linear output with squared loss.
struct linear {};
/// Multinomial logistic regression.
struct softmax {};
/// `automatic`: tanh for classes, and ReLU for a quantity.
enum class activation : unsigned char { relu, tanh, automatic };
[[nodiscard]] constexpr activation activation_for(activation chosen, bool has_classes) {
  if (chosen != activation::automatic) return chosen;
  return has_classes ? activation::tanh : activation::relu;
}
/// Fully connected layers, softmax cross-entropy (or squared loss when the data has no classes).
struct mlp {
  std::vector<std::size_t> layers;  ///< Inputs, hidden layers, outputs: {784, 128, 10}.
  activation hidden = activation::relu;
};
/// How a network holds what passes between its layers while it learns. Parameters and sums are
/// float32 in any case (Micikevicius et al. 2018, "Mixed precision training").
enum class precision : unsigned char { fp32, fp16, bf16 };
/// Any layers, one after the other; optimizers/networks/stack/layer_text.hpp says how they are
/// written.
///
/// Here and below, `recompute`: the way back computes again what layers would have to keep (Chen et
/// al. 2016, "gradient checkpointing"): less memory, the same gradient, a third more work.
struct network {
  std::vector<std::string> stack;  ///< {"conv 32", "relu", "max_pool", "dense auto"}.
  bool recompute = false;
  enum precision precision = precision::fp32;
  std::filesystem::path embedder{};  ///< The ONNX file of the layer `embed_text onnx`.
};
/// Two convolutions of 32 and 64 filters, each with pooling, and a dense layer of 128.
struct cnn_small {
  bool recompute = false;
  enum precision precision = precision::fp32;
};
/// Three stages of 16, 32 and 64 filters with residual joins (He et al. 2016), group-normalised.
struct resnet_8 {
  bool recompute = false;
  enum precision precision = precision::fp32;
};
/// Four layers of attention, 128 wide with 4 heads, for texts.
struct transformer_tiny {
  bool recompute = false;
  enum precision precision = precision::fp32;
};
/// Decoders as GPT-2 has them (Radford et al. 2019), with its vocabulary of 50,257: 6 layers of
/// 256 with 8 heads that see 512 tokens …
struct gpt_small {
  bool recompute = false;
  enum precision precision = precision::fp32;
};
/// … 12 of 768 with 12 that see 1,024 …
struct gpt_medium {
  bool recompute = false;
  enum precision precision = precision::fp32;
};
/// … and 24 of 1,024 with 16 that see 2,048.
struct gpt_large {
  bool recompute = false;
  enum precision precision = precision::fp32;
};
/// A PyTorch module, as `torch.jit.save` writes it; it begins with the parameters that it has
/// there. The program needs LibTorch beside it.
struct torchscript {
  std::filesystem::path path;
};
/// A language model with the layers, weights and tokenizer that a folder holds.
struct pretrained {
  /// A Hugging Face folder of GPT-2, or a run directory; empty: that of `--start-from`.
  std::filesystem::path folder{};
  std::size_t lora = 0;  ///< Rank of the adapters added to the feed-forward layers; 0: none.
  bool recompute = false;
  enum precision precision = precision::fp32;
};
using options = std::variant<linear, softmax, mlp, network, cnn_small, resnet_8, transformer_tiny,
                             gpt_small, gpt_medium, gpt_large, torchscript, pretrained>;

}  // namespace starling::model

namespace starling::strategy {

/// The learning rate over the rounds; optimizers/core/gradient/learning_rate.hpp has the formulas.
struct rate_schedule {
  enum class shape : unsigned char { constant, step, cosine };
  enum shape shape = shape::constant;
  std::uint64_t step_size = 30;     ///< step: rounds between two falls …
  float gamma = 0.1F;               ///< … and by what the rate is multiplied then.
  std::uint64_t t_max = 0;          ///< cosine: rounds until it is lowest; 0: all of the run.
  float eta_min = 0;                ///< cosine: the lowest rate.
  std::uint64_t warmup_rounds = 0;  ///< Before all that, rounds in which the rate rises.
};
/// Where the nodes of a process train: docs/guides/gpu.md.
enum class device : unsigned char { cpu, opencl, cuda };
/// How many times each example of a class counts in the training loss.
struct class_weighting {
  struct weight {
    std::string name;  ///< Of the class; its number where classes have no names.
    float value = 1;
  };
  bool balanced = false;        ///< examples / (classes × examples of the class), over all nodes.
  std::vector<weight> given{};  ///< Used unless `balanced`; classes that are not named have 1.

  [[nodiscard]] bool any() const { return balanced || !given.empty(); }
};
/// What every gradient learner shares.
struct local_work {
  std::size_t batch = 32;
  std::size_t local_steps = 10;
  std::size_t local_epochs = 0;  ///< When not 0: passes over the shard instead of local_steps.
  rate_schedule schedule{};
  /// A batch is worked on in so many parts, whose gradients are added up: less memory, and side by
  /// side where threads are free.
  std::size_t micro_batches = 1;
  float clip = 0;  ///< The longest gradient, in the L2 norm; 0: any (Pascanu et al. 2013).
  /// Parts of parameters' names: these alone are learned and travel, and the others stay as
  /// they are at the start. Empty: all.
  std::vector<std::string> trainable{};
  enum device device = device::cpu;
  /// Above `local_steps`: the steps of a round adapt between the two, more while a member's update
  /// agrees with the swarm's.
  std::size_t local_steps_max = 0;
  /// Parts of parameters' names: each member learns these for itself, and they do not travel.
  std::vector<std::string> personal{};
  /// Above 0: each member also learns a model of its own, pulled to the joint one with this λ.
  float ditto = 0;
  class_weighting class_weights{};
  bool batch_follows_rows = false;  ///< Instead of `batch`: larger batches for more examples.
  std::uint32_t device_number = 0;  ///< Among the devices of its kind.
};
struct sgd {
  float learning_rate = 0.1F;
  float momentum = 0;
  float weight_decay = 0;
  local_work work{};
};
struct adam {
  float learning_rate = 0.001F;
  float beta1 = 0.9F;
  float beta2 = 0.999F;
  float epsilon = 1e-8F;
  float weight_decay = 0;
  local_work work{};
  /// Members propose one gradient each, and the moments follow the combination: they are held once
  /// for all members, not by each.
  bool sharded = false;
};
/// Adam whose weight decay does not pass through the moments (Loshchilov, Hutter, ICLR 2019).
struct adamw {
  float learning_rate = 0.001F;
  float beta1 = 0.9F;
  float beta2 = 0.999F;
  float epsilon = 1e-8F;
  float weight_decay = 0.01F;
  local_work work{};
  bool sharded = false;             ///< As of `adam`.
  bool decay_follows_rows = false;  ///< Instead of `weight_decay`: more for fewer rows per input.
};
/// SGD with mu / 2 · |w - w_adopted|² added to the loss (Li et al., MLSys 2020).
struct fedprox {
  float learning_rate = 0.1F;
  float mu = 0.01F;
  float momentum = 0;
  float weight_decay = 0;
  local_work work{};
};

/// SGD whose drift is corrected by control variates (Karimireddy et al., ICML 2020).
struct scaffold {
  float learning_rate = 0.1F;
  float weight_decay = 0;
  local_work work{};
};
/// SGD whose `local_epochs` count as `local_steps` steps at each member, however many they were
/// (Wang et al., NeurIPS 2020).
struct fednova {
  float learning_rate = 0.1F;
  float momentum = 0;
  float weight_decay = 0;
  local_work work{.local_epochs = 1};
};
/// SGD with a regulariser that moves each member's optimum to the joint one (Acar et al., ICLR
/// 2021).
struct feddyn {
  float learning_rate = 0.1F;
  float alpha = 0.01F;
  float weight_decay = 0;
  local_work work{};
};

/// What every swarm optimizer shares. A node is a population of particles; with one particle each,
/// the topology is the neighbourhood, with more it is an island model.
struct population {
  std::size_t particles = 1;    ///< Per node.
  std::size_t local_steps = 1;  ///< Generations per round, on what was heard last.
};
/// Particle swarm (Kennedy, Eberhart 1995). The standards fix their coefficients: they heed
/// `neighbourhood`, `informants` and `work` alone.
struct pso {
  enum class variant : unsigned char {
    constriction,    ///< v ← χ (v + φ/2 U (p − x) + φ/2 U (g − x)) (Clerc, Kennedy 2002).
    inertia,         ///< v ← w v + c U (p − x) + c U (g − x) (Shi, Eberhart 1998).
    standard_2006,   ///< w = 1 / (2 ln 2), c = 1/2 + ln 2; informants drawn anew.
    standard_2007,   ///< The same, and particles one after the other in random order; a best
                     ///< informant that is the particle itself counts once.
    standard_2011,   ///< Rotation-invariant: a point in a hypersphere (Clerc 2011).
    fully_informed,  ///< All informants pull (Mendes, Kennedy, Neves 2004).
  };
  /// Who informs whom among the particles of one node; those of others come by the topology.
  enum class neighbourhood : unsigned char {
    as_published,     ///< adaptive_random of the standards, ring of fully_informed, else everybody.
    everybody,        ///< gbest.
    ring,             ///< lbest: `informants` neighbours, half on each side.
    adaptive_random,  ///< Each informs `informants` others, redrawn when the best stays.
  };
  enum variant variant = variant::constriction;
  enum neighbourhood neighbourhood = neighbourhood::as_published;
  std::size_t informants = 0;   ///< 0: 2 in a ring, 3 where they are drawn.
  double inertia = 0.7298;      ///< χ or w; of `inertia`: at the start.
  double inertia_end = 0.7298;  ///< Of `inertia`: after `inertia_steps` generations, linearly.
  std::uint64_t inertia_steps = 1000;
  double attraction = 1.49618;  ///< c of each of the two pulls; fully_informed shares out 2 c.
  /// Of a coordinate, as a part of the width of the box; 0: none. Half the width is the Vmax = Xmax
  /// of Eberhart and Shi (2000).
  double velocity_max = 0.5;
  /// 0 particles: 50, or 10 + floor(2 √d) and 40 as the standards have it.
  population work{};
};
/// Each moves towards whoever is brighter (Yang 2009); distances are scaled by the box.
struct firefly {
  double randomness = 0.2;           ///< α: the length of the random step, at the start.
  double randomness_decay = 0.98;    ///< α is multiplied by it after each generation.
  double attractiveness = 1;         ///< β0: at distance 0.
  double absorption = 1;             ///< γ: β = β0 exp(−γ r²).
  double distance_unit = 0;          ///< r and α are counted in it; 0: found out.
  population work{.particles = 25};  ///< 0 particles: 25.
};
/// Ants on a tour problem (Dorigo, Stützle, "Ant Colony Optimization", 2004).
struct ant_colony {
  enum class variant : unsigned char {
    ant_system,     ///< All ants deposit.
    elitist,        ///< And the best so far, `elitists` times.
    rank_based,     ///< The `ranks` − 1 best, by rank, and the best so far.
    max_min,        ///< Within bounds, the best one alone (Stützle, Hoos 2000).
    colony_system,  ///< Pseudo-random proportional, local updates (Dorigo, Gambardella 1997).
  };
  enum class local_search : unsigned char { none, two_opt, three_opt };
  enum variant variant = variant::max_min;
  enum local_search local_search = local_search::none;
  double pheromone_weight = 1;     ///< α.
  double distance_weight = 0;      ///< β; 0: 2, or 5 for the ant system and its elitist.
  double evaporation = 0;          ///< ρ; 0: as the variant's paper has it, 0.02 to 0.5.
  double exploitation = 0.9;       ///< q0 of the colony system.
  double local_evaporation = 0.1;  ///< ξ of the colony system.
  std::size_t elitists = 0;        ///< 0: n.
  std::size_t ranks = 6;
  std::size_t candidates = 20;      ///< Nearest cities that are looked at first.
  population work{.particles = 0};  ///< Ants; 0: n, 10 for the colony system, else 25 where a
                                    ///< local search improves what they build.
};
/// DE/rand/1/bin and relatives (Storn, Price 1997).
struct differential_evolution {
  enum class variant : unsigned char { rand_1, best_1, current_to_best_1 };
  enum variant variant = variant::rand_1;
  double weight = 0.7;               ///< F.
  double crossover = 0.9;            ///< CR.
  population work{.particles = 30};  ///< 0 particles: 30.
};
/// (μ/μ_w, λ)-CMA-ES (Hansen 2016).
struct cma_es {
  double step = 0.3;  ///< Deviation of a coordinate at the start, as a part of its width.
  population work{.particles = 0};  ///< λ; 0: 4 + floor(3 ln d).
};
/// Artificial bee colony (Karaboga 2005).
struct bee_colony {
  std::size_t limit = 0;  ///< Trials before a source is left; 0: particles · d.
  population work{.particles = 20};
};
/// Grey wolf optimizer (Mirjalili, Mirjalili, Lewis 2014).
struct grey_wolf {
  std::uint64_t generations = 1000;  ///< a falls from 2 to 0 over so many.
  population work{.particles = 30};
};

/// A program in any language that learns by itself: it is given parameters and gives back better
/// ones, as docs/guides/own-process.md says. It brings its own model and data.
struct process {
  std::vector<std::string> command;  ///< {"python3", "train.py"}; started once for each node.
  /// Whoever is silent for longer is started anew; 0: it has as long as it likes.
  std::chrono::microseconds answer_within = std::chrono::minutes(10);
  /// Parts of the names in the program's layout: these parameters stay with each node.
  std::vector<std::string> personal{};
};

/// How a node improves: by gradients …
using gradient = std::variant<sgd, adam, adamw, fedprox>;
/// … or as a population of particles.
using swarm =
    std::variant<pso, firefly, ant_colony, differential_evolution, cma_es, bee_colony, grey_wolf>;
using options = std::variant<sgd, adam, adamw, fedprox, pso, firefly, ant_colony,
                             differential_evolution, cma_es, bee_colony, grey_wolf, process,
                             scaffold, fednova, feddyn, q_learning, sarsa, double_q, monte_carlo,
                             td_lambda, actor_critic, dqn, ppo, decision_transformer>;

/// The choice as one of the kind `Family`; none where it is of the other kind.
template <class Family>
std::optional<Family> as(const options& choice) {
  return std::visit(
      [](const auto& o) -> std::optional<Family> {
        if constexpr (std::is_constructible_v<Family, decltype(o)>) return Family(o);
        return std::nullopt;
      },
      choice);
}

}  // namespace starling::strategy

/// What is minimised where it is no model's loss.
namespace starling::objective {

/// What becomes of a coordinate that leaves the box.
enum class bounds : unsigned char {
  clamp,     ///< It stays at the side.
  reflect,   ///< It is mirrored back.
  resample,  ///< It is drawn anew.
};

/// Models are learned from data.
struct none {};
/// A standard test function.
struct function {
  std::string name = "sphere";
  std::size_t dimension = 10;
  double low = 0;  ///< Of each coordinate; low = high: the box that is usual for it.
  double high = 0;
  enum bounds bounds = bounds::clamp;
};
/// The shortest tour; a file of TSPLIB.
struct tsp {
  std::filesystem::path path;
  std::uint64_t optimum = 0;  ///< The length of the shortest tour, where it is known; 0: it is not.
};
/// The model's loss on the training data.
struct training_loss {
  double width = 1;          ///< Each parameter lies within ± this.
  std::size_t examples = 0;  ///< The first so many; 0: all.
  enum bounds bounds = bounds::clamp;
};
/// Any program: it is started for each point, and prints the value. See docs/guides/optimizing.md.
struct process {
  std::vector<std::string> command;  ///< {"./simulate", "--thickness", "{thickness}"}.
};
using options = std::variant<none, function, tsp, training_loss, process>;

/// One of the values of a categorical variable.
struct level {
  std::string text{};
  bool is_number = false;  ///< `text` is a number of JSON, and the objective gets it as one.

  bool operator==(const level&) const = default;
};

enum class variable_kind : unsigned char {
  real,
  logarithmic,  ///< Each factor of ten gets the same share of the search; `low` is above 0.
  integer,
  categorical,
  fixed,  ///< It has the one level in `values`.
};

/// One input of an objective. In a point, a categorical one is the index of its level.
struct variable {
  std::string name{};
  variable_kind kind = variable_kind::real;
  double low = 0;
  double high = 0;  ///< Included.
  std::vector<level> values{};

  bool operator==(const variable&) const = default;
};

}  // namespace starling::objective

#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "actors/core/plan/round_stage.hpp"
#include "actors/core/topology/topology.hpp"
#include "aggregation/attacks/attack.hpp"
#include "aggregation/attacks/data/poison.hpp"
#include "aggregation/rule.hpp"
#include "messages/types/attributed_error.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/core/models/model.hpp"
#include "optimizers/core/server/server_step.hpp"
#include "optimizers/population.hpp"
#include "optimizers/strategy.hpp"

namespace starling::optimizers {
class compute_device;
class environment;
class layer;
struct layer_shape;
using environment_factory = std::function<std::unique_ptr<environment>()>;
}  // namespace starling::optimizers

namespace starling {

/// A swarm that cannot be: refused once, at the start. `key` names the setting as the swarm file
/// does.
class invalid_swarm : public std::invalid_argument, public has_attribution {
 public:
  invalid_swarm(const std::string& key, const std::string& why)
      : invalid_swarm(key, why, {run_cause::bad_setting, key}) {}
  invalid_swarm(std::string key, const std::string& why, attribution cause)
      : std::invalid_argument(why), has_attribution{std::move(cause)}, key_(std::move(key)) {}
  [[nodiscard]] const std::string& key() const { return key_; }

 private:
  std::string key_;
};

}  // namespace starling

namespace starling::actors {

struct checkpoint;
class ledger_store;
struct prepared;
struct program_inputs;

/// Makes a learner of the user's own from a node's share of the data.
using learner_factory = std::function<std::unique_ptr<optimizers::strategy>(
    optimizers::learning_task, const optimizers::learner_options&)>;

/// Makes a swarm optimizer of the user's own.
using population_factory =
    std::function<std::unique_ptr<optimizers::population>(optimizers::population_task)>;

/// What the program's own metrics are computed from.
struct judged_model {
  const messages::tensor& parameters;
  const optimizers::model* learned;     ///< Null where the program brings its strategies.
  const optimizers::dataset* held_out;  ///< Null where nothing is held out.
};
/// Names and numbers, such as {"f1", 0.8}. Called after each round that is evaluated, on a thread
/// of the runtime; what it throws ends the run.
using own_metrics = std::function<std::map<std::string, double>(const judged_model&)>;

/// What a program brings along instead of naming it in the options. Empty parts: as the options
/// say.
struct plug_ins {
  std::shared_ptr<const topology> graph;
  std::function<std::unique_ptr<aggregation::rule>()> rules;
  std::size_t byzantine = 0;  ///< f for `rules`.
  std::shared_ptr<const aggregation::attack> attack;
  aggregation::poison poison{};  ///< What `attack` does to the adversaries' data.
  std::shared_ptr<const optimizers::model> learned;
  std::optional<optimizers::data_split> data;
  learner_factory learner;
  std::shared_ptr<const optimizers::objective> objective;
  population_factory population;
  optimizers::strategy_factory strategies;  ///< Replaces model, data and learner.
  optimizers::evaluator evaluate;           ///< Only with `strategies`.
  own_metrics metrics;
  std::shared_ptr<const checkpoint> resumed;
  /// Instead of `learned`, where the data decide: makes it for the training examples.
  std::function<std::shared_ptr<const optimizers::model>(const optimizers::dataset&)>
      make_learned{};
  /// What all nodes begin with, of the model's dimension; empty: drawn from the seed.
  std::function<messages::tensor(const optimizers::model&)> start{};
  /// Makes the layer `embed_text onnx`.
  std::function<std::unique_ptr<const optimizers::layer>(const optimizers::layer_shape&)>
      embedder{};
  /// The device that `strategy.device` names, once it has been opened.
  std::shared_ptr<optimizers::compute_device> device{};
  std::shared_ptr<const optimizers::server_step> server{};
  /// Whether `learner` or `strategies` stand for clients in another language. These train on their
  /// own data, and their `adopt` does nothing but store the model.
  bool external_clients = false;
  bool clients_apply_fedprox = false;  ///< They add the proximal term to their loss themselves.
  bool clients_flip_labels = false;    ///< Those that are adversaries flip their labels themselves.
  /// With `strategies`: the parameters that all of them start from; empty: unknown.
  messages::tensor initial{};
  /// With `strategies`: the parts of the parameters that are measured and not trained, as batch
  /// normalisation's are, in ascending order. Server steps and direction-based rules skip them.
  std::vector<optimizers::parameter_block> running_statistics{};
  /// Is called when the data and the model are known, before any parameters are allocated. It may
  /// throw invalid_swarm.
  std::function<void(const prepared&)> check_size{};
  /// Records what a private run spends. Null: the file `privacy.ledger`, or else memory.
  std::shared_ptr<ledger_store> ledger{};
  /// A federated program or its tables in memory, instead of the files that the options name.
  std::shared_ptr<const program_inputs> program{};
  /// Where a reinforcement learner acts, instead of the environment that the options name.
  optimizers::environment_factory environment{};
  /// The metadata of the trained model that the run starts from; none: it starts untrained.
  std::optional<std::map<std::string, std::string>> start_notes{};
  std::vector<stage_factory> stages{};  ///< In the order in which they see an update.
  /// The clients' parameters by name, in ascending order; empty: a client is asked for them.
  std::vector<optimizers::parameter_block> layout{};
  /// With SCAFFOLD, clients adopt a model followed by a correction of their gradients, and propose
  /// a model followed by the mean of their uncorrected gradients.
  bool clients_apply_scaffold = false;
  bool clients_clip_rows = false;  ///< They implement `external_member::train_privately`.
  /// Untrained clients for `evaluation.alone`; empty: `strategies` makes them.
  optimizers::strategy_factory lone_clients{};
  /// The stages, files and hosts of a split model; null: the library's own, in one process.
  std::shared_ptr<const struct split_inputs> split{};
  bool has_links = false;  ///< The settings of the run have links of the program's own.
  /// `strategies` are handed the model with each request, so the run may replace `initial` with a
  /// saved model or that of the first host.
  bool accepts_other_start = false;
  /// Hashes of what gives the clients' parameters their meaning, by names such as "the frozen
  /// weights". Other hosts and a checkpoint must have the same under each name that they have.
  std::map<std::string, std::string> fingerprints{};
  std::string start_path{};  ///< The saved model that the program has loaded itself, if any.
  /// Of Python members: the arrays in their vector, as a JSON list of [name, shape]. The list is
  /// empty if only Python can decode the vector.
  std::string python_arrays{};
};

}  // namespace starling::actors

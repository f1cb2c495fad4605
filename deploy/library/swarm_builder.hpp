#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/plan/swarm_options.hpp"
#include "deploy/library/training.hpp"
#include "optimizers/black_box.hpp"

namespace starling {

using model_choice = std::variant<model::options, std::shared_ptr<const optimizers::model>>;
using learner_choice = std::variant<strategy::options, actors::learner_factory>;
using objective_choice =
    std::variant<objective::options, std::shared_ptr<const optimizers::objective>>;
using optimizer_choice = std::variant<strategy::options, actors::population_factory>;
using data_choice = std::variant<dataset::options, optimizers::data_split>;
using environment_choice = std::variant<environment::options, optimizers::environment_factory>;

/// Trainers that hold their own data, such as those of `actor_trainers`.
struct external_trainers {
  optimizers::strategy_factory make;  ///< Makes an `optimizers::external_member` for each node.
  messages::tensor initial;
};

/// A function of named variables. It may throw, and several threads call it at once.
struct search_problem {
  std::vector<objective::variable> variables;
  optimizers::black_box_function function;
  std::vector<std::string> constraints{};  ///< The names of its further outputs.
};

/// Nodes, topology, rule and links that a training can run on, any number of times.
class swarm {
 public:
  swarm(swarm_options options, actors::plug_ins own, transports::link_factory links);
  swarm(const swarm&);
  swarm(swarm&&) noexcept;
  swarm& operator=(const swarm&);
  swarm& operator=(swarm&&) noexcept;
  ~swarm();

  /// Each by the library's name for it or of one's own: `model::mlp{{784, 10}}` or
  /// `std::make_shared<my_model>()`, `strategy::sgd{}` or a learner_factory, `dataset::digits{}` or
  /// a data_split.
  [[nodiscard]] training train(model_choice m, learner_choice s, data_choice d,
                               partition::options p = partition::iid{}) const;
  /// What the options name: a model, a learner and data, or an objective and an optimizer.
  [[nodiscard]] training train() const;
  /// Anything that proposes and adopts. Without an evaluator each node's own `evaluate` counts.
  [[nodiscard]] training train(optimizers::strategy_factory strategies,
                               optimizers::evaluator evaluate = {}) const;

  [[nodiscard]] training train(external_trainers trainers) const;
  /// Learns the label of a table, which may be a file or come from `to_table`. Starling chooses
  /// the model, the optimizer and the length of the run.
  [[nodiscard]] training fit(dataset::csv table) const;

  /// Looks for the least value of an objective, by the library's name for it or of one's own:
  /// `objective::function{"rastrigin", 10}` or `std::make_shared<my_objective>()`,
  /// `strategy::pso{}` or a population_factory. An empty one stands for the default optimizer: a
  /// particle swarm for islands, and CMA-ES in a shared search.
  [[nodiscard]] training minimise(objective_choice what,
                                  optimizer_choice how = actors::population_factory()) const;
  /// A shared search, by default with CMA-ES unless the options name another swarm optimizer.
  [[nodiscard]] training search(search_problem problem,
                                optimizer_choice how = actors::population_factory()) const;

  /// Learns a policy from reward, in `environment::cart_pole{}`, for example, or in the
  /// environments that a factory makes.
  [[nodiscard]] training learn(environment_choice where,
                               strategy::options how = strategy::ppo{}) const;

  /// Runs a federated program, with its file or its sites' tables in memory: see
  /// actors/program/swarm/program_inputs.hpp. `train()` runs one that the options name.
  [[nodiscard]] training compute(std::shared_ptr<const actors::program_inputs> inputs) const;

  [[nodiscard]] const swarm_options& options() const { return options_; }

 private:
  [[nodiscard]] training make(swarm_options options, actors::plug_ins own) const;

  swarm_options options_;
  actors::plug_ins own_;
  transports::link_factory links_;
};

/// Describes a swarm step by step; what is not said keeps the default of `swarm_options`. Of a
/// temporary each step gives the builder itself, not a reference to what is gone soon.
class swarm_builder {
 public:
  swarm_builder();
  explicit swarm_builder(swarm_options options);
  swarm_builder(const swarm_builder&);
  swarm_builder(swarm_builder&&) noexcept;
  swarm_builder& operator=(const swarm_builder&);
  swarm_builder& operator=(swarm_builder&&) noexcept;
  ~swarm_builder();

  /// 2 has no effect. Throws: invalid_swarm for any other number.
  swarm_builder& edition(unsigned number) &;
  swarm_builder& name(std::string value) &;
  swarm_builder& nodes(std::size_t count) &;
  swarm_builder& seed(std::uint64_t value) &;
  swarm_builder& topology(topology::options value) &;
  swarm_builder& topology(std::shared_ptr<const actors::topology> own) &;
  swarm_builder& aggregation(rule::options value) &;
  swarm_builder& aggregation(aggregation_options value) &;
  swarm_builder& aggregation(std::function<std::unique_ptr<aggregation::rule>()> own,
                             std::size_t byzantine_max) &;
  /// What a combination does to the model: `server::nesterov{}`, or a step of one's own.
  swarm_builder& server(server::options value) &;
  swarm_builder& server(std::shared_ptr<const optimizers::server_step> own) &;
  swarm_builder& exchange(exchange_options value) &;
  /// Masks the updates: `{.enabled = true}` is buckets of four.
  swarm_builder& secure_aggregation(secure_aggregation_options value) &;
  swarm_builder& links(link::in_process value) &;
  swarm_builder& links(transports::link_factory own) &;
  swarm_builder& rounds(round_options value) &;
  swarm_builder& coordination(coordination_options value) &;
  swarm_builder& adversaries(std::size_t count, attack::options how) &;
  swarm_builder& adversaries(std::size_t count, std::shared_ptr<const aggregation::attack> own) &;
  swarm_builder& faults(fault_options value) &;
  swarm_builder& evaluation(evaluation_options value) &;
  swarm_builder& supervision(supervision_options value) &;
  swarm_builder& heartbeat(heartbeat_options value) &;
  /// The processes that the swarm spans; each says with `training::as_host` which it is.
  swarm_builder& hosts(hosts_options value) &;
  /// Sets only `hosts.list`.
  swarm_builder& host_list(std::vector<host_options> list) &;
  /// Differential privacy: `privacy({.epsilon = 3, .delta = 1e-5})`.
  swarm_builder& privacy(privacy_options value) &;
  /// Compliance tooling: `compliance({.encrypt = true, .key = "files.key"})`.
  swarm_builder& compliance(compliance_options value) &;
  /// Splits a transformer over the nodes: `split({.parts = 4})`. The topology becomes a mesh.
  swarm_builder& split(split_options value) &;

  swarm_builder edition(unsigned number) &&;
  swarm_builder name(std::string value) &&;
  swarm_builder nodes(std::size_t count) &&;
  swarm_builder seed(std::uint64_t value) &&;
  swarm_builder topology(topology::options value) &&;
  swarm_builder topology(std::shared_ptr<const actors::topology> own) &&;
  swarm_builder aggregation(rule::options value) &&;
  swarm_builder aggregation(aggregation_options value) &&;
  swarm_builder aggregation(std::function<std::unique_ptr<aggregation::rule>()> own,
                            std::size_t byzantine_max) &&;
  swarm_builder server(server::options value) &&;
  swarm_builder server(std::shared_ptr<const optimizers::server_step> own) &&;
  swarm_builder exchange(exchange_options value) &&;
  swarm_builder secure_aggregation(secure_aggregation_options value) &&;
  swarm_builder links(link::in_process value) &&;
  swarm_builder links(transports::link_factory own) &&;
  swarm_builder rounds(round_options value) &&;
  swarm_builder coordination(coordination_options value) &&;
  swarm_builder adversaries(std::size_t count, attack::options how) &&;
  swarm_builder adversaries(std::size_t count, std::shared_ptr<const aggregation::attack> own) &&;
  swarm_builder faults(fault_options value) &&;
  swarm_builder evaluation(evaluation_options value) &&;
  swarm_builder supervision(supervision_options value) &&;
  swarm_builder heartbeat(heartbeat_options value) &&;
  swarm_builder hosts(hosts_options value) &&;
  swarm_builder host_list(std::vector<host_options> list) &&;
  swarm_builder privacy(privacy_options value) &&;
  swarm_builder compliance(compliance_options value) &&;
  swarm_builder split(split_options value) &&;

  /// Throws: invalid_swarm when topology, rule and numbers do not fit each other.
  [[nodiscard]] swarm build() const;

 private:
  swarm_options options_;
  actors::plug_ins own_;
  transports::link_factory links_;
};

}  // namespace starling

#include "actors/core/task/client_exchange.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "actors/core/external/client_scaffold.hpp"
#include "actors/core/external/external_members_driver.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/core/task/federated.hpp"
#include "actors/core/task/personal_models.hpp"
#include "actors/core/task/server_plan.hpp"
#include "optimizers/core/federated/corrected_learner.hpp"
#include "optimizers/core/federated/personal_learner.hpp"
#include "optimizers/core/federated/wrapping_strategy.hpp"
#include "optimizers/core/gradient/update_rule.hpp"

namespace starling::actors {

namespace {

using client_pointer = std::unique_ptr<optimizers::strategy>;
using block_list = std::vector<optimizers::parameter_block>;

/// All that is known of a client's model: the names of its parameters.
class named_parameters final : public optimizers::model {
 public:
  explicit named_parameters(block_list blocks) : blocks_(std::move(blocks)) {}

  [[nodiscard]] std::size_t dimension() const override {
    return blocks_.back().offset + blocks_.back().size();
  }
  [[nodiscard]] block_list layout() const override { return blocks_; }
  [[nodiscard]] std::size_t features() const override { return 0; }
  void initialise(std::span<float>, messages::random_source&) const override { unknown(); }
  double gradient(std::span<const float>, const optimizers::batch&,
                  std::span<float>) const override {
    unknown();
  }
  [[nodiscard]] optimizers::evaluation evaluate(std::span<const float>,
                                                const optimizers::batch&) const override {
    unknown();
  }

 private:
  [[noreturn]] static void unknown() { throw std::logic_error("only a client can run its model"); }

  block_list blocks_;
};

std::vector<std::string> personal_parts(const swarm_options& o) {
  if (const auto* program = std::get_if<strategy::process>(&o.strategy)) return program->personal;
  const auto how = optimizers::local_optimizer(o.strategy);
  return how ? optimizers::work_of(*how).personal : std::vector<std::string>();
}

/// Whether something other than the client's own parameters travels.
bool changes_what_travels(const swarm_options& o) {
  const auto& how = o.exchange;
  return how.fragments > 1 || how.overlap || how.compression != "none" ||
         (how.compression_down != "none" && how.compression_down != "auto") ||
         std::holds_alternative<strategy::scaffold>(o.strategy) || !personal_parts(o).empty();
}

block_list statistics_among(block_list blocks) {
  std::erase_if(blocks, [](const auto& block) { return !block.observed; });
  return blocks;
}

void wrap_clients(optimizers::strategy_factory& make, auto wrap) {
  make = [wrap, inner = std::move(make)](messages::node_id node) {
    return wrap(inner(node), node);
  };
}

std::shared_ptr<const optimizers::partial_model> add_personal_layers(plan& run, plug_ins& own) {
  const auto names = personal_parts(run.options);
  if (names.empty()) return nullptr;
  if (own.layout.empty())
    throw invalid_swarm("strategy.personal",
                        "the clients' parameters have no names\nhint: add \"layout\" to the reply "
                        "to \"begin\", or remove the key");
  auto shared = keep_at_home(run, std::make_shared<named_parameters>(own.layout), names);
  own.running_statistics = statistics_among(shared->layout());
  if (run.options.rounds.patience > 0) run.personal_models = std::make_shared<personal_history>();
  wrap_clients(run.strategies, [shared, start = run.initial, history = run.personal_models](
                                   client_pointer client, messages::node_id node) {
    return with_personal_history(history, node, [&](optimizers::personal_sink show) {
      return optimizers::with_personal_layers(std::move(client), shared, start, std::move(show));
    });
  });
  return shared;
}

}  // namespace

void start_clients_from(messages::tensor start, plug_ins& own) {
  own.initial = std::move(start);
  wrap_clients(own.strategies, [start = own.initial](client_pointer client, messages::node_id id) {
    if (const auto size = client->parameters().size(); size != start.size()) {
      throw std::runtime_error("node " + std::to_string(id.value) + " has " + std::to_string(size) +
                               " parameters, and the first node has " +
                               std::to_string(start.size()));
    }
    optimizers::go_on_from(*client, start, {});
    return client;
  });
}

bool ask_first_client(const swarm_options& options, messages::node_id node, plug_ins& own) {
  const bool external =
      own.external_clients || std::holds_alternative<strategy::process>(options.strategy);
  const bool needed = changes_what_travels(options) || options.privacy.enabled() ||
                      options.secure_aggregation.enabled;
  const bool known =
      !own.initial.empty() && (!own.layout.empty() || !changes_what_travels(options));
  if (!external || !own.strategies || !needed || known) return false;
  const auto first = own.strategies(node);
  if (const auto* client = dynamic_cast<const optimizers::external_member*>(first.get()))
    own.layout = client->layout();
  if (own.running_statistics.empty()) own.running_statistics = statistics_among(own.layout);
  if (own.layout.empty() && personal_parts(options).empty())
    own.layout = {{"parameters", 0, {first->parameters().size()}}};
  if (!own.initial.empty()) return false;
  start_clients_from(first->parameters(), own);
  return true;
}

void add_client_exchange(plan& run, plug_ins& own) {
  const auto& o = run.options;
  if (o.privacy.protects_rows()) modules().add_client_privacy(run, run.initial.size());
  if (!changes_what_travels(o)) return;
  if (std::holds_alternative<strategy::scaffold>(o.strategy)) {
    run.has_variate = true;
    run.initial = optimizers::with_variate(run.initial);
    wrap_clients(run.strategies, [drawn = share_drawn(run)](client_pointer client, auto) {
      return with_client_scaffold(std::move(client), drawn);
    });
  }
  run.external->use_common_model(add_personal_layers(run, own));
  if (o.exchange.overlap && !own.running_statistics.empty()) {
    throw invalid_swarm(
        "exchange.overlap",
        "a late change could make the variances of batch normalisation negative\nhint: name those "
        "layers in strategy.personal, or use group normalisation");
  }
  run.dimension = run.initial.size();
  run.precision = messages::precision::float32;
  run.running_statistics = positions_in(own.running_statistics);
  wrap_clients(run.strategies,
               [wrap = plan_exchange(run, true)](client_pointer client, messages::node_id node) {
                 return wrap(std::move(client), node, {});
               });
}

}  // namespace starling::actors

#include "actors/core/task/pretrained_task.hpp"

#include <utility>
#include <variant>

#include "actors/core/plan/rule_schedule.hpp"
#include "aggregation/catalogue/rules.hpp"
#include "optimizers/registry.hpp"

namespace starling::actors {

model::options model_options_of(const swarm_options& o) {
  if (!std::holds_alternative<model::pretrained>(o.model)) return o.model;
  auto resolved = optimizers::modules().resolve_pretrained(o.model);
  if (!resolved) throw invalid_swarm("model.folder", resolved.error());
  return *std::move(resolved);
}

std::size_t doubted_claims(const swarm_options& o) {
  const auto named = in_force(o.aggregation);
  return named ? named->claims_doubted(o.nodes)
               : aggregation::byzantine_max(o.aggregation, o.nodes);
}

dataset::options data_options_of(const swarm_options& o) {
  model_options_of(o);  // another architecture is the first thing to report
  auto data = std::holds_alternative<model::pretrained>(o.model)
                  ? optimizers::modules().with_model_tokenizer(o.data, o.model)
                  : o.data;
  if (auto* table = std::get_if<dataset::csv>(&data)) table->liars = doubted_claims(o);
  std::visit(
      [&o](auto& kind) {
        if constexpr (requires { kind.by_position; })
          kind.by_position = kind.by_position || o.held_out.by_position;
      },
      data);
  const auto* text = std::get_if<dataset::text>(&data);
  if (text == nullptr || text->tokenizer.empty()) return data;
  if (text->vocabulary != dataset::text().vocabulary) {
    throw invalid_swarm("data.vocabulary", "the tokenizer of " + text->tokenizer.string() +
                                               " has its own vocabulary: remove this key");
  }
  if (const auto tokenizer = optimizers::modules().require_tokenizer(text->tokenizer); !tokenizer) {
    throw invalid_swarm("data.tokenizer", tokenizer.error());
  }
  return data;
}

messages::tensor start_parameters(const swarm_options& o, const plug_ins& own,
                                  const optimizers::model& learned) {
  if (own.start) return own.start(learned);
  const auto* pretrained = std::get_if<model::pretrained>(&o.model);
  if (pretrained == nullptr || own.learned || own.make_learned) {
    return optimizers::initial_parameters(learned, o.seed);
  }
  auto read = optimizers::modules().read_parameters(pretrained->folder, learned);
  if (!read) throw invalid_swarm("model.folder", read.error());
  return *std::move(read);
}

}  // namespace starling::actors

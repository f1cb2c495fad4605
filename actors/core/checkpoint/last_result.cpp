#include "actors/core/checkpoint/last_result.hpp"

#include <limits>
#include "actors/core/checkpoint/resume.hpp"
#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/identity/run_identity.hpp"

namespace starling::actors {

void take_test_figures(const plan& run, run_result& result) {
  if (!run.evaluate_on_test) return;
  const auto judged = run.evaluate_on_test(result.model);
  result.metrics["validation_loss"] = result.loss;
  result.loss = judged.loss;
  result.accuracy = judged.accuracy;
  // The nodes' own models were measured only on validation examples.
  result.accuracy_min =
      has_one_model(run) ? judged.accuracy : std::numeric_limits<double>::quiet_NaN();
  result.examples = run.test_examples;
  if (!result.model_scope.empty())
    result.model_scope +=
        "; those of rounds are of validation rows, and the final ones of test rows";
}

std::optional<run_result> result_in_checkpoint(const plan& run) {
  if (!run.resumed || !run.resumed->notes.contains(result_wanted_note)) return std::nullopt;
  const auto& options = run.options;
  const auto saved = progress_of(*run.resumed).value_or(saved_progress{});
  const bool has_best = options.rounds.patience > 0 && !saved.best.model.empty();
  const auto& last = has_best ? saved.best : saved.best_point;
  if (last.model.empty() || !has_one_model(run) || options.privacy.enabled()) return std::nullopt;
  run_result result;
  result.name = options.name;
  result.seed = options.seed;
  result.nodes = run.graph->nodes();
  result.host = run.resumed->host;
  result.reinforcement = run.reinforcement;
  result.stopped_by = stop_reason::rounds_done;
  result.rounds = run.rounds_before();
  result.rule = rule_text(run, {result.rounds});
  if (run.agreement) result.run_id = run_id_of(run.agreement->settings, run.agreement->nonce);
  if (has_best) result.best_round = last.round;
  result.loss = last.loss;
  result.accuracy = last.accuracy;
  result.accuracy_min = last.accuracy_min;
  result.metrics = last.metrics;
  result.model = last.model;
  take_test_figures(run, result);
  messages::content_hash hash;
  hash.add(result.model.bytes());
  result.model_hash = hash.hex();
  result.warnings = run.warnings;
  result.causes = run.causes;
  result.warn(run_cause::result_warning,
              "this report was written from the checkpoint of the last round, so it lacks the "
              "figures of the rounds and the signatures of other hosts");
  return result;
}

}  // namespace starling::actors

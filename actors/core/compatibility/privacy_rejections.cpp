#include "actors/core/compatibility/privacy_rejections.hpp"

#include <algorithm>
#include <string>
#include <tuple>
#include <variant>

#include "actors/core/compatibility/features.hpp"
#include "aggregation/catalogue/rules.hpp"
#include "optimizers/core/models/layer_keywords.hpp"

namespace starling::actors::features {

namespace {

constexpr feature private_run{"privacy.epsilon",
                              [](facts f) { return f.options.privacy.enabled(); }};
constexpr feature row_privacy{"privacy.epsilon for rows",
                              [](facts f) { return f.options.privacy.protects_rows(); }};
constexpr feature member_privacy{"privacy.unit: member",
                                 [](facts f) { return f.options.privacy.protects_members(); }};
constexpr feature private_test_set{"privacy.epsilon without privacy.public_test_set",
                                   [](facts f) { return f.options.privacy.hides_test_set(); }};

template <class Kind>
bool loads_data_of_kind(facts f) {
  return f.task_known() && f.learns && !f.own.data && std::holds_alternative<Kind>(f.options.data);
}

bool fits_table_to_rows(facts f) {
  if (!loads_data_of_kind<dataset::csv>(f)) return false;
  const auto& table = std::get<dataset::csv>(f.options.data);
  const auto selects = [](const auto& columns) {
    return std::ranges::any_of(columns, [](const dataset::column& column) {
      return column.what != dataset::column::use::number;
    });
  };
  const bool scales =
      table.scale != dataset::scaling::standard && table.scale != dataset::scaling::found_out;
  return scales || !table.given.empty() || selects(table.columns) ||
         std::ranges::any_of(f.options.hosts.list, selects, &host_options::columns);
}

bool has_batch_norm(facts f) {
  const auto* network = std::get_if<model::network>(&f.options.model);
  if (network == nullptr || !f.learns || f.own.learned || f.own.make_learned) return false;
  return optimizers::has_layer(network->stack, optimizers::layer_keyword::batch_norm);
}

bool sets_privacy_keys(facts f) {
  const auto values = [](const privacy_options& p) {
    return std::tie(p.delta, p.unit, p.clip, p.sample_rate, p.rows, p.noise_multiplier,
                    p.shared_noise, p.clip_quantile, p.public_test_set, p.danger_seeded_noise,
                    p.ledger, p.classes, p.columns);
  };
  const privacy_options defaults;
  return values(f.options.privacy) != values(defaults) ||
         f.options.privacy.mentioned == privacy_options::mention::keys_without_epsilon;
}

void reject_leaks(std::vector<incompatibility>& rows) {
  rows.push_back(
      {{"privacy: any other key", sets_privacy_keys},
       {"a swarm without privacy.epsilon", [](facts f) { return !f.options.privacy.enabled(); }},
       "the run would not be private",
       "set privacy.epsilon, or remove the section"});
  rows.push_back({searching, private_run, "objective values are exchanged without noise",
                  "train a model, or remove privacy"});
  rows.push_back(
      {agents, private_run, "firmware adds no noise and reports its loss", "remove either"});
  rows.push_back({moves, private_run, "a node's whole state would travel", "remove either"});
  rows.push_back({{"data.kind: text or sentences",
                   [](facts f) {
                     return loads_data_of_kind<dataset::text>(f) ||
                            loads_data_of_kind<dataset::sentences>(f);
                   }},
                  private_run,
                  "the examples, their vocabulary or their column are chosen by all of the text",
                  "tokenize each document with a public tokenizer, and give the rows as an array"});
  rows.push_back(
      {{"data.scale, data.given, or data.columns other than unit factors", fits_table_to_rows},
       private_run,
       "a private table is read by its declared schema alone",
       "list the columns with their scales in privacy.columns"});
  rows.push_back(
      {{"data.validation_fraction, data.group or data.detect_regression",
        [](facts f) {
          const auto* table = std::get_if<dataset::csv>(&f.options.data);
          return table != nullptr && (table->validation_fraction > 0 || !table->group.empty() ||
                                      table->detect_regression);
        }},
       private_run,
       "the split, the task or the last round would follow from the rows, outside the budget",
       "remove it"});
  rows.push_back({{"data.partition.kind: labels_per_node or resampled",
                   [](facts f) {
                     const auto& scheme = f.options.partition;
                     return std::holds_alternative<partition::labels_per_node>(scheme) ||
                            std::holds_alternative<partition::resampled>(scheme);
                   }},
                  private_run,
                  "one more row would move or repeat others",
                  "use iid, dirichlet or quantity_skew"});
  rows.push_back(
      {{"strategy.class_weights: balanced", [](facts f) { return f.work.class_weights.balanced; }},
       private_run,
       "it needs exact class counts",
       "give the weights"});
  rows.push_back({{"model.stack with batch_norm", has_batch_norm},
                  private_run,
                  "it mixes rows, and its running statistics cannot take noise",
                  "use group_norm"});
  rows.push_back(
      {alone, private_run, "it would train on the rows again, outside the budget", "remove it"});
  constexpr std::string_view remedy =
      "remove it, or set privacy.public_test_set if the test files are public";
  rows.push_back(
      {by_loss, private_test_set, "the model would depend on the held-out rows", remedy});
  rows.push_back({{"rounds.patience, rounds.until_accuracy or rounds.until_loss_below",
                   [](facts f) {
                     const auto& r = f.options.rounds;
                     return r.patience > 0 || r.until_accuracy > 0 || r.until_loss_below != 0;
                   }},
                  private_test_set,
                  "the last round would depend on the held-out rows",
                  remedy});
}

bool can_clip_rows(facts f) {
  if (f.own.strategies) return f.own.clients_clip_rows;
  return !f.external && !f.own.learner && !f.reinforcement;
}

/// Leaves out the advice to protect rows where that would be rejected in turn.
bool advise_what_works(facts f, conflict& found) {
  if (!can_clip_rows(f)) found.remedy = found.remedy.substr(0, found.remedy.rfind(", or "));
  return true;
}

void reject_for_rows(std::vector<incompatibility>& rows) {
  rows.push_back({row_privacy,
                  {"strategy.kind: process, the program's own learners, or Python clients other "
                   "than a Member with its own model",
                   [](facts f) { return !can_clip_rows(f); }},
                  "each row's gradient must be clipped, and these nodes show only whole updates",
                  "use a Member for PyTorch and no section model, or privacy.unit: member in a "
                  "star with the mean"});
  rows.push_back({{"privacy.shared_noise",
                   [](facts f) {
                     return f.options.privacy.shared_noise && f.options.privacy.protects_rows();
                   }},
                  own_strategies,
                  "the shares of the noise add up only after one step of plain SGD, and a client "
                  "brings its optimizer",
                  "remove it"});
  rows.push_back(
      {{"privacy.shared_noise", [](facts f) { return f.options.privacy.shared_noise; }},
       {"a swarm without privacy.rows",
        [](facts f) { return f.options.privacy.protects_rows() && f.options.privacy.rows == 0; }},
       "the members' noise adds up only if all divide by the same number",
       "set privacy.rows to about the number of training rows of one node"});
}

bool changes_the_mean(facts f) {
  const auto& how = f.options.aggregation;
  return f.own.rules || !aggregation::traits_of(how.rule).is_plain_mean || !how.before.empty() ||
         !how.changes.empty();
}

void reject_for_members(std::vector<incompatibility>& rows) {
  rows.push_back(
      {member_privacy,
       {"topology.kind other than star", [](facts f) { return !f.tree || hierarchy.holds(f); }},
       "one trusted aggregator must see all updates and add the noise",
       "use a star, or privacy.unit: row",
       advise_what_works});
  rows.push_back({member_privacy, fragments, "an update is clipped as a whole",
                  "remove exchange.fragments, or use privacy.unit: row", advise_what_works});
  rows.push_back({member_privacy, asynchronous, "noise is added once to the sum of a round",
                  "use synchronous rounds, or privacy.unit: row", advise_what_works});
  rows.push_back({member_privacy,
                  {"aggregation.rule other than mean, aggregation.before or aggregation.changes",
                   changes_the_mean},
                  "the noise hides a member in a clipped sum, and in nothing else",
                  "use the mean, or privacy.unit: row, which works with every rule",
                  advise_what_works});
  rows.push_back({member_privacy,
                  {"aggregation.detect, by_loss, or weights by reputation or topology",
                   [](facts f) {
                     const auto& weights = f.options.aggregation.weights;
                     return detection.holds(f) || by_loss.holds(f) || weights.reputation ||
                            weights.topology;
                   }},
                  "one member's update could change how much the others count",
                  "remove them, or use privacy.unit: row",
                  advise_what_works});
  rows.push_back(
      {member_privacy,
       {"exchange.shards: on", [](facts f) { return f.options.exchange.shards == shard_mode::on; }},
       "an update is clipped as a whole",
       "remove exchange.shards"});
  rows.push_back({member_privacy,
                  {"strategy.personal or strategy.ditto",
                   [](facts f) { return personal.holds(f) || ditto.holds(f); }},
                  "the personal models would get no noise",
                  "remove them, or use privacy.unit: row",
                  advise_what_works});
}

}  // namespace

void reject_with_privacy(std::vector<incompatibility>& rows) {
  reject_leaks(rows);
  reject_for_rows(rows);
  reject_for_members(rows);
}

void warn_with_privacy(std::vector<incompatibility>& rows) {
  rows.push_back(
      {{"privacy",
        [](facts f) { return f.options.privacy.mentioned != privacy_options::mention::nothing; }},
       {"privacy.epsilon: 0", [](facts f) { return !f.options.privacy.enabled(); }},
       "this run is NOT PRIVATE; set a positive epsilon, or remove the section"});
  rows.push_back({{"strategy.batch"}, row_privacy, "privacy.sample_rate decides the batches"});
  rows.push_back(
      {{"privacy.clip_quantile"}, row_privacy, "only whole updates are clipped adaptively"});
  rows.push_back({{"privacy.sample_rate, privacy.rows, aggregation.weights.samples"},
                  member_privacy,
                  "every member counts the same, and none is sampled in secret"});
  rows.push_back({{"privacy.columns"},
                  {"data that Starling does not read from a table",
                   [](facts f) { return !loads_data_of_kind<dataset::csv>(f); }},
                  "only a table has columns"});
  rows.push_back({{"privacy.classes"},
                  {"data.kind: digits, data.regression or the program's own data",
                   [](facts f) {
                     const auto regression = [](const auto& data) {
                       if constexpr (requires { data.regression; }) return data.regression;
                       return false;
                     };
                     return !f.learns || f.own.data || loads_data_of_kind<dataset::digits>(f) ||
                            std::visit(regression, f.options.data);
                   }},
                  "no labels are looked up"});
}

}  // namespace starling::actors::features

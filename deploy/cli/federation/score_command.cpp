// The process in which a site evaluates a submitted model.
#include <cmath>
#include <iostream>

#include "actors/federation/site/site_findings.hpp"
#include "actors/federation/site/site_scores.hpp"
#include "actors/privacy/ledger/ledger_file_driver.hpp"
#include "deploy/cli/federation/federation_commands.hpp"
#include "deploy/cli/flags/event_flag.hpp"
#include "deploy/cli/flags/model_loading.hpp"
#include "deploy/cli/inputs/access_log.hpp"
#include "deploy/library/state/compliance_driver.hpp"
#include "deploy/report/held_out/judgement_report.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
#include "deploy/server/federation/plan/table_settings.hpp"
#include "deploy/server/federation/site/model_origin_driver.hpp"
#include "deploy/server/federation/site/run_files_driver.hpp"
#include "messages/security/stream/fresh_key_driver.hpp"
#include "messages/text/printable.hpp"
#include "messages/types/attributed_error.hpp"
#include "optimizers/core/data/load.hpp"
#include "optimizers/core/data/scaling.hpp"
#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/core/data/typed_schema.hpp"
#include "optimizers/datasets/columns/reader_comparison.hpp"
#include "optimizers/datasets/declared/declared_table.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"
#include "optimizers/inference/inputs/table_misfits.hpp"
#include "optimizers/inference/inputs/unit_factors.hpp"
#include "optimizers/inference/model_examples.hpp"
#include "optimizers/inference/unseen_rows.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"
#include "optimizers/privacy/accounting/calibration.hpp"

namespace starling::deploy::federation {

namespace {

using score_error = attributed_error<std::runtime_error>;

struct score_arguments {
  std::string folder;
  std::size_t smallest_cell = 0;
};

optimizers::declared_schema declared_by(const optimizers::table_schema& schema) {
  optimizers::declared_schema declared{{}, schema.classes};
  auto& columns = declared.columns;
  for (std::size_t i = 0; i < schema.inputs.size(); ++i) {
    const auto& input = schema.inputs[i];
    const auto name = input.substr(0, input.find('='));
    if (columns.empty() || columns.back().name != name) columns.push_back({name});
    if (name != input) columns.back().words.push_back(input.substr(name.size() + 1));
    const auto& scaling = schema.scaling;
    if (i < scaling.offset.size()) columns.back().fill = scaling.offset[i];
    if (i < scaling.missing.size() && !std::isnan(scaling.missing[i]))
      columns.back().fill = scaling.missing[i];
  }
  return declared;
}

/// Nothing is inferred from the rows, since then one row could change how the others are read.
reader_version reader_for_private_score(const optimizers::trained_model& model,
                                        const dataset::csv& table) {
  if (model.table_format.reader != reader_version::unspecified) return model.table_format.reader;
  if (table.reader != reader_version::unspecified) return table.reader;
  if (const auto column = optimizers::reader_dependent_column(table))
    throw score_error(optimizers::unknown_reader_cause(),
                      optimizers::unknown_reader_error("the model", *column));
  return latest_reader;
}

/// As a private training reads a table: no row has an effect on how another is read.
optimizers::dataset rows_one_by_one(const optimizers::trained_model& model, dataset::csv table) {
  table.reader = reader_for_private_score(model, table);
  table.label = model.schema.label;
  table.regression = model.schema.classes.empty();
  for (const auto& [name, factor] : model.units.common)
    table.columns.insert(table.columns.begin(), {name, dataset::column::use::number, factor});
  auto bytes = optimizers::read_table_bytes(table.path, table.reader);
  const auto read =
      bytes ? optimizers::read_declared_table(*std::move(bytes), table, declared_by(model.schema))
            : messages::failure{bytes.error()};
  if (!read) throw score_error(read.error().why, to_string(read.error()));
  auto rows = *read->train;
  if (rows.features != model.network->features())
    throw score_error({run_cause::bad_setting},
                      "the model's inputs are not columns and their words");
  optimizers::apply(model.schema.scaling, rows);
  if (table.regression) optimizers::apply(model.schema.target, rows);
  return rows;
}

void warn_researcher(const attribution& why, const std::string& text) {
  std::cerr << "warning: " << messages::printable(text) << '\n';
  emit_event({.what = run_event::kind::warning, .why = why, .text = text});
}

optimizers::model_examples read_rows(const optimizers::trained_model& model,
                                     const dataset::options& data) {
  optimizers::examples_source from{*optimizers::path_of(data)};
  if (const auto* table = std::get_if<dataset::csv>(&data)) from.written = *table;
  optimizers::erase_unused_columns(from.written.columns, model.schema);
  if (const auto* arrays = std::get_if<dataset::npz>(&data)) from.arrays = arrays->arrays;
  attribution why{run_cause::bad_setting};
  auto rows = optimizers::read_examples(model, from, why);
  if (!rows) throw score_error(why, rows.error());
  if (rows->label.empty())
    throw score_error({run_cause::missing_column, model.schema.label},
                      "the data has no column with the truth");
  return *std::move(rows);
}

void report_misfits(const optimizers::trained_model& model, const dataset::options& data,
                    const optimizers::model_examples& rows) {
  for (const auto& remark : rows.remarks) std::cerr << messages::printable(remark) << '\n';
  print_warnings(rows.warnings);
  const auto* written = std::get_if<dataset::csv>(&data);
  if (written == nullptr || fs::is_other(written->path)) return;  // a pipe is read only once
  auto table = *written;
  table.variables = model.table_format.variables;
  table.reader = rows.reader;
  for (const auto& [why, text] : optimizers::misfits_of_table(model.schema, table))
    warn_researcher(why, text);
}

/// The rows that the site's own training has not seen; nothing where it cannot tell them.
std::optional<std::vector<std::size_t>> rows_unseen_by(const run_plan& training,
                                                       const run_files& files,
                                                       const optimizers::trained_model& model,
                                                       dataset::options data,
                                                       const optimizers::model_examples& rows) try {
  if (rows.held_out) return rows.held_out->rows;
  const auto is_group = [](const auto& one) { return one.use == optimizers::column_use::group; };
  if (const auto& typed = model.schema.typed;
      typed && std::ranges::none_of(typed->columns, is_group))
    return std::vector<std::size_t>();  // its rule holds out none of these rows
  const auto splits = optimizers::held_out_splits_from_json(
      files.read(std::string("report/") + optimizers::held_out_file_name));
  if (!splits) return std::nullopt;
  auto* table = std::get_if<dataset::csv>(&data);
  if (table == nullptr || table->where == cohort_of(training))
    return optimizers::unseen_rows(*splits, rows.examples, rows.examples);
  table->where = cohort_of(training);
  table->smallest_cell = 0;  // nothing of this reading leaves
  return optimizers::unseen_rows(*splits, read_rows(model, data).examples, rows.examples);
} catch (const std::runtime_error&) {
  return std::nullopt;  // a private training keeps no record of its rows
}

/// All rows if the model is not of this site, which has then warned of that.
optimizers::dataset rows_to_score(optimizers::trained_model model, const swarm_options& options,
                                  const score_arguments& a) {
  const fs::path folder = a.folder;
  const auto runs = folder.parent_path();
  const auto training =
      training_of_model(runs, run_plan::read(read_json(folder / "run.json").at("plan")));
  const run_files files{runs / (training ? training->plan.id : ""), key_of_run(options.compliance)};
  if (training && !files.cipher) model.folder = files.folder / "report";
  auto data = options.data;
  if (auto* table = std::get_if<dataset::csv>(&data)) table->smallest_cell = a.smallest_cell;
  auto rows = read_rows(model, data);
  report_misfits(model, data, rows);
  if (!training) return std::move(rows.examples);
  auto unseen = rows_unseen_by(training->plan, files, model, data, rows);
  if (!unseen) {
    warn_researcher(trained_rows_scored(), std::string(sentence_of_finding(trained_rows_scored())));
    return std::move(rows.examples);
  }
  std::erase_if(*unseen, [&](std::size_t row) { return std::isnan(rows.examples.targets[row]); });
  const auto has_label = [](float target) { return !std::isnan(target); };
  if (unseen->empty() && std::ranges::any_of(rows.examples.targets, has_label))
    return optimizers::only_rows(rows.examples, {});
  for (std::size_t row = 0; row < rows.examples.size(); ++row) {
    if (std::isnan(rows.examples.targets[row])) unseen->push_back(row);  // to count as left out
  }
  return optimizers::only_rows(rows.examples, *unseen);
}

/// With noise, all rows are scored: one row could change which others are known as held out.
optimizers::dataset rows_for_noise(const optimizers::trained_model& model,
                                   const swarm_options& options) {
  if (const auto* table = std::get_if<dataset::csv>(&options.data))
    return rows_one_by_one(model, *table);
  auto rows = read_rows(model, options.data);
  print_warnings(rows.warnings);
  return std::move(rows.examples);
}

/// The ledger is charged before a row is read, because a failure says something too.
json noisy_report(const optimizers::trained_model& model, const swarm_options& options) {
  const auto& privacy = options.privacy;
  const auto noise = optimizers::noise_for_budget({privacy.epsilon, privacy.delta}, {1, 1});
  if (!noise) throw score_error({run_cause::bad_setting, "privacy.epsilon"}, noise.error());
  const auto ledger = actors::ledger_file(privacy.ledger)
                          .charge({{*noise, 1, 1}, {privacy.epsilon, privacy.delta}});
  if (!ledger) {
    const bool is_spent = ledger.error().cause == optimizers::ledger_error::kind::over_budget;
    throw score_error({is_spent ? run_cause::budget_spent : run_cause::write_failed},
                      ledger.error().message);
  }
  auto scores = site_scores::of(model, rows_for_noise(model, options), true);
  messages::key_stream secret(messages::fresh_stream_key());
  scores.add_noise(*noise, secret);
  scores.epsilon = optimizers::epsilon_spent(ledger->entries, privacy.delta);
  return {{"scores", scores}};
}

/// A small site may have held out no row.
json report_without_rows(const optimizers::trained_model& model, const optimizers::dataset& rows) {
  warn_researcher({run_cause::figures_withheld}, "there is no row that the model has not seen");
  auto scores = site_scores::of(model, rows, false);
  scores.whole.auc.resize(scores.whole.classes.size(), -1);
  return {{"scores", scores}};
}

json exact_report(const optimizers::trained_model& model, const optimizers::dataset& rows) {
  if (rows.size() == 0) return report_without_rows(model, rows);
  const auto judged = optimizers::judge(model, rows);
  if (!judged.figures)
    throw score_error({run_cause::undeclared_level, model.schema.label},
                      "no row has a label that the model knows");
  auto report = json::parse(deploy::to_json(judged));
  auto scores = site_scores::of(model, rows, false);
  if (!(scores.whole.totals[1] < 1e10))
    scores.whole.totals.clear();  // masked words could not hold it
  scores.whole.auc = site_scores::of_held_out(report.at("held_out")).whole.auc;
  scores.whole.auc.resize(scores.whole.classes.size(), -1);
  report["scores"] = scores;
  return report;
}

void score_model(const score_arguments& a) {
  const fs::path folder = a.folder;
  const auto options = options_in(parse_object(read_file(folder / "swarm.yaml")));
  const auto model = load_model(folder / "files/model.safetensors");
  if (!model || model->answer_width > 1)
    throw score_error({run_cause::bad_setting},
                      model ? "a policy cannot be compared with labels" : model.error());
  if (options.compliance.log_access) {
    const command_access access{*optimizers::path_of(options.data), "test", "evaluate"};
    const auto problem = append_access(folder / "report", access, options.compliance);
    if (!problem.empty()) throw score_error({run_cause::write_failed}, problem);
  }
  const auto report = options.privacy.enabled()
                          ? noisy_report(*model, options)
                          : exact_report(*model, rows_to_score(*model, options, a));
  run_files{folder, key_of_run(options.compliance)}.write("evaluation.json", as_text(report));
}

}  // namespace

void add_score_command(CLI::App& group) {
  subcommand<score_arguments> score(
      group, "score", "Evaluate the model of a run; `site serve` starts this", score_model);
  score.option("DIR", &score_arguments::folder, "The run's folder");
  score.option("--smallest-cell", &score_arguments::smallest_cell,
               "The fewest rows that `data.where` may keep or exclude", "N");
  add_events_flag(score.app);
}

}  // namespace starling::deploy::federation

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/event_flag.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/model_loading.hpp"
#include "deploy/cli/inputs/access_log.hpp"
#include "deploy/cli/inputs/device_flag.hpp"
#include "deploy/cli/inputs/table_format.hpp"
#include "deploy/cli/policies/evaluate_policy.hpp"
#include "deploy/config/value.hpp"
#include "deploy/report/figures/figures.hpp"
#include "deploy/report/held_out/judgement_report.hpp"
#include "deploy/report/run_directory.hpp"
#include "optimizers/datasets/columns/column_table.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"
#include "optimizers/inference/metrics/judgement.hpp"
#include "optimizers/inference/model_examples.hpp"
#include "optimizers/inference/predictions.hpp"

namespace starling::deploy {

namespace {

bool is_program_result(const std::string& model) {
  const auto& file_of = module_commands().results_file_of;
  return file_of && !file_of(model).empty();
}

bool is_model_path(const std::filesystem::path& path) {
  std::error_code missing;
  return path.extension() == ".safetensors" || path.extension() == ".onnx" ||
         exists(path / "model.safetensors", missing) || is_program_result(path);
}

struct model_arguments {
  std::string model;
  optimizers::examples_source from;
  std::vector<std::string> sets;
  std::optional<std::string> output;
  bool json = false;
  bool held_out = false;
  std::string id;
  std::optional<std::string> access_log;
  device_flag device;
};

/// What both commands begin with. Errors: the exit status; the reason was printed.
/// `id_bytes` receives the table, because a pipe or a query is read only once.
messages::result<std::pair<optimizers::trained_model, optimizers::model_examples>, int> read_both(
    model_arguments& a, std::string* id_bytes = nullptr) {
  const auto refused = [](const std::string& why) { return messages::failure{refuse(why)}; };
  if (a.output) {
    if (const auto why = unwritable_file(*a.output); !why.empty()) return refused("-o: " + why);
  }
  auto arrays = take_array_names(a.sets);
  if (!arrays) return refused(arrays.error());
  if (!arrays->empty() && !a.from.file.ends_with(".npz"))
    return refused("--set data.arrays: " + a.from.file + " is not an .npz file");
  a.from.arrays = *std::move(arrays);
  auto written = table_format(a.sets);
  if (!written) return refused(written.error());
  a.from.written = *std::move(written);
  auto model = load_model(a.model, a.from.site);
  if (!model && is_model_path(a.from.file)) {
    return refused(model.error() + "\nhint: the model comes first, then the data: " + a.from.file +
                   ' ' + a.model);
  }
  if (!model) return refused(model.error());
  a.device.apply_to(*model);
  if (a.held_out) a.from.written.where = model->table_format.where;
  if (id_bytes != nullptr) {
    const auto recorded = model->table_format.reader;
    auto read = optimizers::read_table_bytes(
        a.from.file, recorded == reader_version::unspecified ? a.from.written.reader : recorded);
    if (!read) return refused("--id: " + to_string(read.error()));
    *id_bytes = *std::move(read);
    // Each reader converts a folder by itself.
    if (std::error_code absent; !std::filesystem::is_directory(a.from.file, absent))
      a.from.table = *id_bytes;
  }
  attribution why{run_cause::bad_setting};
  auto rows = optimizers::read_examples(*model, a.from, why);
  if (!rows) return messages::failure{refuse(rows.error(), why)};
  return std::pair(*std::move(model), *std::move(rows));
}

/// What was assumed, and what the model does not know.
void tell_remarks(const optimizers::trained_model& model, const optimizers::model_examples& rows) {
  for (const auto* remarks : {&model.remarks, &rows.remarks}) {
    for (const auto& remark : *remarks) std::cerr << printable(remark) << '\n';
  }
  print_warnings(rows.warnings);
}

/// Why `--held-out` selects no rows of this file; empty where it does.
std::string why_none_held_out(const optimizers::trained_model& model,
                              const optimizers::model_examples& rows) {
  if (rows.held_out)
    return rows.held_out->rows.empty() ? "the run evaluated none of these rows" : "";
  std::error_code error;
  if (model.folder.empty() ||
      !std::filesystem::exists(model.folder / optimizers::held_out_file_name, error)) {
    return "it needs the held_out.json that a run on data files writes beside model.safetensors; "
           "a private run writes none, because it would reveal rows";
  }
  return "these are not the examples that the run read here: rows or unit factors differ, or they "
         "belong to another host, whose own report has their record";
}

/// Empty where figures of all these rows cannot be of trained ones, or the model is not of a table.
std::string trained_rows_label(const optimizers::trained_model& model,
                               const optimizers::model_examples& rows, std::uint64_t examples) {
  const std::string doubt =
      "if the run has read rows of this table, these figures include trained rows";
  if (!rows.held_out) return model.schema.inputs.empty() ? "" : doubt;
  const auto unseen = rows.held_out->rows.size();
  if (unseen == examples) return {};
  if (unseen == 0) return "the run read these rows too, and has held none of them out";
  return rows.held_out->is_by_rule ? doubt + "; --held-out evaluates only the " + grouped(unseen) +
                                         " that no training of this model can have seen"
                                   : "the run read these rows too; --held-out evaluates only the " +
                                         grouped(unseen) + " that its own figures were measured on";
}

/// To the file that was named, or to stdout; the exit status.
int deliver(const model_arguments& a, const std::string& text) {
  if (!a.output) {
    std::cout << text << std::flush;
    if (!std::cout) std::cerr << "starling: stdout cannot be written\n";
    return std::cout ? exit_success : exit_failed;
  }
  const auto written = write_whole(*a.output, text);
  if (!written) std::cerr << "starling: " << written.error() << '\n';
  return written ? exit_success : exit_failed;
}

int apply_program_results(const model_arguments& a, bool evaluates) {
  if (!a.device.is_processor())
    return refuse("--device: a device cannot compute the results of a program");
  if (a.held_out || !a.from.label.empty())
    return refuse("--held-out and --label do not apply to the results of a program");
  if (const auto why = a.output ? unwritable_file(*a.output) : ""; !why.empty()) {
    return refuse("-o: " + why);
  }
  auto table = table_format(a.sets);
  if (!table) return refuse(table.error());
  table->path = a.from.file;
  const auto text = module_commands().predict_from_results(
      module_commands().results_file_of(a.model), *table, {evaluates, a.json, a.from.site, a.id});
  return text ? deliver(a, *text) : refuse(text.error());
}

int show_predictions(model_arguments& a) {
  const auto unlogged =
      log_access_of_model(a.access_log, a.model, {a.from.file, "table", "predict"});
  if (!unlogged.empty()) return refuse(unlogged);
  if (is_program_result(a.model)) return apply_program_results(a, false);
  std::string bytes;
  const auto both = read_both(a, a.id.empty() ? nullptr : &bytes);
  if (!both) return both.error();
  tell_remarks(both->first, both->second);
  auto said = optimizers::predict(both->first, both->second.examples);
  said.files = both->second.files;
  if (!a.id.empty()) {
    a.from.written.path = a.from.file;
    a.from.written.reader = both->second.reader;
    const auto table = optimizers::column_table::parse(bytes, a.from.written);
    if (!table) return refuse("--id: " + to_string(table.error()));
    const auto ids = table->with_every_row().texts(a.id);
    if (!ids) return refuse("--id: " + to_string(ids.error()));
    if (ids->size() != both->second.examples.size())
      return refuse(
          "--id: the model reads other rows than the column has; remove empty rows, or set the "
          "table's format");
    said.files = *ids;
    said.files_name = a.id;
  }
  return deliver(a, a.json ? to_json(said) : to_csv(said));
}

int show_policy_score(const model_arguments& a) {
  if (!a.device.is_processor()) return refuse("--device: a device cannot compute a policy");
  if (a.access_log) return refuse("--access-log: a policy plays in its environment, without data");
  if (a.held_out || !a.from.label.empty() || !a.from.site.empty()) {
    return refuse("--held-out, --label and --site need labelled data, not a swarm file");
  }
  if (const auto why = a.output ? unwritable_file(*a.output) : ""; !why.empty()) {
    return refuse("-o: " + why);
  }
  const auto text = evaluate_saved_policy({a.model, a.from.file, a.sets, a.json});
  return text ? deliver(a, *text) : text.error();
}

int show_judgement(model_arguments& a) {
  if (a.from.file.ends_with(".yaml") || a.from.file.ends_with(".yml")) return show_policy_score(a);
  const auto unlogged =
      log_access_of_model(a.access_log, a.model, {a.from.file, "test", "evaluate"});
  if (!unlogged.empty()) return refuse(unlogged);
  if (is_program_result(a.model)) {
    return apply_program_results(a, true);
  }
  const auto both = read_both(a);
  if (!both) return both.error();
  const auto& [model, rows] = *both;
  if (model.answer_width > 1) {
    return refuse(a.model + ": an action of several numbers cannot be compared with one label");
  }
  if (rows.label.empty()) {
    const auto& wanted = a.from.label.empty() ? model.schema.label : a.from.label;
    return refuse(a.from.file + ": has no column " + (wanted.empty() ? "" : "'" + wanted + "' ") +
                      "with the truth; --label names the column, or the .npy file for an array",
                  {run_cause::missing_column, wanted});
  }
  if (const auto why = a.held_out ? why_none_held_out(model, rows) : ""; !why.empty()) {
    print_warnings(rows.warnings);
    return refuse(a.from.file + ": --held-out: " + why);
  }
  const auto held_out = rows.held_out ? rows.held_out->rows : std::vector<std::size_t>();
  const auto said = a.held_out
                        ? optimizers::judge(model, optimizers::only_rows(rows.examples, held_out))
                        : optimizers::judge(model, rows.examples);
  if (!said.figures) {
    return refuse(a.from.file + ": no row has a label in '" + rows.label +
                  "' that the model knows" +
                  (model.schema.classes.empty() ? "" : " (" + listed(model.schema.classes) + ")"));
  }
  tell_remarks(model, rows);
  const auto label = a.held_out ? "" : trained_rows_label(model, rows, said.figures->examples);
  if (!label.empty()) std::cerr << label << '\n';
  if (!a.json) return deliver(a, to_text(said));
  auto json = to_json(said);
  if (!label.empty()) json.insert(json.rfind("\n}"), ",\n  \"may_include_trained_rows\": true");
  return deliver(a, json);
}

std::shared_ptr<model_arguments> add_arguments(CLI::App& command) {
  auto a = std::make_shared<model_arguments>();
  command
      .add_option("MODEL", a->model,
                  "Run folder written by `starling run --report`, a model file in it, a "
                  "checkpoint, or an `.onnx` file")
      ->required()
      ->type_name("");
  command
      .add_option("FILE", a->from.file,
                  "Input data: a table with the training columns in any order (`-` for stdin), an "
                  "array (`.npy`, `.npz` or IDX), an image, or a folder of images")
      ->required()
      ->type_name("");
  add_table_format_flag(command, a->sets);
  command
      .add_option(
          "--site", a->from.site,
          "The site of the input: apply its mapping, unit factors and personal layers, or its "
          "baseline hazard and intercept. With `common`, no site's mapping or factors apply")
      ->type_name("NAME");
  command.add_option("-o,--output", a->output, "Write to this file instead of stdout")
      ->type_name("OUT");
  add_access_log_flag(command, a->access_log);
  a->device.add_to(command);
  return a;
}

}  // namespace

void add_predict(CLI::App& program, int& status) {
  auto* command = program.add_subcommand("predict", "Make predictions with a trained model");
  auto a = add_arguments(*command);
  command->add_flag("--json", a->json, "Write JSON instead of CSV");
  command->add_option("--id", a->id, "Copy this column of the table to the output")
      ->type_name("COLUMN");
  command->footer(
      "The output has one line per input row, in the same order. For classification, it gives the "
      "predicted class and the probability of each class. For regression, it gives the predicted "
      "value in the unit used in training. MODEL can also be the JSON or the report folder of "
      "`starling program run`.");
  command->callback(
      [a, &status] { status = run_with_device([&] { return show_predictions(*a); }); });
}

void add_evaluate(CLI::App& program, int& status) {
  auto* command = program.add_subcommand("evaluate", "Evaluate a trained model on labelled data");
  auto a = add_arguments(*command);
  command
      ->add_option("--label", a->from.label,
                   "Label column, if its name differs from the one used in training. For an array, "
                   "the `.npy` or IDX file with the labels")
      ->type_name("NAME");
  command->add_flag("--held-out", a->held_out,
                    "For a file used in the run, evaluate only the held-out rows. This reproduces "
                    "the metrics that the run reported");
  command->add_flag("--json", a->json, "Write the metrics as JSON");
  add_events_flag(*command);
  command->footer(
      "Rows with a missing label, or with a class that the model does not know, are skipped. For a "
      "policy, FILE can be a swarm file (`.yaml`): the policy then plays in its environment, and "
      "`--set` overrides its keys. For the results of `starling program run`, it gives the AUC or "
      "concordance, and the calibration.");
  command->callback([a, &status] { status = run_with_device([&] { return show_judgement(*a); }); });
}

}  // namespace starling::deploy

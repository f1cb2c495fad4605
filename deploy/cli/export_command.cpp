#include <filesystem>
#include <iostream>
#include <memory>
#include <string>
#include <system_error>

#include "actors/system/output_directory_driver.hpp"
#include "actors/system/output_place_driver.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/model_loading.hpp"
#include "deploy/report/run_directory.hpp"
#include "optimizers/networks/pretrained/transformers_export.hpp"
#include "optimizers/registry.hpp"

namespace starling::deploy {

namespace {

struct export_arguments {
  std::string model;
  std::string output;
  std::string site;
  std::string format = "onnx";
};

int write_onnx(const export_arguments& a) {
  if (const auto why = unwritable_file(a.output); !why.empty()) return refuse("-o: " + why);
  const auto model = load_model(a.model);
  if (!model) return refuse(model.error());
  const auto file = optimizers::modules().to_onnx(*model, a.site);
  if (!file) return refuse(a.model + ": " + file.error());
  if (a.site.empty() && model->units.differ_by_site()) {
    std::cerr << "no site is named: the graph applies "
              << optimizers::describe_factors(model->units.by_default())
              << "; --site NAME chooses (" << optimizers::describe_sites(model->units) << ")\n";
  }
  const auto written = write_whole(a.output, *file);
  if (written) return exit_success;
  std::cerr << "starling: " << written.error() << '\n';
  return exit_failed;
}

/// Only an earlier export is replaced: the files of another model would be lost, or mixed in.
bool may_export_into(const std::filesystem::path& folder) {
  std::error_code unknown;
  if (!is_directory(folder, unknown) || is_empty(folder, unknown)) return true;
  return optimizers::is_transformers_export(folder);
}

int write_transformers(const export_arguments& a) {
  if (!a.site.empty()) return refuse("--site: a language model has no unit factors");
  const std::filesystem::path folder = a.output;
  if (!may_export_into(folder)) {
    return refuse("-o: " + a.output +
                  " holds other files (accepted: a new or empty directory, or an earlier export)");
  }
  const auto model = load_model(a.model);
  if (!model) return refuse(model.error());
  const auto files = optimizers::to_transformers(*model);
  if (!files) return refuse(a.model + ": " + files.error());
  if (const auto why = actors::output_directory().claim(a.output); !why.empty())
    return refuse("-o: " + why);
  for (const auto& [name, bytes] : *files) {
    const auto written = write_whole(folder / name, bytes);
    if (written) continue;
    std::cerr << "starling: " << written.error() << '\n';
    return exit_failed;
  }
  return exit_success;
}

}  // namespace

void add_export(CLI::App& program, int& status) {
  auto* command =
      program.add_subcommand("export", "Export a trained model to ONNX or transformers");
  auto a = std::make_shared<export_arguments>();
  command
      ->add_option("MODEL", a->model,
                   "Run directory written by `starling run --report`, or its `model.safetensors`")
      ->required()
      ->type_name("");
  command
      ->add_option("-o,--output", a->output, "Output file, or output directory for `transformers`")
      ->required()
      ->type_name("OUT");
  command->add_option("--format", a->format, "Format to write")
      ->capture_default_str()
      ->type_name("FORMAT")
      ->check(one_word_of({"onnx", "transformers"}));
  command->add_option("--site", a->site, "Build the unit factors of this host into the graph")
      ->type_name("NAME");
  command->footer(
      "The graph uses ONNX opset 17. Its input, `inputs`, takes examples before unit factors and "
      "scaling. Its output is `probabilities` for classification or `value` for regression.\n"
      "`--format transformers` writes a model with the layers of GPT-2 as a Hugging Face folder, "
      "with its tokenizer and with LoRA adapters merged.");
  command->callback(
      [a, &status] { status = a->format == "onnx" ? write_onnx(*a) : write_transformers(*a); });
}

}  // namespace starling::deploy

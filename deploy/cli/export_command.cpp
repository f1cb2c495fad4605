#include <iostream>
#include <memory>
#include <string>

#include "actors/system/output_place_driver.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/model_loading.hpp"
#include "deploy/report/run_directory.hpp"
#include "optimizers/onnx/onnx_export.hpp"

namespace starling::deploy {

namespace {

struct export_arguments {
  std::string model;
  std::string output;
  std::string site;
};

int write_onnx(const export_arguments& a) {
  if (const auto why = unwritable_file(a.output); !why.empty()) return refuse("-o: " + why);
  const auto model = load_model(a.model);
  if (!model) return refuse(model.error());
  const auto file = optimizers::to_onnx(*model, a.site);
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

}  // namespace

void add_export(CLI::App& program, int& status) {
  auto* command = program.add_subcommand("export", "Export a trained model to ONNX");
  auto a = std::make_shared<export_arguments>();
  command
      ->add_option("MODEL", a->model,
                   "Run directory written by `starling run --report`, or its `model.safetensors`")
      ->required()
      ->type_name("");
  command->add_option("-o,--output", a->output, "Output file")->required()->type_name("OUT.onnx");
  command->add_option("--site", a->site, "Build the unit factors of this host into the graph")
      ->type_name("NAME");
  command->footer(
      "The graph uses ONNX opset 17. Its input, `inputs`, takes examples before unit factors and "
      "scaling. Its output is `probabilities` for classification or `value` for regression.");
  command->callback([a, &status] { status = write_onnx(*a); });
}

}  // namespace starling::deploy

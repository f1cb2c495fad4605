#include <filesystem>
#include <iostream>
#include <memory>
#include <sstream>
#include <string>
#include <system_error>

#include "actors/system/output_directory_driver.hpp"
#include "actors/system/output_place_driver.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/model_loading.hpp"
#include "deploy/cli/identity/agreed_result.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/model_choice.hpp"
#include "deploy/report/run_directory.hpp"
#include "optimizers/core/model_files/checkpoint_files.hpp"
#include "optimizers/core/model_files/input_range.hpp"
#include "optimizers/core/model_files/input_range_file.hpp"
#include "optimizers/core/model_files/sharded_model.hpp"
#include "optimizers/networks/pretrained/transformers_export.hpp"
#include "optimizers/networks/pretrained/transformers_folder.hpp"
#include "optimizers/registry.hpp"

namespace starling::deploy {

namespace {

struct export_arguments {
  std::string model;
  std::vector<std::string> parts;
  std::string output;
  std::string site;
  std::string swarm;
  std::string format = "onnx";
};

int write_onnx(const export_arguments& a) {
  if (!a.parts.empty()) return refuse("--format: parts are joined as transformers or safetensors");
  if (const auto why = unwritable_file(a.output); !why.empty()) return refuse("-o: " + why);
  auto model = load_model(a.model, a.site);
  if (!model) return refuse(model.error());
  // The graph is the same from every host's folder, and shows no host's extreme values.
  std::error_code unknown;
  const std::filesystem::path given = a.model;
  const auto folder = is_directory(given, unknown) ? given : given.parent_path();
  if (exists(folder / optimizers::input_range_file, unknown))
    model->range = optimizers::assumed_input_range(model->schema.scaling);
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

/// Python stages name their tensors as transformers does, and list the files that go with them.
void join_files(const optimizers::stored_model& stored, bool for_transformers,
                const optimizers::model_file_visitor& visit) {
  auto notes = stored.metadata();
  if (for_transformers && notes.contains("stack"))
    return optimizers::for_each_transformers_file(stored, visit);
  if (for_transformers && !notes.contains("files"))
    throw std::runtime_error("it is no model of transformers; use --format safetensors");
  optimizers::sharding how;
  if (notes.contains("members")) how.bytes_max = optimizers::single_file_bytes_max;
  std::istringstream names(notes.contains("files") ? notes["files"] : "");
  for (std::string name; std::getline(names, name, '/');) {
    const auto content = read_whole(stored.folder() / name);
    if (!content) throw std::runtime_error(content.error());
    visit(name, *content);
    if (name == "adapter_config.json")
      how = {"adapter_model", std::numeric_limits<std::size_t>::max()};
  }
  optimizers::for_each_shard(
      stored.layout(), [&](const auto& block, auto into) { stored.read(block, into); }, notes, how,
      visit);
}

int write_joined(const export_arguments& a) try {
  if (!a.site.empty()) return refuse("--site: only an ONNX graph has unit factors built in");
  const std::filesystem::path folder = a.output;
  if (std::error_code unknown; is_directory(folder, unknown) && !is_empty(folder, unknown))
    return refuse("-o: " + a.output + " holds files (accepted: a new or empty folder)");
  std::vector<std::filesystem::path> paths{a.model};
  paths.insert(paths.end(), a.parts.begin(), a.parts.end());
  for (auto& path : paths) {
    const auto chosen = choose_model(path, model_use::predict);
    if (!chosen) return refuse(chosen.error());
    print_warnings(chosen->warnings);
    path = chosen->path;
  }
  const optimizers::stored_model stored(paths);
  if (const auto warning = optimizers::model_of_folder(a.model).warning; !warning.empty())
    print_warnings({a.model + ": " + warning});
  if (stored.metadata().contains("embedder_hash"))
    return refuse(a.model + ": it needs the embedder beside it; copy its run folder");
  if (const auto why = actors::output_directory().claim(a.output); !why.empty())
    return refuse("-o: " + why);
  std::string problem;
  const auto write = [&](const std::string& name, std::string_view content) {
    if (!problem.empty()) return;
    if (const auto written = write_whole(folder / name, content); !written)
      problem = written.error();
  };
  join_files(stored, a.format == "transformers", write);
  const auto source = optimizers::is_checkpoint(paths.front()) ? paths.front() : stored.folder();
  if (const auto file = source / optimizers::mappings_file_name; optimizers::has_saved_file(file)) {
    const auto mappings = optimizers::read_saved_file(file);
    if (!mappings) return refuse(mappings.error(), exit_failed);
    write(optimizers::mappings_file_name, *mappings);
  }
  return problem.empty() ? exit_success : refuse(problem, exit_failed);
} catch (const std::runtime_error& why) {
  return refuse(why.what());
}

int write_transformers(const export_arguments& a) {
  const auto first =
      optimizers::read_safetensors_header(optimizers::model_files_in(a.model).front());
  const bool is_in_parts =
      first &&
      (first->metadata.contains("files") ||
       (first->metadata.contains("parts") && !optimizers::transformers_folder_of(a.model)));
  if (is_in_parts || !a.parts.empty()) return write_joined(a);
  if (!a.site.empty()) return refuse("--site: a language model has no unit factors");
  const std::filesystem::path folder = a.output;
  if (!may_export_into(folder)) {
    return refuse("-o: " + a.output +
                  " holds other files (accepted: a new or empty folder, or an earlier export)");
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

int write_agreed_result(const export_arguments& a) try {
  if (a.swarm.empty()) return refuse("--format result: name this host's swarm file with --swarm");
  if (!a.parts.empty() || !a.site.empty())
    return refuse("--format result: it takes one run folder, and no --site");
  if (std::error_code unknown; std::filesystem::is_directory(a.output, unknown) &&
                               !std::filesystem::is_empty(a.output, unknown))
    return refuse("-o: " + a.output + " holds files (accepted: a new or empty folder)");
  const auto file = read_command_swarm(a.swarm);
  if (!file) return refuse(file.error());
  const auto& hosts = file->options.hosts.list;
  if (hosts.empty()) return refuse("--swarm: " + a.swarm + " has no hosts.list");
  std::cout << export_agreed_result(a.model, hosts, a.output) << '\n';
  return exit_success;
} catch (const std::runtime_error& why) {
  return refuse(why.what(), exit_failed);
}

int write_export(const export_arguments& a) {
  if (a.format == "result") return write_agreed_result(a);
  if (!a.swarm.empty()) return refuse("--swarm: it belongs to --format result");
  if (a.format == "onnx") return write_onnx(a);
  return a.format == "transformers" ? write_transformers(a) : write_joined(a);
}

}  // namespace

void add_export(CLI::App& program, int& status) {
  auto* command =
      program.add_subcommand("export", "Export a trained model to ONNX or transformers");
  auto a = std::make_shared<export_arguments>();
  command
      ->add_option("MODEL", a->model,
                   "Run folder written by `starling run --report`, a model file in it, or a "
                   "checkpoint")
      ->required()
      ->type_name("");
  command->add_option("PARTS", a->parts, "Of a split model: the other hosts' run folders")
      ->type_name("");
  command->add_option("-o,--output", a->output, "Output file for `onnx`, otherwise a folder")
      ->required()
      ->type_name("OUT");
  command->add_option("--format", a->format, "Format to write")
      ->capture_default_str()
      ->type_name("FORMAT")
      ->check(one_word_of({"onnx", "transformers", "safetensors", "result"}));
  command
      ->add_option(
          "--swarm", a->swarm,
          "For `--format result`: your own swarm file, whose `hosts.list` has the keys to trust")
      ->type_name("FILE");
  command
      ->add_option("--site", a->site,
                   "Build the unit factors and personal layers of this site into the graph. With "
                   "`common`, it takes numbers that are already mapped")
      ->type_name("NAME");
  command->footer(
      "The graph uses ONNX opset 17. Its input, `inputs`, takes examples before unit factors and "
      "scaling. Its output is `probabilities` for classification or `value` for regression.\n"
      "`--format transformers` writes a model with the layers of GPT-2 as a Hugging Face folder, "
      "with its tokenizer and with LoRA adapters merged. `--format safetensors` joins the parts of "
      "a split model as they are.\n"
      "`--format result` takes the agreed model and the signed result record from another host's "
      "run folder. A majority of the hosts in `--swarm` must have signed.");
  command->callback([a, &status] { status = write_export(*a); });
}

}  // namespace starling::deploy

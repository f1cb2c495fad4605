#include "deploy/report/run_directory.hpp"

#include <optional>
#include <system_error>
#include <utility>

#include "actors/system/pending_file_driver.hpp"
#include "actors/system/private_file_driver.hpp"
#include "deploy/report/audit_lines.hpp"
#include "deploy/report/html_report.hpp"
#include "deploy/report/page/search/comparison.hpp"
#include "deploy/report/rounds_csv.hpp"
#include "deploy/report/run_json.hpp"
#include "deploy/report/search/search_json.hpp"
#include "deploy/report/table_report.hpp"
#include "deploy/report/verify_run.hpp"
#include "messages/security/files/encrypted_input.hpp"
#include "optimizers/core/model_files/checkpoint_files.hpp"
#include "optimizers/core/model_files/input_range_file.hpp"
#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/core/model_files/sharded_model.hpp"

namespace starling::deploy {

namespace {

namespace fs = std::filesystem;
using messages::failure;
using write_result = messages::result<fs::path, std::string>;

/// Empty where the file is missing.
messages::result<std::string, std::string> read_if_present(const fs::path& path) {
  std::error_code error;
  if (fs::status(path, error).type() == fs::file_type::not_found) return std::string();
  return read_whole(path);
}

/// What particles found stands in run.json; it is no model.
bool is_point(const run_result& result) {
  return result.model.precision() == messages::precision::float64;
}

std::string model_file(const report_input& input, const messages::tensor& model,
                       const std::string& hash, std::map<std::string, std::string> notes) {
  notes.insert({{"format", "starling"}, {"name", input.result.name}, {"model_hash", hash}});
  return optimizers::to_safetensors(model.values(), input.layout, notes);
}

void visit_model(const report_input& input, const run_file_visitor& visit) {
  const auto& result = input.result;
  auto notes = input.inputs;
  if (result.model.bytes().size() <= optimizers::single_file_bytes_max || input.layout.empty())
    return visit("model.safetensors",
                 model_file(input, result.model, result.model_hash, std::move(notes)));
  notes.insert({{"format", "starling"}, {"name", result.name}, {"model_hash", result.model_hash}});
  const auto read = [&](const optimizers::parameter_block& block, std::span<float> into) {
    std::ranges::copy(result.model.values().subspan(block.offset, into.size()), into.begin());
  };
  optimizers::for_each_shard(input.layout, read, std::move(notes), {}, visit);
}

/// Why `text`, read from `path`, does not fit; nothing where it is taken over.
std::optional<std::string> take_model(const fs::path& path, report_input& out) {
  auto text = read_if_present(path);
  if (!text) return text.error();
  if (text->empty()) return std::nullopt;
  auto model = optimizers::from_safetensors(*text);
  if (!model) return path.string() + ": " + model.error();
  out.result.model = std::move(model->parameters);
  out.layout = std::move(model->layout);
  return std::nullopt;
}

std::optional<std::string> take_objective(const fs::path& path, report_input& out) {
  const auto text = read_if_present(path);
  if (!text) return text.error();
  if (text->empty()) return std::nullopt;
  auto objective = objective_from_json(*text);
  if (!objective) return path.string() + ": " + objective.error();
  out.objective = *std::move(objective);
  return std::nullopt;
}

}  // namespace

write_result write_whole(const fs::path& path, std::string_view content) {
  auto problem = actors::pending_file(path).replace_with(content, actors::private_file_mode);
  if (!problem.empty()) return failure{std::move(problem)};
  return path;
}

void for_each_run_file(const report_input& input, const run_file_visitor& visit) {
  visit("run.json", run_json(input));
  if (!input.result.model.empty() && !is_point(input.result) &&
      !input.beside_model.contains("model.safetensors")) {
    visit_model(input, visit);
  }
  if (const auto& own = input.result.host_model;
      own && !own->parameters.empty() && !is_point(input.result) &&
      !input.beside_model.contains(optimizers::host_model_file))
    visit(optimizers::host_model_file, model_file(input, own->parameters, own->hash, input.inputs));
  if (input.result.lacks_agreement) {
    visit(optimizers::no_agreed_model_file,
          "The hosts have agreed on no model. This folder has only this host's own.\n");
  }
  for (const auto& one : input.result.personal) {
    const auto name = "personal-" + std::to_string(one.node) + ".safetensors";
    if (one.model.empty() || input.beside_model.contains(name)) continue;
    auto notes = input.inputs;
    notes.erase(optimizers::personal_layers_key);  // it names those that a model lacks
    visit(name, optimizers::to_safetensors(one.model.values(), input.layout, notes));
  }
  for (const auto& [name, content] : input.beside_model) visit(name, content);
  if (const auto& found = input.result.search; found && !found->journal.empty())
    visit("evaluations.csv", evaluations_csv(*found));
  visit("rounds.csv", rounds_csv(input.result));
  visit("audit.jsonl", audit_lines(input.result));
  if (!input.configuration.empty()) visit("swarm.yaml", input.configuration);
  if (!input.topology.empty()) visit("topology.json", input.topology);
  if (input.objective) visit("objective.json", to_json(*input.objective));
  if (!input.beside_model.contains("report.html")) visit("report.html", html_report(input));
}

write_result write_run_directory(const fs::path& directory, const report_input& input) {
  return write_encoded_run_directory(directory, input, {});
}

write_result write_encoded_run_directory(
    const fs::path& directory, const report_input& input,
    const std::function<std::string(const std::string& name, std::string_view content)>& encode) {
  std::error_code error;
  fs::create_directories(directory, error);
  if (!error && !fs::is_directory(directory, error) && !error) {
    error = std::make_error_code(std::errc::not_a_directory);
  }
  if (error) {
    return failure{directory.string() + ": cannot be made a folder: " + error.message()};
  }
  std::string problem;  // the first; a file that has no room may leave some for the next
  fs::remove(directory / compared_runs_file, error);
  // A run that continues writes into the folder of its stop, where these would mislead.
  for (const char* name :
       {optimizers::host_model_file, optimizers::input_range_file, optimizers::no_agreed_model_file,
        optimizers::swarm_model_file, optimizers::prefer_swarm_model_file})
    fs::remove(directory / name, error);
  for_each_run_file(input, [&](const std::string& name, std::string_view content) {
    actors::remove_abandoned_parts(directory / name);
    const auto done = encode ? write_whole(directory / name, encode(name, content))
                             : write_whole(directory / name, content);
    if (!done && problem.empty()) problem = done.error();
  });
  if (!problem.empty()) return failure{std::move(problem)};
  return directory / "report.html";
}

messages::result<report_input, std::string> read_run_directory(const fs::path& directory) {
  const auto run = read_whole(directory / "run.json");
  if (std::error_code unknown; !run && fs::exists(directory / actors::expiry_file, unknown)) {
    return failure{directory.string() + " has expired: its files have been deleted"};
  }
  if (!run) return failure{run.error()};
  if (messages::is_sealed_file(*run)) {
    return failure{messages::decrypt_advice(directory.string(), *run)};
  }
  report_input out;
  auto result = from_json(*run, &out.diagnosis);
  if (!result) return failure{(directory / "run.json").string() + ": " + result.error()};
  const auto is_program = run->find("\"sites_here\":") != std::string::npos;
  if (std::error_code unknown; is_program && fs::exists(directory / "results.json", unknown)) {
    return failure{directory.string() +
                   " has the results of a federated program; their page is report.html there"};
  }
  out.result = std::move(*result);
  out.table = table_in_run_json(*run);
  auto configuration = read_if_present(directory / "swarm.yaml");
  if (!configuration) return failure{configuration.error()};
  auto topology = read_if_present(directory / "topology.json");
  if (!topology) return failure{topology.error()};
  out.configuration = std::move(*configuration);
  out.topology = std::move(*topology);
  const auto audit = read_if_present(directory / "audit.jsonl");
  if (!audit) return failure{audit.error()};
  if (const auto read = read_audit_lines(*audit, out.result); !read) {
    return failure{(directory / "audit.jsonl").string() + ": " + read.error()};
  }
  if (auto why = take_objective(directory / "objective.json", out)) return failure{*why};
  if (auto why = take_model(directory / "model.safetensors", out)) return failure{*why};
  return out;
}

messages::result<std::vector<report_input>, std::string> read_compared(
    const std::vector<fs::path>& directories) {
  if (directories.size() >= compared_max) {
    return failure{"at most " + std::to_string(compared_max - 1) +
                   " run folders fit beside the first"};
  }
  std::vector<report_input> out;
  for (const fs::path& directory : directories) {
    auto run = read_run_directory(directory);
    if (!run) return failure{directory.string() + " is not a run folder: " + run.error()};
    if (auto why = why_inputs_are_altered(directory); !why.empty()) return failure{std::move(why)};
    out.push_back(*std::move(run));
  }
  return out;
}

write_result redraw_report(const fs::path& directory) {
  const auto input = read_run_directory(directory);
  if (!input) return failure{input.error()};
  if (auto why = why_inputs_are_altered(directory); !why.empty()) return failure{std::move(why)};
  return write_report_page(directory, *input);
}

}  // namespace starling::deploy

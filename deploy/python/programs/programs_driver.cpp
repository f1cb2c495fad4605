// Compiles, shows and runs federated programs.

#include <chrono>
#include <memory>
#include <stdexcept>
#include <utility>
#include <variant>

#include "actors/program/part/local_run.hpp"
#include "actors/program/swarm/local_release_driver.hpp"
#include "actors/program/swarm/program_plan.hpp"
#include "deploy/programs/policy_file.hpp"
#include "deploy/programs/results/program_review.hpp"
#include "deploy/programs/results/results_report.hpp"
#include "deploy/programs/study_file.hpp"
#include "deploy/python/arrays_driver.hpp"
#include "deploy/python/module_driver.hpp"
#include "deploy/python/options_driver.hpp"
#include "deploy/python/programs/conversions_driver.hpp"
#include "deploy/python/programs/recorder_driver.hpp"
#include "optimizers/datasets/schema/member_tables.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"
#include "optimizers/programs/bundled/catalogue.hpp"
#include "optimizers/programs/compiler/compiler.hpp"
#include "optimizers/programs/statistics/predict.hpp"

namespace starling::python {

namespace {

constexpr const char* results_capsule_name = "starling.program_results";

std::vector<std::string> strict_texts(const object& source) {
  std::vector<std::string> texts;
  for (const auto& one : strict_list(source)) texts.push_back(strict_text(one));
  return texts;
}

/// Arguments: the recorded file, the bindings as (role, slot, component), and the deadline in ms.
object program_compile(const object& arguments) {
  programs::compiler compiler;
  for (const auto& binding : arguments[1].as_vector()) {
    const auto role = programs::parse_role(binding[0].as_text()).value();
    compiler.bind(role, strict_text(binding[1]), strict_text(binding[2]));
  }
  compiler.deadline(std::chrono::milliseconds(arguments[2].as_count()));
  const auto compiled = compiler.compile(view_of_bytes(arguments[0]));
  if (!compiled) raise_rejection(compiled.error());
  return bytes_from_text(*compiled);
}

object program_bundled(const object& arguments) {
  programs::bundled_options options;
  for (const auto& one : arguments[1].as_vector()) options[one[0].as_text()] = strict_texts(one[1]);
  return bytes_from_text(deploy::build_named_program(strict_text(arguments[0]), options));
}

/// The options that a bundled program takes several times.
object program_repeated_options(const object& arguments) {
  std::vector<std::string> names;
  for (const auto& option : programs::find_bundled(strict_text(arguments[0])).options) {
    if (option.kind == programs::option_description::use::repeated) names.push_back(option.name);
  }
  return to_python(names);
}

/// Returns the file's hash, its places, and the name of the bundled program that it falsely claims
/// to be. Rejects a file that is not compiled.
object program_inspect(const object& arguments) {
  const auto file = programs::read_program(view_of_bytes(arguments[0]));
  static_cast<void>(programs::read_passport(file));
  const auto claimed = programs::matches_origin(file) ? "" : programs::origin_of(file).name;
  return tuple_of(programs::program_file_hash(view_of_bytes(arguments[0])),
                  programs::places_of(file), claimed);
}

object program_graph_hash(const object& arguments) {
  return to_python(programs::graph_hash(programs::read_program(view_of_bytes(arguments[0]))));
}

/// The names and paths of the tables in a folder of sites.
object program_site_files(const object& arguments) {
  std::vector<std::filesystem::path> paths;
  if (optimizers::is_one_table(arguments[0].as_text())) paths.emplace_back(arguments[0].as_text());
  for (const auto& table : optimizers::member_tables(arguments[0].as_text(), 0))
    paths.push_back(table.path);
  std::vector<object> sites;
  for (const auto& name : programs::site_names(paths))
    sites.push_back(tuple_of(bytes_from_text(name), bytes_from_text(paths[sites.size()].string())));
  return to_python(sites);
}

object program_reads_parquet(const object& /*arguments*/) {
  return to_python(optimizers::has_parquet_library());
}

/// `source` is a name or a path, a list of columns or None, and a swarm file with its format or
/// None.
optimizers::column_table open_site_table(const object& source) {
  const auto checked = [](auto table) {
    if (!table) throw std::invalid_argument(optimizers::to_string(table.error()));
    return *std::move(table);
  };
  dataset::csv format;
  if (!source[2].is_none()) {
    // The conditional defaults, such as the reader, are those of a training.
    const auto file =
        deploy::read_swarm_text(source[2].as_text(), "", ".", {}, default_set::stored);
    if (!file) throw deploy::config_exception(file.error(), message_of(file.error()));
    format = std::get<dataset::csv>(file->options.data);
  }
  format.path = source[0].as_text();
  for (const auto& column : format.columns) {
    if (column.what == dataset::column::use::number) continue;
    throw std::invalid_argument("table_format: '" + column.name + "' can only have a factor");
  }
  if (source[1].is_none()) {
    const gil_release unlocked;
    return checked(optimizers::column_table::open(format));
  }
  std::vector<optimizers::memory_column> columns;
  for (const auto& column : source[1].as_vector()) {
    columns.push_back({column[0].as_text()});
    if (PyList_Check(column[1].get())) {
      columns.back().texts = strict_texts(column[1]);
    } else {
      // The table is destroyed with the GIL held, because its caller has the last copy.
      const auto numbers = std::make_shared<contiguous_array<double>>(column[1]);
      columns.back().borrowed = numbers->values();
      columns.back().owner = numbers;
    }
  }
  if (!source[2].is_none())
    return checked(optimizers::column_table::from_mapped_columns(std::move(columns), format));
  return checked(optimizers::column_table::from_columns(source[0].as_text(), std::move(columns)));
}

/// `peer` has "table", "tables" as (slot, table), "settings" as (slot, name, text), "policy" as
/// (text, name) and "seed".
programs::install_settings install_settings_from(const object& peer) {
  const auto policy =
      deploy::parse_site_policy(peer.at("policy")[0].as_text(), peer.at("policy")[1].as_text());
  if (!policy) throw std::invalid_argument(policy.error());
  programs::install_settings settings{.policy = *policy, .seed = peer.at("seed").as_count()};
  if (peer.has("table")) settings.table = open_site_table(peer.at("table"));
  for (const auto& one : peer.at("tables").as_vector()) {
    settings.tables.emplace(strict_text(one[0]), open_site_table(one[1]));
  }
  for (const auto& one : peer.at("settings").as_vector()) {
    settings.components[strict_text(one[0])][strict_text(one[1])] = one[2].as_text();
  }
  return settings;
}

/// From pairs of name and peer.
std::vector<programs::local_site> local_sites_from(const object& source) {
  std::vector<programs::local_site> sites;
  for (const auto& site : source.as_vector()) {
    sites.push_back({strict_text(site[0]), install_settings_from(site[1])});
  }
  return sites;
}

/// Arguments: the file and the sites. Returns the text and the warnings.
object program_show(const object& arguments) {
  const auto bytes = arguments[0];
  const auto file = view_of_bytes(bytes);
  const auto sites = local_sites_from(arguments[1]);
  const auto review = [&] {
    const gil_release unlocked;
    return deploy::review_program(file, sites);
  }();
  return tuple_of(review.text, review.warnings);
}

object packed_outputs(const std::map<std::string, programs::tensor>& outputs) {
  auto packed = object::dict();
  for (const auto& [name, numbers] : outputs) packed.set(name, pack_tensor(numbers));
  return packed;
}

object object_of_cell(const programs::result_cell& cell) {
  const auto* text = std::get_if<std::string>(&cell);
  return text != nullptr ? to_python(*text) : to_python(std::get<double>(cell));
}

/// A list of cells for each column.
object dict_of_result_table(const programs::result_table& table) {
  auto columns = object::dict();
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    std::vector<object> cells;
    cells.reserve(table.rows.size());
    for (const auto& row : table.rows) cells.push_back(object_of_cell(row.at(i)));
    columns.set(table.columns[i], cells);
  }
  return columns;
}

object tuple_of_site(const programs::site_report& site) {
  const auto tables = object::dict();
  for (const auto& [slot, read] : site.tables) {
    tables.set(slot, tuple_of(read.rows, read.dropped));
  }
  return tuple_of(packed_outputs(site.outputs), tables, site.sent.numbers_sent, site.numbers_max);
}

object dict_of_results(const programs::program_results& results) {
  const auto facts = object::dict(), tables = object::dict(), analyses = object::dict();
  for (const auto& [name, cell] : results.facts) facts.set(name, object_of_cell(cell));
  for (const auto& table : results.tables) tables.set(table.name, dict_of_result_table(table));
  for (const auto& one : results.analyses) analyses.set(one.analysis, dict_of_results(one));
  auto out = object::dict();
  out.set("facts", facts);
  out.set("tables", tables);
  out.set("analyses", analyses);
  out.set("warnings", results.warnings);
  out.set("handle",
          to_capsule(std::make_unique<programs::program_results>(results), results_capsule_name));
  return out;
}

object dict_of_local_run(const programs::program_file& file, programs::local_run_result run) {
  const auto sites = object::dict();
  for (auto& site : run.sites) {
    sites.set(site.name, tuple_of_site(site));
    // They may have a number per row, and the table of all outputs has a line for each number.
    if (programs::origin_of(file).name.empty()) site.outputs.clear();
  }
  const auto results = deploy::local_results(file, run);
  if (!results.failure.empty()) raise_from_programs("ProgramFailed", results.failure, "no_answer");
  auto out = dict_of_results(results);
  out.set("outputs", packed_outputs(run.outputs));
  out.set("sites", sites);
  return out;
}

[[noreturn]] void raise_local_run_error(const programs::local_run_error& error) {
  using reason = programs::part_failure::reason;
  if (error.is_unrecorded)
    raise_from_programs("ProgramFailed", error.message, "policy", error.place);
  const auto message = error.place + ": " + error.message;
  if (error.rejected) {
    raise_from_programs("ProgramRejected", message, to_string(*error.rejected), error.place);
  }
  const char* kind = "computation";
  if (error.stopped == reason::policy) kind = "policy";
  if (error.stopped == reason::limit) kind = "limit";
  if (error.stopped == reason::deadline) kind = "deadline";
  raise_from_programs("ProgramFailed", message, kind, error.place);
}

/// Arguments: the file, the sites as (name, peer), the centre's peer, `on_emit` or None, and
/// `on_event`.
object program_run(const object& arguments) {
  const auto bytes = arguments[0];
  const auto file = view_of_bytes(bytes);
  const auto sites = local_sites_from(arguments[1]);
  programs::local_run_options options{install_settings_from(arguments[2])};
  if (!arguments[3].is_none()) {
    options.on_emit = [&](const std::string& place, const programs::named_value& emitted) {
      const gil_acquire gil;
      arguments[3](place, emitted.name, pack_tensor(emitted.numbers));
    };
  }
  options.events = [&](const std::string& place, const std::string& name,
                       const programs::tensor_type& type) -> std::optional<programs::tensor> {
    const gil_acquire gil;
    const auto given = arguments[4](place, name, to_string(type));
    return given.is_none() ? std::nullopt : std::optional(unpack_tensor(given));
  };
  options.interrupted = [next_check = std::chrono::steady_clock::now()]() mutable {
    // Taking the GIL can take a switch interval while other threads run, so not on every poll.
    if (std::chrono::steady_clock::now() < next_check) return false;
    next_check = std::chrono::steady_clock::now() + std::chrono::milliseconds(50);
    const gil_acquire gil;
    if (PyErr_CheckSignals() != 0) throw python_error();
    return false;
  };
  auto run = [&] {
    const gil_release unlocked;
    return programs::run_locally(file, sites, options);
  }();
  if (!run) raise_local_run_error(run.error());
  return dict_of_local_run(programs::read_program(file), *std::move(run));
}

const programs::program_results& results_in(const object& handle) {
  return from_capsule<programs::program_results>(handle, results_capsule_name);
}

object program_results_text(const object& arguments) {
  return to_python(deploy::results_text(results_in(arguments[0])));
}

object program_results_files(const object& arguments) {
  auto files = object::dict();
  for (const auto& [name, contents] : deploy::results_files(results_in(arguments[0]))) {
    files.set(name, bytes_from_text(contents));
  }
  return files;
}

object program_predict(const object& arguments) {
  const auto rows = programs::predict_rows(results_in(arguments[0]), open_site_table(arguments[1]),
                                           strict_text(arguments[2]), strict_text(arguments[3]));
  return tuple_of(dict_of_result_table(rows.table), rows.warnings);
}

object program_evaluate(const object& arguments) {
  return dict_of_results(deploy::evaluate_results(
      results_in(arguments[0]), open_site_table(arguments[1]), strict_text(arguments[2])));
}

}  // namespace

PyMethodDef* program_functions() {
  static PyMethodDef functions[] = {
      function_entry<with_rejections<program_build>>("program_build"),
      function_entry<with_rejections<program_record>>("program_record"),
      function_entry<program_compile>("program_compile"),
      function_entry<with_rejections<program_bundled>>("program_bundled"),
      function_entry<program_repeated_options>("program_repeated_options"),
      function_entry<with_rejections<program_inspect>>("program_inspect"),
      function_entry<with_rejections<program_graph_hash>>("program_graph_hash"),
      function_entry<program_reads_parquet>("program_reads_parquet"),
      function_entry<program_site_files>("program_site_files"),
      function_entry<with_rejections<program_show>>("program_show"),
      function_entry<program_run>("program_run"),
      function_entry<program_results_text>("program_results_text"),
      function_entry<program_results_files>("program_results_files"),
      function_entry<program_predict>("program_predict"),
      function_entry<program_evaluate>("program_evaluate"),
      {}};
  return functions;
}

}  // namespace starling::python

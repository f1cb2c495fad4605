#include "deploy/server/federation/site/site_data_driver.hpp"

#include <mutex>

#include "deploy/server/federation/plan/plan_settings.hpp"
#include "deploy/server/federation/plan/table_settings.hpp"
#include "deploy/server/federation/site/steward_driver.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/types/text_bytes.hpp"
#include "optimizers/core/data/parquet_parts.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"
#include "optimizers/datasets/table/column_choice.hpp"
#include "optimizers/datasets/typed/identifiers.hpp"

namespace starling::deploy::federation {

namespace {

json stamp_of(const fs::path& file) {
  std::error_code missing;
  return {fs::file_size(file, missing),
          fs::last_write_time(file, missing).time_since_epoch().count()};
}

json content_of(const fs::path& path) {
  if (fs::is_directory(path)) {
    json files;
    for (const auto& entry : fs::recursive_directory_iterator(path)) {
      if (entry.is_regular_file())
        files[entry.path().lexically_relative(path).string()] = stamp_of(entry);
    }
    return files;
  }
  if (!fs::is_regular_file(path)) return nullptr;  // a pipe can be read only once
  if (path.extension() == ".sql") {
    const auto rows = optimizers::read_table_bytes(path);
    return rows ? json(sha256(*rows)) : json();
  }
  static std::mutex mutex;
  static std::map<fs::path, std::pair<json, names>> known;
  const std::scoped_lock lock(mutex);
  if (const auto stamp = stamp_of(path); known[path].first != stamp)
    known[path] = {stamp, hashes_of(path)};
  return known[path].second;
}

std::string kind_of_column(const optimizers::column_table& table, const std::string& name) {
  const auto typed = table.typed({*optimizers::find_column(table.names(), name)});
  if (typed && typed->columns[0]->what == optimizers::typed_column::kind::date) return "date";
  if (table.read({{name}})) return "number";
  return table.read({{name, {}, false, optimizers::column_request::form::date}}) ? "date" : "text";
}

/// One row can change a column's kind, so a private data set shows none.
std::vector<catalogue_variable> variables_of(const site_dataset& data, bool is_private) {
  const auto table =
      data.kind == "csv" ? open_table(data) : messages::failure{optimizers::data_error()};
  if (!table) return {};
  const auto& source = table->origin();
  const auto& listed = data.columns.empty() ? table->names() : data.columns;
  if (!is_private) table->prefetch(listed);
  std::vector<catalogue_variable> all;
  for (const auto& name : listed) {
    const auto at = optimizers::find_column(table->names(), name);
    if (!at) continue;
    all.push_back({name, is_private ? "" : kind_of_column(*table, name),
                   source.mapped_units.contains(name) ? source.mapped_units.at(name)
                   : *at < source.units.size()        ? source.units[*at]
                                                      : ""});
  }
  return all;
}

/// An error may quote a cell, and is left for the host and for `site check` to report.
std::optional<table_facts> facts_of_rows(const site_dataset& data, const site_rules& rules) try {
  auto table = optimizers::typed_table::open(
      std::get<dataset::csv>(options_in(table_settings(data, json::object())).data));
  if (!table) return std::nullopt;
  const auto found = optimizers::find_identifiers(*table);
  table_facts facts{
      .columns = table->names(), .identifying = found.columns, .person = found.person};
  for (const auto people : {rules.smallest_cell, rules.statistics_cell}) {
    if (found.person && people > 1)
      facts.rows_for_people[people] = optimizers::rows_covering_people(*table, found, people);
  }
  return facts;
} catch (const std::runtime_error&) {
  return std::nullopt;
} catch (const std::invalid_argument&) {
  return std::nullopt;
}

}  // namespace

std::optional<table_facts> facts_of_table(const site_dataset& data, const site_rules& rules) {
  std::error_code missing;
  // A pipe can be read only once.
  if (data.kind != "csv" || !fs::exists(data.path, missing) || fs::is_other(data.path, missing))
    return std::nullopt;
  if (auto facts = facts_of_rows(data, rules)) return facts;
  const auto header = open_table(data);
  if (!header) return std::nullopt;
  return table_facts{.columns = header->names(), .has_rows = false};
}

std::string data_digest(const member& self, const site_dataset& data) try {
  auto content = content_of(data.path);
  if (data.kind == "csv" && fs::is_directory(data.path)) {
    for (const auto& part : optimizers::find_parquet_parts(data.path).files)  // also behind links
      content[part.lexically_relative(data.path).string()] = stamp_of(part);
  }
  if (content.is_null()) return {};
  // The signature is never stored, so nobody else can test a guess of the data.
  const auto text = "starling/data-digest/1 " +
                    sha256(as_text(json::array({content, data.variables, data.factors})));
  return sha256(messages::to_hex(self.key->signing().sign(messages::bytes_of(text)).bytes()))
      .substr(0, 32);
} catch (const std::runtime_error&) {
  return {};  // the host reports why
}

std::string catalogue_stamp(const site_file& file) {
  json all;
  for (const auto& [name, data] : file.datasets) {
    if (data.catalogue) all[name] = stamp_of(data.path);
  }
  return as_text(all);
}

std::map<std::string, catalogue_entry> catalogue_of(const site_file& file) {
  std::map<std::string, catalogue_entry> all;
  std::size_t bytes = 0;
  for (const auto& [name, data] : file.datasets) {
    if (!data.catalogue) continue;
    auto& entry = all[name];
    entry.version = data.version;
    for (auto& one : variables_of(data, data.epsilon > 0 || file.policy.epsilon_max > 0)) {
      bytes += as_text(one).size();
      if (bytes <= offer_bytes_max / 4) {
        entry.variables.push_back(std::move(one));
      } else {
        ++entry.unlisted;
      }
    }
  }
  return all;
}

std::optional<earlier_result> result_behind(const member& self, const run_plan& plan) {
  const auto folder = self.folder / "runs" / plan.started_from;
  if (plan.started_from.empty() || !fs::exists(folder / "result.json")) return std::nullopt;
  earlier_result found{run_plan::read(read_json(folder / "run.json").at("plan")),
                       verified_json("site result 1", read_json(folder / "result.json"))};
  if (!found.plan.trains_in_swarm() || found.plan.project != plan.project ||
      found.result.files[model_files.front()] != plan.files.at(start_model_file))
    return std::nullopt;
  return found;
}

}  // namespace starling::deploy::federation

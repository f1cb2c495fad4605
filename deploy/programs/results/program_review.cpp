#include "deploy/programs/results/program_review.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <stdexcept>
#include <utility>

#include "actors/program/site/table_remarks.hpp"
#include "messages/text/listed.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/onnx/format/onnx_file.hpp"
#include "optimizers/programs/analysis/derived_part.hpp"
#include "optimizers/programs/bundled/catalogue.hpp"
#include "optimizers/programs/graph/passport.hpp"
#include "optimizers/programs/statistics/cohort_options.hpp"
#include "optimizers/programs/statistics/fitted_reader.hpp"
#include "optimizers/programs/statistics/model_frame.hpp"
#include "optimizers/programs/statistics/predict.hpp"
#include "optimizers/programs/statistics/stored_factors.hpp"

namespace starling::deploy {
namespace {

constexpr const char* anonymity_caveat =
    "\nThis limits the form and amount of what leaves. It does not prove anonymity: two sums\n"
    "can differ by one person, and the centre can broadcast crafted values.\n";

std::string shown_line(std::string label, const std::string& text) {
  label.resize(8, ' ');
  return label + messages::printable(text) + '\n';
}

/// The lines `program` and `hash`. Anybody can write metadata, so it is shown only if it is true.
std::string shown_origin(const programs::program_file& file, std::string_view bytes) {
  const auto origin = programs::origin_of(file);
  std::string text = origin.name;
  std::string analyses;
  for (const auto& [name, values] : origin.options) {
    for (const auto& value : values) {
      if (origin.name == "study") {
        if (name.starts_with("sit-out") || name == "total-cell" || name == "variables")
          analyses += shown_line("option", (name + '=').append(value));
        if (name == "analysis" || name == "option")
          analyses += shown_line(name == "option" ? name : "runs", value);
        continue;
      }
      const bool quoted = value.find(' ') != std::string::npos;
      text.append(" --").append(name).append(quoted ? " \"" : " ").append(value);
      text.append(quoted ? "\"" : "");
    }
  }
  if (origin.name.empty()) {
    text = "not a bundled program";
  } else if (!programs::matches_origin(file)) {
    text = "NOT what this release builds for the name and options in its metadata";
    analyses.clear();
  }
  return shown_line("program", text) + analyses +
         shown_line("hash", programs::program_file_hash(bytes));
}

struct site_check {
  std::string rows{};     ///< "596 complete rows"; empty if the policy rejects the program first.
  std::string problem{};  ///< Why the policy rejects it.
  bool was_run = false;
  std::vector<std::string> remarks{};
  std::vector<std::string> withdrawals{};
};

/// Installs the site's part. If `tries`, it then runs the program on this table alone,
/// unless that takes long.
site_check check_at_site(std::string_view bytes, const std::vector<std::string>& places,
                         const programs::local_site& site, bool tries) {
  programs::roster peers{{0}};
  peers.sites.push_back({site.name, {1}});
  for (const auto& place : places) {
    if (place == programs::centre || place == programs::all_sites || place == site.name) continue;
    peers.sites.push_back({place, {static_cast<std::uint32_t>(peers.sites.size() + 1)}});
  }
  const auto part = programs::install({1}, peers, bytes, site.settings);
  using fault = programs::install_fault;
  if (!part && (part.error().kind == fault::policy || part.error().kind == fault::too_large)) {
    return {.problem = part.error().message};
  }
  if (!part) throw std::invalid_argument(site.name + ": " + part.error().message);
  const programs::table_summary* fewest = nullptr;
  for (const auto& entry : part->tables()) {
    if (fewest == nullptr || entry.second.rows < fewest->rows) fewest = &entry.second;
  }
  site_check check;
  if (fewest != nullptr) {
    std::ranges::copy(programs::table_remarks(part->tables(), true),
                      std::back_inserter(check.remarks));
    check.rows = std::to_string(fewest->rows) + " complete rows";
    if (fewest->dropped > 0) check.rows += ", " + std::to_string(fewest->dropped) + " dropped";
  }
  check.withdrawals = part->withdrawals();
  if (const auto& breach = part->failure()) check.problem = breach->message;
  if (!tries || peers.sites.size() > 1 || !check.problem.empty()) return check;
  const auto run =
      programs::run_parts(bytes, {site},
                          {.centre = {.policy = site.settings.policy},
                           .interrupted = [polls = 0]() mutable { return ++polls > 2000; }});
  check.was_run = static_cast<bool>(run);
  if (run) check.withdrawals = run->sites[0].withdrawals;
  if (!run && run.error().stopped == programs::part_failure::reason::policy)
    check.problem = run.error().message;
  return check;
}

/// The line `policy` of each site.
std::string shown_checks(const std::vector<programs::local_site>& sites,
                         const std::vector<site_check>& checks) {
  std::string text;
  for (std::size_t i = 0; i < sites.size(); ++i) {
    auto line = sites.size() == 1 ? "" : sites[i].name + ": ";
    if (!checks[i].problem.empty()) {
      line.append("REJECTS it: ").append(checks[i].problem);
    } else {
      line += sites[i].settings.policy.smallest_cell < 2 ? "allows it"
              : checks[i].was_run ? "allows it in a dry run on this table alone"
                                  : "allows it to start; the cell rule applies in each round";
    }
    text += shown_line("policy", line);
    for (const auto& one : checks[i].withdrawals)
      text += shown_line("policy", (sites.size() == 1 ? "but it " : sites[i].name + ": ") + one);
  }
  return text;
}

}  // namespace

programs::program_results local_results(const programs::program_file& file,
                                        const programs::local_run_result& run) {
  programs::program_outputs outputs{run.outputs};
  std::set<std::string> remarks;
  std::map<std::string, std::map<std::string, float>> factors;
  std::set<reader_version> readers;
  double numbers = 0;
  for (const auto& site : run.sites) {
    outputs.sites.push_back(site.name);
    for (const auto& [name, value] : site.outputs) outputs.values[site.name + '/' + name] = value;
    for (const auto& remark : programs::table_remarks(site.tables))
      remarks.insert(site.name + ": " + remark);
    for (const auto& text : site.withdrawals) remarks.insert(site.name + ": " + text);
    factors[site.name] = site.factors;
    readers.insert(site.reader);
    numbers = std::max(numbers, static_cast<double>(site.sent.numbers_sent));
  }
  auto results = programs::results_of(file, outputs);
  programs::store_factors(factors, results);
  programs::store_reader(readers.size() == 1 ? *readers.begin() : reader_version::unspecified,
                         results);
  results.warnings.insert(results.warnings.end(), remarks.begin(), remarks.end());
  results.facts.emplace_back("site_count", static_cast<double>(run.sites.size()));
  results.facts.emplace_back("messages_per_site", static_cast<double>(run.rounds));
  results.facts.emplace_back("numbers_per_site", numbers);
  return results;
}

program_review review_program(std::string_view bytes,
                              const std::vector<programs::local_site>& sites,
                              const std::string& site_name) {
  const auto file = programs::read_program(bytes);
  static_cast<void>(programs::read_passport(file));
  const auto places = programs::places_of(file);
  auto shown = places;
  std::erase_if(shown, [&](const std::string& place) {
    return place == programs::centre ||
           (!site_name.empty() && place != programs::all_sites && place != site_name);
  });
  const auto has_part = [&](const std::string& name) {
    return std::ranges::count(places, name) + std::ranges::count(places, programs::all_sites) > 0;
  };
  for (const auto& site : sites.empty() && !site_name.empty()
                              ? std::vector<programs::local_site>{{site_name}}
                              : sites) {
    if (has_part(site.name)) continue;
    throw std::invalid_argument("the program has no part for the site '" + site.name +
                                "'; name yours with --as (parts: " + messages::listed(places) +
                                ")");
  }
  const auto parts = programs::derive_parts(file, shown);
  // The clusters of one site alone say nothing about those of all.
  const bool tries = programs::origin_of(file).name != "kmeans" &&
                     std::ranges::all_of(parts, [](const auto& part) {
                       return part.leaves.origin().components.empty();
                     });
  std::vector<site_check> checks;
  checks.reserve(sites.size());
  for (const auto& site : sites) checks.push_back(check_at_site(bytes, places, site, tries));
  auto text = shown_origin(file, bytes);
  for (const auto& part : parts) {
    if (part.place != programs::all_sites || parts.size() > 1)
      text += shown_line("part", part.place);
    const bool own =
        sites.size() == 1 && (part.place == programs::all_sites || part.place == sites[0].name);
    text += to_text(part.leaves, own ? checks.front().rows : "");
  }
  text += shown_checks(sites, checks);

  program_review review{text + anonymity_caveat};
  for (const auto& check : checks) {
    review.allowed = review.allowed && check.problem.empty();
    review.warnings.insert(review.warnings.end(), check.remarks.begin(), check.remarks.end());
  }
  return review;
}

programs::program_results evaluate_results(programs::program_results fitted,
                                           optimizers::column_table table,
                                           const std::string& site) {
  programs::bundled_options options;
  std::vector<std::string> remarks;
  table = programs::with_stored_factors(fitted, table, site, remarks);
  table = programs::table_for_evaluation(fitted, table, site, remarks);
  programs::compare_with_variables(fitted, table, remarks);
  if (fitted.program == "boosted_trees") {  // their predictions are a model of one column
    const programs::model_terms terms(fitted.options, programs::option_family(fitted.options),
                                      false);
    const auto predicted = programs::predict_rows(fitted, table, site).table;
    auto margins = predicted.numbers(predicted.columns[0]);
    for (auto& x : margins)
      x = terms.family == programs::model_family::binomial ? std::log(x / (1 - x)) : x;
    fitted.options.erase("where");
    optimizers::cohort_reading reading{site};
    auto response = terms.formula.response;
    const auto name = std::exchange(response.column, "outcome");
    const auto outcomes =
        read_cohort(programs::cohort_texts(fitted.options).parsed, table.with_every_row(),
                    {{name, programs::option_values(terms.levels, name)}}, reading);
    table = *optimizers::column_table::from_columns(
        "table", {{"outcome", outcomes.columns[0]}, {"trees", margins}});
    options = {{"formula", {response.name() + " ~ 0 + trees"}},
               {"coefficients", {"1"}},
               {"family", fitted.options["family"]}};
  } else {
    programs::add_fitted_model(fitted, options);
  }
  const auto bytes = optimizers::write_onnx(programs::build_bundled("validate", options));
  const auto run = programs::run_parts(
      bytes, {{site.empty() ? "table" : site,
               {.table = std::move(table), .policy = programs::site_policy::permissive()}}});
  if (!run) throw std::invalid_argument(run.error().message);
  auto results = local_results(programs::read_program(bytes), *run);
  results.options["formula"] = fitted.options["formula"];
  results.warnings.insert(results.warnings.end(), remarks.begin(), remarks.end());
  if (!results.failure.empty()) throw std::invalid_argument(results.failure);
  std::erase_if(results.facts,
                [](const auto& fact) { return fact.first.find("site") != fact.first.npos; });
  return results;
}

}  // namespace starling::deploy

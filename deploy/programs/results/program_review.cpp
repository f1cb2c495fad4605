#include "deploy/programs/results/program_review.hpp"

#include <algorithm>
#include <set>
#include <stdexcept>

#include "messages/text/listed.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/programs/analysis/derived_part.hpp"
#include "optimizers/programs/bundled/catalogue.hpp"
#include "optimizers/programs/bundled/kaplan_meier.hpp"
#include "optimizers/programs/graph/passport.hpp"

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
  for (const auto& [name, values] : origin.options) {
    for (const auto& value : values) {
      const bool quoted = value.find(' ') != std::string::npos;
      text.append(" --").append(name).append(quoted ? " \"" : " ").append(value);
      text.append(quoted ? "\"" : "");
    }
  }
  if (origin.name.empty()) {
    text = "not a bundled program";
  } else if (!programs::matches_origin(file)) {
    text = "NOT what this release builds for the name and options in its metadata";
  }
  return shown_line("program", text) + shown_line("hash", programs::program_file_hash(bytes));
}

struct site_check {
  std::string rows{};     ///< "596 complete rows"; empty if the policy rejects the program first.
  std::string problem{};  ///< Why the policy rejects it.
  bool small_cell = false;
  std::vector<std::string> remarks{};
};

/// Installs the site's part. `counts_only`: its cells do not depend on other sites, so a run on
/// this table alone decides the cell rule.
site_check check_at_site(std::string_view bytes, const std::vector<std::string>& places,
                         const programs::local_site& site, bool counts_only) {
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
    check.remarks = fewest->remarks;
    check.rows = std::to_string(fewest->rows) +
                 (fewest->dropped > 0 || !counts_only ? " complete rows" : " rows");
    if (fewest->dropped > 0) check.rows += ", " + std::to_string(fewest->dropped) + " dropped";
  }
  if (!counts_only) return check;
  if (const auto run = programs::run_locally(bytes, {site}); !run) {
    check.problem = run.error().message;
    check.small_cell = run.error().stopped == programs::part_failure::reason::policy;
  }
  return check;
}

/// The line `policy` of each site.
std::string shown_checks(const std::vector<programs::local_site>& sites,
                         const std::vector<site_check>& checks, bool counts_only) {
  std::string text;
  for (std::size_t i = 0; i < sites.size(); ++i) {
    auto line = sites.size() == 1 ? "" : sites[i].name + ": ";
    if (!checks[i].problem.empty()) {
      line.append("REJECTS it: ").append(checks[i].problem);
    } else {
      const bool decided = counts_only || sites[i].settings.policy.smallest_cell < 2;
      line += decided ? "allows it" : "allows it to start; the cell rule applies in each round";
    }
    text += shown_line("policy", line);
  }
  return text;
}

}  // namespace

std::string time_grid_advice(const programs::program_file& file,
                             const std::vector<programs::local_site>& sites) {
  const auto origin = programs::origin_of(file);
  if (origin.name != "kaplan_meier") return "";
  std::vector<optimizers::column_table> tables;
  tables.reserve(sites.size());
  for (const auto& site : sites) tables.push_back(*site.settings.table);
  std::string points;
  for (const double point : programs::propose_time_grid(
           origin.options, tables, sites.front().settings.policy.smallest_cell)) {
    points.append(points.empty() ? "" : ",").append(programs::number_text(point));
  }
  return points.empty() ? "no part of this grid passes: merge groups or extend the grid"
                        : "--grid " + points + " passes";
}

programs::program_results local_results(const programs::program_file& file,
                                        const programs::local_run_result& run) {
  programs::program_outputs outputs{run.outputs};
  std::set<std::string> remarks;
  double numbers = 0;
  for (const auto& site : run.sites) {
    outputs.sites.push_back(site.name);
    for (const auto& [name, value] : site.outputs) outputs.values[site.name + '/' + name] = value;
    for (const auto& table : site.tables) {
      remarks.insert(table.second.remarks.begin(), table.second.remarks.end());
    }
    numbers = std::max(numbers, static_cast<double>(site.sent.numbers_sent));
  }
  auto results = programs::results_of(file, outputs);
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
  const auto name = programs::matches_origin(file) ? programs::origin_of(file).name : "";
  const bool counts_only = name == "summary" || name == "crosstab" || name == "kaplan_meier";
  std::vector<site_check> checks;
  checks.reserve(sites.size());
  for (const auto& site : sites) checks.push_back(check_at_site(bytes, places, site, counts_only));
  auto text = shown_origin(file, bytes);
  for (const auto& part : parts) {
    if (part.place != programs::all_sites || parts.size() > 1)
      text += shown_line("part", part.place);
    const bool own =
        sites.size() == 1 && (part.place == programs::all_sites || part.place == sites[0].name);
    text += to_text(part.leaves, own ? checks.front().rows : "");
  }
  text += shown_checks(sites, checks, counts_only);
  if (std::ranges::any_of(checks, &site_check::small_cell)) {
    const auto advice = time_grid_advice(file, sites);
    if (!advice.empty()) text += shown_line("grid", advice);
  }
  program_review review{text + anonymity_caveat};
  for (const auto& check : checks) {
    review.allowed = review.allowed && check.problem.empty();
    review.warnings.insert(review.warnings.end(), check.remarks.begin(), check.remarks.end());
  }
  return review;
}

}  // namespace starling::deploy

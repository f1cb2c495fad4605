// Follows the remedy of every row of the compatibility table, until the swarm is accepted.

#include <doctest/doctest.h>

#include <fstream>
#include <regex>

#include "aggregation/catalogue/rules.hpp"
#include "optimizers/reinforcement/environment.hpp"
#include "tests/simulation/pair_runs.hpp"

namespace {

using namespace pair_matrix;
using table_row = const actors::incompatibility*;

/// The lines of remedies.txt that begin with `kind`, without it.
std::vector<std::string> remedy_lines(std::string_view kind) {
  std::ifstream file(support::source_folder() / "tests/simulation/remedies.txt");
  std::vector<std::string> lines;
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with(kind)) lines.push_back(line.substr(kind.size()));
  }
  return lines;
}

struct swarm_verdict {
  bool accepted = false;
  actors::conflict found{};  ///< Without a row where something other than the table rejects it.
};

swarm_verdict verdict_on(settings all) try {
  const auto has = [&](const char* name) { return all.erase(std::string("run.") + name) > 0; };
  const actors::run_context context{actors::run_context::stage::run, has("virtual_time"),
                                    has("host") ? "a" : ""};
  const bool rule = has("rule"), start = has("start"), strategies = has("strategies"),
             environment = has("environment");
  const bool guest = has("guest"), tiny_range = has("tiny_range"), metrics = has("metrics");
  const bool own_model = has("model");
  auto options = options_of(all);
  if (!options) return {};
  if (guest) options->hosts.list.back().peer = "invited by a";
  if (tiny_range) options->secure_aggregation.range = 1e-30;  // only C++ can ask for it
  auto own = plug_ins_of(*options, all);
  own.data.reset();
  if (rule) own.rules = [] { return aggregation::make_rule(aggregation_options{}).value(); };
  if (own_model) own.make_learned = [](const auto&) { return nullptr; };
  if (start) own.start = [](const auto&) { return messages::tensor(); };
  if (metrics) own.metrics = [](const auto&) { return decltype(run_result::metrics)(); };
  if (strategies) add_clients(own, *options, false);
  if (environment) own.environment = [] { return std::unique_ptr<optimizers::environment>(); };
  actors::plan_swarm(*options, own, context);
  return {true};
} catch (const actors::incompatible_settings& rejected) {
  return {false, rejected.found()};
} catch (const std::logic_error&) {
  return {};
}

settings edited(settings all, const std::string& edits) {
  for (const auto& edit : split_at(edits, "; ")) {
    if (edit.starts_with('-')) {
      std::erase_if(all, [&](const auto& one) { return one.first.starts_with(edit.substr(1)); });
    } else {
      all[edit.substr(0, edit.find('='))] = edit.substr(edit.find('=') + 1);
    }
  }
  return all;
}

/// Removes the keys that a feature names. A kind takes its section along.
std::string removal_of(std::string_view named) {
  static const std::regex dotted(R"(([a-z_]+\.)([a-z_.]*[a-z]))");
  std::string edits = named.find("own ") != std::string_view::npos || named.starts_with("--")
                          ? "-clients; -run."
                          : "-nothing";
  for (std::cregex_iterator at(named.data(), named.data() + named.size(), dotted);
       at != std::cregex_iterator(); ++at) {
    const auto key = at->str(2);
    edits += "; -" + (key == "kind" || key == "epsilon" || key == "enabled" || key == "rule"
                          ? at->str(1)
                          : at->str());
  }
  return edits;
}

/// Each way that the message offers.
std::vector<std::string> ways_out(const actors::conflict& found) {
  if (found.remedy == "remove either")
    return {removal_of(found.row->setting.text), removal_of(found.row->other.text)};
  static const auto phrases = remedy_lines("say ");
  std::vector<std::string> ways;
  for (const auto& line : phrases) {
    const auto parts = split_at(line, " => ");
    if (!std::regex_search(found.remedy, std::regex(parts.at(0)))) continue;
    const auto& edits = parts.at(1);
    ways.push_back(edits == "SETTING" ? removal_of(found.row->setting.text)
                   : edits == "OTHER" ? removal_of(found.row->other.text)
                                      : edits);
  }
  return ways;
}

/// Further rejections may follow, but none may come twice.
bool ends_accepted(const settings& all, std::set<table_row> met) {
  const auto verdict = verdict_on(all);
  if (verdict.found.row == nullptr || !met.insert(verdict.found.row).second)
    return verdict.accepted;
  return std::ranges::any_of(ways_out(verdict.found),
                             [&](const auto& way) { return ends_accepted(edited(all, way), met); });
}

/// The first swarm that each row rejects, for each kind of client.
std::map<table_row, std::map<std::string, settings>> rejected_swarms() {
  std::map<table_row, std::map<std::string, settings>> found;
  const auto attempt = [&](const std::optional<settings>& all) {
    const auto* row = all ? verdict_on(*all).found.row : nullptr;
    if (row != nullptr)
      found[row].emplace(all->contains("clients") ? all->at("clients") : "", *all);
  };
  for (const auto& line : remedy_lines("try ")) attempt(edited({{"topology.kind", "star"}}, line));
  for (const auto& topology : topologies) {
    for (const auto& one : features) attempt(settings_of({&topology, &one}));
  }
  for (const auto& topology : std::span(topologies).first(2)) {
    for (std::size_t a = 0; a < features.size(); ++a) {
      for (std::size_t b = a + 1; b < features.size(); ++b)
        attempt(settings_of({&topology, &features[a], &features[b]}));
    }
  }
  return found;
}

}  // namespace

TEST_CASE("remedies: that of every rejection leads to a swarm that is accepted" *
          doctest::test_suite("slow")) {
  auto swarms = rejected_swarms();
  for (const auto& row : actors::rejected_combinations()) {
    CHECK_MESSAGE(swarms.contains(&row), "remedies.txt needs a swarm for ", row.setting.text,
                  " with ", row.other.text);
    for (const auto& entry : swarms[&row]) {
      const auto& all = entry.second;
      const auto found = verdict_on(all).found;
      const auto ways = ways_out(found);
      std::vector<std::string> dead_ends;
      std::ranges::copy_if(ways, std::back_inserter(dead_ends), [&](const auto& way) {
        return !ends_accepted(edited(all, way), {&row});
      });
      // One side of "either" may be what a swarm is by default.
      const bool works =
          !ways.empty() && dead_ends.size() <= (found.remedy == "remove either" ? 1U : 0U);
      CHECK_MESSAGE(works, found.remedy, " | ", (dead_ends.empty() ? "" : dead_ends.front()), " |",
                    as_flags(all));
    }
  }
}

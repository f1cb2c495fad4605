#include "actors/federation/hub/run_query.hpp"

#include <algorithm>
#include <sstream>

#include "messages/text/printable.hpp"

namespace starling::actors::federation {

namespace {

/// One token, whatever the value holds, which begins like no word.
std::string facet_token(const std::string& name, const std::string& value) {
  return "zq" + sha256(name + '=' + value).substr(0, 32);
}

}  // namespace

run_query run_query::read(const std::multimap<std::string, std::string>& parameters) {
  run_query query;
  const auto is_among = [](const std::string& word, const names& all) {
    return std::ranges::count(all, word) > 0;
  };
  require(parameters.size() <= 64, "a query has at most 64 parameters");
  for (const auto& [name, value] : parameters) {
    require(value.size() <= 256 && messages::printable(value) == value,
            "a filter has at most 256 bytes of printable text");
    if (value.empty()) continue;
    if (name == "search") {
      query.search = value;
    } else if (name == "since") {
      query.since = require_date(value);
    } else if (name == "until") {
      query.until = require_date(value) + 86'400'000;
    } else if (name == "before") {
      query.before = value;
    } else if (name == "limit") {
      query.limit = std::strtoul(value.c_str(), nullptr, 10);
      require(std::to_string(query.limit) == value && query.limit >= 1 &&
                  query.limit <= active_runs_max,
              "limit must be 1 to 1000");
    } else {
      require(is_among(name, {"project", "researcher", "state", "kind", "dataset", "tag"}),
              "'" + messages::printable(name.substr(0, 64)) +
                  "' is no filter (accepted: search, project, researcher, state, kind, dataset, "
                  "tag, since, until, before, limit)");
      require(name != "state" || is_among(value, {"waiting", "running", "finished", "failed",
                                                  "denied", "stopped"}),
              "'" + value +
                  "' is no state (accepted: waiting, running, finished, failed, denied, stopped)");
      require(name != "kind" || value == "code" || run_kind_named(value),
              "'" + value +
                  "' is no kind of run (accepted: training, statistics, evaluation, check, code, "
                  "client, "
                  "flower)");
      query.facets.emplace_back(name, value);
    }
  }
  return query;
}

std::string run_query::expression(const roster& members, const names& states) const {
  // A search also reads settings, which only a run's own researchers may see.
  auto text = "facets:((" + (viewer.empty()                ? facet_token("all", "")
                             : only_own || !search.empty() ? facet_token("owner", viewer)
                                                           : facet_token("project", ""));
  for (const auto& [name, one] : members.projects) {
    if (one.has(viewer)) text += " OR " + facet_token("project", name);
  }
  for (const auto& state : states)
    text += (state == states[0] ? ") AND (" : " OR ") + facet_token("state", state);
  for (const auto& [name, value] : facets) text += ") AND (" + facet_token(name, value);
  text += "))";
  std::istringstream words(search);
  for (std::string word; words >> word;) {
    std::ranges::replace(word, '"', ' ');
    if (std::ranges::any_of(word, [](unsigned char c) { return c > 127 || std::isalnum(c) != 0; }))
      text += " AND words:\"" + word + "\"*";
  }
  return text;
}

std::string indexed_words(const run_record& run) {
  const auto& plan = run.plan;
  return as_text({plan.id, plan.label, plan.researcher, plan.project, plan.dataset, plan.kind,
                  run.order.state, run.tags, plan.config, plan.settings})
      .substr(0, 8192);
}

std::string indexed_facets(const run_record& run) {
  const auto& plan = run.plan;
  auto text = facet_token("all", "");
  const auto add = [&](const char* name, const std::string& value) {
    text += ' ' + facet_token(name, value);
  };
  add("project", plan.project);
  add("researcher", plan.researcher);
  add("state", to_string(run.order.state));
  add("kind", to_string(plan.kind));
  if (plan.has_code()) add("kind", "code");
  add("dataset", plan.dataset);
  if (plan.project.empty()) add("owner", plan.researcher);
  for (const auto& tag : run.tags) add("tag", tag);
  return text;
}

}  // namespace starling::actors::federation

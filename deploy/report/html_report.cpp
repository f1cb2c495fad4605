#include "deploy/report/html_report.hpp"

#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <set>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/node_names.hpp"
#include "deploy/report/held_out/held_out_figure.hpp"
#include "deploy/report/members/counted_figure.hpp"
#include "deploy/report/members/record_json.hpp"
#include "deploy/report/members/stages.hpp"
#include "deploy/report/page/audit_table.hpp"
#include "deploy/report/page/markup.hpp"
#include "deploy/report/page/page_assets.hpp"
#include "deploy/report/page/plots.hpp"
#include "deploy/report/page/round_plots.hpp"
#include "deploy/report/page/search/comparison.hpp"
#include "deploy/report/page/search/convergence.hpp"
#include "deploy/report/page/search/path_drawing.hpp"
#include "deploy/report/page/search/tour_drawing.hpp"
#include "deploy/report/page/topology_drawing.hpp"
#include "deploy/report/privacy/privacy_report.hpp"
#include "deploy/report/reinforcement/reinforcement_figures.hpp"
#include "deploy/report/search/best_point.hpp"
#include "deploy/report/table_report.hpp"
#include "deploy/report/tiles.hpp"
#include "messages/text/printable.hpp"

namespace starling::deploy {

namespace {

/// The words of the configuration that tell one run from another. What is absent is left out.
std::string facts(const report_input& input) {
  const run_result& r = input.result;
  std::string out = "<ul class=\"facts\">";
  const auto fact = [&](const char* name, const std::string& value) {
    if (!value.empty()) {
      out += "<li>" + std::string(name) + " <b>" + escaped(printable(value)) + "</b></li>";
    }
  };
  fact("Host", r.host);
  fact("Seed", std::to_string(r.seed));
  fact(r.search ? "Workers" : "Nodes", grouped(r.nodes));
  if (!r.adversaries.empty()) fact("Adversaries", grouped(r.adversaries.size()));
  try {
    const YAML::Node root = YAML::Load(input.configuration);
    const auto word = [&](const char* section, const char* key) -> std::string {
      if (!root.IsMap() || !root[section] || !root[section].IsMap()) return "";
      const YAML::Node value = root[section][key];
      return value && value.IsScalar() ? value.Scalar() : "";
    };
    const bool found = looked_for_least(input);
    const bool learned =
        (!found && !r.reinforcement) || word("objective", "kind") == "training_loss";
    if (found && input.objective) {
      fact("Objective", input.objective->name);
    } else if (found) {
      const auto kind = word("objective", "kind");
      fact("Objective", input.has_earlier_layout ? kind
                        : kind == "function"     ? word("objective", "name")
                        : kind == "none"         ? ""
                                                 : kind);
    }
    if (const auto named = word("environment", "kind"); r.reinforcement && named != "none") {
      fact("Environment", named == "gymnasium" ? word("environment", "id") : named);
    }
    if (!r.search) fact("Topology", word("topology", "kind"));
    if (learned) fact("Model", word("model", "kind"));
    fact("Strategy", word("strategy", "kind"));
    if (learned) fact("Data", word("data", "kind"));
    if (!found) fact("Rule", word("aggregation", "rule"));
    if (!r.adversaries.empty()) fact("Attack", word("adversaries", "attack"));
  } catch (const YAML::Exception&) {  // the block below shows the text as it is
  }
  if (!r.model.empty()) {
    const bool of_tours = input.objective && !input.objective->cities.empty();
    fact(of_tours                  ? "Cities"
         : looked_for_least(input) ? "Dimensions"
                                   : "Parameters",
         grouped(r.model.size()));
  }
  return out + "</ul>";
}

std::string header(const report_input& input) {
  const run_result& r = input.result;
  std::string reason(to_string(r.stopped_by));
  std::replace(reason.begin(), reason.end(), '_', ' ');
  std::string out =
      "<header><p class=\"over\">Starling swarm run</p><h1>" +
      escaped(r.name.empty() ? "swarm" : printable(r.name)) + " <span class=\"badge" +
      (r.succeeded() && (input.diagnosis.empty() || input.has_earlier_layout) ? "" : " failed") +
      "\">" + reason + "</span></h1>";
  if (r.guarantee_lost_in > 0) {
    out += "<p class=\"detail\">More members lied than the rule withstands, from round " +
           std::to_string(r.guarantee_lost_in) + " on: nothing is proven about this model.</p>";
  }
  if (r.privacy) {
    const auto local = local_figures_text(*r.privacy);
    out += "<p class=\"detail\">Privacy: " + escaped(privacy_text(*r.privacy)) +
           (local.empty() ? "" : ". Not covered: " + escaped(local)) + ".</p>";
  }
  if (!input.diagnosis.empty()) {
    out += "<p class=\"detail\">" + escaped(printable(input.diagnosis)) + "</p>";
  }
  for (const auto& warning : input.result.warnings) {
    out += "<p class=\"detail\">Warning: " + escaped(printable(warning)) + "</p>";
  }
  if (const auto& text = input.result.generated; !text.empty())
    out += "<p>Generated:</p><pre style=\"white-space: pre-wrap\">" +
           escaped(messages::printable_lines(text)) + "</pre>";
  if (const auto& scope = input.result.model_scope; !scope.empty())
    out += "<p>Saved: " + escaped(printable(scope)) + ".</p>";
  if (const auto& agreed = input.result.swarm_model)
    out += "<p>The swarm's model: " + escaped(swarm_model_text(*agreed)) + ".</p>";
  if (input.result.agreed)
    out += "<p>Record: " + escaped(sites_text(*input.result.agreed)) + ".</p>";
  // A divergence is described by its diagnosis, which adds the remedy.
  const bool is_described = r.stopped_by == stop_reason::diverged && !input.diagnosis.empty();
  if (!r.detail.empty() && !is_described)
    out += "<p class=\"detail\">" + escaped(printable(r.detail)) + "</p>";
  return out + facts(input) + "</header>";
}

std::string topology_figure(const report_input& input) {
  const topology_drawing drawing = draw_topology(input.topology, input.result.adversaries);
  std::string out =
      drawing.wide || drawing.svg.empty() ? "<figure class=\"wide\">" : "<figure class=\"tall\">";
  out += "<figcaption><h2>Topology</h2><p>" +
         escaped(drawing.sentence + nodes_by_group(input.result)) + "</p></figcaption>";
  if (!drawing.svg.empty()) {
    std::vector<legend_entry> entries = {{"peer", "honest node"}};
    for (const char* kind : {"adversary", "aggregator"}) {
      const std::string tone = "class=\"" + std::string(kind) + "\"";
      if (drawing.svg.find(tone) != std::string::npos) entries.push_back({kind, kind});
    }
    out += draw_legend(entries);
  }
  return out + drawing.svg + "</figure>";
}

/// The configuration of a search, without the sections that only a training uses.
std::string shown_configuration(const report_input& input) {
  const auto& text = input.configuration;
  if (!looked_for_least(input) || input.result.held_out || input.has_earlier_layout) return text;
  const std::set<std::string_view> unused{"model:", "data:", "environment:"};
  std::string kept;
  bool is_unused = false;
  for (std::size_t start = 0; start < text.size();) {
    const auto end = std::min(text.find('\n', start), text.size());
    const auto line = std::string_view(text).substr(start, end - start);
    if (!line.starts_with(' ')) is_unused = unused.contains(line);
    if (!is_unused) kept.append(line) += '\n';
    start = end + 1;
  }
  return kept;
}

std::string configuration_block(const std::string& text) {
  if (text.empty()) return "";
  std::string safe;
  for (std::size_t start = 0; start < text.size();) {  // printable() would take the line ends too
    const std::size_t end = std::min(text.find('\n', start), text.size());
    safe += escaped(printable(std::string_view(text).substr(start, end - start))) + "\n";
    start = end + 1;
  }
  return "<details><summary>Effective configuration</summary><pre>" + safe + "</pre></details>";
}

/// Whether any round has a figure above zero.
template <class Figure>
bool any(const run_result& r, const Figure& figure) {
  return std::any_of(r.per_round.begin(), r.per_round.end(),
                     [&](const round_report& x) { return figure(x) > 0; });
}

/// The names of the hosts that are seats for guests.
std::set<std::string> seat_names(const report_input& input) {
  std::set<std::string> seats;
  try {
    YAML::Node root = YAML::Load(input.configuration);
    const YAML::Node hosts = root["hosts"]["list"];
    for (const auto& host : hosts) {
      const bool seat = host["peer"].as<std::string>("").starts_with("invited by ");
      if (seat) seats.insert(host["name"].as<std::string>(""));
    }
  } catch (const YAML::Exception&) {
    return {};  // the page shows the text as it is
  }
  return seats;
}

/// The figures that tell what came of the run.
std::string figures_of(const report_input& input) {
  const run_result& r = input.result;
  if (r.reinforcement) return reinforcement_figures(r) + counted_figure(r, seat_names(input));
  if (!looked_for_least(input))
    return learning_figures(r) + stages_figure(r.stages) + counted_figure(r, seat_names(input)) +
           held_out_figure(r.held_out.get()) + personal_figure(r.personal) + sites_figure(r.sites);
  const bool classified = any(r, [](const auto& x) { return x.accuracy; });
  return convergence_figure(input) + path_figure(input) + tour_figure(input) + diversity_figure(r) +
         (classified ? accuracy_figure(r) : "") + held_out_figure(r.held_out.get());
}

/// Which peers were refused, where any was.
std::string peers_of(const run_result& r) {
  const auto refused = [](const auto& peer) { return total(peer.second) > 0; };
  const bool some = !r.verdicts_by_peer.empty() || std::ranges::any_of(r.refused_by_peer, refused);
  return some ? peer_figure(r) : "";
}
/// How long rounds took. A search has no such figure where there is nothing in it.
std::string durations_of(const report_input& input) {
  const bool some = any(input.result, [](const auto& x) { return x.seconds; });
  return looked_for_least(input) && !some ? "" : duration_figure(input.result);
}

std::string compared(const report_input& input, std::span<const report_input> others) {
  if (others.empty()) return "";
  return comparison_figure(together(input, others));
}

std::string footer(const report_input& input) {
  std::string out =
      "<footer>Beside this page: <code>run.json</code>, <code>rounds.csv</code>, "
      "<code>audit.jsonl</code>, <code>swarm.yaml</code>, "
      "<code>topology.json</code>, ";
  if (const auto& found = input.result.search)
    return out + (found->best_evaluation > 0
                      ? "<code>evaluations.csv</code>.</footer>"
                      : "and the coordinator's <code>evaluations.csv</code>.</footer>");
  out += looked_for_least(input) ? "<code>objective.json</code>"
         : !input.result.stages.empty() && input.result.model.empty()
             ? "<code>part-N.safetensors</code>"
             : "<code>model.safetensors</code>";
  return out + ".</footer>";
}

std::string page_around(const report_input& input, const std::string& body) {
  const std::string title =
      escaped(input.result.name.empty() ? "swarm" : printable(input.result.name));
  return "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\"/>\n"
         "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; "
         "style-src 'unsafe-inline'; script-src 'unsafe-inline'\"/>\n"
         "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"/>\n<title>" +
         title + " – Starling</title>\n<style>" + std::string(page_style()) +
         "</style>\n</head>\n<body>\n<main>\n" + body + "\n</main>\n<script>" +
         std::string(page_script()) + "</script>\n</body>\n</html>\n";
}

}  // namespace

std::string html_curves(const report_input& input, std::span<const report_input> others) {
  const auto runs = together(input, others);
  return page_around(
      input,
      "<header><h1>" + escaped(printable(input.result.name)) +
          R"(</h1><p>The figures and warnings are in <a href="report.html">the signed report</a>.)"
          R"(</p></header><div class="plots">)" +
          comparison_figure(runs, "Loss", names_of_runs(runs)) + "</div>");
}

std::string html_report(const report_input& input, std::span<const report_input> others) {
  const run_result& r = input.result;
  const bool is_tour = input.objective && !input.objective->cities.empty();
  const auto point = is_tour || input.has_earlier_layout ? "" : best_point_figure(r);
  const auto figures = r.search
                           ? (r.refused_by_peer.empty() ? "" : audit_figure(r))
                           : figures_of(input) + refusals_figure(r) + peers_of(r) +
                                 audit_figure(r, !input.has_earlier_layout) +
                                 topology_figure(input) + bytes_figure(r) + durations_of(input);
  return page_around(input, header(input) + "\n" + table_figure(input) + point + tiles(input) +
                                "\n<div class=\"plots\">\n" + compared(input, others) + figures +
                                "\n</div>\n" + configuration_block(shown_configuration(input)) +
                                "\n" + footer(input));
}

}  // namespace starling::deploy

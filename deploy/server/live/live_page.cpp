#include "deploy/server/live/live_page.hpp"

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/node_names.hpp"
#include "deploy/report/page/markup.hpp"
#include "deploy/report/page/plots.hpp"
#include "deploy/report/page/round_plots.hpp"
#include "deploy/report/privacy/privacy_report.hpp"
#include "deploy/report/tiles.hpp"

namespace starling::deploy {

namespace {

std::string with_blanks(std::string name) {
  std::ranges::replace(name, '_', ' ');
  return name;
}

/// A line of its own below a row that has a "reason", so that it wraps and is not cut off.
std::string reason_row(const web_json& row, std::size_t columns) {
  constexpr std::size_t shown_bytes_max = 400;
  auto reason = row.value("reason", "");
  if (reason.empty()) return "";
  if (reason.size() > shown_bytes_max) reason = reason.substr(0, shown_bytes_max) + "...";
  return "</tr><tr class=\"reason\"><td colspan=\"" + std::to_string(columns) + "\"><p>" +
         escaped(printable(reason)) + "</p></td>";
}

/// Its first twelve rows; `keys` are the columns.
std::string live_table(const char* title, const std::string& sentence, const web_json& rows,
                       const std::vector<std::string>& keys, const char* if_none,
                       const char* size = "") {
  if (rows.empty())
    return figure_block(title, "", "", std::string("<p class=\"empty\">") + if_none + "</p>");
  std::string out = "<div class=\"scroll\"><table class=\"audit\"><tr>";
  for (const auto& key : keys) out += "<th>" + with_blanks(key) + "</th>";
  for (std::size_t i = 0; i < rows.size() && i < 12; ++i) {
    out += "</tr><tr>";
    for (const auto& key : keys) {
      const auto& cell = rows[i].at(key);
      std::string text = cell.is_string() ? cell.get<std::string>().substr(0, key == "id" ? 8 : 32)
                         : cell.is_number_float() && cell < 100
                             ? fixed(cell, 2)
                             : grouped(cell.get<std::uint64_t>());
      out +=
          "<td>" + escaped(printable(key.starts_with("stat") ? with_blanks(text) : text)) + "</td>";
    }
    out += reason_row(rows[i], keys.size());
  }
  return figure_block(title, sentence, "", out + "</tr></table></div>", size);
}

std::string state_legend(const std::string& states) {
  const auto has = [&](char letter) { return states.find(letter) != std::string::npos; };
  std::vector<legend_entry> entries = {{"peer", "heard"},
                                       {"adversary", has('b') ? "excluded or banned" : "excluded"},
                                       {"gone", "no recent update"}};
  if (has('c')) entries.push_back({"connected", "connected, no update here"});
  if (has('f')) entries.push_back({"free", "free guest slot"});
  return draw_legend(entries);
}

/// Where the topology shows a sample. One path for each state, so that a thousand cost what three
/// do.
std::string member_grid(const std::string& states) {
  if (states.size() <= 64) return "";
  const std::size_t across = states.size() > 250 ? 50 : 25;
  std::string out = "<svg role=\"img\" aria-label=\"nodes\" viewBox=\"0 0 " +
                    std::to_string(across) + ' ' +
                    std::to_string((states.size() - 1) / across + 1) + "\">";
  for (const auto& [letter, tone] : {std::pair('t', "peer"),
                                     {'k', "adversary"},
                                     {'b', "adversary"},
                                     {'g', "gone"},
                                     {'c', "connected"},
                                     {'f', "free"}}) {
    out += std::string("<path class=\"cell ") + tone + "\" d=\"";
    for (std::size_t i = 0; i < states.size(); ++i) {
      if (states[i] == letter)
        out += 'M' + std::to_string(i % across) + ' ' + std::to_string(i / across) + "h.8v.8h-.8z";
    }
    out += "\"/>";
  }
  return figure_block("Nodes", "By number, " + std::to_string(across) + " in a row.",
                      state_legend(states), out + "</svg>");
}

std::string training_tiles(const swarm_view& view, const std::string& states) {
  const auto& all = view.known.result;
  const auto with = [&](char letter) { return grouped(std::ranges::count(states, letter)); };
  const auto seats = static_cast<std::uint64_t>(std::ranges::count(states, 'f'));
  auto absent = states.empty() ? "" : with('k') + " excluded, " + with('g') + " without an update";
  if (states.find('b') != std::string::npos) absent += ", " + with('b') + " banned";
  if (seats > 0)
    absent += "; " + with('f') + (seats == 1 ? " free guest slot" : " free guest slots");
  const std::string here = all.host.empty() ? "" : "on " + printable(all.host);
  const auto* last = all.per_round.empty() ? nullptr : &all.per_round.back();
  const auto privacy = last == nullptr || std::isnan(last->epsilon)
                           ? std::string()
                           : tile("Epsilon", epsilon_text(last->epsilon),
                                  last->seeded_noise ? "NOT PRIVATE: seeded noise" : "so far");
  return tile("Round", grouped(all.rounds),
              "of " + grouped(view.rounds_max) + ", " +
                  fixed(view.summary()["rounds_per_second"], 1) + " a second") +
         tile("Loss", describe(measure::real, all.loss), here) +
         tile("Accuracy", describe(measure::fraction, all.accuracy), here) + privacy +
         tile("Nodes", grouped(all.nodes - seats), absent) +
         tile("Sent", describe(measure::bytes, static_cast<double>(all.bytes_sent)),
              grouped(view.rejected) + " updates rejected");
}

void add_agent_parts(const web_json& known, std::map<std::string, std::string>& parts) {
  const auto& stats = known["stats"];
  const auto count = [&](const char* name) { return grouped(stats[name].get<std::uint64_t>()); };
  const auto counted = [&](const char* plural, const char* singular) {
    return count(plural) + ' ' + (stats[plural].get<std::uint64_t>() == 1 ? singular : plural);
  };
  parts["title"] = "<h1>" + escaped(printable(known.value("name", ""))) + "</h1>";
  parts["tiles"] = tile("Agents", count("agents"),
                        count("connected") + " connected, " + count("banned") + " banned") +
                   tile("Patterns", count("patterns"), counted("visits", "visit")) +
                   tile("Memories", count("memories")) +
                   tile("Graph nodes", count("nodes"), counted("fields", "field")) +
                   tile("Sync lag", fixed(stats.value("lag_seconds", 0.0) * 1000, 0) + " ms",
                        "of the last batch");
  auto rows = known["agents"];
  for (auto& row : rows) {
    row["state"] = row.value("connected", false) ? "connected" : "offline";
    if (row["cpu_percent"].is_null()) row["cpu_percent"] = "";
  }
  parts["agents"] = live_table(
      "Agents", "Connected agents first.", rows,
      {"id", "name", "role", "state", "cpu_percent", "patterns", "memories"}, "", "wide");
}

}  // namespace

std::map<std::string, std::string> live_parts(const swarm_view& view, const web_json& jobs) {
  const auto& all = view.known.result;
  std::map<std::string, std::string> parts{{"title", "<h1>Standing swarm</h1>"}};
  if (!jobs.is_null()) {
    const auto count = [&](const char* name) { return grouped(jobs["counts"].value(name, 0U)); };
    parts["workers"] =
        live_table("Workers", count("workers") + " connected and trusted.", jobs["workers"],
                   {"id", "name", "state", "cpu_percent", "free_mb", "reputation"},
                   "Start one with <code>starling worker</code>");
    parts["jobs"] =
        live_table("Jobs",
                   count("awaiting_telemetry") + " waiting, " + count("partial") + " running, " +
                       count("completed") + " completed, " + count("failed") + " failed.",
                   jobs["jobs"], {"id", "kind", "status", "items_done", "items", "seconds"},
                   "Hand one in with <code>starling job submit</code>");
  }
  if (jobs.contains("knowledge")) add_agent_parts(jobs["knowledge"], parts);
  if (view.state == "none") return parts;
  auto& states = parts["states"];
  for (std::size_t i = 0; i < view.nodes.size(); ++i) states += *view.state_of(i);
  parts["title"] = "<h1>" + escaped(printable(all.name)) + " <span class=\"badge" +
                   (all.succeeded() ? "" : " failed") + "\">" + with_blanks(view.state) +
                   "</span></h1>";
  if (!all.host.empty()) {
    parts["title"] +=
        "<ul class=\"facts\"><li>Host <b>" + escaped(printable(all.host)) + "</b></li></ul>";
    parts["hosts"] =
        live_table("Hosts", "As " + printable(all.host) + " saw them in the last round.",
                   view.host_list(), {"host", "state", "nodes"}, "No round has closed yet");
  }
  if (!all.detail.empty())
    parts["title"] += "<p class=\"detail\">" + escaped(printable(all.detail)) + "</p>";
  parts["tiles"] = training_tiles(view, states);
  parts["learning"] = learning_figures(all);
  parts["traffic"] = refusals_figure(all) + bytes_figure(all);
  parts["members"] = member_grid(states);
  parts["topology"] =
      figure_block("Topology", view.drawing.sentence + nodes_by_group(all), state_legend(states),
                   view.drawing.svg, view.drawing.wide ? "wide" : "tall");
  return parts;
}

}  // namespace starling::deploy

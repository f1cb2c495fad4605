#include "actors/knowledge/agent/agent_report.hpp"

#include "actors/jobs/format/json_text.hpp"
#include "actors/metrics/metric_text_driver.hpp"

namespace starling::knowledge {

namespace {

struct agent_figure {
  const char* key;
  const char* metric;  ///< After "starling_knowledge_". Null: none.
  const char* help;
  actors::json_value value;
};

std::vector<agent_figure> figures_of(const agent_stats& s) {
  return {
      {"agents", "agents", "Agents that are connected or have written, this one included.",
       s.agents},
      {"connected", "agents_connected", "Links to other agents.", s.connected},
      {"authors", "authors", "Agents whose logs are held.", s.authors},
      {"banned", "authors_banned", "Authors that are banned.", s.banned},
      {"patterns", "patterns", "Distinct pairs of state and action.", s.patterns},
      {"visits", "visits", "Observations of all patterns, as their authors claim them.", s.visits},
      {"memories", "memories", "Distinct memories.", s.memories},
      {"nodes", "graph_nodes", "Nodes of the graph.", s.nodes},
      {"fields", "graph_fields", "Fields of the graph.", s.fields},
      {"waiting_fields", "graph_fields_waiting", "Fields that are dated in the future.",
       s.waiting_fields},
      {"batches", "batches", "Signed batches that are held.", s.batches},
      {"log_bytes", "log_bytes", "Size of those batches.", s.log_bytes},
      {"unsigned_entries", "unsigned_entries", "Own writes that wait for the next batch.",
       s.unsigned_entries},
      {"rejected_records", "rejected_records_total", "Batches and bans that were rejected.",
       s.rejected_records},
      {"lag_seconds", "sync_lag_seconds",
       "Time from the signing of the last received batch to its arrival.", s.lag_seconds},
      {"byzantine", nullptr, nullptr, s.byzantine},
      {"dimension", nullptr, nullptr, s.dimension},
      {"embedder", nullptr, nullptr, s.embedder},
      {"problem", nullptr, nullptr, s.problem}};
}

}  // namespace

std::string stats_as_json(const agent_stats& stats) {
  actors::json_value all;
  for (const auto& figure : figures_of(stats)) all[figure.key] = figure.value;
  return actors::as_text(all);
}

std::string agents_as_json(const std::vector<known_agent>& agents) {
  using actors::json_value;
  auto all = json_value::array();
  for (const auto& one : agents) {
    all.push_back({{"id", messages::to_hex(one.id.bytes())},
                   {"name", one.name},
                   {"role", one.role},
                   {"connected", one.connected},
                   {"cpu_percent", one.load ? json_value(one.load->cpu_percent) : json_value()},
                   {"free_mb", one.load ? json_value(one.load->free_mb) : json_value()},
                   {"patterns", one.patterns},
                   {"memories", one.memories},
                   {"fields", one.fields}});
  }
  return actors::as_text(all);
}

std::string bans_as_json(const std::vector<banned_author>& bans) {
  auto all = actors::json_value::array();
  for (const auto& ban : bans) {
    all.push_back({{"id", messages::to_hex(ban.author.bytes())},
                   {"reason", ban.reason},
                   {"shared", ban.shared},
                   {"lifted", ban.lifted}});
  }
  return actors::as_text(all);
}

std::string knowledge_metrics(const agent_stats& stats) {
  std::string text;
  for (const auto& figure : figures_of(stats)) {
    if (figure.metric == nullptr) continue;
    const auto name = std::string("starling_knowledge_") + figure.metric;
    text += actors::metric_text(name, figure.help, figure.value.get<double>());
  }
  return text;
}

}  // namespace starling::knowledge

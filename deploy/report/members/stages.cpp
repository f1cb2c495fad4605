#include "deploy/report/members/stages.hpp"

#include "deploy/report/figures/json_values.hpp"
#include "deploy/report/page/markup.hpp"
#include "messages/text/number_format.hpp"

namespace starling::deploy {
namespace {

void for_each_stage_field(auto& one, const auto& visit) {
  visit("node", one.node);
  visit("pipeline", one.pipeline);
  visit("part", one.part);
  visit("first_block", one.first_block);
  visit("blocks", one.blocks);
  visit("parameters", one.parameters);
  visit("micro_batches", one.micro_batches);
  visit("rounds_skipped", one.rounds_skipped);
  visit("busy_seconds", one.busy_seconds);
  visit("idle_seconds", one.idle_seconds);
  visit("part_hash", one.part_hash);
}

}  // namespace

std::string stages_member(const std::vector<stage_summary>& all) {
  std::string text;
  for (const auto& one : all) {
    nlohmann::ordered_json object;
    for_each_stage_field(one, [&](const char* name, const auto& field) { object[name] = field; });
    text += (text.empty() ? ",\n  \"stages\": [\n    " : ",\n    ") + object.dump();
  }
  return all.empty() ? "" : text + "\n  ]";
}

std::optional<std::string> read_stages(const nlohmann::json& root,
                                       std::vector<stage_summary>& out) {
  std::optional<std::string> problem;
  const auto* all = object_reader(root, "", problem).array("stages");
  for (std::size_t i = 0; all != nullptr && i < all->size() && !problem; ++i) {
    object_reader in((*all)[i], "stages[" + std::to_string(i) + "].", problem);
    for_each_stage_field(out.emplace_back(),
                         [&](const char* name, auto& field) { in.read(name, field); });
  }
  return problem;
}

std::string blocks_text(std::uint64_t part, std::uint64_t first, std::uint64_t count) {
  if (count == 0) return "the ends";
  return (part == 0 ? "the ends, " : "") + std::to_string(first) +
         (count > 1 ? " to " + std::to_string(first + count - 1) : "");
}

std::string stages_figure(const std::vector<stage_summary>& all) {
  if (all.empty()) return {};
  std::string table = "<div class=\"scroll\"><table class=\"audit\"><tr>";
  for (const char* head : {"Node", "Pipeline", "Part", "Blocks", "Trained parameters",
                           "Micro-batches", "Rounds skipped", "Busy", "Idle"})
    table.append("<th>").append(head).append("</th>");
  for (const auto& one : all) {
    const double time = one.busy_seconds + one.idle_seconds;
    table += "</tr><tr>";
    for (const auto& cell :
         {grouped(one.node), grouped(one.pipeline), grouped(one.part),
          blocks_text(one.part, one.first_block, one.blocks), grouped(one.parameters),
          grouped(one.micro_batches), grouped(one.rounds_skipped),
          describe(measure::seconds, one.busy_seconds),
          describe(measure::seconds, one.idle_seconds) +
              (time > 0 ? " (" + fixed(100 * one.idle_seconds / time, 0) + " %)" : "")})
      table.append("<td>").append(escaped(cell)).append("</td>");
  }
  return figure_block("Stages",
                      "The stages in this process. The ends are the embedding and the output "
                      "layer. The least idle stage limits its pipeline.",
                      "", table + "</tr></table></div>", "wide");
}

}  // namespace starling::deploy

#include "deploy/report/memory_report.hpp"

#include <vector>

#include <nlohmann/json.hpp>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/text_table.hpp"
#include "deploy/report/members/stages.hpp"
#include "optimizers/core/machine/memory.hpp"

namespace starling::deploy {

namespace {

std::vector<std::string> memory_row(const std::string& process,
                                    const actors::memory_estimate& memory) {
  std::vector<std::string> row{process, optimizers::byte_size_text(memory.peak())};
  for (const auto& part : memory.parts()) {
    row.push_back(part.bytes == 0 ? "" : optimizers::byte_size_text(part.bytes));
  }
  if (memory.device > 0) row.push_back(optimizers::byte_size_text(memory.device));
  return row;
}

std::string cut_table(const actors::memory_forecast& forecast) {
  std::vector<std::vector<std::string>> rows{{"part", "blocks", "memory", "idle"}};
  for (const auto& one : forecast.stages) {
    const auto part = rows.size() - 1;
    rows.push_back({std::to_string(part), blocks_text(part, one.first_block, one.blocks),
                    optimizers::byte_size_text(one.bytes), fixed(100 * one.idle_share, 0) + " %"});
  }
  return text_table(rows) +
         "estimated for equally fast hosts; a run between hosts measures their speeds\nnot "
         "counted: the text, and " +
         optimizers::byte_size_text(forecast.one_process.program) + " for each process\n";
}

nlohmann::ordered_json memory_object(const actors::memory_estimate& memory) {
  nlohmann::ordered_json object{{"peak", memory.peak()}, {"at_least", memory.certain}};
  for (const auto& part : memory.parts()) object[std::string(part.name)] = part.bytes;
  if (memory.device > 0)
    object["device"] = {{"peak", memory.device}, {"at_least", memory.device_certain}};
  return object;
}

}  // namespace

std::string memory_text(const actors::memory_forecast& forecast) {
  if (!forecast.stages.empty()) return cut_table(forecast);
  std::vector<std::vector<std::string>> rows{{"memory", "peak"}};
  for (const auto& part : forecast.one_process.parts()) rows.front().emplace_back(part.name);
  if (forecast.one_process.device > 0) rows.front().emplace_back("on the device");
  rows.push_back(memory_row("one process", forecast.one_process));
  for (std::size_t i = 0; i < forecast.hosts.size(); ++i) {
    const auto& name = forecast.known.run.options.hosts.list[i].name;
    rows.push_back(memory_row("host " + name, forecast.hosts[i]));
  }
  std::string text = text_table(rows) + "estimated for " + grouped(forecast.threads) +
                     (forecast.threads == 1 ? " thread" : " threads") + " in each process\n";
  if (!forecast.left_out.empty()) text += "not counted: " + forecast.left_out + '\n';
  if (!forecast.exchange.empty()) text += "exchange: " + printable(forecast.exchange) + '\n';
  return text;
}

std::string memory_json(const actors::memory_forecast& forecast) {
  nlohmann::ordered_json all{{"parameters", forecast.sizes.parameters},
                             {"threads", forecast.threads},
                             {"memory", memory_object(forecast.one_process)},
                             {"hosts", nlohmann::ordered_json::object()},
                             {"not_counted", forecast.left_out},
                             {"exchange", forecast.exchange},
                             {"warnings", forecast.warnings}};
  for (std::size_t i = 0; i < forecast.hosts.size(); ++i) {
    all["hosts"][forecast.known.run.options.hosts.list[i].name] = memory_object(forecast.hosts[i]);
  }
  for (const auto& one : forecast.stages)
    all["stages"].push_back({{"first_block", one.first_block},
                             {"blocks", one.blocks},
                             {"bytes", one.bytes},
                             {"idle_share", one.idle_share}});
  return all.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

}  // namespace starling::deploy

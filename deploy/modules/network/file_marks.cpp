#include <algorithm>
#include <array>

#include "actors/network/host/wire/file_marks.hpp"
#include "deploy/config/lasting_keys.hpp"
#include "deploy/config/swarm_file.hpp"
#include "optimizers/networks/pretrained/pretrained_model.hpp"

namespace starling::deploy {

std::vector<std::string> file_marks(const swarm_options& options, std::string_view environment,
                                    std::string_view start) {
  constexpr std::array<std::string_view, 13> alike = {
      "swarm",    "topology",    "rounds",      "coordination", "objective", "model",   "data",
      "strategy", "aggregation", "adversaries", "population",   "server",    "exchange"};
  auto compared = options;
  auto* table = std::get_if<dataset::csv>(&compared.data);
  if (table != nullptr && options.program.enabled()) table->columns.clear();  // a site's own units
  if (table != nullptr) {  // each host knows its own table
    table->person.clear();
    table->non_identifying.clear();
  }
  // Release 0.5.0 had this default, and so marked it, only where the file names edition 2.
  constexpr const char* waiting = "rounds.wait_for_emulation";
  if (auto& defaults = compared.defaults;
      defaults.set == default_set::current && defaults.named_edition != 2 &&
      std::ranges::contains(defaults.applied, waiting, &applied_default::key))
    defaults.retired.erase(waiting);
  const auto all = lasting_keys(compared);
  const key* scale = find_key("data.scale");
  const key* shards = find_key("exchange.shards");  // hosts may differ in it
  const key* reader = find_key("data.reader");      // earlier releases lack it
  std::vector<std::string> marks;
  const bool reinforcement = strategy::as<strategy::reinforcement>(options.strategy).has_value();
  for (auto section : alike) {
    // The starting model takes the place of a section that such a run does not use.
    if (!start.empty() && section == (reinforcement ? "data" : "objective")) {
      marks.push_back(actors::start_mark(start));
      continue;
    }
    // No swarm has both sections, so they share one place in the registration.
    if (reinforcement && section == "objective") section = "environment";
    std::string values(section == "environment" ? environment : "");
    for (const key* one : all) {
      const bool counts = one->path.starts_with(std::string(section) + '.') && one != scale;
      if (!counts || one == shards || one == reader || !one->is_everywhere_alike()) continue;
      values += one->path + ": " + one->write(compared).value_or("") + '\n';
    }
    // The first release scaled nothing and says nothing of it, so whoever scales says so.
    const std::string scaling = section == "data" ? scale->write(options).value_or("none") : "none";
    if (scaling != "none") values += scale->path + ": " + scaling + '\n';
    if (section == "exchange" && options.secure_aggregation.enabled) {
      for (const key* one : all) {
        if (one->section == "secure_aggregation") values += one->write(options).value_or("") + '\n';
      }
    }
    for (const key* one : all) {  // a registration has no room for one more mark
      if (section != "strategy" || one->section != "privacy" || one->is_place()) continue;
      values += one->path + ": " + one->write(options).value_or("") + '\n';
    }
    for (const auto& name : options.hosts.backup_roots) {
      if (section == "topology") values += name + '\n';  // earlier releases cannot follow a backup
    }
    if (section == "model")
      values += optimizers::pretrained_fingerprint(options.model, options.data);
    marks.push_back(actors::file_mark(section, values));
  }
  return marks;
}

}  // namespace starling::deploy

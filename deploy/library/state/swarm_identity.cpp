#include "deploy/library/state/swarm_identity.hpp"

#include <algorithm>
#include <span>
#include <string_view>
#include <variant>

#include "deploy/config/key.hpp"
#include "deploy/config/lasting_keys.hpp"
#include "deploy/library/state/changed_settings.hpp"
#include "deploy/library/state/first_data.hpp"
#include "messages/types/content_hash.hpp"

namespace starling::deploy {

namespace {

std::string hash_of_text(std::string_view text) {
  messages::content_hash hash;
  hash.add(std::as_bytes(std::span(text)));
  return hash.hex();
}

std::string indented(std::string_view path) {
  return std::string(2 * static_cast<std::size_t>(std::ranges::count(path, '.')), ' ');
}

/// "/home/ant/data/leaves.csv", in quotes or not: "leaves.csv".
std::string last_part(std::string path) {
  while (path.ends_with('"') || path.ends_with('\'') || path.ends_with('/')) path.pop_back();
  return path.substr(path.rfind('/') + 1);
}

/// Without the folders of paths, which may move.
std::string lasting_value(const key& one, const std::string& value, const swarm_options& options) {
  if (one.type == "path") return last_part(value);
  const auto* program = std::get_if<objective::process>(&options.objective);
  if (program == nullptr || one.path != "objective.command") return value;
  std::string words;
  for (const auto& word : program->command) {
    const bool is_path = word.starts_with('/') || word.starts_with("./");
    words += (words.empty() ? "" : " ") + deploy::quoted(is_path ? last_part(word) : word);
  }
  return words;
}

std::string identity_with(const swarm_options& options, const actors::setting_map* then) {
  std::string text;
  for (const key& one : keys()) {
    if (then != nullptr && is_adjustable(one.path)) {
      if (then->contains(one.path)) text += one.path + ": " + then->at(one.path) + '\n';
      continue;
    }
    auto value = one.write(options);
    if (!value || one.holds == hold::free || holds_default(one, options)) continue;
    text += one.path + ": " + lasting_value(one, *value, options) + '\n';
  }
  for (const auto& host : options.hosts.list) {
    text += "host " + host.name + ' ' + std::to_string(host.nodes) + ' ' +
            std::to_string(static_cast<int>(host.role)) + ' ' + host.gateway + '\n';
  }
  if (options.privacy.enabled() && options.privacy.noise_multiplier == 0) {
    text += "noise planned for " + std::to_string(options.rounds.max) + " rounds\n";
  }
  if (has_revised_reading(options)) text += "reading of data: 2\n";
  return hash_of_text(text);
}

}  // namespace

std::string swarm_identity(const swarm_options& options) {
  return identity_with(options, nullptr);
}

std::string swarm_identity(const swarm_options& options, const actors::setting_map& then) {
  return identity_with(options, &then);
}

std::string first_swarm_identity(const swarm_options& options) {
  auto what = options;
  what.rounds.max = 1;
  what.rounds.until_loss_below = 0;
  what.search.target.reset();
  what.rounds.patience = 0;
  what.rounds.min_delta = 0;
  what.hosts.agree_on_model = false;
  what.defaults.retired.erase("hosts.prefer_swarm_model");
  what.hosts.continue_with = host_rule::quorum;
  what.hosts.sparse = false;
  if (auto* gossip = std::get_if<topology::gossip>(&what.topology)) gossip->neighbours = 0;
  what.hosts.return_within = hosts_options{}.return_within;
  what.hosts.through_root = what.exchange.send_ahead = false;
  what.rounds.work_max = round_options{}.work_max;
  what.defaults.retired.erase("rounds.wait_for_emulation");
  what.checkpoint = {};
  what.compliance = {};
  what.evaluation = {};
  if (auto* flies = std::get_if<strategy::firefly>(&what.strategy);
      flies != nullptr && flies->randomness_decay == strategy::firefly().randomness_decay) {
    flies->randomness_decay = 1;  // the default then
  }
  std::string text;
  std::string open;
  for (const key& one : keys()) {
    const auto value = one.write(what);
    if (!value) continue;
    if (!was_there_first(one)) {
      const bool as_then = one.section == "data" ? value == one.write(with_data_as_at_first(what))
                                                 : holds_default(one, what);
      if (!as_then) text += one.path + ": " + *value + '\n';
      continue;
    }
    if (one.section != open) {
      const std::string parent = one.section.substr(0, one.section.find('.'));
      if (parent != open && parent != one.section && !open.starts_with(parent)) {
        text += parent + ":\n";
      }
      text += indented(one.section) + one.section.substr(one.section.rfind('.') + 1) + ":\n";
      open = one.section;
    }
    text += indented(one.path) + one.name + ": " + *value + '\n';
  }
  return hash_of_text(text);
}

actors::setting_map trajectory_settings(const swarm_options& options) {
  actors::setting_map settings;
  for (const key& one : keys()) {
    const auto value = one.write(options);
    if (!value || one.holds == hold::free || holds_default(one, options)) continue;
    settings[one.path] = lasting_value(one, *value, options);
  }
  for (const auto& host : options.hosts.list) {
    auto& list = settings["hosts.list"];
    list.append(list.empty() ? "" : ", ")
        .append(host.name)
        .append(" ")
        .append(std::to_string(host.nodes));
    if (host.role != host_role::contributor)
      list += " role " + std::to_string(static_cast<int>(host.role));
    if (!host.gateway.empty()) list += " via " + host.gateway;
  }
  if (options.privacy.enabled() && options.privacy.noise_multiplier == 0) {
    settings["rounds.max"] = std::to_string(options.rounds.max);  // it decides the noise
  }
  return actors::settings_in(actors::to_lines(settings));
}

actors::setting_map binding_settings(const swarm_options& options) {
  auto settings = trajectory_settings(options);
  std::erase_if(settings, [](const auto& entry) {
    const key* one = find_key(entry.first);
    return one == nullptr || one->holds != hold::all_hosts;
  });
  if (!options.privacy.shared_noise)
    settings.erase("privacy.rows");  // each site may declare its own
  if (options.hosts.through_root) settings["hosts.through_root"] = "true";
  if (options.hosts.sparse) settings["hosts.sparse"] = "true";
  if (const auto* gossip = std::get_if<topology::gossip>(&options.topology);
      gossip != nullptr && gossip->neighbours > 0)
    settings["topology.neighbours"] = std::to_string(gossip->neighbours);
  if (options.hosts.minimum > 0) settings["hosts.minimum"] = std::to_string(options.hosts.minimum);
  for (const auto& name : options.hosts.backup_roots) settings["hosts.backup_roots"] += name + ',';
  return settings;
}

}  // namespace starling::deploy

#include "deploy/library/state/changed_settings.hpp"

#include <algorithm>
#include <array>
#include <format>
#include <vector>

#include "actors/core/identity/setting_lines.hpp"
#include "deploy/config/document.hpp"
#include "deploy/config/key.hpp"
#include "deploy/library/state/swarm_identity.hpp"

namespace starling::deploy {

namespace {

std::vector<std::string> adjusted_keys(const actors::setting_map& now,
                                       const actors::checkpoint& saved) {
  if (!saved.notes.contains("settings")) return {};
  auto keys = actors::differing_keys(now, actors::settings_in(saved.note("settings")));
  std::erase_if(keys, [](const std::string& key) { return !is_adjustable(key); });
  return keys;
}

/// Settings leave out a key that has its base value.
std::string value_or_base(const actors::setting_map& settings, const std::string& path,
                          const swarm_options& options) {
  if (const auto found = settings.find(path); found != settings.end()) return found->second;
  const key* one = find_key(path);
  if (one == nullptr) return {};
  const key* chooser = one->chooser.empty() ? nullptr : find_key(one->chooser);
  const auto kind = chooser == nullptr ? std::string() : chooser->write(options).value_or("");
  const auto base = std::ranges::find(one->defaults, kind, &key::kind_default::kind);
  return base == one->defaults.end() ? std::string() : base->value;
}

}  // namespace

actors::setting_map followed_settings(const swarm_options& options) {
  actors::setting_map followed{{rounds_max_note, std::to_string(options.rounds.max)}};
  for (const char* path : {"script.config", "script.arguments"}) {
    if (const key* one = find_key(path); one != nullptr && options.script.enabled())
      followed[path] = one->write(options).value_or("");
  }
  return followed;
}

bool is_adjustable(std::string_view key) {
  constexpr std::array<std::string_view, 4> adjustable{"strategy.learning_rate",
                                                       "strategy.scale_decay", "rounds.deadline",
                                                       "rounds.deadlines_missed_max"};
  return std::ranges::contains(adjustable, key);
}

bool has_adjustments(const swarm_options& options, const actors::checkpoint& saved) {
  return !adjusted_keys(trajectory_settings(options), saved).empty();
}

bool keep_scaled_decay(swarm_options& options, const actors::checkpoint& saved) {
  const std::string path = "strategy.scale_decay";
  const key* one = find_key(path);
  if (one == nullptr || one->write(options) != "false" ||
      std::ranges::contains(options.defaults.stated_keys, path) ||
      !actors::settings_in(saved.note("settings")).contains(path))
    return false;
  const auto yes = parse_document("true", path);
  return yes && !one->read(*yes, {}, options);
}

std::string changes_since(const swarm_options& options, const actors::checkpoint& saved) {
  const auto line = [&](std::string_view path, std::string_view from, std::string_view to) {
    return std::format("after round {}: {} from {} to {}\n", saved.round.value, path, from, to);
  };
  const auto now = trajectory_settings(options);
  const auto then = actors::settings_in(saved.note("settings"));
  std::string lines;
  for (const auto& path : adjusted_keys(now, saved))
    lines += line(path, value_or_base(then, path, options), value_or_base(now, path, options));
  for (const auto& [path, value] : followed_settings(options)) {
    if (const auto before = saved.note(path); !before.empty() && before != value)
      lines += line(path, before, value);
  }
  return lines;
}

}  // namespace starling::deploy

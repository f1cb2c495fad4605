#include "deploy/library/extension/extension.hpp"

#include <algorithm>
#include <array>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "deploy/config/key_registry.hpp"

namespace starling::deploy {

namespace {

constexpr std::string_view rules = "aggregation";  // the one section whose other keys go with all

constexpr auto keys_of_all_kinds = std::to_array<std::string_view>(
    {"adversaries.count", "adversaries.nodes", "adversaries.from_round", "adversaries.claims",
     "objective.variables", "objective.constraints", "objective.evaluations",
     "objective.time_limit", "objective.target", "objective.shared"});

[[noreturn]] void refuse(const extension& kind, const std::string& why) {
  throw std::invalid_argument(kind.section + " kind '" + kind.name + "': " + why);
}

bool is_word(std::string_view name) {
  const auto fits = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
  };
  return !name.empty() && name.size() <= 64 && std::ranges::all_of(name, fits);
}

key& chooser_of(std::vector<key>& all, const extension& kind) {
  const auto found = std::ranges::find_if(
      all, [&](const key& one) { return one.chooses() && one.section == kind.section; });
  if (found == all.end()) refuse(kind, "no section of the swarm file takes it");
  return *found;
}

void add_section(std::vector<key>& all, const extension& kind) {
  if (!is_word(kind.section) || std::ranges::count(all, kind.section, &key::section) > 0 ||
      !why_keys_missing(kind.section + '.').empty()) {
    throw std::invalid_argument("module '" + kind.section +
                                "': the name is taken, or has characters besides a-z, 0-9 and _");
  }
  key made =
      described({kind.section + ".enabled", set_by::request, hold::all_hosts, scope::training},
                "word", "false", kind.sentence);
  made.alternatives = {{"false", "the module is off"}};
  made.read = [](const node&, const std::filesystem::path&, swarm_options&) { return outcome(); };
  made.write = [](const swarm_options&) { return "false"; };
  made.binds_hosts = true;
  all.push_back(std::move(made));
}

void choose(const extension& kind, swarm_options& options) {
  if (kind.section == rules) {
    options.aggregation.rule = rule::registered{kind.name, 0, kind.usual};
  } else {
    options.own[kind.section] = {kind.name, kind.usual};
  }
}

/// The kind is one of the section's words from now on.
void add_choice(key& chooser, const std::shared_ptr<const extension>& kind) {
  for (const auto& known : chooser.alternatives) {
    if (known.name == kind->name) refuse(*kind, "there is one already");
  }
  chooser.alternatives.push_back({kind->name, kind->sentence});
  std::vector<named<std::size_t>> words;
  for (const auto& known : chooser.alternatives) words.push_back({known.name, words.size()});
  const auto any_word = one_of<std::size_t>(std::move(words));
  chooser.accepted = any_word.accepted;
  chooser.read = [kind, any_word, before = chooser.read](const node& from,
                                                         const std::filesystem::path& folder,
                                                         swarm_options& options) -> outcome {
    std::size_t index = 0;
    if (auto wrong = any_word.read(from, folder, index)) return wrong;
    if (from.text != kind->name) {
      if (settings_of(*kind, options) != nullptr) options.own.erase(kind->section);
      return before(from, folder, options);
    }
    choose(*kind, options);
    return std::nullopt;
  };
  chooser.write = [kind, before = chooser.write](const swarm_options& options) {
    return settings_of(*kind, options) != nullptr ? kind->name : before(options);
  };
}

/// What only the library's kinds have does not go with this one.
void hide(key& one, const std::shared_ptr<const extension>& kind) {
  one.write = [kind, before = one.write](const swarm_options& options) {
    return settings_of(*kind, options) != nullptr ? std::nullopt : before(options);
  };
}

/// The key is the kind's own where that is chosen, and what it was before elsewhere.
void take_over(key& one, const std::shared_ptr<const extension>& kind,
               const extension::own_key& own) {
  one.read = [kind, read = own.read, before = one.read](const node& from,
                                                        const std::filesystem::path& folder,
                                                        swarm_options& options) -> outcome {
    if (auto* held = settings_of(*kind, options)) return read(from, folder, *held);
    return before ? before(from, folder, options) : std::nullopt;
  };
  one.write = [kind, write = own.write,
               before = one.write](const swarm_options& options) -> std::optional<std::string> {
    if (const auto* held = settings_of(*kind, options)) return write(*held);
    return before ? before(options) : std::nullopt;
  };
}

void add_key(std::vector<key>& all, const std::shared_ptr<const extension>& kind,
             const extension::own_key& own) {
  const auto& [name, type, accepted, sentence] = own.described;
  if (!is_word(name)) refuse(*kind, "'" + name + "' is not a valid key name: a-z, 0-9 and _");
  const std::string path = kind->section + '.' + name;
  const bool is_list = type.starts_with("list of");
  if (const auto known = std::ranges::find(all, path, &key::path); known != all.end()) {
    if (known->chooses()) refuse(*kind, path + " chooses it");
    if (known->is_list != is_list) refuse(*kind, path + " is a " + known->type + " already");
    if (known->accepted != accepted) known->accepted += "; " + kind->name + ": " + accepted;
    known->sentence += ' ' + kind->name + ": " + sentence;
    return take_over(*known, kind, own);
  }
  // It is held as the key that chooses its kind is, unless it is each machine's own.
  const auto chooser = std::ranges::find_if(
      all, [&](const key& one) { return one.chooses() && one.section == kind->section; });
  key made = described({path, set_by::request,
                        chooser == all.end() ? hold::on_resume : chooser->holds, scope::training},
                       type, accepted, sentence);
  if (made.is_place() || made.name == "command") made.who = set_by::file;
  if (!made.is_everywhere_alike()) made.holds = std::min(made.holds, hold::on_resume);
  made.is_list = is_list;
  made.binds_hosts = kind->own_section;
  take_over(made, kind, own);
  const auto last = std::find_if(all.rbegin(), all.rend(),
                                 [&](const key& one) { return one.section == kind->section; });
  all.insert(last.base(), std::move(made));
}

}  // namespace

const std::any* settings_of(const extension& kind, const swarm_options& options) {
  if (kind.section == rules) {
    const auto* held = std::get_if<rule::registered>(&options.aggregation.rule);
    if (held == nullptr || held->name != kind.name) return nullptr;
    return held->settings.has_value() ? &held->settings : &kind.usual;
  }
  const auto found = options.own.find(kind.section);
  if (found == options.own.end() || found->second.name != kind.name) return nullptr;
  return found->second.settings.has_value() ? &found->second.settings : &kind.usual;
}

std::any* settings_of(const extension& kind, swarm_options& options) {
  if (settings_of(kind, std::as_const(options)) == nullptr) return nullptr;
  std::any& held = kind.section == rules
                       ? std::get<rule::registered>(options.aggregation.rule).settings
                       : options.own.find(kind.section)->second.settings;
  if (!held.has_value()) held = kind.usual;
  return &held;
}

void add_to_table(std::vector<key>& all, const extension_list& kinds) {
  for (const auto& kind : kinds) {
    if (!is_word(kind->name)) refuse(*kind, "a kind is named with a-z, 0-9 and _");
    if (kind->own_section) add_section(all, *kind);
    add_choice(chooser_of(all, *kind), kind);
    for (key& one : all) {
      const bool all_have_it = std::ranges::count(keys_of_all_kinds, one.path) > 0;
      const bool library_only = (kind->section != rules || one.name == "name") && !all_have_it;
      if (one.section == kind->section && !one.chooses() && library_only) hide(one, kind);
    }
    for (const auto& own : kind->keys) add_key(all, kind, own);
  }
}

}  // namespace starling::deploy

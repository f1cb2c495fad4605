#include "deploy/config/swarm_file.hpp"

#include <algorithm>
#include <array>
#include <system_error>
#include <utility>

#include "aggregation/catalogue/rules.hpp"
#include "deploy/config/defaults.hpp"
#include "deploy/config/key.hpp"
#include "deploy/config/key_registry.hpp"
#include "deploy/config/lasting_keys.hpp"
#include "deploy/config/presets.hpp"
#include "deploy/config/retired_keys.hpp"
#include "deploy/config/suggestions/nearest.hpp"

namespace starling::deploy {
namespace {

using problem = std::optional<config_error>;

/// One key, given a value by someone.
struct setting {
  const key* what;
  node given;
  std::string file;  ///< Or the override.
  int rank;          ///< 0: the file; then override_value::rank.
  std::filesystem::path folder;
};

config_error error_of(const setting& s, const complaint& wrong) {
  return {s.file,        wrong.line,    wrong.column, s.what->path + wrong.below,
          wrong.message, wrong.accepted};
}

config_error unknown_key(const std::string& file, const node& at, const std::string& path) {
  const std::size_t dot = path.rfind('.');
  const std::string parent = dot == std::string::npos ? "" : path.substr(0, dot);
  const std::string near = nearest_key(path);
  if (auto why = why_keys_missing(path); !why.empty()) {
    if (!near.empty() && near.starts_with(parent + '.'))
      why = "did you mean " + near + "? Otherwise, " + why;
    return {file, at.key_line, at.key_column, path, why, {}};
  }
  const bool known_parent = parent.empty() || find_section(parent) != nullptr;
  return {file,
          at.key_line,
          at.key_column,
          path,
          "unknown key" + (near.empty() ? std::string() : "; did you mean " + near + '?'),
          listed(names_below(known_parent ? parent : "", nullptr)),
          config_error::kind::unknown_key};
}

/// Turns a document into settings; knows the file's names, not its values.
class collector {
 public:
  collector(swarm_file& into, std::filesystem::path folder, std::vector<setting>& all)
      : into_(into), folder_(std::move(folder)), all_(all) {}

  problem walk(node& map, const std::string& path) {
    if (map.what == node::kind::null && !path.empty()) return std::nullopt;
    if (map.what != node::kind::map) {
      return config_error{into_.name,
                          map.line,
                          map.column,
                          path,
                          describe(map) + (path.empty() ? " is not a swarm file"
                                                        : " stands where a section is expected"),
                          (path.empty() ? "a map with the sections " : "a map with the keys ") +
                              listed(names_below(path, nullptr))};
    }
    for (node& child : map.children) {
      if (auto wrong = take(child, path.empty() ? child.key : path + '.' + child.key)) return wrong;
    }
    return std::nullopt;
  }

 private:
  problem take(node& child, const std::string& path) {
    into_.positions[path] = {into_.name, child.key_line, child.key_column};
    if (path == "program" && child.what == node::kind::scalar) return take(child, "program.file");
    if (path == "script" && child.what == node::kind::scalar) return take(child, "script.file");
    if (find_section(path) != nullptr) return walk(child, path);
    const key* known = find_key(path);
    if (known == nullptr) return unknown_key(into_.name, child, path);
    into_.positions[path] = {into_.name, child.line, child.column};
    all_.push_back({known, std::move(child), into_.name, 0, folder_});
    return std::nullopt;
  }

  swarm_file& into_;
  std::filesystem::path folder_;
  std::vector<setting>& all_;
};

problem foreign(const setting& s, const swarm_options& options) {
  const key* chooser = find_key(s.what->chooser);
  std::string kinds;
  for (const auto& one : s.what->defaults) kinds += (kinds.empty() ? "" : ", ") + one.kind;
  const key* discount = find_key("strategy.discount");
  const bool means_discount =
      s.what->path == "strategy.gamma" && discount != nullptr && discount->belongs(options);
  return config_error{s.file,
                      s.given.key_line,
                      s.given.key_column,
                      s.what->path,
                      "belongs to " + chooser->path + ' ' + kinds + ", not to " +
                          chooser->write(options).value_or("") +
                          (means_discount ? "; did you mean strategy.discount?" : ""),
                      listed(names_below(s.what->section, &options)),
                      config_error::kind::key_of_other_kind};
}

/// Settings in rising rank to options: first the kinds, then what belongs to them.
class applier {
 public:
  explicit applier(swarm_options& options) : options_(options) {}

  problem apply(const std::vector<setting>& all) {
    for (const setting& s : all) {
      if (!s.what->chooses()) continue;
      if (auto wrong = s.what->read(s.given, s.folder, options_)) return error_of(s, *wrong);
      chosen_[s.what->path] = &s;
    }
    assume_table(all);
    std::vector<const setting*> later;  // another key may make room for it
    for (const setting& s : all) {
      if (s.what->chooses()) continue;
      if (!s.what->belongs(options_)) {
        later.push_back(&s);
      } else if (auto wrong = apply_value(s)) {
        return wrong;
      }
    }
    for (const setting* s : later) {
      if (s->what->path == "aggregation.byzantine" && !chosen_.contains("aggregation.rule") &&
          !s->what->belongs(options_)) {
        options_.aggregation.rule = rule::automatic{};
      }
      if (auto wrong = apply_value(*s)) return wrong;
    }
    return std::nullopt;
  }

  /// A kind may need keys that have no default.
  [[nodiscard]] problem missing(const std::string& file) const {
    for (const key& one : keys()) {
      if (!one.required || given_.contains(one.path) || !one.belongs(options_)) continue;
      if (options_.own.contains(one.section)) continue;  // its keys all have defaults
      const std::string kind = find_key(one.chooser)->write(options_).value_or("");
      config_error error{
          file, 0, 0, one.path, "missing: " + one.chooser + ' ' + kind + " needs it", one.accepted};
      if (const auto by = chosen_.find(one.chooser); by != chosen_.end()) {
        error.file = by->second->file;
        error.line = by->second->given.line;
        error.column = by->second->given.column;
      }
      return error;
    }
    return std::nullopt;
  }

 private:
  void assume_table(const std::vector<setting>& all) {
    const bool has_table_key = std::ranges::any_of(all, [](const setting& s) {
      return s.what->path == "data.path" || s.what->path == "data.label";
    });
    if (has_table_key && !chosen_.contains("data.kind")) options_.data = dataset::csv{};
  }

  problem apply_value(const setting& s) {
    if (!s.what->belongs(options_)) {
      const auto by = chosen_.find(s.what->chooser);
      // The keys of a module may stay in the file while it is turned off.
      const bool overridden =
          by != chosen_.end() && (by->second->rank > s.rank || s.what->binds_hosts);
      return overridden ? std::nullopt : foreign(s, options_);
    }
    if (auto wrong = s.what->read(s.given, s.folder, options_)) return error_of(s, *wrong);
    given_[s.what->path] = true;
    return std::nullopt;
  }

  swarm_options& options_;
  std::map<std::string, const setting*, std::less<>> chosen_;
  std::map<std::string, bool, std::less<>> given_;
};

/// An override as a setting: its text is YAML where the key holds a list, else taken as it is.
messages::result<setting, config_error> setting_of(const override_value& one) {
  const key* known = find_key(one.key);
  if (known == nullptr) {
    config_error error = unknown_key(one.origin, {}, one.key);
    error.line = error.column = 0;
    if (find_section(one.key) != nullptr) {
      const auto meant = key_called(one.key);
      error.message = "a section; one key of it takes a value" +
                      (meant.empty() ? "" : "; did you mean " + meant + '?');
      error.accepted = listed(names_below(one.key, nullptr));
    }
    return messages::failure{error};
  }
  setting made{known, {}, one.origin, static_cast<int>(one.from), "."};
  made.given.what = node::kind::scalar;
  made.given.text = one.value;
  if (!known->is_list) return made;
  auto parsed = parse_document(one.value, one.origin);
  if (!parsed) {
    return messages::failure{config_error{one.origin, 0, 0, one.key,
                                          describe(made.given) + ": " + parsed.error().message,
                                          known->accepted}};
  }
  made.given = std::move(*parsed);
  return made;
}

problem apply_overrides(std::vector<setting>& all, std::span<const override_value> overrides,
                        swarm_file& file) {
  using rank = override_value::rank;
  for (const rank now : {rank::environment, rank::flag}) {
    for (const auto& one : overrides) {
      if (one.from != now) continue;
      auto made = setting_of(one);
      if (!made) return made.error();
      file.positions[one.key] = {one.origin, 0, 0};
      all.push_back(std::move(*made));
    }
  }
  file.options = {};
  applier again(file.options);
  problem wrong = again.apply(all);
  if (!wrong) wrong = again.missing(file.name);
  // A place inside an override's own text would mislead.
  if (wrong && wrong->file != file.name) wrong->line = wrong->column = 0;
  return wrong;
}

/// `radius: 10` with `derive_radius: auto` is how the default is printed, so it states no radius.
void read_printed_radius(const std::vector<setting>& all, swarm_options& options) {
  auto* clipping = std::get_if<rule::centered_clipping>(&options.aggregation.rule);
  if (clipping == nullptr || !clipping->has_default_values()) return;
  const auto rank_of = [&](std::string_view path) {
    int rank = -1;
    for (const setting& s : all) {
      if (s.what->path == path) rank = s.rank;
    }
    return rank;
  };
  if (rank_of("aggregation.derive_radius") >= rank_of("aggregation.radius"))
    clipping->radius.reset();
}

/// A file that states every key has the old values by itself. Any other would silently change.
problem refuse_edition_1(const swarm_file& file, swarm_options as_written,
                         const std::vector<setting>& all) {
  for (const setting& s : all) {
    if (s.rank == 0) mark_key_stated(as_written, s.what->path);
  }
  const auto missing = missing_printed_key(as_written);
  if (!missing) return std::nullopt;
  return error_at(
      file, edition_path,
      "this file does not state every key (it lacks " + *missing + "), and " + edition_1_remedy());
}

/// `as_written`: before any override.
privacy_options::mention privacy_mention(const swarm_file& file, const swarm_options& as_written) {
  using mention = privacy_options::mention;
  // Starling writes every key of the section, also for a run that never asked for privacy.
  constexpr std::array written{"privacy.epsilon", "privacy.sample_rate", "privacy.clip_quantile",
                               "privacy.noise_multiplier", "privacy.danger_seeded_noise"};
  const auto is_stated = [&file](const char* path) { return file.positions.contains(path); };
  if (!as_written.privacy.enabled() && std::ranges::all_of(written, is_stated))
    return mention::nothing;
  if (file.positions.contains("privacy.epsilon")) return mention::section;
  for (const auto& entry : file.positions) {
    if (entry.first.starts_with("privacy.")) return mention::keys_without_epsilon;
  }
  return file.positions.contains("privacy") ? mention::section : mention::nothing;
}

/// A file that is not there can be written by the program itself.
config_error missing_file(const std::filesystem::path& path, config_error error) {
  std::vector<std::string> names;
  for (const auto& one : presets()) names.emplace_back(one.name);
  const std::string name = path.stem().string();
  const std::string preset = find_preset(name) ? name : nearest(name, names);
  const std::string wanted = path.extension().empty() ? path.string() + ".yaml" : path.string();
  error.message += "; to write one: starling config " +
                   (preset.empty() ? std::string("quickstart") : preset) + " -o " + wanted;
  return error;
}

}  // namespace

messages::result<swarm_file, config_error> read_swarm_document(
    node document, const std::string& name, const std::filesystem::path& folder,
    std::span<const override_value> overrides, default_set set) {
  swarm_file file;
  file.name = name;
  std::vector<setting> all;
  if (auto wrong = collector(file, folder.empty() ? "." : folder, all).walk(document, "")) {
    return messages::failure{*wrong};
  }
  applier alone(file.options);
  problem wrong = alone.apply(all);
  if (!wrong && overrides.empty()) wrong = alone.missing(name);
  if (wrong) return messages::failure{*wrong};
  const auto as_written = file.options;
  if (!overrides.empty()) wrong = apply_overrides(all, overrides, file);
  if (!wrong && set == default_set::current && file.options.defaults.named_edition == 1)
    wrong = refuse_edition_1(file, as_written, all);
  if (wrong) return messages::failure{*wrong};
  file.options.privacy.mentioned = privacy_mention(file, as_written);
  if (file.options.split.enabled() && !file.positions.contains("topology.kind") &&
      !file.positions.contains("topology"))
    file.options.topology = topology::mesh{};
  file.options.rounds.quorum_given = file.positions.contains("rounds.quorum");
  file.options.rounds.deadline_given = file.positions.contains("rounds.deadline");
  file.options.script.steps_given = file.positions.contains("strategy.local_steps");
  read_printed_radius(all, file.options);
  file.options.defaults.stated_sections.clear();
  file.options.defaults.set = set;
  for (const setting& s : all) mark_key_stated(file.options, s.what->path);
  apply_defaults(file.options);
  return file;
}

messages::result<swarm_file, config_error> read_swarm_text(
    std::string_view text, const std::string& name, const std::filesystem::path& folder,
    std::span<const override_value> overrides, default_set set) {
  auto document = parse_document(text, name);
  if (!document) return messages::failure{document.error()};
  return read_swarm_document(*std::move(document), name, folder, overrides, set);
}

messages::result<swarm_file, config_error> read_swarm_file(
    const std::filesystem::path& path, std::span<const override_value> overrides, default_set set) {
  auto document = parse_document_file(path, "a swarm file");
  std::error_code error;
  if (!document && path != standard_input && !std::filesystem::exists(path, error)) {
    return messages::failure{missing_file(path, document.error())};
  }
  if (!document) return messages::failure{document.error()};
  auto file = read_swarm_document(*std::move(document), document_name(path), path.parent_path(),
                                  overrides, set);
  if (file && path != standard_input) file->options.source_file = absolute(path, error);
  return file;
}

namespace {

std::vector<const key*> keys_to_write(const swarm_options& options) {
  std::vector<const key*> all;
  // Written out, the default deadline would no longer wait for a program that is working.
  const bool waits =
      (std::holds_alternative<strategy::process>(options.strategy) || options.script.enabled() ||
       options.split.enabled() || strategy::as<strategy::reinforcement>(options.strategy)) &&
      options.rounds.has_default_deadline();
  for (const key& one : keys()) {
    const bool is_unused = one.section == "script"   ? !options.script.enabled()
                           : one.section == "split"  ? !options.split.enabled()
                           : one.path == "data.name" ? options.data_name.empty()
                                                     : waits && one.path == "rounds.deadline";
    if (one.path == "swarm.starting_model" && options.starting_model.empty()) continue;
    if (!is_unused) all.push_back(&one);
  }
  return all;
}

/// Whether the key is not set, and setting it to its default would change the run.
bool is_better_unset(const key& one, const swarm_options& options) {
  const auto& rounds = options.rounds;
  if (one.path == "aggregation.derive_radius") {
    const auto* clipping = std::get_if<rule::centered_clipping>(&options.aggregation.rule);
    return clipping != nullptr && clipping->has_default_values() && clipping->radius;
  }
  if (one.path == "rounds.deadline") return rounds.has_default_deadline();
  if (one.path == "strategy.local_steps")
    return options.script.enabled() && !options.split.enabled() && !options.script.steps_given &&
           holds_default(one, options);
  if (one.path != "rounds.quorum" || !rounds.spares_silent_senders()) return false;
  const auto& how = options.aggregation;
  return aggregation::byzantine_max(how, options.nodes) > 0 || !how.changes.empty();
}

}  // namespace

std::string to_yaml(const swarm_options& options) {
  auto all = keys_to_write(options);
  std::erase_if(
      all, [&](const key* one) { return one->is_retired && !is_needed_in_file(*one, options); });
  return to_yaml(options, all);
}

std::string to_stable_yaml(const swarm_options& options) {
  auto all = keys_to_write(options);
  std::erase_if(all, [&](const key* one) { return is_unused_addition(*one, options); });
  auto explicit_options = options;
  explicit_options.rounds.quorum_given = explicit_options.rounds.deadline_given = true;
  return to_yaml(explicit_options, all);
}

std::string to_yaml(const swarm_options& options, std::span<const key* const> of) {
  std::string text;
  const auto depth = [](std::string_view path) {
    std::size_t dots = 0;
    for (const char c : path) dots += c == '.' ? 1 : 0;
    return dots;
  };
  std::string open;
  for (const key* one : of) {
    const auto value = one->write(options);
    if (!value) continue;
    if (one->section != open) {
      // A section inside one that only holds sections begins with its parent's line.
      const std::string parent = one->section.substr(0, one->section.find('.'));
      if (parent != open && parent != one->section && !open.starts_with(parent)) {
        text += parent + ":\n";
      }
      text += std::string(2 * depth(one->section), ' ') +
              one->section.substr(one->section.rfind('.') + 1) + ":\n";
      open = one->section;
    }
    text += std::string(2 * depth(one->path), ' ') + (is_better_unset(*one, options) ? "# " : "") +
            one->name + ": " + *value + '\n';
  }
  return text;
}

std::optional<config_error> find_fault(const swarm_options& options) {
  auto read = read_swarm_text(to_yaml(options), "", "");
  if (read || read.error().key.empty()) return std::nullopt;  // long lists are a file's trouble
  return std::move(read).error();
}

origin locate(const swarm_file& file, std::string_view key) {
  for (std::string path(key); !path.empty();) {
    if (const auto found = file.positions.find(path); found != file.positions.end()) {
      return found->second;
    }
    const std::size_t dot = path.rfind('.');
    path.resize(dot == std::string::npos ? 0 : dot);
  }
  return {file.name, 0, 0};
}

config_error error_at(const swarm_file& file, std::string key, std::string message,
                      std::string accepted) {
  const origin at = locate(file, key);
  return {at.file, at.line, at.column, std::move(key), std::move(message), std::move(accepted)};
}

}  // namespace starling::deploy

#include "deploy/config/retired_keys.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "deploy/config/defaults.hpp"
#include "deploy/config/lasting_keys.hpp"

namespace starling::deploy {
namespace {

constexpr const char* retired_sentence = "It has no effect any more, and can be deleted.";

template <class T>
key retired_key(key_head head, const value<T>& how) {
  key made = described(std::move(head), how.type, how.accepted, retired_sentence);
  made.is_retired = true;
  made.read = [how, path = made.path](const node& from, const std::filesystem::path& folder,
                                      swarm_options& options) -> outcome {
    T given{};
    if (auto wrong = how.read(from, folder, given)) return wrong;
    options.defaults.retired[path] = how.write(given);
    return std::nullopt;
  };
  made.write = [unset = how.write(T{}), path = made.path](const swarm_options& options) {
    const auto given = options.defaults.retired.find(path);
    return std::optional(given == options.defaults.retired.end() ? unset : given->second);
  };
  return made;
}

bool is_listed(const swarm_options& options, std::string_view path) {
  return std::ranges::contains(options.defaults.stated_keys, path);
}

/// A run folder leaves out the sections that a program has replaced, and a build those of modules.
bool is_printed_section(const std::string& section, const swarm_options& options) {
  constexpr std::array<std::string_view, 5> always{"swarm", "rounds", "checkpoint", "evaluation",
                                                   "supervision"};
  return std::ranges::contains(always, section) ||
         std::ranges::any_of(options.defaults.stated_keys, [&](const std::string& path) {
           return path.starts_with(section + '.');
         });
}

}  // namespace

key edition_key() {
  key made = described({edition_path, set_by::request, hold::free, scope::programs_too},
                       "whole number", "2", retired_sentence);
  made.is_retired = true;
  made.read = [](const node& from, const std::filesystem::path&,
                 swarm_options& options) -> outcome {
    std::uint64_t number = 0;
    if (auto wrong = read_whole(from, "2", number)) return wrong;
    if (number != 1 && number != 2)
      return complain(from, "there is no edition " + from.text + "; delete the key", "2");
    options.defaults.named_edition = static_cast<unsigned>(number);
    return std::nullopt;
  };
  made.write = [](const swarm_options& options) {
    return std::optional<std::string>(options.defaults.set == default_set::stored ? "1" : "2");
  };
  return made;
}

key retired_switch(key_head head) {
  return retired_key(std::move(head), flag());
}

key retired_optional_switch(key_head head) {
  return retired_key(std::move(head), or_word(flag(), "auto", "auto, true, false"));
}

std::string edition_1_remedy() {
  return "the defaults of edition 1 are gone\nhint: delete the edition to get today's defaults; "
         "to keep the old values, save `starling config FILE --print` of release 0.5.0, and run "
         "that file";
}

std::optional<std::string> missing_printed_key(const swarm_options& options) {
  // These are printed as comments where stating them would change the run.
  constexpr std::array<std::string_view, 3> optional{"rounds.quorum", "rounds.deadline",
                                                     "strategy.local_steps"};
  for (const key& one : keys()) {
    const bool is_printed = (was_there_first(one) || has_conditional_default(one)) &&
                            !one.is_retired && !std::ranges::contains(optional, one.path);
    if (is_printed && one.belongs(options) && !is_listed(options, one.path) &&
        is_printed_section(one.section, options))
      return one.path;
  }
  return std::nullopt;
}

bool is_needed_in_file(const key& retired, const swarm_options& options) {
  if (retired.path == edition_path) return options.defaults.set != default_set::current;
  return !holds_default(retired, options) &&
         !std::ranges::contains(options.defaults.applied, retired.path, &applied_default::key);
}

std::vector<std::string> retired_key_warnings(const swarm_options& options) {
  std::vector<std::string> warnings;
  for (const auto& one : options.defaults.applied) {
    const key* known = find_key(one.key);
    if (known != nullptr && known->is_retired && one.before == "false" &&
        is_listed(options, one.key))
      warnings.push_back(one.key + ": false has no effect any more; delete the key");
  }
  return warnings;
}

}  // namespace starling::deploy

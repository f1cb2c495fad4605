#include "deploy/cli/flags/flags.hpp"

#include <algorithm>
#include <charconv>
#include <iostream>
#include <iterator>
#include <sstream>
#include <string_view>

#include <unistd.h>

#include "actors/system/output_place_driver.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/event_flag.hpp"
#include "deploy/config/suggestions/nearest.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/config/value.hpp"

namespace starling::deploy {

namespace {

constexpr std::string_view offers = "offers";

}  // namespace

void add_override_flags(CLI::App& command, override_flags& into) {
  // One value each time: what follows is not taken for another.
  command
      .add_option("--set", into.sets,
                  "Override a key of the swarm file, for example `--set rounds.max=20`")
      ->type_name("KEY=VALUE")
      ->allow_extra_args(false)
      ->check(offered(override_words()));
  command.add_option("--seed", into.seed, "Override the random seed, `swarm.seed`")->type_name("N");
}

messages::result<std::vector<override_value>, config_error> collect_overrides(
    const override_flags& flags) {
  auto all = environment_overrides(environ);
  if (!all) return all;
  for (const auto& text : flags.sets) {
    auto one = parse_set(text);
    if (!one) return messages::failure{one.error()};
    all->push_back(*std::move(one));
  }
  if (flags.seed) all->push_back({"swarm.seed", *flags.seed, "--seed"});
  return all;
}

messages::result<swarm_file, config_error> read_command_swarm(const std::string& file,
                                                              const override_flags& flags) {
  const auto overrides = collect_overrides(flags);
  if (!overrides) return messages::failure{overrides.error()};
  return read_swarm_file(file, *overrides);
}

CLI::Validator whole_number(std::uint64_t min, std::uint64_t max) {
  const auto check = [min, max](const std::string& text) -> std::string {
    std::uint64_t value = 0;
    const char* end = text.data() + text.size();
    const auto [stop, wrong] = std::from_chars(text.data(), end, value);
    if (wrong == std::errc() && stop == end && value >= min && value <= max) return "";
    return text + " is not a whole number from " + std::to_string(min) + " to " +
           std::to_string(max);
  };
  return CLI::Validator(check, "");
}

CLI::Validator one_word_of(const std::vector<std::string>& words) {
  const auto check = [words](const std::string& text) -> std::string {
    if (std::ranges::find(words, text) != words.end()) return "";
    return '\'' + text + "' is not a known value" + did_you_mean(text, words) +
           " (accepted: " + listed(words) + ')';
  };
  return CLI::Validator(check, "", offered(words).get_name());
}

CLI::Validator offered(const std::vector<std::string>& words) {
  std::string name(offers);  // a validator's name is shown nowhere
  for (const auto& word : words) name += ' ' + word;
  return CLI::Validator([](const std::string&) { return std::string(); }, "", name);
}

std::vector<std::string> offered_words(const CLI::Validator& validator) {
  std::istringstream name(validator.get_name());
  std::string word;
  if (!(name >> word) || word != offers) return {};
  return {std::istream_iterator<std::string>(name), {}};
}

bool rejects_other_words(const CLI::Validator& validator) {
  const std::string never_offered = " ";
  return !offered_words(validator).empty() && !validator(never_offered).empty();
}

int refuse(const config_error& error) {
  return refuse(to_string(error), {run_cause::bad_setting, error.key});
}

int refuse(const std::string& why, const attribution& cause) {
  std::cerr << "starling: " << why << '\n';
  emit_failure(why, cause);
  return exit_usage;
}

int refuse(const std::string& why, int status) {
  std::cerr << "starling: " << why << '\n';
  emit_failure(why, {status == exit_usage ? run_cause::bad_setting : run_cause::unspecified});
  return status;
}

std::string unwritable_file(const std::string& path) {
  return actors::why_unwritable(path);
}

}  // namespace starling::deploy

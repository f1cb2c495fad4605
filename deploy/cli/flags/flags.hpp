#pragma once

#include <cstdint>
#include <iostream>
#include <optional>
#include <string>
#include <vector>

#include <CLI/App.hpp>
#include <CLI/Validators.hpp>

#include "deploy/cli/flags/commands.hpp"
#include "deploy/config/config_error.hpp"
#include "deploy/config/overrides.hpp"
#include "messages/types/result.hpp"
#include "messages/types/run_cause.hpp"

// What several subcommands have in common on the command line.

namespace starling::deploy {

/// What the command line overrides in a swarm file.
struct override_flags {
  std::vector<std::string> sets;
  std::optional<std::string> seed;  ///< Checked as the key that it stands for.
};
void add_override_flags(CLI::App& command, override_flags& into);

/// The environment's overrides, then the flags'; of --set and --seed the latter holds.
messages::result<std::vector<override_value>, config_error> collect_overrides(
    const override_flags& flags = {});

struct swarm_file;

/// A swarm file as every command reads it: with the environment, and with its flags if it has any.
messages::result<swarm_file, config_error> read_command_swarm(const std::string& file,
                                                              const override_flags& flags = {});

/// Accepts digits that make a number of this range, and nothing else.
CLI::Validator whole_number(std::uint64_t min, std::uint64_t max);

/// Accepts one of these words, and tells the nearest to another. Shells offer them.
CLI::Validator one_word_of(const std::vector<std::string>& words);

/// Accepts anything; shells offer these words. None may have a blank.
CLI::Validator offered(const std::vector<std::string>& words);

/// What either of the two was made with; nothing for other validators.
std::vector<std::string> offered_words(const CLI::Validator& validator);

/// Returns true for `one_word_of`, and false for `offered` and all other validators.
bool rejects_other_words(const CLI::Validator& validator);

/// Prints why a configuration, or anything else that was asked for, is refused, and returns the
/// exit status for it.
int refuse(const config_error& error);
int refuse(const std::string& why, const attribution& cause);
int refuse(const std::string& why, int status = exit_usage);

/// Why nothing could be written there, known before there is anything to write; empty where it can.
std::string unwritable_file(const std::string& path);

/// Prints to stdout; the exit status for whether that worked.
inline int print_text(const std::string& text) {
  std::cout << text << std::flush;
  return std::cout ? exit_success : exit_failed;
}

}  // namespace starling::deploy

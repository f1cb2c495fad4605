#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace starling::deploy {

/// A flag of a command, or an argument that stands without one.
struct flag_description {
  std::vector<std::string> names;  ///< "-o", "--output"; an argument has one: "FILE".
  std::string value;               ///< What stands after the name: "DIR"; empty: nothing.
  std::string sentence;
  std::vector<std::string> words;  ///< What it can be; "KEY=" where more follows. Empty: anything.
  bool required = false;
  bool repeats = false;
  bool words_are_examples = false;  ///< `words` only serves completion; other values may be valid.
  std::string default_value{};
  std::string environment{};  ///< The variable that supplies the value if the flag is absent.
  std::vector<std::string> needs{};
  std::vector<std::string> excludes{};
};

/// A command, with all that can follow it.
struct command_description {
  std::string name;
  std::string sentence;
  std::string closing;  ///< The paragraphs at the end of its help, one per line.
  std::vector<flag_description> flags;
  std::vector<flag_description> arguments;
  std::vector<command_description> commands;
  std::string group{};  ///< The heading it is listed under. Commands of one group are adjacent.
  std::string page{};   ///< The page with details, relative to docs/reference; may be empty.
};

/// What a shell offers for a value.
enum class value_kind : unsigned char { text, file, folder };

/// By the name that the help has for it: "FILE", "OUT", "MODEL" and "IN.npy" are files, "DIR" is a
/// folder.
value_kind kind_of(std::string_view value_name);

/// A command with the words that lead to it, after the program's own name: " bench train".
struct placed_command {
  std::string path;
  const command_description* command;
};

/// All commands of the program, itself first, each before those below it.
std::vector<placed_command> all_commands(const command_description& program);

/// Text within single quotes for a POSIX shell or zsh.
std::string single_quoted(std::string_view text);

}  // namespace starling::deploy

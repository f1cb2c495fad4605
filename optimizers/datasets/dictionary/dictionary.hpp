#pragma once

#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "optimizers/data_options.hpp"

namespace starling::optimizers {

/// The variables of a study or a training: docs/reference/dictionary.md.
using dictionary = std::vector<starling::dataset::variable>;

inline constexpr std::size_t dictionary_bytes_max = 1 << 20;
inline constexpr std::size_t dictionary_entries_max = 1000;

/// A mistake in a dictionary or a mapping. `what` is "KEY: WHY".
struct dictionary_error : std::invalid_argument {
  dictionary_error(int at, const std::string& key, const std::string& why)
      : std::invalid_argument(key.empty() ? why : key + ": " + why), line(at) {}

  int line;  ///< From 1; 0: unknown.
};

/// `text` is a map in YAML or JSON, from each name to its declaration. Throws: dictionary_error.
dictionary parse_dictionary(const std::string& text);
/// One line of JSON.
std::string to_text(const dictionary& variables);

std::string to_string(starling::dataset::variable::kind type);

}  // namespace starling::optimizers

#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace starling::optimizers {

/// The same text for words that differ in letter case, a final point, or the way a number is
/// written.
std::string comparable_word(const std::string& word);
/// The same, but of numbers only 1.0 is 1: codes such as 038.1 and 38.10 differ.
std::string level_key(const std::string& word);

/// Where a word stands in a list: as it is written, else in either letter case and with or without
/// a point at its end, else as the same number: "2" for "2.0". In a list of truth values, "1"
/// is also found for "True" or "yes".
std::optional<std::size_t> find_word(const std::vector<std::string>& known,
                                     const std::string& wanted);

}  // namespace starling::optimizers

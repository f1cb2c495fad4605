#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/black_box.hpp"

// What a program that is an objective reads and prints: docs/reference/search.md.

namespace starling::actors {

/// One line of JSON: an object with the value of each variable.
std::string point_json(const optimizers::trial& at);

/// The command with each `{NAME}` of a variable, `{point_number}` and `{worker}` replaced.
std::vector<std::string> command_for(std::span<const std::string> command,
                                     const optimizers::trial& at);
/// The first word that is, or ends in `=` and, a `{NAME}` that nothing replaces; or empty.
std::string unknown_placeholder(std::span<const std::string> command,
                                std::span<const objective::variable> variables);

/// Reads the last line that is not blank: the value and each constraint, as numbers in that order
/// or as a JSON object. Any text gives them, or one sentence.
messages::result<optimizers::outputs, std::string> outputs_in(
    std::string_view printed, std::span<const std::string> constraints);

/// The last line that is not blank, without the blanks around it.
std::string_view last_line_of(std::string_view text);

}  // namespace starling::actors

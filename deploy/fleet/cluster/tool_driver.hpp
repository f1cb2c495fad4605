#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/system/child_driver.hpp"

namespace starling::deploy {

/// Runs a command to its end, and returns its stdout.
/// Throws: runtime_error with its stderr, unless it succeeds.
std::string run_tool(const std::vector<std::string>& words, std::string_view input = {});

/// Sends what a child still has to get, and waits at most so long for its output.
void await_output(actors::child& program, int milliseconds);

/// Removes the whole lines from the front of `text`, and returns them without their ends.
std::vector<std::string> take_lines(std::string& text);

}  // namespace starling::deploy

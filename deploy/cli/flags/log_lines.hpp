#pragma once

#include <cstdint>
#include <string>

namespace starling::deploy {

/// One line on stderr, in one piece, from any thread.
void log_line(const std::string& text);

/// From now on each line on `std::cerr` is {"time", "level", "message"}. One that begins with
/// "starling: " is an error, with "warning: " a warning, and others are info.
void log_as_json();
bool logs_as_json();

/// Adds `run`, `host` and `round` to the JSON lines from now on, except where they are empty or 0.
void set_log_context(const std::string& run, const std::string& host, std::uint64_t round);

/// A line about one of several runs.
void log_line_of_run(const std::string& run, std::uint64_t round, const std::string& text);

}  // namespace starling::deploy

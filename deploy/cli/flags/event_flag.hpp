#pragma once

#include <string>

#include "actors/core/reports/run_event.hpp"
#include "deploy/cli/flags/flags.hpp"

namespace starling::deploy {

void add_events_flag(CLI::App& command);

/// To the descriptor of `--events`, if there is one. Any thread may call it.
void emit_event(const run_event& event);
bool emits_events();

/// The process ends without a result.
void emit_failure(const std::string& text, attribution why);

}  // namespace starling::deploy

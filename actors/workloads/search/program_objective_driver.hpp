#pragma once

#include <memory>
#include <string>
#include <vector>

#include "optimizers/black_box.hpp"

namespace starling::actors {

/// Starts a program for each point, and kills it with all that it has started when the trial stops.
std::shared_ptr<const optimizers::black_box> program_objective(
    std::vector<std::string> command, std::vector<std::string> constraints);

/// Why the program cannot be started on this machine; empty if it can.
std::string why_not_runnable(const std::string& program);

}  // namespace starling::actors

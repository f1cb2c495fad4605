#pragma once

#include <string>

#include "actors/core/reports/run_result.hpp"

namespace starling::deploy {

/// Accuracy over rounds.
std::string accuracy_figure(const run_result& result);

/// Accuracy and loss over rounds; the loss alone where the target is a number.
std::string learning_figures(const run_result& result);

/// A figure for each metric, except a return, which has its own.
std::string own_figures(const run_result& result);

/// Refusals by reason, over rounds; empty where there were none.
std::string refusals_figure(const run_result& result);

/// What was sent, over rounds.
std::string bytes_figure(const run_result& result);

/// How long each round took.
std::string duration_figure(const run_result& result);

/// Whose proposals were refused, and why: the peers refused most, and all adversaries while they
/// fit.
std::string peer_figure(const run_result& result);

}  // namespace starling::deploy

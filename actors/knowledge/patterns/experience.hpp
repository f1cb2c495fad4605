#pragma once

#include "actors/knowledge/log/entries.hpp"

namespace starling::knowledge {

inline constexpr double step_default = 0.1;

/// The weight of each next state. Together they are about the visits.
std::vector<double> next_weights(const pattern_entry& entry);

/// Adds the observations of `later`, as if each had earned its mean reward. Each moves the reward
/// and the outcomes by max(1 / visits, `step`). The sources stay as they are.
void add_experience(pattern_entry& entry, const pattern_entry& later, double step = step_default);

/// Adds one observation, whose only source is this process.
void add_observation(pattern_entry& entry, const pattern_entry& observed, double step);

/// Adds the observations of another copy of the agent that `entry` does not include.
void merge_experience(pattern_entry& entry, const pattern_entry& other, double step);

/// Removes the visits and next states of `earlier`, which `entry` continues. The reward stays.
void remove_experience(pattern_entry& entry, const pattern_entry& earlier);

}  // namespace starling::knowledge

#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "actors/core/plan/swarm_options.hpp"

// A checkpoint and a model record how their run has held examples out, so that whatever continues
// them holds out the same ones. The note is "hash SEED", "position SEED" or "stored SEED".

namespace starling::actors {

inline constexpr const char* held_out_rule_note = "held_out_rule";

[[nodiscard]] std::string held_out_rule_text(const swarm_options& options);

/// `notes`: those of a checkpoint. Throws: invalid_swarm for an unknown rule.
[[nodiscard]] held_out_options held_out_of_checkpoint(
    const std::map<std::string, std::string>& notes);
/// `notes`: the metadata of a starting model. Throws: invalid_swarm for an unknown rule.
[[nodiscard]] held_out_options held_out_of_model(const std::map<std::string, std::string>& notes);

/// The seed with which the data are read. A table's schema has its own, and digits are drawn anew.
[[nodiscard]] std::uint64_t reading_seed(const swarm_options& options);

}  // namespace starling::actors

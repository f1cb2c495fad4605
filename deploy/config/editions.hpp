#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/core/plan/plug_ins.hpp"
#include "deploy/config/key.hpp"

// An edition is a table of defaults for ordinary keys. No other code reads its number.

namespace starling::deploy {

inline constexpr const char* edition_path = "swarm.edition";

key edition_key();

/// Whether a file of this edition that names no `data.kind` has a table, if it has a path or a
/// label.
bool assumes_table(const edition_options& edition);

/// What a program does with a swarm, where its options do not show that.
struct swarm_use {
  bool searches = false;
  bool has_rounds = true;  ///< False for a federated program, and for nodes that only answer calls.
  bool own_topology = false;
  bool own_links = false;
  bool own_optimizer = false;
  bool own_defence = false;   ///< A rule, an attack or a round stage.
  std::size_t dimension = 0;  ///< Of the program's own objective, if it has a box.
  bool own_model = false;
  bool own_data = false;  ///< Examples in memory, or members that hold their own.
};

/// Gives the edition's values to the keys that the user has not set, and withdraws those of an
/// earlier call that no longer suit the run. Returns "KEY: VALUE" for each entry that is left out
/// only because a program's struct holds the default of edition 1.
std::vector<std::string> apply_edition(swarm_options& options, swarm_use use = {});

swarm_use use_of_swarm(const actors::plug_ins& own);

/// For a program that minimises and names no optimizer: CMA-ES in a shared search, and otherwise a
/// particle swarm.
void choose_default_optimizer(swarm_options& options, swarm_use use);

/// Records that a program has replaced a section with a struct of its own.
void mark_section_stated(swarm_options& options, std::string_view section);
/// Records that a program may have assigned any member. The edition's values so far remain.
void mark_all_stated(swarm_options& options);

/// The section of the reference that lists the differences.
std::string editions_markdown();

}  // namespace starling::deploy

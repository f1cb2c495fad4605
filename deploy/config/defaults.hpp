#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/core/plan/plug_ins.hpp"
#include "deploy/config/key.hpp"

// The defaults that depend on the rest of the run, one row each. Where no row applies, a key has
// its base value, which is that of its struct. Hashes omit base values, so those never change.

namespace starling::deploy {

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

/// Gives their defaults to the keys that the user has not set, and withdraws those of an earlier
/// call that no longer suit the run.
void apply_defaults(swarm_options& options, swarm_use use = {});

/// The same swarm with another set of defaults.
swarm_options with_defaults(swarm_options options, default_set set, swarm_use use = {});

/// What releases up to 0.5.0 may have made of the same file or program, the likelier first.
std::vector<swarm_options> earlier_defaults(const swarm_options& options, swarm_use use = {});

swarm_use use_of_swarm(const actors::plug_ins& own);

/// For a program that minimises and names no optimizer: CMA-ES in a shared search, and otherwise a
/// particle swarm.
void choose_default_optimizer(swarm_options& options, swarm_use use);

/// Records that a file or a flag has set this key.
void mark_key_stated(swarm_options& options, std::string_view path);
/// Records that a program has replaced a section with a struct of its own.
void mark_section_stated(swarm_options& options, std::string_view section);
/// Records that a program may have assigned any member. The defaults so far remain.
void mark_all_stated(swarm_options& options);

bool has_conditional_default(const key& one);
/// A line "VALUE: WHERE" for each row of this key.
std::vector<std::string> conditional_defaults_of(const key& one);
/// The section of the reference that lists the rows.
std::string defaults_markdown();

}  // namespace starling::deploy

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "deploy/config/key.hpp"

// Keys that files of release 0.5.0 have, and that no longer decide anything. They stay in the table
// because stored hashes, signed plans and the greetings of hosts contain their values.

namespace starling::deploy {

inline constexpr const char* edition_path = "swarm.edition";

key edition_key();

/// A switch that was false unless it was set.
key retired_switch(key_head head);
/// A switch that was `auto` unless it was set.
key retired_optional_switch(key_head head);

/// What to do instead of asking for edition 1.
std::string edition_1_remedy();

/// A key that `starling config --print` of release 0.5.0 writes, and that the file lacks.
std::optional<std::string> missing_printed_key(const swarm_options& options);

/// Whether a swarm file needs this retired key to stand for the same run again.
bool is_needed_in_file(const key& retired, const swarm_options& options);

/// A warning for each retired key by which the file asks for a behaviour that is gone.
std::vector<std::string> retired_key_warnings(const swarm_options& options);

}  // namespace starling::deploy

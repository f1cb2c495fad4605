#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/simulator/feature_settings.hpp"
#include "actors/simulator/scenario.hpp"

namespace starling::actors {

/// What the simulator needs of the swarm file's table of keys, which lives in deploy/config.
struct settings_reader {
  /// `small_swarm_file` with these settings; none where a key does not belong to a chosen kind.
  std::function<std::optional<swarm_options>(const feature_settings&)> read;
  /// See `run_context::keys_set`.
  std::function<std::vector<std::string>(const swarm_options&, std::string_view)> keys_set;
  /// Gives the keys that are not set the defaults of a swarm file with the same hosts.
  std::function<void(swarm_options&)> apply_defaults;
};

/// Draws until Starling accepts the swarm. The same seed gives the same scenario in one version of
/// the program; a new feature changes what seeds stand for.
[[nodiscard]] scenario draw_scenario(std::uint64_t seed, const settings_reader& reader);

}  // namespace starling::actors

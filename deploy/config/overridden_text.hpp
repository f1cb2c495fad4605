#pragma once

#include <span>
#include <string>
#include <vector>

#include "deploy/config/config_error.hpp"
#include "deploy/config/overrides.hpp"
#include "messages/types/result.hpp"

// A swarm file for other machines, which do not have this one's environment.

namespace starling {
struct swarm_options;
}

namespace starling::deploy {

/// The text of a swarm file that states `overrides` itself. `options` is what was read from `text`
/// with them, and `name` is the file's, for errors. Paths stay as they are written, so a relative
/// one begins where the new text is put. If the overrides change anything, the comments are lost.
///
/// Law: apart from relative paths, reading it without overrides gives `options`.
/// Errors: `text`, or the value of a list, is not YAML.
messages::result<std::string, config_error> overridden_text(
    const std::string& text, const std::string& name, std::span<const override_value> overrides,
    const swarm_options& options);

/// Without the keys that are each machine's own: paths, threads and the device.
std::vector<override_value> without_local_keys(std::vector<override_value> overrides);

}  // namespace starling::deploy

#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"
#include "deploy/config/config_error.hpp"
#include "deploy/config/document.hpp"
#include "deploy/config/overrides.hpp"
#include "messages/types/result.hpp"

namespace starling::deploy {

struct key;

/// What a swarm file says, and where it says it.
struct swarm_file {
  swarm_options options;
  std::string name;                         ///< As it was given; errors begin with it.
  std::map<std::string, origin> positions;  ///< Of each key and section that is set.
};

/// Reads a swarm file, or standard input for "-", and what overrides it. The file has to be right
/// on its own. Where an override chooses another kind, the file's keys that only the old kind has
/// are left out. `set` is an earlier one only for a file that Starling has stored.
///
/// Errors: the file is missing, unreadable, larger than 1 MiB, not YAML, not a map; a key is
///         unknown, given twice, of the wrong type, unit or range, foreign to the chosen kind, or
///         missing where the kind needs it. The first is reported.
messages::result<swarm_file, config_error> read_swarm_file(
    const std::filesystem::path& path, std::span<const override_value> overrides = {},
    default_set set = default_set::current);

/// The same for a text at hand; relative paths in it are relative to `folder`.
messages::result<swarm_file, config_error> read_swarm_text(
    std::string_view text, const std::string& name, const std::filesystem::path& folder,
    std::span<const override_value> overrides = {}, default_set set = default_set::current);

/// The same for a document that has been read already, or for a part of one.
messages::result<swarm_file, config_error> read_swarm_document(
    node document, const std::string& name, const std::filesystem::path& folder,
    std::span<const override_value> overrides = {}, default_set set = default_set::current);

/// The effective configuration: every key that the chosen kinds have. Paths are absolute.
///
/// Law: reading it gives the same options.
std::string to_yaml(const swarm_options& options);
/// Of these keys alone.
std::string to_yaml(const swarm_options& options, std::span<const key* const> of);

/// Why no swarm file could say this: a value that is none, out of range, or missing. Nothing where
/// one can: whoever describes a swarm in a program is held to the same bounds.
std::optional<config_error> find_fault(const swarm_options& options);

/// What a host says of its file to the others, see actors/network/host/wire/file_marks.hpp: of the
/// sections that all should have alike, without paths and threads, which are each machine's own.
/// `environment` is `plan::environment_description`, and `start` is
/// `host_flags::start_fingerprint`.
std::vector<std::string> file_marks(const swarm_options& options, std::string_view environment = {},
                                    std::string_view start = {});

/// Where a key was set; where it was not, its section; failing that, the file as a whole.
origin locate(const swarm_file& file, std::string_view key);

/// An error about a key that only shows once the swarm is built.
config_error error_at(const swarm_file& file, std::string key, std::string message,
                      std::string accepted = {});

/// As `to_yaml`, for hashes that are stored: a new key changes the text only where it is set.
std::string to_stable_yaml(const swarm_options& options);

}  // namespace starling::deploy

#pragma once

#include <filesystem>
#include <string>

#include "actors/program/part/site_policy.hpp"
#include "messages/types/result.hpp"

// A site's policy as YAML: docs/reference/programs/site-files.md.

namespace starling::deploy {

/// A key that is left out keeps its default, so an empty text is the default policy. `name` stands
/// for the text in errors.
///
/// Errors: a sentence with line, key and what is accepted.
messages::result<programs::site_policy, std::string> parse_site_policy(const std::string& text,
                                                                       const std::string& name);

/// The text of a policy file, or of the policy `standard` if no file has that name.
/// Errors: it cannot be read, or exceeds 1 MiB.
messages::result<std::string, std::string> read_policy_text(const std::filesystem::path& path);

messages::result<programs::site_policy, std::string> read_site_policy(
    const std::filesystem::path& path);

}  // namespace starling::deploy

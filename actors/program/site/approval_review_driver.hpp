#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "actors/program/part/site_policy.hpp"
#include "actors/program/site/approval.hpp"

namespace starling::programs {

struct approval_request {
  std::filesystem::path file{};
  std::filesystem::path key_file{};
  std::uint64_t runs = 1;
  std::string policy_text{};
};

/// Derives what would leave the site that has this identity, stores its approval, and returns a
/// summary for a terminal. `policy` is what `request.policy_text` says.
///
/// Throws: invalid_swarm, with the key of the swarm file, or without one if the file or the folder
///         is to blame.
std::string approve_in_swarm(const approval_request& request, const site_policy& policy,
                             const swarm_options& swarm, const messages::identity& self);

/// Throws: invalid_swarm with this key, if the file is missing, empty or too large for a program.
[[nodiscard]] std::string read_program_bytes(const std::filesystem::path& path, const char* key);

}  // namespace starling::programs

#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"
#include "actors/program/wire/stream_items.hpp"
#include "messages/security/keys.hpp"
#include "messages/types/result.hpp"

// The format is described in docs/reference/programs/site-files.md.

namespace starling::programs {

using swarm_digest = messages::octets<struct program_swarm_digest_tag, 32>;

inline constexpr std::uint32_t approval_version = 1;
inline constexpr std::size_t approval_bytes_max = std::size_t{2} << 20U;
inline constexpr std::uint64_t approval_runs_max = 10'000;

/// BLAKE2b-256 of a program's file.
[[nodiscard]] program_digest digest_of_program(std::string_view file);

/// The hash of what decides who receives a site's values and in which form: the swarm's name, each
/// host's name, peer id, nodes and role, secure aggregation and noise. Addresses may change.
[[nodiscard]] swarm_digest digest_of_swarm(const swarm_options& options);

/// A site's consent to run one program in one swarm.
struct approval {
  std::uint32_t version = approval_version;
  program_digest program{};
  swarm_digest swarm{};
  std::uint64_t runs = 0;
  std::string policy{};  ///< The text of the site's policy file; empty: the default policy.
  /// Random. Runs are counted for it, so a new approval starts at zero.
  messages::octets<struct approval_id_tag, 8> id{};
  messages::signature signature{};

  static constexpr auto name = "approval";
  static constexpr auto fields(auto& self) {
    return std::tie(self.version, self.program, self.swarm, self.runs, self.policy, self.id,
                    self.signature);
  }
};

/// Returns the bytes of the approval's file.
[[nodiscard]] std::vector<std::byte> sign_approval(approval terms, const messages::identity& site);

/// Errors: a phrase, unless `site` has signed these bytes for this program and this swarm.
messages::result<approval, std::string> check_approval(std::span<const std::byte> bytes,
                                                       const messages::verification_key& site,
                                                       const program_digest& program,
                                                       const swarm_digest& swarm);

}  // namespace starling::programs

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "actors/knowledge/agent/agent_types.hpp"

// What agents exchange besides logs. The bytes are in docs/reference/agents.md.

namespace starling::knowledge {

inline constexpr std::size_t agent_message_bytes_max = 1024;

/// A coordinator's first message in a session.
struct swarm_settings {
  std::uint32_t dimension = 0;
  std::string embedder;
  std::uint32_t byzantine = 0;

  static constexpr auto name = "swarm_settings";
  static constexpr auto fields(auto& self) {
    return std::tie(self.dimension, self.embedder, self.byzantine);
  }
};

struct agent_heartbeat {
  std::string agent_name;
  std::uint32_t cpu_percent = 0;
  std::uint64_t free_mb = 0;
  messages::signature signature{};

  static constexpr auto name = "agent_heartbeat";
  static constexpr auto fields(auto& self) {
    return std::tie(self.agent_name, self.cpu_percent, self.free_mb, self.signature);
  }
};

/// Asks for the digest of the receiver's logs, once it has handled all earlier messages.
struct sync_probe {
  std::uint64_t number = 0;

  static constexpr auto name = "sync_probe";
  static constexpr auto fields(auto& self) { return std::tie(self.number); }
};

struct sync_probe_reply {
  std::uint64_t number = 0;
  batch_hash digest{};

  static constexpr auto name = "sync_probe_reply";
  static constexpr auto fields(auto& self) { return std::tie(self.number, self.digest); }
};

/// The index is sent: add only at the end.
using agent_message = std::variant<swarm_settings, agent_heartbeat, sync_probe, sync_probe_reply>;

std::vector<std::byte> encode_agent_message(const agent_message& message);
/// Whether the payload begins like an agent's message of a kind that this release knows.
[[nodiscard]] bool is_known_agent_message(std::span<const std::byte> payload);
/// None if the bytes are malformed or a value is out of range.
std::optional<agent_message> decode_agent_message(std::span<const std::byte> payload);

agent_heartbeat signed_heartbeat(const std::string& name, const agent_load& load,
                                 const messages::identity& sender);
[[nodiscard]] bool is_signed_by(const agent_heartbeat& heartbeat,
                                const messages::verification_key& key);

}  // namespace starling::knowledge

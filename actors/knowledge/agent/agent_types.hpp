#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "actors/knowledge/replica/replica_types.hpp"
#include "messages/types/time.hpp"

namespace starling::knowledge {

/// The roles that a coordinator grants by ticket.
inline constexpr std::array<std::string_view, 3> ticket_roles{"worker", "specialist", "scout"};
/// Where a coordinator accepts agents.
inline constexpr const char* agent_channel_path = "/api/v1/knowledge";
inline constexpr std::size_t agent_name_max = 64;  ///< Bytes.
inline constexpr std::size_t byzantine_authors_max = 1000;
inline constexpr std::size_t recall_count_max = 10'000;

/// A call or an option was rejected.
struct agent_error : std::runtime_error {
  agent_error(fault what, const std::string& message) : runtime_error(message), kind(what) {}
  explicit agent_error(const error& cause) : agent_error(cause.kind, cause.message) {}
  fault kind;
};

enum class agent_transport : unsigned char {
  websocket,      ///< With HTTP polling where a proxy prevents it.
  shared_memory,  ///< For one user on one machine. A coordinator offers it besides WebSocket.
};

struct agent_options {
  /// A file (mode 0600) with a ticket, or the ticket itself. It holds the key and the role.
  std::string ticket{};
  /// Keeps what the agent knows, and its key if it has no ticket. Empty: nothing is kept.
  std::filesystem::path folder{};
  std::string name{};  ///< Shown on the coordinator's page.
  /// How many authors may lie about patterns. None: the coordinator's number, or else 0.
  std::optional<std::size_t> byzantine{};
  double discount = 0.95;
  std::filesystem::path model{};  ///< An ONNX model for texts. Empty: the hashing embedder.
  std::size_t dimension = 0;      ///< 0: the embedder's own.
  bool tiers = false;             ///< Keeps rarely found vectors as short codes. Needs a folder.
  /// How often writes are sent: 10 ms to an hour, or zero to send each at once.
  messages::duration sync_interval = std::chrono::seconds(1);
  agent_transport transport = agent_transport::websocket;
  std::filesystem::path authority{};  ///< A PEM file for TLS. Empty: the system's authorities.
  std::size_t agents_max = 100;       ///< That a coordinator serves at one time.
  /// A key to use in place of the folder's. Not with a ticket.
  std::shared_ptr<const messages::identity> identity{};
  /// Takes lines about connections; those that begin with "warning: " need attention. It is called
  /// on any thread and must not call the agent. Empty: warnings go to stderr.
  std::function<void(const std::string&)> log{};
  double step = 0.1;  ///< The least weight of a new observation, up to 1. 0 gives plain means.
  /// Lets a folder change its embedder: the stored texts are embedded again, and keep their ids.
  bool reembed = false;
  /// What a model such as E5 needs before stored texts ("passage: ") and queries ("query: ").
  std::string text_prefix{};
  std::string query_prefix{};
};

struct recall_options {
  std::vector<author_id> authors{};  ///< Only these authors' memories. Empty: everyone's.
  std::size_t per_author_max = 0;    ///< 0: no limit.
  bool exact = false;                ///< Compares with every memory, however many there are.
  memory_metadata where{};           ///< Only memories whose metadata has all these values.
};

struct recalled_memory {
  std::string text;
  float cosine = 0;
  author_id author;
  unsigned precision = 32;  ///< Bits per number at which the memory was held when it was found.
  bool exact = true;        ///< Whether `cosine` is that of the signed original.
  memory_id id{};
  double time = 0;  ///< When it was last stored, in milliseconds since 1970.
  memory_metadata metadata{};
};

/// What `store` and `update` write.
struct memory_content {
  std::optional<std::string> text{};  ///< None keeps the text of the memory that is updated.
  std::optional<std::vector<float>> vector{};  ///< None: the text's embedding.
  std::optional<memory_metadata> metadata{};   ///< None keeps what the memory has.
};

/// What an agent's heartbeat says about its machine.
struct agent_load {
  std::uint32_t cpu_percent = 0;
  std::uint64_t free_mb = 0;
};

/// An agent that is connected to this one, or whose log this one holds.
struct known_agent {
  author_id id;
  std::string name{};  ///< Printable; empty until a heartbeat has arrived.
  std::string role{};
  bool connected = false;
  std::optional<agent_load> load{};  ///< None without a heartbeat in the last 120 s.
  std::size_t patterns = 0;
  std::size_t memories = 0;
  std::size_t fields = 0;
};

struct agent_stats : replica_statistics {
  std::size_t agents = 0;     ///< This one, and those that are connected to it or have written.
  std::size_t connected = 0;  ///< Links to other agents.
  std::size_t byzantine = 0;  ///< The number in effect.
  std::size_t dimension = 0;
  std::string embedder{};
  std::string problem{};  ///< Why the last connection failed or ended; empty while one is up.
};

}  // namespace starling::knowledge

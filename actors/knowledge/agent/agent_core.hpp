#pragma once

#include <map>

#include "actors/knowledge/agent/agent_messages.hpp"
#include "actors/knowledge/sync/synchronizer.hpp"
#include "actors/network/peer/interface/peer_commands.hpp"
#include "actors/network/peer/interface/peer_effects.hpp"

#include "actors/knowledge/agent/memory_index.hpp"

namespace starling::knowledge {

inline constexpr std::chrono::seconds agent_heartbeat_interval{30};
/// An agent that is silent this long is gone, and a load that is this old is not shown.
inline constexpr std::chrono::seconds agent_silence_max{120};

struct agent_core_options {
  replica_options replica{};
  std::string name{};
  /// Whether the coordinator's `byzantine` replaces the replica's, also after a restart.
  bool adopts_byzantine = true;
  bool tiers = false;
  messages::duration sync_interval = std::chrono::seconds(1);  ///< Zero: send each write at once.
  std::function<agent_load()> measure_load{};                  ///< Empty: zeros.
  memory_embedders embedders{};
  std::map<std::string, std::string> folder_settings{};  ///< Stored once the replica is open.
};

struct agent_effects {
  std::vector<actors::peer_command> commands{};
  std::vector<field_entry> changed_fields{};
  std::vector<std::string> lines{};  ///< For the user. A warning begins with "warning: ".
};

/// An agent without a clock, a thread or a socket. It is a coordinator if it lists itself in
/// `replica.coordinators`.
///
/// Call `flush` after each event, after each write to `logs`, and at `next_deadline`.
class agent_core {
 public:
  /// Throws: agent_error.
  agent_core(agent_core_options options, actors::peer_time now);
  agent_core(const agent_core&) = delete;
  agent_core& operator=(const agent_core&) = delete;

  void handle(const actors::peer_event& event, actors::peer_time now);
  [[nodiscard]] agent_effects flush(actors::peer_time now);
  [[nodiscard]] messages::time_point next_deadline(actors::peer_time now) const;

  [[nodiscard]] replica& logs() { return replica_; }
  /// Throws: agent_error.
  std::vector<recalled_memory> recall(std::span<const float> vector, std::size_t count,
                                      const recall_options& options, bool is_text = false);
  [[nodiscard]] std::vector<known_agent> agents(messages::time_point now) const;
  [[nodiscard]] agent_stats stats(messages::time_point now) const;

  /// Asks the coordinator, if it is connected, for its digest. Returns the probe's number.
  std::uint64_t probe();
  /// The last probe whose reply showed the same logs as this agent's, or 0.
  [[nodiscard]] std::uint64_t confirmed_probe() const { return confirmed_probe_; }

 private:
  struct session {
    actors::peer_joined joined;
    bool syncs = false;  ///< A member syncs only after it has accepted the settings.
    std::optional<agent_heartbeat> heartbeat{};
    messages::time_point heard{};
    bool has_warned = false;
  };

  void on_joined(const actors::peer_joined& joined);
  void on_message(session& from, std::span<const std::byte> payload, actors::peer_time now);
  void on_settings(session& from, const swarm_settings& settings, messages::time_point now);
  void on_heartbeat(session& from, const agent_heartbeat& heartbeat, messages::time_point now);
  void send(actors::session_id to, const agent_message& message);
  void send_heartbeat(messages::time_point now);
  void send_sync_messages();
  void disconnect(actors::session_id id, actors::close_reason reason, std::string detail);
  void apply_changes();
  void warn(const status& problem);

  agent_core_options options_;
  bool is_coordinator_;
  replica replica_;
  synchronizer synchronizer_{replica_};
  memory_index index_;
  std::map<actors::session_id, session> sessions_;
  agent_effects effects_;
  messages::time_point tick_due_;
  messages::time_point heartbeat_due_ = messages::time_point::max();
  std::uint64_t last_probe_ = 0;
  std::uint64_t confirmed_probe_ = 0;
  std::string last_warning_;
};

}  // namespace starling::knowledge

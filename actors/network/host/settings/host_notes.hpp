#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "actors/core/reports/host_presence.hpp"
#include "actors/network/host/settings/host_settings.hpp"
#include "messages/types/time.hpp"
#include "messages/vocabulary/host_messages.hpp"

namespace starling::actors {

// What the parts of one host tell each other.

/// To a courier: your host says that it listens here.
struct host_found {
  std::string address;
};
/// To a courier: tell your host this.
struct tell_host {
  messages::host_status what;
};
/// To a courier: this came by way of another host, or is to go by way of yours.
struct errand_under_way {
  std::size_t by = 0;
  messages::errand what;
};
/// To the muster: a courier has a connection, or has it no longer.
struct host_line {
  std::size_t host = 0;
  bool connected = false;
  bool rejected = false;        ///< There is none because one of the two hosts rejects the other.
  bool new_guest = false;       ///< It is with a guest who was not the last on this seat.
  bool other_settings = false;  ///< It is rejected because its binding settings differ.
  std::string list{};       ///< Then: the label of the list of hosts that it runs, if it names one.
  bool other_data = false;  ///< It stays connected, and its copy of the data has proved to differ.
};
/// To a courier: look whether your host has been banned, or its ban lifted.
struct check_ban {};
/// To a courier: forward the shard list that this node of your host signed for this round.
struct list_disputed {
  messages::node_id from;
  messages::round_number round;
};
/// To a courier: send this shard list to your host, or compare it if your host has signed it.
struct list_in_transit {
  std::size_t signer = 0;  ///< A host.
  messages::forwarded_list what;
};
/// To the muster: what another host said.
struct host_said {
  std::size_t host = 0;
  messages::host_status what;
};
/// To the muster: what another host knows that hosts have said.
struct host_told_notices {
  std::size_t host = 0;
  messages::notices what;
};
/// To the muster: what a program on another host has published, as a courier has heard it.
struct host_posted {
  std::size_t host = 0;
  messages::posting what;
  messages::tensor root_part{};  ///< Instead: a part of the root's state.
};
/// To the muster: a frame of the call stream with another host.
struct host_called {
  std::size_t host = 0;
  messages::call_frame frame;
};
/// To the muster: publish this to all other hosts.
struct posting_wanted {
  std::string topic;
  std::vector<std::uint8_t> content;
  std::optional<std::size_t> only_to{};       ///< One host, which does not pass it on.
  std::shared_ptr<const root_state> state{};  ///< Instead of the above, for the backup roots.
};
/// To the muster: a node there, for which nobody waits, has told what it proposes.
struct host_proposed {
  std::size_t host = 0;
  messages::round_number round;
};
/// To the muster: a round has closed here.
struct round_passed {
  messages::round_number round;
};
/// To the muster: the nodes here are done.
struct swarm_done {
  bool leaving = false;                ///< Do not wait for the others.
  std::vector<std::uint8_t> result{};  ///< For the others, in msgpack; empty: nothing.
};
/// How the others were left.
struct farewell {
  std::string why;  ///< Why nothing began, or went on; empty: all went well.
  /// By host: what it had to say of its result.
  std::map<std::size_t, std::vector<std::uint8_t>> results{};
  bool finished_elsewhere = false;  ///< See `run_result::finished_elsewhere`.
};

using courier_order = std::variant<messages::letter, tell_host, messages::notices,
                                   messages::posting, messages::call_frame, errand_under_way,
                                   host_found, update_refused, list_disputed, list_in_transit>;
using courier_note =
    std::variant<host_line, host_said, host_proposed, host_told_notices, host_posted, host_called>;

/// What all cores of a host need of their surroundings: of an actor, or of the simulator.
/// No call may reach a core before it returns.
class host_environment {
 public:
  virtual ~host_environment() = default;
  [[nodiscard]] virtual messages::time_point now() const = 0;
  [[nodiscard]] virtual messages::wall_time wall_clock() const = 0;
  /// Ignored for a host that this one does not speak with.
  virtual void to_courier(std::size_t host, courier_order order) = 0;
};

}  // namespace starling::actors

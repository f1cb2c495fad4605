#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <variant>

#include "actors/core/aggregator/aggregator.hpp"
#include "actors/core/link/slow_transfers.hpp"
#include "actors/core/node/leaf.hpp"
#include "actors/core/node/node.hpp"
#include "actors/core/reports/split_run.hpp"
#include "actors/core/supervisor/restart_policy.hpp"
#include "actors/simulator/invariants/history_recorder.hpp"
#include "transports/emulation/emulated_link.hpp"

namespace starling::actors {

class simulated_process;

/// The members of a simulated process: what `member_actor`, the links and `supervisor_actor` do.
class simulated_members {
 public:
  simulated_members(std::shared_ptr<const plan> shared, simulated_process& process,
                    history_recorder& recorder);

  simulated_members(const simulated_members&) = delete;
  simulated_members& operator=(const simulated_members&) = delete;
  ~simulated_members();

  /// As `start_swarm`.
  void wake_all(bool late, bool new_term);
  void deliver(const messages::letter& message);

 private:
  using member_core = std::variant<node, leaf, aggregator, program_core>;
  struct local_member {
    std::unique_ptr<member_core> core{};
    bool started = false;
    std::optional<messages::time_point> armed{};
    std::map<std::size_t, transports::emulated_link> links{};  ///< By slot.
    std::map<std::size_t, slow_transfers> transfers{};
  };

  void spawn(messages::node_id id, std::size_t incarnation);
  void wake(messages::node_id id);
  template <class Step>
  void step(messages::node_id id, const Step& run);
  void crashed(messages::node_id id, const std::exception& problem);
  void connect_boards();
  void serve_channel(std::size_t channel, const struct board_order* order);
  void send(const effects::outgoing& outgoing);

  std::shared_ptr<const plan> plan_;
  simulated_process* process_;
  history_recorder* recorder_;
  restart_policy restarts_;
  std::map<messages::node_id, local_member> members_;
  std::map<std::size_t, messages::time_point> channel_timers_;
};

}  // namespace starling::actors

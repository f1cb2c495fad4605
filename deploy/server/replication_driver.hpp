#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <thread>

#include "deploy/library/service/server_options.hpp"
#include "messages/security/files/key_text.hpp"

// A swarm spreads to machines that wait for it. Both ends have to want it: the host has signed a
// list that names the machine's key, and the machine was started with the host's peer id. A copy is
// a ticket, that is the swarm file and a seat; no program travels. All throw std::runtime_error.

namespace starling::deploy {

using teller = std::function<void(const std::string&)>;

/// The signed list. `machines`: HOST:PORT by peer id.
std::string approved_list(const std::map<std::string, std::string>& machines, std::size_t hours,
                          const messages::identity& host);

/// Waits at `address` for a copy from the host `from`, and returns its ticket. It tells of all that
/// it refuses.
std::string await_copy(const std::string& address, const messages::identity_seeds& own,
                       const std::string& from, const teller& tell);

/// Puts one copy on each machine of a list, from a thread of its own, and tries again every two
/// seconds.
class replicator {
 public:
  using options = replication_options;
  /// Refuses a list that this host has not signed, or that has expired.
  replicator(const options& wanted, const teller& tell);
  void take_part(std::size_t nodes) {
    if (nodes > above_) grown_ = true;
  }

 private:
  std::size_t above_;
  std::atomic<bool> grown_{false};
  std::jthread courier_;
};

}  // namespace starling::deploy

#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "actors/core/plan/plan.hpp"
#include "actors/network/failover/root_message.hpp"
#include "actors/network/host/settings/host_notes.hpp"

namespace starling::actors {

/// Connects the election with a host: sends its messages, copies the root's state to the backups,
/// and tells the members through the plan where the root lives and how far it may go.
class root_failover {
 public:
  struct outcome {
    bool new_term = false;   ///< The root has moved, or this host has gained or lost it.
    bool agreed = false;     ///< The root here may go further.
    std::string given_up{};  ///< Why the run must end.
  };

  root_failover(std::shared_ptr<const plan> shared, host_environment& environment,
                news_callback on_news);

  void connected(std::size_t host) {
    lost(host);
    peers_[host] = {};
  }
  void lost(std::size_t host) {
    election_.lost(host);
    peers_.erase(host);
  }
  void hear(const host_posted& said);
  void hear_round(std::size_t host, messages::round_number closed) {
    election_.hear_round(host, closed.value);
  }
  /// The root here has a new state.
  void replicate(std::shared_ptr<const root_state> state);
  /// After each event, and at `next_deadline`. `running`: the run has begun, and has no result yet.
  outcome step(bool running);
  [[nodiscard]] messages::time_point next_deadline() const;

 private:
  struct peer {
    std::optional<root_message> told{};
    messages::time_point resend_at{};
    unsigned resent = 0;
    root_position held{};
    std::optional<messages::time_point> stuck_since{};  ///< It has lacked a state, and got none.
    bool lags = false;
  };

  void take_state();
  void begin_term();
  void watch_backups(messages::time_point now);
  void tell(std::size_t host, peer& to);
  void send_parts(std::size_t host, const std::vector<messages::chunk_name>& known);
  [[nodiscard]] std::string why_no_root() const;

  std::shared_ptr<const plan> plan_;
  host_environment* environment_;
  news_callback on_news_;
  root_election election_;
  std::map<std::size_t, peer> peers_;  ///< The connected hosts.
  std::shared_ptr<root_term> term_;
  std::shared_ptr<const root_state> held_;
  std::vector<messages::chunk_name> names_;  ///< Of the parts of the leader's latest state.
  std::map<messages::chunk_name, messages::tensor> parts_;  ///< Those of them that are here.
  messages::time_point had_root_at_;
  std::string told_why_;  ///< That there is no root.
};

}  // namespace starling::actors

#pragma once

#include <deque>
#include <map>

#include "actors/network/calls/call_endpoint.hpp"

namespace starling::actors {

/// The first host: sends the program's requests to their nodes, one at a time for each node, and
/// returns exactly one reply or failure for each.
///
/// It has started when all hosts but the seats have joined, or a quorum after `start_within`. The
/// requests to a host fail when it restarts, leaves, is rejected, or has had no connection for
/// `silence_max`; a shorter interruption loses nothing.
class call_coordinator final : public call_endpoint {
 public:
  explicit call_coordinator(endpoint_options options);

 private:
  struct peer {
    std::uint32_t nodes_end = 0;  ///< One past its last node.
    bool joined = false;          ///< Its nodes take requests.
    bool reachable = false;
    bool reported_foreign = false;
    std::optional<messages::time_point> give_up_at{};
  };

  [[nodiscard]] bool expects(std::size_t host, const messages::call_segment& first) const override;
  void on_message(std::size_t host, call_message message) override;
  void on_local(call_message message) override;
  void on_established(std::size_t host) override;
  void on_disconnected(const call_event::disconnected& event) override;
  void on_restarted(std::size_t host) override;
  void on_foreign(const call_event::foreign& event) override;
  void advance() override;

  void submit(call_message request);
  void dispatch(const call_message& request);
  void complete(call_message reply);
  /// Fails all requests to the nodes of `host`.
  void fail_requests(std::size_t host, const std::string& reason);
  void remove(std::size_t host, const std::string& what_happened);
  void set_reachable(std::size_t host, bool reachable);
  void close(call_message message);
  void check_start();
  void check_end();
  /// The number of hosts where there is no such node.
  [[nodiscard]] std::size_t host_of(std::uint32_t node) const;

  std::vector<peer> peers_;
  /// By node; the first of each is being handled.
  std::map<std::uint32_t, std::deque<call_message>> pending_;
  bool started_ = false;
  std::string error_;
  std::optional<call_message> closing_;
  messages::time_point close_deadline_{};
};

}  // namespace starling::actors

#pragma once

#include <map>

#include "actors/network/calls/call_endpoint.hpp"

namespace starling::actors {

/// Every host but the first: passes the coordinator's requests to the nodes here, and their replies
/// back. Memory: two requests for each node.
///
/// It ends when the coordinator closes, and fails when the coordinator has not come within
/// `start_within` or returned within `return_within`.
class call_server final : public call_endpoint {
 public:
  explicit call_server(endpoint_options options);

 private:
  static constexpr std::size_t coordinator = 0;

  /// A node whose handler is running.
  struct busy_node {
    bool abandoned = false;  ///< The coordinator has forgotten the request.
    std::optional<call_message> next{};
  };

  [[nodiscard]] bool expects(std::size_t host, const messages::call_segment& first) const override;
  void on_message(std::size_t host, call_message message) override;
  void on_local(call_message message) override;
  void on_established(std::size_t host) override;
  void on_disconnected(const call_event::disconnected& event) override;
  void on_restarted(std::size_t host) override;
  void on_foreign(const call_event::foreign& event) override;
  void advance() override;

  void run(call_message request);
  [[nodiscard]] std::string coordinator_name() const;

  std::size_t nodes_begin_ = 0;
  std::map<std::uint32_t, busy_node> busy_;
  bool met_ = false;
  bool foreign_ = false;
  std::optional<messages::time_point> lost_at_;
  std::optional<messages::time_point> close_deadline_;
};

}  // namespace starling::actors

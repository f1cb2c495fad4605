#pragma once

#include "actors/network/calls/call_endpoint.hpp"
#include "actors/network/calls/start_table.hpp"

namespace starling::actors {

/// Before a run: gives every host the initial parameters of the first host that has some.
///
/// A host waits until it has heard of all others, or of a quorum once one of them is overdue. It
/// then fetches the parameters, and leaves when all that take part hold the same. It ends without
/// parameters if the others have gone on without it, or none of them takes part.
///
/// A comparison of data is the same exchange. No host has parameters, but one that meets other data
/// offers a placeholder, and so all learn of it.
class start_exchange final : public call_endpoint {
 public:
  /// `own`: empty where this host has no parameters.
  start_exchange(endpoint_options options, payload own);

 private:
  struct neighbour {
    std::vector<start_entry> sent{};
    std::optional<std::uint32_t> asked{};  ///< The source whose parameters were asked of it.
    std::optional<std::uint32_t> wants{};  ///< The source whose parameters it has asked for.
  };

  [[nodiscard]] bool expects(std::size_t host, const messages::call_segment& first) const override;
  void on_message(std::size_t host, call_message message) override;
  void on_local(call_message /*message*/) override {}
  void on_established(std::size_t host) override;
  void on_disconnected(const call_event::disconnected& event) override;
  void on_restarted(std::size_t host) override;
  void on_foreign(const call_event::foreign& event) override;
  void on_other_data() override;
  void advance() override;

  void decide();
  void fetch(std::uint32_t source);
  [[nodiscard]] bool all_hold(std::uint32_t source) const;
  /// Whether nothing was transferred for `start_within` since all hosts were heard of.
  bool stalled();
  void finish(std::uint32_t source);
  /// Ends without parameters.
  void follow_others(bool data_differ);
  void inform(std::size_t host);
  void leave();
  [[nodiscard]] std::optional<payload> parameters_of(std::uint32_t source) const;

  start_table table_;
  payload own_;
  std::optional<call_message> fetched_;
  std::vector<neighbour> neighbours_;
  std::optional<messages::time_point> settled_at_;
  bool held_ = false;  // this host has been `holding`
  std::optional<call_ending> result_;
  messages::time_point leave_deadline_{};
};

}  // namespace starling::actors

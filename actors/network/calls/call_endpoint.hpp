#pragma once

#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"
#include "actors/network/calls/call_stream.hpp"
#include "actors/network/membership/host_quorum.hpp"

namespace starling::actors {

/// What an endpoint hears.
namespace call_event {
struct disconnected {
  std::size_t host;
  bool rejected = false;  ///< One of the two hosts does not admit the other.
};
/// A connected host has announced the same activity as this one.
struct announced {
  std::size_t host;
};
/// A connected host has shown that it does something else.
struct foreign {
  std::size_t host;
  bool running = false;  ///< Its training run has begun.
};
struct frame {
  std::size_t host;
  messages::call_frame content;
};
/// From this process: a request of its program, a reply of one of its nodes, or `close`.
struct local {
  call_message message;
};
struct timer {};
/// A connected host has shown that its copy of the data is not this host's.
struct other_data {};
using any = std::variant<disconnected, announced, foreign, frame, local, timer, other_data>;
}  // namespace call_event

/// How an endpoint has ended.
struct call_ending {
  std::string error{};                ///< Empty: as planned.
  std::optional<payload> start{};     ///< Of a start exchange: what was agreed on.
  std::vector<std::size_t> absent{};  ///< Of a start exchange: the hosts that did not come.
  bool data_differ = false;           ///< Of a data comparison.
};

/// What the owner of an endpoint must do.
struct call_effects {
  std::vector<std::pair<std::size_t, messages::call_frame>> frames{};  ///< With their hosts.
  std::vector<call_message> requests{};                                ///< For nodes here.
  std::vector<call_message> replies{};                                 ///< For the program.
  std::optional<std::vector<bool>> reachable{};                        ///< By host, if changed.
  std::vector<std::pair<std::size_t, std::string>> news{};             ///< About hosts.
  std::size_t rejected = 0;                                            ///< Frames.
  bool started = false;                                                ///< Once.
  std::optional<call_ending> ended{};                                  ///< Once.
};

struct endpoint_options {
  hosts_options hosts;  ///< At least one.
  std::size_t here = 0;
  double quorum = 1;          ///< Share of the nodes that is enough after `hosts.start_within`.
  std::uint64_t session = 1;  ///< Random.
  stream_limits limits{};
  /// In place of `quorum`. Fewer hosts then wait for `hosts.return_within` more.
  std::optional<weighted_quorum> majority{};
};

/// One host's call streams with all others. A derived class says what their messages mean.
class call_endpoint {
 public:
  explicit call_endpoint(endpoint_options options);
  call_endpoint(const call_endpoint&) = delete;
  call_endpoint& operator=(const call_endpoint&) = delete;
  virtual ~call_endpoint() = default;

  /// The first event is a `timer`; time limits count from it.
  [[nodiscard]] call_effects step(call_event::any event, messages::time_point now);
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;

 protected:
  /// Whether `host` may send the message that begins with this segment.
  [[nodiscard]] virtual bool expects(std::size_t host,
                                     const messages::call_segment& first) const = 0;
  virtual void on_message(std::size_t host, call_message message) = 0;
  virtual void on_local(call_message message) = 0;
  virtual void on_established(std::size_t host) = 0;
  virtual void on_disconnected(const call_event::disconnected& event) = 0;
  /// The stream with `host` has forgotten all messages.
  virtual void on_restarted(std::size_t host) = 0;
  virtual void on_foreign(const call_event::foreign& event) = 0;
  virtual void on_other_data() {}
  /// Called after every event until the endpoint has ended.
  virtual void advance() = 0;

  /// Whether `time` has come. If not, `advance` is called again then.
  bool reached(messages::time_point time);
  void end(call_ending how);
  [[nodiscard]] const hosts_options& hosts() const { return options_.hosts; }
  [[nodiscard]] std::size_t here() const { return options_.here; }
  [[nodiscard]] messages::time_point now() const { return now_; }
  [[nodiscard]] messages::time_point start_deadline() const { return *start_deadline_; }
  [[nodiscard]] bool ended() const { return ended_; }
  call_stream& stream(std::size_t host) { return streams_[host]; }
  call_effects& effects() { return effects_; }
  /// Whether the hosts other than these have a quorum of the nodes. Seats do not count.
  [[nodiscard]] bool has_quorum_without(const std::vector<std::size_t>& absent) const;
  /// The error where they have not.
  [[nodiscard]] messages::duration wait_for_majority() const;
  [[nodiscard]] std::string no_quorum(const std::vector<std::size_t>& absent) const;

 private:
  void handle(const call_event::disconnected& event);
  void handle(const call_event::announced& event);
  void handle(const call_event::foreign& event);
  void handle(const call_event::frame& event);
  void handle(call_event::local& event);
  void handle(call_event::timer /*event*/) {}
  void handle(call_event::other_data /*event*/) { on_other_data(); }

  endpoint_options options_;
  std::vector<call_stream> streams_;
  call_effects effects_;
  messages::time_point now_{};
  std::optional<messages::time_point> start_deadline_;
  std::optional<messages::time_point> deadline_;
  bool ended_ = false;
};

}  // namespace starling::actors

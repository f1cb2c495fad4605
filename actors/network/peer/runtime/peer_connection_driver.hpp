#pragma once

#include "transports/ip/io_thread_driver.hpp"  // first: Asio needs <utility>

#include <boost/asio/steady_timer.hpp>

#include <deque>

#include "actors/network/peer/runtime/channel_links_driver.hpp"
#include "actors/network/peer/runtime/connect_options.hpp"
#include "actors/network/peer/runtime/redial_schedule.hpp"
#include "transports/http/channel/dialer_driver.hpp"

namespace starling::actors {

/// Keeps one session up with one of several servers. It works on `transports::io_thread`.
class peer_connection : public std::enable_shared_from_this<peer_connection> {
 public:
  /// Throws: std::runtime_error.
  peer_connection(std::shared_ptr<channel_links> links, connect_options options,
                  std::uint64_t seed);
  void start();
  /// Ends the session, if there is one. Nothing is reported after it returns.
  void cancel();

 private:
  void dial();
  void dial_shared_memory();
  transports::channel_events attach(std::unique_ptr<transports::channel> channel);
  void on_joined(session_id session);
  void on_closed(const close_cause& cause);
  void retry(const std::optional<redial_schedule::attempt>& next, connect_report failure);
  void report(const connect_report& what) const;
  [[nodiscard]] const std::string& url() const { return options_.urls[server_]; }

  std::shared_ptr<channel_links> links_;
  connect_options options_;
  /// One for each URL, which is empty for shared memory; none after `cancel`.
  std::deque<std::optional<transports::channel_dialer>> dialers_;
  redial_schedule schedule_;
  boost::asio::steady_timer pause_{transports::io_thread()};
  std::size_t server_ = 0;
  std::optional<session_id> session_;
};

}  // namespace starling::actors

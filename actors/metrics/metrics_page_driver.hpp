#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "messages/types/result.hpp"

namespace prometheus {
class Collectable;
}  // namespace prometheus

namespace starling::actors {

/// What Prometheus scrapes, over HTTP at `/metrics`. It is served on a thread of its own.
///
/// Limits: one request, 8 KiB of header and ten seconds per connection; 256 connections, or a
///         quarter of the files that the process may open.
class metrics_page {
 public:
  /// Serves on that one address and no other; a port of 0 picks a free one. With a token,
  /// `/metrics` needs it.
  ///
  /// Shape:  "HOST:PORT"; HOST is a name, an IPv4 address or an IPv6 address in brackets.
  /// Errors: one sentence: no HOST:PORT, host unknown, port in use, no permission.
  static messages::result<std::unique_ptr<metrics_page>, std::string> listen(
      const std::string& host_port, const std::string& token = {});
  ~metrics_page();

  /// Also shows what this collects, from now on.
  void show(std::shared_ptr<prometheus::Collectable> what);
  /// Also shows this text, from `metric_text`. It is called on the page's thread.
  void show_text(std::function<std::string()> source);

  /// If Prometheus has scraped twice, waits for its next scrape, so that it sees how a run has
  /// ended. That takes one and a half of its intervals at most, and never more than 90 seconds.
  void await_scrape() const;

  /// What `/readyz` answers; at first true.
  void set_ready(bool ready) const;

  /// Where it listens.
  [[nodiscard]] std::uint16_t port() const;
  /// What a scrape sees now, in Prometheus' text format: each name once, with all its series.
  [[nodiscard]] std::string text() const;

 private:
  struct state;
  explicit metrics_page(std::unique_ptr<state> of);

  std::unique_ptr<state> state_;
};

}  // namespace starling::actors

#pragma once

#include <optional>
#include <string>

#include "actors/jobs/worker/worker_events.hpp"
#include "actors/network/peer/runtime/connect_options.hpp"

namespace starling::actors {

/// Words what happens to a worker's connection for the user. An empty line is not to be written.
class connection_log {
 public:
  /// `has_credential`: the worker shows a token or a ticket.
  explicit connection_log(bool has_credential) : has_credential_(has_credential) {}

  /// Warns once for each time that the server is away, however many attempts fail.
  std::string on_report(const connect_report& report);
  /// "works for URL" follows this or the `joined` report of the session, whichever is later.
  std::string on_registered(session_id session);

  /// Why the worker exits after a `gave_up` report.
  [[nodiscard]] std::string error_of(const connect_report& gave_up) const;
  /// Why the worker exits after it has ended; empty after a clean end.
  [[nodiscard]] std::string error_of(const worker_ended& ended) const;

 private:
  std::string working_line();
  [[nodiscard]] std::string credential_hint() const;

  bool has_credential_;
  std::string url_;
  std::optional<session_id> joined_;
  std::optional<session_id> registered_;
  bool warned_ = false;
};

}  // namespace starling::actors

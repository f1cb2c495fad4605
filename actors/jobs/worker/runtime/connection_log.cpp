#include "actors/jobs/worker/runtime/connection_log.hpp"

#include <utility>

namespace starling::actors {

std::string connection_log::on_report(const connect_report& report) {
  switch (report.what) {
    case connect_report::kind::joined:
      url_ = report.url;
      joined_ = report.session;
      return working_line();
    case connect_report::kind::polling:
      return report.text;
    case connect_report::kind::failed:
      if (std::exchange(warned_, true)) return {};
      return "warning: waits for a server: " + report.text;
    case connect_report::kind::gave_up:
      break;
  }
  return {};
}

std::string connection_log::on_registered(session_id session) {
  registered_ = session;
  return working_line();
}

std::string connection_log::working_line() {
  if (joined_ != registered_) return {};
  warned_ = false;
  return "works for " + url_;
}

std::string connection_log::error_of(const connect_report& gave_up) const {
  constexpr int unauthorized = 401;
  constexpr int not_found = 404;
  constexpr int method_not_allowed = 405;
  if (gave_up.status == unauthorized) return gave_up.text + credential_hint();
  if (gave_up.status != not_found && gave_up.status != method_not_allowed) return gave_up.text;
  return gave_up.text +
         "\nIf the URL is right, the server is older than this worker and must be upgraded first.";
}

std::string connection_log::error_of(const worker_ended& ended) const {
  return ended.error + (ended.why == worker_ended::cause::not_admitted ? credential_hint() : "");
}

std::string connection_log::credential_hint() const {
  return has_credential_
             ? "\nThe server does not accept this worker's token or ticket."
             : "\nGive the worker a token with --token-file, or a ticket with --ticket.";
}

}  // namespace starling::actors

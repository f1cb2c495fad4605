#pragma once

#include <map>
#include <string>
#include <vector>

#include "actors/jobs/dispatcher/job_requests.hpp"
#include "messages/security/keys.hpp"

// What clients and monitoring see. See docs/protocols/jobs.md.

namespace starling::actors {

/// A job's status as canonical JSON text, without a seal.
std::string job_status_text(const job_report& report);
/// The same, with a seal if the job has finished.
std::string sealed_status_text(const job_report& report, const messages::identity& server);

json_value jobs_json(const std::vector<job_summary>& jobs);
json_value workers_json(const std::vector<worker_view>& workers);
/// In Prometheus' text format.
std::string metrics_text(const dispatcher_figures& figures);

}  // namespace starling::actors

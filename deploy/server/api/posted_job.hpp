#pragma once

#include "actors/jobs/format/job_json.hpp"
#include "deploy/server/api/web_json.hpp"

namespace starling::deploy {

/// Reads a job from a JSON body, or from a form with the parts `metadata`, `wasm` and `input`.
///
/// Throws: job_error or http_error, with the key and what is accepted.
job posted_job(const http_request& request);

}  // namespace starling::deploy

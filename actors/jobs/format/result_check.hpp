#pragma once

#include "actors/jobs/format/json_text.hpp"

namespace starling::actors {

/// Checks a finished job, as the gateway tells it: its signature, each receipt against task, shard
/// and output, that enough members agree, that the shards have each item once, and the sum. Returns
/// the peer id of the gateway.
///
/// Throws: job_error or json_value::exception, with what does not hold.
std::string check_result(json_value result);

}  // namespace starling::actors

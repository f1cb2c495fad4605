#pragma once

#include "deploy/server/api/web_json.hpp"

namespace starling::deploy {

/// Checks a finished job, as the gateway tells it: its signature, each receipt against task, shard
/// and output, that enough members agree, that the shards have each item once, and the sum. Returns
/// the peer id of the gateway.
///
/// Throws: http_error or web_json::exception, with what does not hold.
std::string check_result(web_json result);

}  // namespace starling::deploy

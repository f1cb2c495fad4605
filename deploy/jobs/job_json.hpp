#pragma once

#include "deploy/jobs/job.hpp"
#include "deploy/server/api/web_json.hpp"

// All throw http_error, with the key and what is accepted.

namespace starling::deploy {

/// Without the bytes of module and input, which their hashes stand for.
web_json described(const job& what);
/// Reads that, and `wasm_base64`, `input_base64` and `dataset`.
job job_from(web_json object);
/// Of JSON, or of a form with the parts `metadata`, `wasm` and `input`.
job job_from(const http_request& posted);

/// Refuses what is no job, and fills in hashes and defaults.
void complete(job& what);
/// Bytes of an item, in an input of `size` bytes; 0: it is not cut.
std::uint64_t item_bytes(const job& what, std::uint64_t size);
/// Whether it stays inside the folder that it is a path in.
bool is_inner_path(const std::string& name);
/// Of the four bytes of a shard's sum.
std::int64_t sum_in(const std::string& output);

}  // namespace starling::deploy

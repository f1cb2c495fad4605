#pragma once

#include "actors/jobs/format/job.hpp"
#include "actors/jobs/format/json_text.hpp"

// All throw job_error, with the key and what is accepted.

namespace starling::actors {

inline constexpr std::size_t job_description_bytes_max = 64 << 10;

/// The keys that `job_from` accepts.
const std::vector<std::string>& job_keys();
/// Without the bytes of module and input, which their hashes stand for.
json_value described(const job& what);
/// Reads that, and `wasm_base64`, `input_base64` and `dataset`.
job job_from(json_value object);

/// Refuses what is no job, and fills in hashes and defaults.
void complete(job& what);
/// Bytes of an item, in an input of `size` bytes; 0: it is not cut.
std::uint64_t item_bytes(const job& what, std::uint64_t size);
/// Whether it stays inside the folder that it is a path in.
bool is_inner_path(const std::string& name);
/// Of the four bytes of a shard's sum.
std::int64_t sum_in(const std::string& output);

}  // namespace starling::actors

#pragma once

#include <string>
#include <vector>

#include "actors/jobs/format/json_text.hpp"
#include "actors/jobs/scheduler/interface/events.hpp"

namespace starling::actors {

struct signed_answer {
  messages::peer_id signer;
  shard_answer answer;
};

/// Verifies the receipt of a worker's message against its shard and its output, or the output's
/// hash where the output is not inline.
///
/// Throws: job_error (bad_signature, wrong_receipt).
signed_answer verified_result(const messages::shard_result& result);
/// The same for the signed document that a polling worker sends.
signed_answer verified_result(const json_value& receipt, std::string output);

/// The hashes in the output of a command, which is a JSON object of file names and hashes.
///
/// Throws: job_error (wrong_receipt).
std::vector<std::string> files_in_output(const std::string& output);

}  // namespace starling::actors

#pragma once

#include <string>
#include <variant>
#include <vector>

#include "actors/jobs/format/job_error.hpp"
#include "actors/jobs/format/json_text.hpp"
#include "actors/jobs/scheduler/interface/events.hpp"
#include "actors/network/peer/interface/peer_events.hpp"
#include "messages/types/result.hpp"

namespace starling::actors {

struct signed_answer {
  messages::peer_id signer;
  shard_answer answer;
};

/// Verifies the receipt of a worker's message against its shard and its output, or the output's
/// hash where the output is not inline.
///
/// Throws: job_error (bad_signature, wrong_receipt).
signed_answer verified_result(const messages::job_shard_result& result);

/// A result in a worker's message, and what `verified_result` says of it.
struct checked_result {
  messages::shard_id id;
  messages::shard_data output;
  messages::result<signed_answer, job_fault> verified;
};

/// A worker's message, decoded and with its receipts verified.
struct checked_message {
  struct malformed {};

  session_id session;
  messages::peer_id peer;
  std::variant<malformed, messages::worker_status, std::vector<checked_result>> content{};
};

/// The part of handling a message that needs no state, so any thread can do it. Does not throw.
checked_message check_message(const message_received& message);

/// The hashes in the output of a command, which is a JSON object of file names and hashes.
///
/// Throws: job_error (wrong_receipt).
std::vector<std::string> files_in_output(const std::string& output);

}  // namespace starling::actors

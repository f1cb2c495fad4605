#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>

namespace starling::actors {

/// Why a request about jobs or content was rejected.
enum class job_fault : std::uint8_t {
  malformed,      ///< The text is not JSON or base64.
  invalid,        ///< A value is outside of what is accepted.
  too_large,      ///< It exceeds a size limit.
  bad_signature,  ///< A document is not signed by the key that it names.
  wrong_receipt,  ///< A receipt does not match its shard or its output.
  not_found,      ///< There is no such job, content or pointer.
  ambiguous,      ///< Several job ids begin with the prefix.
  outdated,       ///< A pointer has that sequence number already, or a higher one.
  queue_full,     ///< The limit of unfinished jobs is reached.
  store_full,     ///< The store's limit is reached, or its disk is full.
  busy,           ///< The store cannot be written at the moment; a later attempt may succeed.
  failed,         ///< The store has failed in another way.
};

/// The enumerator's name, which clients see as the reason of an error.
constexpr std::string_view to_string(job_fault fault) {
  switch (fault) {
    case job_fault::malformed:
      return "malformed";
    case job_fault::invalid:
      return "invalid";
    case job_fault::too_large:
      return "too_large";
    case job_fault::bad_signature:
      return "bad_signature";
    case job_fault::wrong_receipt:
      return "wrong_receipt";
    case job_fault::not_found:
      return "not_found";
    case job_fault::ambiguous:
      return "ambiguous";
    case job_fault::outdated:
      return "outdated";
    case job_fault::queue_full:
      return "queue_full";
    case job_fault::store_full:
      return "store_full";
    case job_fault::busy:
      return "busy";
    case job_fault::failed:
      break;
  }
  return "failed";
}

/// A rejection, with a sentence for the user.
struct job_error : std::runtime_error {
  job_error(job_fault kind, const std::string& message) : runtime_error(message), fault(kind) {}
  job_fault fault;
};

}  // namespace starling::actors

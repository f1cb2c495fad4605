#pragma once

#include "actors/jobs/format/json_text.hpp"
#include "messages/security/keys.hpp"

namespace starling::actors {

/// Returns {"statement": its text, "key", "signature"}. The signature is Ed25519 over that text,
/// whose field "type" keeps it from being taken for another kind of document.
json_value signed_json(const char* type, json_value statement, const messages::identity& by);

/// Returns the statement, with the peer id of its signer as "signer".
///
/// Throws: job_error (bad_signature).
json_value verified_json(const char* type, const json_value& document);

}  // namespace starling::actors

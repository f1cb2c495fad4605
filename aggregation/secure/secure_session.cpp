#include "aggregation/secure/secure_session.hpp"

#include <array>

#include "messages/types/content_hash.hpp"

namespace starling::aggregation {

bool is_valid(const secure_session& session) {
  return is_secure(session.terms) && session.members.size() == session.terms.size &&
         session.dimension >= 1 && session.dimension <= secure_dimension_max;
}

secure_digest digest_of(const secure_session& session) {
  constexpr std::string_view label = "starling secure sum 1 session";
  messages::content_hash hash;
  hash.add(std::as_bytes(std::span(label)));
  hash.add(session.run.bytes());
  hash.add(session.round.value);
  hash.add(session.bucket);
  hash.add(session.base_model.bytes());
  hash.add(session.terms.size);
  hash.add(session.terms.threshold);
  hash.add(session.terms.colluders_max);
  hash.add(session.dimension);
  for (const auto& member : session.members) hash.add(member.bytes());
  return {hash.digest()};
}

std::string_view to_string(secure_rejection why) {
  constexpr std::array<std::string_view, 10> names = {
      "malformed", "wrong_session", "repeated", "early",    "bad_signature",
      "bad_key",   "bad_share",     "too_few",  "excluded", "inconsistent"};
  return names[static_cast<std::size_t>(why)];
}

}  // namespace starling::aggregation

#pragma once

#include <string>
#include <variant>
#include <vector>

#include "actors/jobs/format/job_json.hpp"
#include "actors/jobs/worker/worker_events.hpp"
#include "messages/protocols/job_messages.hpp"
#include "messages/types/text_bytes.hpp"

// Assignments for the tests of workers, and ways to look at effects.

namespace starling::worker_testing {

inline messages::shared_bytes shared(std::string_view text) {
  return messages::shared_bytes(messages::bytes_of(text));
}

inline messages::content_id id_of(std::string_view bytes) {
  return actors::content_id_of(messages::bytes_of(bytes));
}

inline messages::shard_id shard(std::uint32_t number) {
  return {"job", number, std::uint64_t{number} * 10, 10};
}

inline std::string task_text(job what) {
  actors::complete(what);
  return actors::as_text(actors::described(what));
}

inline messages::shard_assignment assignment(std::uint32_t number, const std::string& input = "in",
                                             const job& what = {.task = "echo"}) {
  return {shard(number), task_text(what), {input.size(), shared(input)}};
}

/// The effects of one kind, which may be a command for the peer.
template <class Kind>
std::vector<Kind> all(const actors::worker_effects& effects) {
  std::vector<Kind> found;
  for (const auto& effect : effects) {
    if constexpr (std::is_constructible_v<actors::peer_command, Kind>) {
      if (const auto* one = std::get_if<Kind>(std::get_if<actors::peer_command>(&effect)))
        found.push_back(*one);
    } else if (const auto* one = std::get_if<Kind>(&effect)) {
      found.push_back(*one);
    }
  }
  return found;
}

}  // namespace starling::worker_testing

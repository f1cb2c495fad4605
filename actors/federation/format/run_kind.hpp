#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/jobs/format/json_text.hpp"

namespace starling::actors::federation {

enum class run_kind : unsigned char { training, statistics, evaluation, check, client, flower };

/// Where the result of a run arises.
enum class result_origin : unsigned char {
  swarm,      ///< The sites train one model, and each signs it.
  each_site,  ///< Each works alone.
  first_site,
};

struct run_traits {
  run_kind kind;
  std::string_view name;  ///< In plans, and for users.
  result_origin origin;
  bool has_code;
  std::string_view right;        ///< The word in a policy's `allow` that covers it.
  std::string_view other_right;  ///< One that does too, or empty.
};

[[nodiscard]] const run_traits& traits_of(run_kind kind);
[[nodiscard]] std::optional<run_kind> run_kind_named(std::string_view name);
[[nodiscard]] std::string to_string(run_kind kind);
void to_json(json_value& text, run_kind kind);
void from_json(const json_value& text, run_kind& kind);

}  // namespace starling::actors::federation

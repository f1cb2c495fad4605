#pragma once

#include <array>
#include <string_view>

namespace starling::actors {

/// Why a gateway has ended an agent's session. See docs/protocols/radio.md.
enum class agent_rejection : unsigned char {
  malformed,
  forged,
  session_lost,
  other_model,
  too_many_samples,
  too_many_gradients,
  other_key,
  bad_signature,
  model_too_large,
  old_image,
};

constexpr std::string_view to_string(agent_rejection why) {
  constexpr std::array<std::string_view, 10> names{
      "malformed",          "forged",    "session_lost",  "other_model",     "too_many_samples",
      "too_many_gradients", "other_key", "bad_signature", "model_too_large", "old_image"};
  return names[static_cast<std::size_t>(why)];
}

/// Whether only other keys or another image can help.
constexpr bool is_permanent(agent_rejection why) {
  return why >= agent_rejection::other_key;
}

}  // namespace starling::actors

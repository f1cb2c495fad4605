#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "messages/types/result.hpp"
#include "optimizers/core/models/zoo.hpp"

namespace starling::optimizers {

inline constexpr std::size_t gpt2_layers_max = 256;
inline constexpr std::size_t gpt2_width_max = 65'536;
inline constexpr std::size_t gpt2_positions_max = 1'000'000;

/// Reads the config.json of a GPT-2. What it leaves out is as in the smallest GPT-2.
///
/// Errors: one sentence for another architecture, a size beyond its limit, or an option that would
///         change the logits and is not implemented.
messages::result<decoder_shape, std::string> parse_gpt2_config(std::string_view text);

/// Returns the config.json of a `GPT2LMHeadModel`.
std::string gpt2_config_json(const decoder_shape& shape, std::optional<std::uint32_t> end_of_text);

/// "12 layers of width 768 with 12 heads, …", for messages.
std::string to_string(const decoder_shape& shape);

}  // namespace starling::optimizers

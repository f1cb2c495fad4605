#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "messages/types/result.hpp"
#include "optimizers/inference/model/trained_model.hpp"

namespace starling::optimizers {

struct generation {
  std::size_t length = 200;  ///< In bytes.
  double temperature = 1;    ///< 0: always the likeliest token; above 1: the others more often.
  std::uint64_t seed = 1;
  std::size_t tokens = 0;  ///< If not 0: so many tokens, instead of `length` bytes.
};

/// What a model that has learned a text says behind `prompt`, token by token, with a key-value
/// cache. It ends early at the tokenizer's end-of-text token, which is not part of the result.
///
/// Errors: one sentence where the model has not learned a text, the prompt is empty, or the
///         temperature is negative or not finite.
messages::result<std::string, std::string> generate(const trained_model& model,
                                                    std::string_view prompt, const generation& how);

}  // namespace starling::optimizers

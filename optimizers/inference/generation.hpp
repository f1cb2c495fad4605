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
};

/// What a model that has learned a text says behind `prompt`, token by token.
///
/// Errors: one sentence where the model has not learned a text, or the prompt is empty.
messages::result<std::string, std::string> generate(const trained_model& model,
                                                    std::string_view prompt, const generation& how);

}  // namespace starling::optimizers

#include "optimizers/inference/generation.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>
#include <vector>

#include "messages/types/random.hpp"
#include "optimizers/core/models/token_draw.hpp"
#include "optimizers/inference/decoding/cached_decoder.hpp"
#include "optimizers/inference/device_network.hpp"
#include "optimizers/networks/network.hpp"

namespace starling::optimizers {

messages::result<std::string, std::string> generate(const trained_model& model,
                                                    std::string_view prompt,
                                                    const generation& how) {
  const auto* on_device = dynamic_cast<const device_network*>(model.network.get());
  const auto& plain = on_device == nullptr ? model.network : on_device->plain();
  const auto* reads = dynamic_cast<const network*>(plain.get());
  const std::size_t vocabulary = model.words.vocabulary();
  if (reads == nullptr || !reads->reads_text() || reads->layers().outputs().channels < vocabulary) {
    return messages::failure{
        std::string("the model has learned no text, as one does with data.kind text")};
  }
  if (prompt.empty()) return messages::failure{std::string("the prompt is empty")};
  if (!std::isfinite(how.temperature) || how.temperature < 0) {
    return messages::failure{std::string("the temperature must be a number from 0 on")};
  }
  std::vector<float> tokens;
  for (const auto token : model.words.tokens_of(prompt))
    tokens.push_back(static_cast<float>(token));
  messages::random_source random(how.seed);
  std::string said;
  const auto parameters = model.parameters.values();
  std::optional<cached_decoder> decoder;
  if (on_device == nullptr) decoder.emplace(*reads, parameters);
  // Each token has at least one byte, so `length` bounds their number too.
  const std::size_t tokens_max = how.tokens > 0 ? how.tokens : how.length;
  const std::size_t bytes_max = how.tokens > 0 ? said.max_size() : how.length;
  for (std::size_t count = 0; count < tokens_max && said.size() < bytes_max; ++count) {
    auto shares = decoder ? decoder->next(tokens) : on_device->next(parameters, tokens);
    shares.resize(vocabulary);  // a decoder may have words that its text had not
    const auto next = draw_token(std::move(shares), how.temperature, random);
    if (model.words.end_of_text() == next) break;
    tokens.push_back(static_cast<float>(next));
    said += model.words.text_of(next);
  }
  said.resize(std::min(said.size(), bytes_max));
  return said;
}

}  // namespace starling::optimizers

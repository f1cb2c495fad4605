#include "optimizers/inference/generation.hpp"

#include <algorithm>
#include <cmath>
#include <utility>
#include <vector>

#include "messages/types/random.hpp"
#include "optimizers/inference/decoding/cached_decoder.hpp"
#include "optimizers/networks/network.hpp"

namespace starling::optimizers {

namespace {

/// One of them, each as often as its share to the power of 1 / temperature says.
std::size_t draw(std::vector<float> shares, double temperature, messages::random_source& random) {
  const auto largest = std::ranges::max_element(shares);
  if (temperature == 0) return static_cast<std::size_t>(largest - shares.begin());
  const auto most = static_cast<double>(*largest);
  double all = 0;
  for (float& share : shares) {
    share = static_cast<float>(std::pow(static_cast<double>(share) / most, 1 / temperature));
    all += static_cast<double>(share);
  }
  double left = random.uniform() * all;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    left -= static_cast<double>(shares[i]);
    if (left < 0) return i;
  }
  return static_cast<std::size_t>(largest - shares.begin());
}

}  // namespace

messages::result<std::string, std::string> generate(const trained_model& model,
                                                    std::string_view prompt,
                                                    const generation& how) {
  const auto* reads = dynamic_cast<const network*>(model.network.get());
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
  cached_decoder decoder(*reads, model.parameters.values());
  // Each token has at least one byte, so `length` bounds their number too.
  const std::size_t tokens_max = how.tokens > 0 ? how.tokens : how.length;
  const std::size_t bytes_max = how.tokens > 0 ? said.max_size() : how.length;
  for (std::size_t count = 0; count < tokens_max && said.size() < bytes_max; ++count) {
    auto shares = decoder.next(tokens);
    shares.resize(vocabulary);  // a decoder may have words that its text had not
    const auto next = draw(std::move(shares), how.temperature, random);
    if (model.words.end_of_text() == next) break;
    tokens.push_back(static_cast<float>(next));
    said += model.words.text_of(next);
  }
  said.resize(std::min(said.size(), bytes_max));
  return said;
}

}  // namespace starling::optimizers

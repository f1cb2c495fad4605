#include "optimizers/split/growing_text.hpp"

#include "messages/assertion.hpp"
#include "optimizers/core/kernels/softmax.hpp"
#include "optimizers/core/models/token_draw.hpp"

namespace starling::optimizers {

growing_text::growing_text(text_request request, byte_pairs words, std::size_t length)
    : request_(std::move(request)),
      words_(std::move(words)),
      length_(length),
      tokens_(words_.tokens_of(request_.prompt)),
      random_(request_.seed) {
  STARLING_ASSERT(!tokens_.empty(), "a text is generated without a prompt");
}

std::vector<float> growing_text::row() const {
  const auto last = std::span(tokens_).last(position() + 1);
  std::vector<float> padded(last.begin(), last.end());
  padded.resize(length_);
  return padded;
}

void growing_text::extend(std::span<const float> logits) {
  // A decoder may have words that its text had not.
  const auto known = logits.first(std::min(logits.size(), words_.vocabulary()));
  std::vector<float> shares(known.begin(), known.end());
  kernels::exponentiate(shares, shares[kernels::index_of_largest(shares)]);
  const auto next = draw_token(std::move(shares), request_.temperature, random_);
  if (words_.end_of_text() == next) {
    request_.tokens = 0;
    return;
  }
  tokens_.push_back(static_cast<std::uint32_t>(next));
  request_.prompt += words_.text_of(next);
  --request_.tokens;
}

}  // namespace starling::optimizers

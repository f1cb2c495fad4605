#include "optimizers/core/federated/streamed_learner.hpp"

#include "messages/assertion.hpp"

namespace starling::optimizers {

proposal streamed_learner::propose(messages::round_number round) {
  work_ahead();
  owed_ = round;
  const bool overlaps = o_.overlap && round != o_.flushed;
  if (!overlaps) work_ahead();
  told_ = inner_->parameters();
  return {.parameters = told_,
          .base = joint_,
          .samples = rested_ ? messages::sample_count{} : o_.samples,
          .score = score_,
          .withheld = failed_ && !overlaps};
}

void streamed_learner::work_ahead() {
  if (owed_.value == 0) return;
  const auto round = std::exchange(owed_, {});
  proposal done = inner_->propose(round);
  score_ = done.score;
  failed_ = done.withheld;
  rested_ = !done.withheld && done.samples.value == 0;
  if (o_.asks_for_samples && !failed_) o_.samples = done.samples;
  go_on_from(*inner_, std::move(done.parameters), round);
}

void streamed_learner::request_steps(messages::round_number round) {
  inner_->request_steps(owed_.value > 0 ? owed_ : round);
}

void streamed_learner::adopt(const messages::combination& heard, messages::round_number round) {
  STARLING_ASSERT(heard.parameters.size() == joint_.size(),
                  "the combination has another number of parameters than the model");
  work_ahead();
  auto own = inner_->parameters();
  const auto now = heard.parameters.values();
  const auto to = own.mutate();
  const auto told = told_.mutate();
  for (messages::round_number each; each.value < o_.parts.count; ++each) {
    const std::size_t first = o_.parts.begin(each), size = o_.parts.size(each);
    if (std::ranges::equal(now.subspan(first, size), joint_.values().subspan(first, size)))
      continue;
    for (std::size_t i = first; i < first + size; ++i) {
      to[i] = now[i] + (to[i] - told[i]);
      told[i] = now[i];
    }
  }
  joint_ = heard.parameters;
  go_on_from(*inner_, std::move(own), round);
}

bool streamed_learner::exchange(state& s) {
  s.exchange(joint_.mutate());
  s.exchange(told_.mutate());
  s.exchange(owed_);
  s.exchange(score_);
  if (o_.asks_for_samples) s.exchange(o_.samples);
  return inner_->exchange(s);
}

}  // namespace starling::optimizers

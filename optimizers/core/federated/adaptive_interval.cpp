#include "optimizers/core/federated/adaptive_interval.hpp"

#include <algorithm>
#include <cmath>
#include <functional>

namespace starling::optimizers {

proposal adaptive_interval::propose(messages::round_number round) {
  proposal out = inner_->propose(round);
  update_.resize(out.base.size());
  std::ranges::transform(out.parameters.values(), out.base.values(), update_.begin(),
                         std::minus<>());
  return out;
}

void adaptive_interval::adopt(const messages::combination& heard, messages::round_number round) {
  const auto before = inner_->parameters();
  inner_->adopt(heard, round);
  if (update_.empty()) return;
  const auto from = before.values();
  const auto to = heard.parameters.values();
  double both = 0, own = 0, joint = 0;
  for (std::size_t i = 0; i < update_.size(); ++i) {
    const double a = update_[i], b = to[i] - from[i];
    both += a * b;
    own += a * a;
    joint += b * b;
  }
  update_.clear();
  constexpr double agreement_min = 0.7;
  const bool agree =
      both > agreement_min * std::sqrt(own * joint / static_cast<double>(o_.combined));
  const std::size_t steps = inner_->steps();
  inner_->set_steps(
      std::clamp(agree ? steps + (steps + 3) / 4 : steps / 2, steps_min_, o_.steps_max));
}

bool adaptive_interval::exchange(state& s) {
  auto steps = static_cast<std::uint64_t>(inner_->steps());
  s.exchange(steps);
  if (steps < steps_min_ || steps > o_.steps_max) s.refuse();
  inner_->set_steps(steps);
  optimizers::exchange(s, update_, inner_->parameters().size());
  return inner_->exchange(s);
}

}  // namespace starling::optimizers

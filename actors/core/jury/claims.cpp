#include "actors/core/jury/claims.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "messages/types/random.hpp"

namespace starling::actors {

using messages::contribution;

namespace {

constexpr double infinity = std::numeric_limits<double>::infinity();

double score_of(const contribution& c) {
  if (std::isnan(c.score)) return infinity;
  return c.score;
}

}  // namespace

std::vector<refused_proposal> claims::sift(std::vector<contribution>& heard, messages::node_id self,
                                           std::uint64_t seed) {
  std::vector<refused_proposal> refused;
  std::vector<const contribution*> others;
  double own = infinity;
  for (const auto& c : heard) {
    if (c.sender == self) {
      own = score_of(c);
    } else {
      others.push_back(&c);
    }
  }
  std::stable_sort(others.begin(), others.end(),
                   [](const auto* a, const auto* b) { return score_of(*a) < score_of(*b); });
  bool found = !how_.best;
  for (const auto* c : others) {
    const bool tempting = !found && score_of(*c) < own;
    messages::random_source random(messages::substream(seed, "claim", c->sender.value));
    if (!tempting && random.uniform() >= how_.share) continue;
    if (const auto why = is_trusted_ && is_trusted_(c->sender) ? std::nullopt : refute(*c)) {
      refused.push_back(*why);
    } else if (tempting) {
      found = true;
    }
  }
  std::erase_if(heard, [&refused](const contribution& c) {
    return std::any_of(refused.begin(), refused.end(),
                       [&c](const refused_proposal& r) { return r.peer == c.sender; });
  });
  return refused;
}

std::optional<refused_proposal> claims::refute(const contribution& c) {
  using optimizers::claim_verdict;
  if (c.parameters.same_storage(true_point_) && c.score == true_value_) return std::nullopt;
  refused_proposal why{c.sender, messages::refusal::false_claim, infinity, c.score};
  if (!what_->space().contains(c.parameters.doubles())) return why;
  const messages::real claimed = score_of(c);
  optimizers::claim_check check({&claimed, 1});
  auto verdict = claim_verdict::open;
  while (verdict == claim_verdict::open) {
    ++evaluations_;
    why.measured = what_->evaluate(c.parameters.doubles());
    const messages::real measured = std::fmin(why.measured, infinity);
    const bool has_failed = std::isnan(why.measured) && claimed.value() != infinity;
    verdict = check.add({&measured, has_failed ? 0U : 1U}, noise_);
  }
  // Only `false_claim` counts towards a ban.
  if (verdict != claim_verdict::disproved) why.why = messages::refusal::not_credible;
  if (verdict != claim_verdict::confirmed) return why;
  true_point_ = c.parameters;
  true_value_ = c.score;
  return std::nullopt;
}

}  // namespace starling::actors

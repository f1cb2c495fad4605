// The agreement's part in a run with backup roots.

#include <utility>

#include "actors/network/agreement/run_agreement.hpp"

namespace starling::actors {

bool run_agreement::change_term(std::shared_ptr<const root_term> term) {
  if (phase_ > phase::reporting || is_stopping()) return false;
  term_ = std::move(term);
  find_root();
  if (!term_ || !term_->from) return true;
  journal_ = root_journal(*term_);
  hosts_.load(term_->from->notes);
  phase_ = phase::training;
  reported_ = false;  // a leaf's report counts nobody's rounds
  due_.reset();
  return true;
}

void run_agreement::replicate(std::uint64_t round, const evaluated_round& best,
                              std::uint64_t without_improvement) {
  if (!journal_.has(round)) return;  // the root has fetched the model of a later one
  auto state = journal_.take(round);
  state.best = best;
  state.without_improvement = without_improvement;
  hosts_.replicate(std::move(state));
}

/// A candidate reports and signs only once the result is agreed, so any of them can confirm it.
void run_agreement::find_root() {
  if (root_candidates_.empty() || phase_ > phase::reporting) return;
  root_ = plan_->home->root();
  for (const auto other : root_candidates_) {
    const bool is_distant = other != here_ && !plan_->home->speaks_with(other);
    if (!hosts_[*root_].signature &&
        (hosts_[other].signature || (is_distant && hosts_[other].report)))
      root_ = other;
  }
}

/// With backup roots, waits until `ready`, however long a takeover needs.
bool run_agreement::await_root(bool ready) {
  if (root_candidates_.empty() || phase_ != phase::reporting || ready || is_stopping())
    return false;
  due_.reset();
  if (!aborted_) return true;
  failure_ = "no root has confirmed the result with a majority of the hosts";
  withdraw();
  return true;
}

}  // namespace starling::actors

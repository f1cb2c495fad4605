#include "optimizers/search/shared/claim_ledger.hpp"

#include <algorithm>

namespace starling::optimizers {

void claim_ledger::add_claim(const journal& all, std::uint64_t position) {
  claims_.emplace(order_of(*all[position - 1]), position);
}

void claim_ledger::forget_worse_than(const journal_entry& best) {
  claims_.erase(claims_.lower_bound(order_of(best)), claims_.end());
}

claim_ledger::open_check& claim_ledger::open(const journal& all, std::uint64_t position) {
  const claim_check fresh(all[position - 1]->result.outputs);
  return open_.try_emplace(position, open_check{fresh}).first->second;
}

void claim_ledger::check_best(const journal& all) {
  const auto is_of_claim = [](const auto& one) { return one.second.is_of_claim; };
  if (!claims_.empty() && std::ranges::none_of(open_, is_of_claim))
    open(all, claims_.begin()->second).is_of_claim = true;
}

void claim_ledger::check_sample(const journal& all, std::uint64_t position) {
  constexpr std::size_t waiting_max = 4;
  if (open_.size() < waiting_max) open(all, position);
}

std::optional<std::uint64_t> claim_ledger::take_check(bool only_claims) {
  for (const bool wants_claim : {true, only_claims}) {
    for (auto& [position, one] : open_) {
      if (one.is_running || one.is_of_claim != wants_claim) continue;
      one.is_running = true;
      return position;
    }
  }
  return std::nullopt;
}

claim_verdict claim_ledger::judge(const journal& all, std::uint64_t position,
                                  const messages::evaluation_result& measured) {
  constexpr unsigned doubts_max = 3;
  auto& one = open(all, position);
  one.is_running = false;
  const auto verdict = one.check.add(measured.outputs, noise_);
  if (verdict == claim_verdict::open) return verdict;
  open_.erase(position);
  const auto& claimed = *all[position - 1];
  claims_.erase(order_of(claimed));
  if (verdict != claim_verdict::disproved && verdict != claim_verdict::doubtful) return verdict;
  // Noise may come only now and then, so each of several claims gets all its calls.
  noise_.repeats_exactly = false;
  if (++doubts_[claimed.party] < doubts_max) return claim_verdict::doubtful;
  excluded_.insert(claimed.party);
  const auto is_of_liar = [&](std::uint64_t at) { return all[at - 1]->party == claimed.party; };
  std::erase_if(claims_, [&](const auto& claim) { return is_of_liar(claim.second); });
  std::erase_if(open_, [&](const auto& other) {
    return !other.second.is_running && is_of_liar(other.first);
  });
  return verdict;
}

}  // namespace starling::optimizers

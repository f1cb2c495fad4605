// The account's part in signed spending: what it reserves, and what it takes back from its peers.

#include <algorithm>
#include <filesystem>
#include <span>

#include "actors/privacy/privacy_account_driver.hpp"
#include "messages/assertion.hpp"
#include "messages/security/stream/fresh_key_driver.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/types/blake3.hpp"
#include "optimizers/privacy/accounting/calibration.hpp"
#include "optimizers/privacy/ledger/ledger_text.hpp"

namespace starling::actors {

namespace {

constexpr const char* ledger_origin_note = "origin";
constexpr std::size_t short_hash_digits = 16;
/// A host reserves this share of the run's rounds, and at least so many.
constexpr std::uint64_t reserves_in_run = 20;
constexpr std::uint64_t reserved_rounds_min = 4;

std::string short_hash_of(std::span<const std::byte> bytes) {
  return messages::to_hex(messages::blake3(bytes)).substr(0, short_hash_digits);
}

std::string account_name_of(const ledger_store& ledger) {
  const auto name = std::filesystem::path(ledger.location()).filename().string();
  return short_hash_of(std::as_bytes(std::span(name)));
}

std::string spending_note_of(const std::string& host) {
  return "host-" + short_hash_of(std::as_bytes(std::span(host)));
}

std::vector<signed_spending> spending_in(const ledger_store& ledger, const std::string& host) {
  return decode_spending(ledger.note(spending_note_of(host))).value_or(spending_notice()).yours;
}

}  // namespace

/// A ledger without the note may have been copied, so all that it holds counts as inherited.
privacy_account::ledger_origin& privacy_account::origin() {
  if (origin_) return *origin_;
  const auto text = ledger_->note(ledger_origin_note);
  const auto id = text.substr(0, short_hash_digits);
  const auto inherited = optimizers::ledger_from_text(text.substr(id.size()));
  if (inherited && messages::is_lowercase_hex(id, short_hash_digits))
    return origin_.emplace(ledger_origin{id, inherited->entries});
  auto& fresh = origin_.emplace(
      ledger_origin{short_hash_of(messages::fresh_stream_key().bytes()), held_before_});
  store_origin();
  return fresh;
}

void privacy_account::store_origin() {
  STARLING_ASSERT(origin_.has_value(), "a ledger's origin is stored before it is known");
  const auto& own = *origin_;
  ledger_->keep_note(ledger_origin_note,
                     own.id + optimizers::ledger_to_text({unit(), {}, own.inherited}));
}

void privacy_account::renew_spending() {
  if (!signs_spending_) return;
  const auto window =
      steps_of_rounds(std::max(reserved_rounds_min, planned_.rounds / reserves_in_run)).steps;
  const auto needed = std::max(charged_, std::min(charged_ + window / 2, steps_covered_));
  if (needed <= reserved_) return;
  reserved_ = std::max(charged_, std::min(charged_ + window, steps_covered_));
  spending_ = std::make_shared<const signed_spending>(
      signed_spending{account_name_of(*ledger_), origin().id, history_text(held_, 0),
                      history_text(held_, reserved_ - charged_)});
}

std::uint64_t privacy_account::recover(const signed_spending& claim) {
  const std::scoped_lock lock(mutex_);
  if (claim.account != account_name_of(*ledger_) ||
      optimizers::ledger_from_text(claim.reserved).value().unit != unit())
    return 0;
  // This ledger may be a backup. It also signs for other runs that share it.
  const bool is_own = claim.ledger == origin().id;
  const auto present = ledger_->read();
  if (is_own && present && lost_steps(claim, present->entries).empty()) return 0;
  const auto lost = lost_steps(claim, is_own ? held_before_ : origin().inherited);
  std::uint64_t count = 0;
  for (const auto& steps : lost) {
    const auto charged = ledger_->charge({steps, budget_, unit(), true});
    if (!charged) refusal_ = charged.error();
    count += steps.steps;
  }
  if (count == 0) return 0;
  count_recovered(lost);
  if (is_own || (refusal_ && refusal_->cause != optimizers::ledger_error::kind::over_budget))
    return count;
  origin().inherited = optimizers::composed_steps(origin().inherited, lost);
  store_origin();
  return count;
}

/// What a checkpoint has shown of these steps is no longer due.
void privacy_account::count_recovered(const std::vector<optimizers::gaussian_steps>& steps) {
  using optimizers::composed_steps;
  using optimizers::steps_beyond;
  const auto resumed = steps_beyond(due_, {planned_.row_count});
  const auto settled = steps_beyond(resumed, steps_beyond(resumed, steps));
  due_ = steps_beyond(due_, settled);
  spent_before_ = composed_steps(steps_beyond(spent_before_, settled), steps);
  held_before_ = composed_steps(held_before_, steps);
  const optimizers::gaussian_steps planned{planned_.round.noise, planned_.round.sample_rate,
                                           steps_covered_};
  curve_.emplace(planned, budget_.delta, composed_steps(spent_before_, inherited_));
  steps_covered_ =
      std::max(charged_, optimizers::steps_within_budget(budget_, planned, spent_before_));
  reserved_ = 0;
  ++recoveries_;
}

void privacy_account::keep_spending_of(const std::string& host, const signed_spending& claim) {
  const std::scoped_lock lock(mutex_);
  auto kept = spending_in(*ledger_, host);
  if (keep_spending(kept, claim))
    ledger_->keep_note(spending_note_of(host), encode_spending({{}, std::move(kept)}));
}

std::vector<signed_spending> privacy_account::kept_spending_of(const std::string& host) const {
  const std::scoped_lock lock(mutex_);
  return spending_in(*ledger_, host);
}

}  // namespace starling::actors

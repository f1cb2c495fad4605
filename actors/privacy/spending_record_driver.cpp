#include "actors/privacy/spending_record_driver.hpp"

#include <filesystem>
#include <span>

#include "messages/security/stream/fresh_key_driver.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/types/blake3.hpp"
#include "optimizers/privacy/ledger/ledger_text.hpp"

namespace starling::actors {

namespace {

constexpr const char* ledger_origin_note = "origin";
constexpr std::size_t short_hash_digits = 16;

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

}  // namespace

/// A ledger without the note may have been copied, so all that it holds counts as inherited.
spending_record::ledger_origin& spending_record::origin(const step_list& held_before) {
  if (origin_) return *origin_;
  const auto text = ledger_->note(ledger_origin_note);
  const auto id = text.substr(0, short_hash_digits);
  const auto inherited = optimizers::ledger_from_text(text.substr(id.size()));
  if (inherited && messages::is_lowercase_hex(id, short_hash_digits))
    return origin_.emplace(ledger_origin{id, inherited->entries});
  auto& fresh = origin_.emplace(
      ledger_origin{short_hash_of(messages::fresh_stream_key().bytes()), held_before});
  store_origin(fresh);
  return fresh;
}

void spending_record::store_origin(const ledger_origin& own) {
  ledger_->keep_note(ledger_origin_note,
                     own.id + optimizers::ledger_to_text({unit_, {}, own.inherited}));
}

signed_spending spending_record::claim(const step_list& held_before, std::string spent,
                                       std::string reserved) {
  return {account_name_of(*ledger_), origin(held_before).id, std::move(spent), std::move(reserved)};
}

spending_record::recovery spending_record::recover(const signed_spending& claim,
                                                   const step_list& held_before,
                                                   const optimizers::privacy_budget& budget) {
  if (claim.account != account_name_of(*ledger_) ||
      optimizers::ledger_from_text(claim.reserved).value().unit != unit_)
    return {};
  // This ledger may be a backup. It also signs for other runs that share it.
  auto& own = origin(held_before);
  const bool is_own = claim.ledger == own.id;
  const auto present = ledger_->read();
  if (is_own && present && lost_steps(claim, present->entries).empty()) return {};
  recovery found{.lost = lost_steps(claim, is_own ? held_before : own.inherited)};
  for (const auto& steps : found.lost) {
    const auto charged = ledger_->charge({steps, budget, unit_, true});
    if (!charged) found.error = charged.error();
  }
  if (is_own || found.error || found.lost.empty()) return found;
  own.inherited = optimizers::composed_steps(own.inherited, found.lost);
  store_origin(own);
  return found;
}

void keep_spending_in(ledger_store& ledger, const std::string& host, const signed_spending& claim) {
  auto kept = spending_kept_in(ledger, host);
  if (keep_spending(kept, claim))
    ledger.keep_note(spending_note_of(host), encode_spending({{}, std::move(kept)}));
}

std::vector<signed_spending> spending_kept_in(const ledger_store& ledger, const std::string& host) {
  return decode_spending(ledger.note(spending_note_of(host))).value_or(spending_notice()).yours;
}

}  // namespace starling::actors

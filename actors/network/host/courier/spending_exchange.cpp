#include "actors/network/host/courier/spending_exchange.hpp"

#include <algorithm>

#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/reports/program_run.hpp"
#include "actors/network/membership/host_lists.hpp"
#include "actors/privacy/privacy_account_driver.hpp"
#include "messages/text/hexadecimal.hpp"

namespace starling::actors {

namespace {

spending_account* signing_account_of(const plan& run) {
  if (run.program) return run.program->signing_account();
  return run.agreement && !run.agreement->in_federation ? run.privacy.get() : nullptr;
}

}  // namespace

spending_exchange::spending_exchange(const courier_context& peer)
    : peer_(peer), account_(signing_account_of(*peer.run)) {
  if (account_ != nullptr) account_->sign_spending();
}

std::string spending_exchange::greeting() {
  return account_ != nullptr ? notice(true) : "";
}

std::string spending_exchange::news() {
  return account_ != nullptr && account_->spending() != told_ ? notice(false) : "";
}

std::string spending_exchange::notice(bool returns_kept) {
  const auto& account = *account_;
  spending_notice out;
  told_ = account.spending();
  if (told_) out.mine.push_back(sign_spending(*told_, peer_.settings.self->keys.signing()));
  if (returns_kept) out.yours = account.kept_spending_of(peer_.listed().name);
  return out == spending_notice() ? "" : encode_spending(out);
}

bool spending_exchange::is_own_key(const std::string& peer_id) const {
  if (peer_id == messages::to_hex(peer_.settings.self->keys.id().bytes())) return true;
  const auto had_it = [&](const host_list& list) {
    return std::ranges::any_of(list.hosts, [&](const listed_host& one) {
      return one.name == peer_.here().name && one.peer == peer_id;
    });
  };
  return peer_.run->lists && std::ranges::any_of(peer_.run->lists->all, had_it);
}

void spending_exchange::hear(std::string_view bytes) {
  const auto heard = account_ != nullptr ? decode_spending(bytes) : std::nullopt;
  if (!heard) return;
  auto& account = *account_;
  for (const auto& claim : heard->mine) account.keep_spending_of(peer_.listed().name, claim);
  std::uint64_t steps = 0;
  for (const auto& claim : heard->yours) {
    if (is_own_key(signer_of_spending(claim))) steps += account.recover(claim);
  }
  if (steps == 0) return;
  peer_.report("has kept this host's signed privacy spending, which the ledger here lacks; " +
                   std::to_string(steps) + " steps are charged again",
               run_cause::privacy_warning);
}

}  // namespace starling::actors

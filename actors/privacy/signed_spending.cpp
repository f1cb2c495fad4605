#include "actors/privacy/signed_spending.hpp"

#include <algorithm>
#include <span>

#include "messages/codec/decode.hpp"
#include "messages/codec/encode.hpp"
#include "messages/codec/encoded_size.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/vocabulary/host_messages.hpp"
#include "optimizers/privacy/ledger/ledger_text.hpp"

namespace starling::actors {

namespace {

constexpr std::size_t spending_id_digits = 16;
constexpr std::size_t spending_key_digits = 64;
constexpr std::size_t spending_signature_digits = spending_key_digits + 128;

std::string signed_text_of(const signed_spending& claim) {
  return std::string(spending_topic) + '\n' + claim.account + '\n' + claim.ledger + '\n' +
         claim.spent + '\0' + claim.reserved;
}

bool is_sound_spending(const signed_spending& claim) {
  return messages::is_lowercase_hex(claim.account, spending_id_digits) &&
         messages::is_lowercase_hex(claim.ledger, spending_id_digits) &&
         messages::is_lowercase_hex(claim.signature, spending_signature_digits) &&
         optimizers::ledger_from_text(claim.spent) && optimizers::ledger_from_text(claim.reserved);
}

std::vector<optimizers::gaussian_steps> steps_in_text(const std::string& ledger) {
  return optimizers::ledger_from_text(ledger).value().entries;
}

}  // namespace

std::string encode_spending(const spending_notice& notice) {
  std::string bytes(messages::encoded_size(notice), '\0');
  static_cast<void>(messages::encode(notice, std::as_writable_bytes(std::span(bytes))));
  return bytes;
}

std::optional<spending_notice> decode_spending(std::string_view bytes) {
  auto notice = messages::decode<spending_notice>(std::as_bytes(std::span(bytes)),
                                                  {messages::posting_max, messages::posting_max});
  if (!notice || notice->mine.size() > 1 || notice->yours.size() > kept_spending_max ||
      !std::ranges::all_of(notice->mine, is_sound_spending) ||
      !std::ranges::all_of(notice->yours, is_sound_spending))
    return std::nullopt;
  return *std::move(notice);
}

signed_spending sign_spending(signed_spending claim, const messages::signing_pair& key) {
  const auto text = signed_text_of(claim);
  claim.signature = messages::to_hex(key.public_key().bytes()) +
                    messages::to_hex(key.sign(std::as_bytes(std::span(text))).bytes());
  return claim;
}

std::string signer_of_spending(const signed_spending& claim) {
  const std::string_view both = claim.signature;
  if (both.size() != spending_signature_digits) return {};
  const auto key =
      messages::octets_from_hex<messages::verification_key>(both.substr(0, spending_key_digits));
  const auto value =
      messages::octets_from_hex<messages::signature>(both.substr(spending_key_digits));
  const auto text = signed_text_of(claim);
  if (!key || !value || !messages::verify(*key, std::as_bytes(std::span(text)), *value)) return {};
  return messages::to_hex(messages::peer_id_of(*key).bytes());
}

bool keep_spending(std::vector<signed_spending>& kept, const signed_spending& claim) {
  const auto earlier = std::ranges::find_if(kept, [&](const signed_spending& one) {
    return one.account == claim.account && one.ledger == claim.ledger;
  });
  if (earlier != kept.end()) {
    if (*earlier == claim || !lost_steps(*earlier, steps_in_text(claim.spent)).empty())
      return false;
    kept.erase(earlier);
  }
  kept.push_back(claim);
  while (kept.size() > kept_spending_max ||
         messages::encoded_size(spending_notice{{}, kept}) > messages::posting_max / 2)
    kept.erase(kept.begin());
  return true;
}

std::vector<optimizers::gaussian_steps> lost_steps(
    const signed_spending& claim, const std::vector<optimizers::gaussian_steps>& known) {
  if (optimizers::steps_beyond(steps_in_text(claim.spent), known).empty()) return {};
  return optimizers::steps_beyond(steps_in_text(claim.reserved), known);
}

}  // namespace starling::actors

#include "actors/core/identity/agreement_message.hpp"

#include <algorithm>
#include <cmath>

#include "actors/core/reports/run_result.hpp"
#include "messages/codec/decode.hpp"
#include "messages/codec/encode.hpp"
#include "messages/codec/encoded_size.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/vocabulary/host_messages.hpp"

namespace starling::actors {

namespace {

bool is_plausible(const agreed_record& record, std::size_t hosts) {
  constexpr std::size_t text_bytes_max = 1000;
  const auto is_hash = [](const std::string& text) {
    return text.empty() || messages::is_lowercase_hex(text, 64);
  };
  const auto is_site = [&](const site_record& site) {
    return is_hash(site.model_hash) &&
           (site.state == "finished" || site.state == "absent" || site.state == "older release");
  };
  const auto ending = static_cast<stop_reason>(record.stopped_by);
  return record.sites.size() == hosts && std::ranges::all_of(record.sites, is_site) &&
         is_hash(record.model_hash) && messages::is_lowercase_hex(record.run_id, 32) &&
         record.protections.size() <= text_bytes_max && record.best_round <= record.rounds &&
         (is_success(ending) || ending == stop_reason::interrupted);
}

std::vector<std::uint8_t> encoded_bytes(const auto& message) {
  std::vector<std::uint8_t> bytes(messages::encoded_size(message));
  static_cast<void>(messages::encode(message, std::as_writable_bytes(std::span(bytes))));
  return bytes;
}

}  // namespace

std::vector<std::uint8_t> encode_offer(const bundle_offer& offer) {
  return encoded_bytes(offer);
}

std::optional<bundle_offer> offer_in(const agreement_message& report) {
  constexpr std::size_t bytes_max = 128;
  auto offer = messages::decode<bundle_offer>(std::as_bytes(std::span(report.bytes)),
                                              {bytes_max, bytes_max});
  if (!offer || (offer->count > 0 && !messages::is_lowercase_hex(offer->hash, 64)))
    return std::nullopt;
  return *std::move(offer);
}

std::vector<std::uint8_t> encode_agreement(const agreement_message& message) {
  return encoded_bytes(message);
}

std::optional<agreement_message> decode_agreement(std::span<const std::uint8_t> bytes,
                                                  std::size_t hosts) {
  const messages::codec_limits limits{messages::posting_max, model_chunk_bytes};
  auto message = messages::decode<agreement_message>(std::as_bytes(bytes), limits);
  if (!message || message->what > agreement_message::stopping ||
      message->bytes.size() > model_chunk_bytes || !messages::is_lowercase_hex(message->nonce, 32))
    return std::nullopt;
  const double epsilon = message->record.epsilon.value();
  if (!std::isfinite(epsilon) || std::signbit(epsilon)) return std::nullopt;
  const bool has_record =
      message->what == agreement_message::report || message->what == agreement_message::signature;
  if (message->what == agreement_message::senders && message->bytes.size() != hosts)
    return std::nullopt;
  const bool is_short = !message->record_hash.empty();
  if (is_short && !messages::is_lowercase_hex(message->record_hash, 64)) return std::nullopt;
  if (has_record && !is_plausible(message->record, is_short ? 0 : hosts)) return std::nullopt;
  constexpr std::size_t mark_bytes_max = 64;
  constexpr std::uint64_t round_max = std::uint64_t{1} << 62U;
  if (message->own_data.size() > mark_bytes_max || message->your_data.size() > mark_bytes_max)
    return std::nullopt;
  for (const auto* entries : {&message->used, &message->used_of_removed}) {
    for (std::size_t i = 0; i < entries->size(); ++i) {
      const auto& site = (*entries)[i];
      const bool ascends = i == 0 || (*entries)[i - 1].host < site.host;
      if (!ascends || !site.rounds.is_valid(round_max)) return std::nullopt;
    }
  }
  return *std::move(message);
}

std::string schema_clause(const std::string& hash) {
  return "; table schema " + hash;
}

std::string record_bytes(const agreed_record& record) {
  std::string bytes(messages::encoded_size(record), '\0');
  static_cast<void>(messages::encode(record, std::as_writable_bytes(std::span(bytes))));
  return "starling/result/1\n" + bytes;
}

std::string sign_record(const agreed_record& record, const messages::signing_pair& key) {
  const auto bytes = record_bytes(record);
  return messages::to_hex(key.public_key().bytes()) +
         messages::to_hex(key.sign(std::as_bytes(std::span(bytes))).bytes());
}

std::string signer_of_record(const agreed_record& record, std::string_view signature) {
  constexpr std::size_t key_digits = 64;
  if (signature.size() < key_digits) return {};
  const auto key =
      messages::octets_from_hex<messages::verification_key>(signature.substr(0, key_digits));
  const auto value = messages::octets_from_hex<messages::signature>(signature.substr(key_digits));
  const auto bytes = record_bytes(record);
  if (!key || !value || !messages::verify(*key, std::as_bytes(std::span(bytes)), *value)) return {};
  return messages::to_hex(messages::peer_id_of(*key).bytes());
}

}  // namespace starling::actors

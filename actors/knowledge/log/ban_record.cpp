#include "actors/knowledge/log/ban_record.hpp"

#include <algorithm>

#include "actors/knowledge/log/encoding.hpp"
#include "actors/network/peer/interface/peer_limits.hpp"
#include "messages/types/text_bytes.hpp"

namespace starling::knowledge {

namespace {

constexpr std::size_t ban_record_bytes_max = 2048;
constexpr std::size_t evidence_bytes_max = 2 * batch_bytes_max + 1024;

std::vector<std::byte> ban_statement(std::span<const std::byte> signed_ban) {
  return packed(signed_ban.size(), [&](messages::msgpack_writer& out) {
    out.raw(messages::bytes_of("starling/knowledge ban/1"));
    out.raw(signed_ban.subspan(messages::signature::size));
  });
}

}  // namespace

std::vector<std::byte> sign_ban(const ban_record& ban, const messages::identity& issuer) {
  auto bytes = packed(256 + ban.reason.size(), [&](messages::msgpack_writer& out) {
    out.raw(messages::signature{}.bytes());
    out.array(4);
    out.text(ban.network);
    out.binary(ban.banned.bytes());
    out.text(ban.reason);
    out.binary(issuer.signing().public_key().bytes());
  });
  const auto signature = issuer.signing().sign(ban_statement(bytes));
  std::ranges::copy(signature.value, bytes.begin());
  return bytes;
}

messages::result<ban_record, error> verify_ban(std::span<const std::byte> bytes) {
  messages::msgpack_reader in(bytes.subspan(std::min(messages::signature::size, bytes.size())));
  if (bytes.size() > ban_record_bytes_max) in.refuse(messages::codec_refusal::too_long);
  ban_record ban;
  messages::verification_key key;
  read_fields(in, 4, [&] {
    ban.network = read_utf8(in, actors::peer_name_max);
    read_octets(in, ban.banned);
    ban.reason = read_utf8(in, ban_reason_max);
    read_octets(in, key);
  });
  in.finish();
  if (!in.ok()) return malformed("a ban", in);
  const auto signature = *messages::signature::from(bytes.first(messages::signature::size));
  if (!messages::verify(key, ban_statement(bytes), signature)) {
    return messages::failure{error{fault::bad_signature, "a ban has an invalid signature"}};
  }
  ban.issuer = messages::peer_id_of(key);
  return ban;
}

std::vector<std::byte> encode_evidence(std::span<const std::byte> one_batch,
                                       std::span<const std::byte> other_batch) {
  return packed(one_batch.size() + other_batch.size(), [&](messages::msgpack_writer& out) {
    out.array(2);
    out.binary(one_batch);
    out.binary(other_batch);
  });
}

messages::result<std::array<shared_batch, 2>, error> verify_evidence(
    std::span<const std::byte> bytes, batch_verifier& verifier) {
  messages::msgpack_reader in(bytes);
  if (bytes.size() > evidence_bytes_max) in.refuse(messages::codec_refusal::too_long);
  std::array<std::span<const std::byte>, 2> parts;
  read_fields(in, 2, [&] {
    for (auto& part : parts) part = in.binary(batch_bytes_max);
  });
  in.finish();
  if (!in.ok()) return malformed("evidence", in);
  std::array<shared_batch, 2> pair;
  for (std::size_t i = 0; i < pair.size(); ++i) {
    auto verified = verifier.verify(parts[i], hash_of_batch(parts[i]));
    if (!verified) return messages::failure{verified.error()};
    pair[i] = *verified;
  }
  if (conflict(*pair[0], *pair[1])) return pair;
  return messages::failure{error{fault::malformed, "evidence has batches that do not conflict"}};
}

}  // namespace starling::knowledge

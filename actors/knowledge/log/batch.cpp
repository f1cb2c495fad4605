#include "actors/knowledge/log/batch.hpp"

#include <algorithm>
#include <cstring>

#include <sodium/crypto_hash_sha256.h>

#include "actors/knowledge/log/encoding.hpp"
#include "actors/knowledge/log/entry_codec.hpp"
#include "actors/network/peer/interface/peer_limits.hpp"
#include "actors/network/peer/interface/peer_ticket.hpp"
#include "messages/codec/decode.hpp"
#include "messages/types/text_bytes.hpp"

namespace starling::knowledge {

namespace {

using messages::codec_refusal;

using messages::msgpack_reader;
using messages::msgpack_writer;

constexpr std::uint64_t batch_version = 1;
constexpr std::size_t batch_field_count = 13;
/// Releases that know no redacted batches reject this network, and show its name.
constexpr std::string_view redacted_network = "redacted; needs a newer release";

std::vector<std::byte> batch_statement(const batch_hash& hash) {
  const auto tag = messages::bytes_of("starling/knowledge batch/1");
  std::vector<std::byte> statement(tag.size() + batch_hash::size);
  std::copy(hash.value.begin(), hash.value.end(),
            std::copy(tag.begin(), tag.end(), statement.begin()));
  return statement;
}

void read_batch_header(msgpack_reader& in, batch& out) {
  if (in.unsigned_number() != batch_version) in.refuse(codec_refusal::wrong_version);
  out.network = read_utf8(in, actors::peer_name_max);
  read_octets(in, out.key);
  read_list(in, 1, [&] {
    messages::read(in, out.invitation.emplace(), {.elements_max = actors::peer_name_max});
  });
  out.position.incarnation = in.unsigned_number(integer_max);
  out.position.sequence = in.unsigned_number(integer_max);
  read_octets(in, out.previous);
  out.time_ms = in.unsigned_number(integer_max);
  out.embedder = read_utf8(in, embedder_name_max);
  bool replaces_own_log = false;
  read_list(in, replaced_logs_max, [&] {
    log_position& cut = out.replaces.emplace_back();
    read_fields(in, 2, [&] {
      cut.incarnation = in.unsigned_number(integer_max);
      cut.sequence = in.unsigned_number(integer_max);
    });
    if (cut.incarnation != out.position.incarnation) return;
    if (replaces_own_log || cut >= out.position) in.refuse(codec_refusal::out_of_range);
    replaces_own_log = true;
  });
  if (out.position.sequence == 0 || (!out.replaces.empty() && !replaces_own_log)) {
    in.refuse(codec_refusal::out_of_range);
  }
}

std::vector<std::byte> sign_body(const batch& content, const messages::identity& author,
                                 bool redacted) {
  auto bytes = packed(1024 + size_of_lists(content.entries), [&](msgpack_writer& out) {
    out.raw(messages::signature{}.bytes());
    out.array(batch_field_count + (redacted ? 1 : 0));
    out.unsigned_number(batch_version);
    out.text(redacted ? redacted_network : content.network);
    out.binary(author.signing().public_key().bytes());
    out.array(content.invitation ? 1 : 0);
    if (content.invitation) messages::write(out, *content.invitation);
    out.unsigned_number(content.position.incarnation);
    out.unsigned_number(content.position.sequence);
    out.binary(content.previous.bytes());
    out.unsigned_number(content.time_ms);
    out.text(content.embedder);
    out.array(content.replaces.size());
    for (const log_position& cut : content.replaces) {
      messages::write(out, std::pair(cut.incarnation, cut.sequence));
    }
    write_entry_lists(out, content.entries, content.position.incarnation);
    if (!redacted) return;
    out.array(3);
    out.text(content.network);
    out.binary(content.author.bytes());
    out.binary(content.hash.bytes());
  });
  const auto signature = author.signing().sign(batch_statement(hash_of_batch(bytes)));
  std::ranges::copy(signature.value, bytes.begin());
  return bytes;
}

/// All of `decode_batch` but the hash.
messages::result<batch, error> decode_unhashed_batch(std::span<const std::byte> bytes) {
  constexpr std::size_t body_offset = messages::signature::size;
  msgpack_reader in(bytes.subspan(std::min(body_offset, bytes.size())));
  if (bytes.size() > batch_bytes_max) in.refuse(codec_refusal::too_long);
  batch out;
  read_fields(
      in, batch_field_count,
      [&] {
        read_batch_header(in, out);
        read_entry_lists(in, out.entries, out.position.incarnation);
        out.author = messages::peer_id_of(out.key);
      },
      [&] {
        if (out.network != redacted_network) return in.skip();
        out.redactor = out.author;
        read_fields(in, 3, [&] {
          out.network = read_utf8(in, actors::peer_name_max);
          read_octets(in, out.author);
          read_octets(in, out.hash);
        });
      });
  in.finish();
  if (!in.ok()) return malformed("a batch", in);
  for (memory_entry& entry : out.entries.memories) {
    entry.vector = std::vector<float>();
    entry.batch = out.position;
    entry.embedder = out.embedder;
    entry.offset += static_cast<std::uint32_t>(body_offset);
  }
  out.size = bytes.size();
  out.bytes.assign(bytes.begin(), bytes.end());
  return out;
}

}  // namespace

batch_hash sha256_of(std::span<const std::byte> bytes) {
  batch_hash hash;
  crypto_hash_sha256(messages::sodium_output(hash.value), messages::sodium_bytes(bytes),
                     bytes.size());
  return hash;
}

batch_hash hash_of_batch(std::span<const std::byte> bytes) {
  if (bytes.size() <= messages::signature::size) return {};
  return sha256_of(bytes.subspan(messages::signature::size));
}

std::vector<std::byte> sign_batch(const batch& content, const messages::identity& author) {
  return sign_body(content, author, false);
}

std::vector<std::byte> sign_redacted(const batch& content, const messages::identity& coordinator) {
  return sign_body(content, coordinator, true);
}

messages::result<batch, error> decode_batch(std::span<const std::byte> bytes) {
  auto out = decode_unhashed_batch(bytes);
  if (out && !out->redactor) out->hash = hash_of_batch(bytes);
  return out;
}

bool conflict(const batch& a, const batch& b) {
  if (a.redactor || b.redactor) return false;

  if (a.author != b.author || a.position.incarnation != b.position.incarnation) return false;
  if (a.position == b.position) return a.hash != b.hash;
  const batch& earlier = a.position < b.position ? a : b;
  const batch& later = a.position < b.position ? b : a;
  return later.position.sequence == earlier.position.sequence + 1 && later.previous != earlier.hash;
}

std::vector<std::byte> encode_entries(const entry_lists& entries) {
  return packed(size_of_lists(entries), [&](msgpack_writer& out) {
    out.array(3);
    write_entry_lists(out, entries, 0);
  });
}

messages::result<entry_lists, error> decode_entries(std::span<const std::byte> bytes) {
  msgpack_reader in(bytes);
  entry_lists entries;
  read_fields(in, 3, [&] { read_entry_lists(in, entries, 0); });
  in.finish();
  if (!in.ok()) return malformed("an entry", in);
  return entries;
}

messages::result<shared_batch, error> batch_verifier::verify(std::span<const std::byte> bytes,
                                                             const batch_hash& hash) {
  auto decoded = decode_unhashed_batch(bytes);
  if (!decoded) return messages::failure{decoded.error()};
  if (!decoded->redactor) decoded->hash = hash;
  const auto signature = *messages::signature::from(bytes.first(messages::signature::size));
  if (!messages::verify(decoded->key, batch_statement(hash), signature)) {
    return messages::failure{error{fault::bad_signature, "a batch has an invalid signature"}};
  }
  if (decoded->invitation && decoded->invitation != last_valid_invitation_) {
    if (!actors::has_valid_signature(*decoded->invitation)) {
      return messages::failure{error{fault::bad_signature, "a batch has an altered invitation"}};
    }
    last_valid_invitation_ = decoded->invitation;
  }
  return std::make_shared<const batch>(std::move(*decoded));
}

}  // namespace starling::knowledge

#include "actors/knowledge/log/batch.hpp"

#include <algorithm>
#include <cstring>

#include <sodium/crypto_hash_sha256.h>

#include "actors/knowledge/log/encoding.hpp"
#include "actors/network/peer/interface/peer_limits.hpp"
#include "actors/network/peer/interface/peer_ticket.hpp"
#include "messages/codec/decode.hpp"
#include "messages/types/text_bytes.hpp"

namespace starling::knowledge {

namespace {

using messages::codec_refusal;
using messages::msgpack_kind;
using messages::msgpack_reader;
using messages::msgpack_writer;

constexpr std::uint64_t batch_version = 1;
constexpr std::size_t batch_field_count = 13;
constexpr std::size_t encoded_entry_bytes_min = 15;

std::vector<std::byte> batch_statement(const batch_hash& hash) {
  const auto tag = messages::bytes_of("starling/knowledge batch/1");
  std::vector<std::byte> statement(tag.size() + batch_hash::size);
  std::copy(hash.value.begin(), hash.value.end(),
            std::copy(tag.begin(), tag.end(), statement.begin()));
  return statement;
}

void write_entry(msgpack_writer& out, const pattern_entry& entry) {
  out.array(6);
  out.real(entry.time);
  out.text(entry.state);
  out.text(entry.action);
  out.unsigned_number(entry.visits);
  out.real(entry.reward);
  messages::write(out, entry.next);
}

void write_entry(msgpack_writer& out, const memory_entry& entry) {
  out.array(3);
  out.real(entry.time);
  out.text(entry.text);
  out.binary(std::as_bytes(std::span(entry.vector)));
}

void write_entry(msgpack_writer& out, const field_entry& entry) {
  out.array(4);
  out.real(entry.time);
  out.text(entry.node);
  out.text(entry.field);
  if (const auto* flag = std::get_if<bool>(&entry.value)) {
    out.boolean(*flag);
  } else if (const auto* number = std::get_if<double>(&entry.value)) {
    out.real(*number);
  } else if (const auto* text = std::get_if<std::string>(&entry.value)) {
    out.text(*text);
  } else if (const auto* link = std::get_if<node_link>(&entry.value)) {
    out.array(1);
    out.text(link->node);
  } else {
    out.nil();
  }
}

void write_entry_lists(msgpack_writer& out, const entry_lists& entries) {
  const auto write_list = [&](const auto& list) {
    out.array(list.size());
    for (const auto& entry : list) write_entry(out, entry);
  };
  write_list(entries.patterns);
  write_list(entries.memories);
  write_list(entries.fields);
}

std::size_t size_of_lists(const entry_lists& entries) {
  std::size_t size = 0;
  for (const auto& entry : entries.patterns) size += size_of(entry);
  for (const auto& entry : entries.memories) size += size_of(entry);
  for (const auto& entry : entries.fields) size += size_of(entry);
  return size;
}

/// Turns -0 into 0: the two tie, so the view would otherwise keep whichever came first.
double read_entry_real(msgpack_reader& in) {
  return in.real() + 0.0;
}

void read_entry(msgpack_reader& in, pattern_entry& entry) {
  read_fields(in, 6, [&] {
    entry.time = read_entry_real(in);
    entry.state = in.text();
    entry.action = in.text();
    entry.visits = in.unsigned32();
    entry.reward = read_entry_real(in);
    read_list(in, next_states_max, [&] { messages::read(in, entry.next.emplace_back(), {}); });
  });
  if (check(entry)) in.refuse(codec_refusal::out_of_range);
}

void read_entry(msgpack_reader& in, memory_entry& entry) {
  read_fields(in, 3, [&] {
    entry.time = read_entry_real(in);
    entry.text = in.text();
    const auto bytes = in.binary(dimension_max * sizeof(float));
    if (bytes.empty() || bytes.size() % sizeof(float) != 0) return;
    entry.offset = static_cast<std::uint32_t>(in.position() - bytes.size());
    entry.dimension = static_cast<std::uint32_t>(bytes.size() / sizeof(float));
    entry.vector.resize(entry.dimension);
    std::memcpy(entry.vector.data(), bytes.data(), bytes.size());
  });
  const bool timely = entry.time >= 0 && entry.time <= static_cast<double>(integer_max);
  if (!timely || check_memory(entry.text, entry.vector)) in.refuse(codec_refusal::out_of_range);
  if (in.ok()) entry.id = memory_id_of(entry.text, entry.vector);
}

void read_entry(msgpack_reader& in, field_entry& entry) {
  read_fields(in, 4, [&] {
    entry.time = read_entry_real(in);
    entry.node = in.text();
    entry.field = in.text();
    switch (in.peek()) {
      case msgpack_kind::boolean:
        entry.value = in.boolean();
        break;
      case msgpack_kind::real:
        entry.value = read_entry_real(in);
        break;
      case msgpack_kind::text:
        entry.value = std::string(in.text());
        break;
      case msgpack_kind::array:
        read_fields(in, 1, [&] { entry.value = node_link{std::string(in.text())}; });
        break;
      default:
        in.nil();
    }
  });
  if (check(entry)) in.refuse(codec_refusal::out_of_range);
}

void read_entry_lists(msgpack_reader& in, entry_lists& entries) {
  const auto read_into = [&](auto& list) {
    const std::size_t size = in.array(in.remaining() / encoded_entry_bytes_min);
    list.reserve(size);
    while (list.size() < size && in.ok()) read_entry(in, list.emplace_back());
  };
  read_into(entries.patterns);
  read_into(entries.memories);
  read_into(entries.fields);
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

/// All of `decode_batch` but the hash.
messages::result<batch, error> decode_unhashed_batch(std::span<const std::byte> bytes) {
  constexpr std::size_t body_offset = messages::signature::size;
  msgpack_reader in(bytes.subspan(std::min(body_offset, bytes.size())));
  if (bytes.size() > batch_bytes_max) in.refuse(codec_refusal::too_long);
  batch out;
  read_fields(in, batch_field_count, [&] {
    read_batch_header(in, out);
    read_entry_lists(in, out.entries);
  });
  in.finish();
  if (!in.ok()) return malformed("a batch", in);
  for (memory_entry& entry : out.entries.memories) {
    entry.vector = std::vector<float>();
    entry.batch = out.position;
    entry.offset += static_cast<std::uint32_t>(body_offset);
  }
  out.author = messages::peer_id_of(out.key);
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
  auto bytes = packed(1024 + size_of_lists(content.entries), [&](msgpack_writer& out) {
    out.raw(messages::signature{}.bytes());
    out.array(batch_field_count);
    out.unsigned_number(batch_version);
    out.text(content.network);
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
    write_entry_lists(out, content.entries);
  });
  const auto signature = author.signing().sign(batch_statement(hash_of_batch(bytes)));
  std::ranges::copy(signature.value, bytes.begin());
  return bytes;
}

messages::result<batch, error> decode_batch(std::span<const std::byte> bytes) {
  auto out = decode_unhashed_batch(bytes);
  if (out) out->hash = hash_of_batch(bytes);
  return out;
}

bool conflict(const batch& a, const batch& b) {
  if (a.author != b.author || a.position.incarnation != b.position.incarnation) return false;
  if (a.position == b.position) return a.hash != b.hash;
  const batch& earlier = a.position < b.position ? a : b;
  const batch& later = a.position < b.position ? b : a;
  return later.position.sequence == earlier.position.sequence + 1 && later.previous != earlier.hash;
}

std::vector<std::byte> encode_entries(const entry_lists& entries) {
  return packed(size_of_lists(entries), [&](msgpack_writer& out) {
    out.array(3);
    write_entry_lists(out, entries);
  });
}

messages::result<entry_lists, error> decode_entries(std::span<const std::byte> bytes) {
  msgpack_reader in(bytes);
  entry_lists entries;
  read_fields(in, 3, [&] { read_entry_lists(in, entries); });
  in.finish();
  if (!in.ok()) return malformed("an entry", in);
  return entries;
}

messages::result<shared_batch, error> batch_verifier::verify(std::span<const std::byte> bytes,
                                                             const batch_hash& hash) {
  auto decoded = decode_unhashed_batch(bytes);
  if (!decoded) return messages::failure{decoded.error()};
  decoded->hash = hash;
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

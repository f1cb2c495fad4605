#include "actors/knowledge/sync/sync_messages.hpp"

#include "actors/knowledge/replica/record_list.hpp"

namespace starling::knowledge {

namespace {

using messages::msgpack_reader;
using messages::msgpack_writer;

constexpr std::size_t encoded_head_bytes_max = 100;

void write_sync_item(msgpack_writer& out, const author_id& id) {
  out.binary(id.bytes());
}

void write_sync_item(msgpack_writer& out, const log_range& range) {
  out.array(4);
  out.binary(range.author.bytes());
  out.unsigned_number(range.incarnation);
  out.unsigned_number(range.first);
  out.unsigned_number(range.last);
}

void write_sync_item(msgpack_writer& out, const log_head& head) {
  out.array(2);
  write_sync_item(out, head.range);
  out.binary(head.hash.bytes());
}

template <class Item>
void write_sync_list(msgpack_writer& out, const std::vector<Item>& list) {
  out.array(list.size());
  for (const Item& item : list) write_sync_item(out, item);
}

void write_heads_message(msgpack_writer& out, const heads_message& message) {
  out.array(2);
  write_sync_list(out, message.heads);
  write_sync_list(out, message.bans);
}

void read_sync_item(msgpack_reader& in, author_id& id) {
  read_octets(in, id);
}

void read_sync_item(msgpack_reader& in, log_range& range) {
  read_fields(in, 4, [&] {
    read_octets(in, range.author);
    range.incarnation = in.unsigned_number(integer_max);
    range.first = in.unsigned_number(integer_max);
    range.last = in.unsigned_number(integer_max);
  });
  if (range.first == 0 || range.first > range.last)
    in.refuse(messages::codec_refusal::out_of_range);
}

void read_sync_item(msgpack_reader& in, log_head& head) {
  read_fields(in, 2, [&] {
    read_sync_item(in, head.range);
    read_octets(in, head.hash);
  });
}

template <class Item>
void read_sync_list(msgpack_reader& in, std::vector<Item>& list) {
  read_list(in, sync_list_max, [&] { read_sync_item(in, list.emplace_back()); });
}

void read_sync_list(msgpack_reader& in, std::vector<record>& list) {
  read_records(in, sync_list_max, [&](record_kind kind, std::span<const std::byte> bytes) {
    list.push_back({kind, {bytes.begin(), bytes.end()}});
  });
}

template <class... Lists>
void read_sync_lists(msgpack_reader& in, Lists&... lists) {
  read_fields(in, sizeof...(lists), [&] { (read_sync_list(in, lists), ...); });
}

void read_sync_body(msgpack_reader& in, sync_message& message) {
  const std::uint64_t index = in.unsigned_number();
  if (index == 0) {
    read_fields(in, 1, [&] { read_octets(in, message.emplace<summary_message>().digest); });
  } else if (index == 1) {
    auto& heads = message.emplace<heads_message>();
    read_sync_lists(in, heads.heads, heads.bans);
  } else if (index == 2) {
    auto& request = message.emplace<request_message>();
    read_sync_lists(in, request.ranges, request.bans);
  } else if (index == 3) {
    auto& reply = message.emplace<reply_message>();
    read_sync_lists(in, reply.records, reply.rest);
  } else if (index == 4) {
    read_sync_lists(in, message.emplace<push_message>().records);
  } else {
    message.emplace<unknown_message>();
    in.skip();
  }
}

template <class Write>
std::vector<std::byte> pack_sync_message(std::size_t index, std::size_t items,
                                         std::span<const record> records, const Write& write) {
  std::size_t size = items * encoded_head_bytes_max;
  for (const record& one : records) size += size_of(one);
  return packed(size, [&](msgpack_writer& out) {
    out.array(2);
    out.unsigned_number(index);
    write(out);
  });
}

}  // namespace

std::vector<std::byte> encode_sync_message(const sync_message& message) {
  const std::size_t index = message.index();
  if (const auto* heads = std::get_if<heads_message>(&message)) {
    return pack_sync_message(index, heads->heads.size() + heads->bans.size(), {},
                             [&](msgpack_writer& out) { write_heads_message(out, *heads); });
  }
  if (const auto* request = std::get_if<request_message>(&message)) {
    const std::size_t items = request->ranges.size() + request->bans.size();
    return pack_sync_message(index, items, {}, [&](msgpack_writer& out) {
      out.array(2);
      write_sync_list(out, request->ranges);
      write_sync_list(out, request->bans);
    });
  }
  if (const auto* reply = std::get_if<reply_message>(&message)) {
    return pack_sync_message(index, reply->rest.size(), reply->records, [&](msgpack_writer& out) {
      out.array(2);
      write_records(out, reply->records);
      write_sync_list(out, reply->rest);
    });
  }
  if (const auto* push = std::get_if<push_message>(&message)) {
    return pack_sync_message(index, 0, push->records, [&](msgpack_writer& out) {
      out.array(1);
      write_records(out, push->records);
    });
  }
  const auto* summary = std::get_if<summary_message>(&message);
  return pack_sync_message(index, 0, {}, [&](msgpack_writer& out) {
    out.array(summary != nullptr ? 1 : 0);
    if (summary != nullptr) out.binary(summary->digest.bytes());
  });
}

messages::result<sync_message, error> decode_sync_message(std::span<const std::byte> bytes) {
  msgpack_reader in(bytes);
  if (bytes.size() > sync_message_bytes_max) in.refuse(messages::codec_refusal::too_long);
  sync_message message;
  read_fields(in, 2, [&] { read_sync_body(in, message); });
  in.finish();
  if (!in.ok()) return malformed("a message", in);
  return message;
}

batch_hash digest_of(const heads_message& all) {
  return sha256_of(packed((all.heads.size() + all.bans.size()) * encoded_head_bytes_max,
                          [&](msgpack_writer& out) { write_heads_message(out, all); }));
}

}  // namespace starling::knowledge

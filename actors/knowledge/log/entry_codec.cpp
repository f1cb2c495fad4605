#include "actors/knowledge/log/entry_codec.hpp"

#include <cstring>

namespace starling::knowledge {

namespace {

using messages::codec_refusal;
using messages::msgpack_kind;
using messages::msgpack_reader;
using messages::msgpack_writer;

constexpr std::size_t encoded_entry_bytes_min = 15;

void write_field_value(msgpack_writer& out, const field_value& value) {
  if (const auto* flag = std::get_if<bool>(&value)) {
    out.boolean(*flag);
  } else if (const auto* number = std::get_if<double>(&value)) {
    out.real(*number);
  } else if (const auto* text = std::get_if<std::string>(&value)) {
    out.text(*text);
  } else if (const auto* link = std::get_if<node_link>(&value)) {
    out.array(1);
    out.text(link->node);
  } else {
    out.nil();
  }
}

void write_entry(msgpack_writer& out, const pattern_entry& entry, std::uint64_t log) {
  const bool is_implied =
      entry.shares.empty() &&
      (entry.sources.empty() ||
       (entry.visits == 1 &&
        entry.sources.front() == pattern_source{log, 1, entry.reward, entry.time}));
  out.array(is_implied ? 6 : 7);
  out.real(entry.time);
  out.text(entry.state);
  out.text(entry.action);
  out.unsigned_number(entry.visits);
  out.real(entry.reward);
  messages::write(out, entry.next);
  if (is_implied) return;
  out.array(3);
  out.array(entry.shares.size());
  for (const double share : entry.shares) out.real(share);
  out.array(entry.sources.size());
  for (const auto& source : entry.sources) {
    out.array(4);
    out.unsigned_number(source.incarnation);
    out.unsigned_number(source.visits);
    out.real(source.reward_sum);
    out.real(source.time);
  }
  out.real(entry.unlisted_until);
}

void write_entry(msgpack_writer& out, const memory_entry& entry) {
  out.array(entry.metadata.empty() ? 3 : 4);
  out.real(entry.time);
  out.text(entry.text);
  out.binary(std::as_bytes(std::span(entry.vector)));
  if (entry.metadata.empty()) return;
  out.array(entry.metadata.size());
  for (const auto& [name, value] : entry.metadata) {
    out.array(2);
    out.text(name);
    write_field_value(out, value);
  }
}

void write_entry(msgpack_writer& out, const field_entry& entry) {
  out.array(4);
  out.real(entry.time);
  out.text(entry.node);
  out.text(entry.field);
  write_field_value(out, entry.value);
}

/// Turns -0 into 0: the two tie, so the view would otherwise keep whichever came first.
double read_entry_real(msgpack_reader& in) {
  return in.real() + 0.0;
}

void read_field_value(msgpack_reader& in, field_value& value) {
  switch (in.peek()) {
    case msgpack_kind::boolean:
      value = in.boolean();
      break;
    case msgpack_kind::real:
      value = read_entry_real(in);
      break;
    case msgpack_kind::text:
      value = std::string(in.text());
      break;
    case msgpack_kind::array:
      read_fields(in, 1, [&] { value = node_link{std::string(in.text())}; });
      break;
    default:
      in.nil();
  }
}

void read_pattern_history(msgpack_reader& in, pattern_entry& entry) {
  entry.sources.clear();
  read_fields(in, 3, [&] {
    read_list(in, next_states_max, [&] { entry.shares.push_back(in.real()); });
    read_list(in, pattern_sources_max, [&] {
      read_fields(in, 4, [&] {
        entry.sources.push_back({in.unsigned_number(integer_max), in.unsigned32(),
                                 read_entry_real(in), read_entry_real(in)});
      });
    });
    entry.unlisted_until = read_entry_real(in);
  });
}

void read_memory_metadata(msgpack_reader& in, memory_metadata& metadata) {
  read_list(in, metadata_bytes_max / 16, [&] {
    read_fields(in, 2, [&] { read_field_value(in, metadata[std::string(in.text())]); });
  });
  if (check(metadata)) in.refuse(codec_refusal::out_of_range);
}

void read_entry(msgpack_reader& in, pattern_entry& entry, std::uint64_t log) {
  entry.log = log;
  read_fields(
      in, 6,
      [&] {
        entry.time = read_entry_real(in);
        entry.state = in.text();
        entry.action = in.text();
        entry.visits = in.unsigned32();
        entry.reward = read_entry_real(in);
        read_list(in, next_states_max, [&] { messages::read(in, entry.next.emplace_back(), {}); });
        if (entry.visits == 1) entry.sources = {{log, 1, entry.reward, entry.time}};
        if (entry.visits > 1) entry.unlisted_until = entry.time;
      },
      [&] { read_pattern_history(in, entry); });
  if (check(entry)) in.refuse(codec_refusal::out_of_range);
}

void read_entry(msgpack_reader& in, memory_entry& entry) {
  read_fields(
      in, 3,
      [&] {
        entry.time = read_entry_real(in);
        entry.text = in.text();
        const auto bytes = in.binary(dimension_max * sizeof(float));
        if (bytes.empty() || bytes.size() % sizeof(float) != 0) return;
        entry.offset = static_cast<std::uint32_t>(in.position() - bytes.size());
        entry.dimension = static_cast<std::uint32_t>(bytes.size() / sizeof(float));
        entry.vector.resize(entry.dimension);
        std::memcpy(entry.vector.data(), bytes.data(), bytes.size());
      },
      [&] { read_memory_metadata(in, entry.metadata); });
  const bool timely = entry.time >= 0 && entry.time <= static_cast<double>(integer_max);
  if (!timely || check_memory(entry.text, entry.vector)) in.refuse(codec_refusal::out_of_range);
  if (in.ok()) entry.id = memory_id_of(entry.text, entry.vector);
}

void read_entry(msgpack_reader& in, field_entry& entry) {
  read_fields(in, 4, [&] {
    entry.time = read_entry_real(in);
    entry.node = in.text();
    entry.field = in.text();
    read_field_value(in, entry.value);
  });
  if (check(entry)) in.refuse(codec_refusal::out_of_range);
}

}  // namespace

void write_entry_lists(msgpack_writer& out, const entry_lists& entries, std::uint64_t log) {
  const auto write_list = [&](const auto& list, auto... more) {
    out.array(list.size());
    for (const auto& entry : list) write_entry(out, entry, more...);
  };
  write_list(entries.patterns, log);
  write_list(entries.memories);
  write_list(entries.fields);
}

void read_entry_lists(msgpack_reader& in, entry_lists& entries, std::uint64_t log) {
  const auto read_into = [&](auto& list, auto... more) {
    const std::size_t size = in.array(in.remaining() / encoded_entry_bytes_min);
    list.reserve(size);
    while (list.size() < size && in.ok()) read_entry(in, list.emplace_back(), more...);
  };
  read_into(entries.patterns, log);
  read_into(entries.memories);
  read_into(entries.fields);
}

std::size_t size_of_lists(const entry_lists& entries) {
  std::size_t size = 0;
  for (const auto& entry : entries.patterns) size += size_of(entry);
  for (const auto& entry : entries.memories) size += size_of(entry);
  for (const auto& entry : entries.fields) size += size_of(entry);
  return size;
}

}  // namespace starling::knowledge

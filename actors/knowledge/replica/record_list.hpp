#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "actors/knowledge/log/encoding.hpp"
#include "actors/knowledge/replica/replica_types.hpp"

// A list of records, as it stands in messages and in an exported state.

namespace starling::knowledge {

/// No less than the record's encoding.
inline std::size_t size_of(const record& one) {
  return one.bytes.size() + 8;
}

inline void write_records(messages::msgpack_writer& out, std::span<const record> records) {
  out.array(records.size());
  for (const record& one : records) {
    out.array(2);
    out.unsigned_number(static_cast<std::uint64_t>(one.kind));
    out.binary(one.bytes);
  }
}

/// Calls `visit` with the kind and the bytes of each record.
template <class Visit>
void read_records(messages::msgpack_reader& in, std::size_t count_max, const Visit& visit) {
  read_list(in, count_max, [&] {
    read_fields(in, 2, [&] {
      const auto kind = in.unsigned_number(static_cast<std::uint64_t>(record_kind::evidence));
      const auto bytes = in.binary();
      if (in.ok()) visit(static_cast<record_kind>(kind), bytes);
    });
  });
}

}  // namespace starling::knowledge

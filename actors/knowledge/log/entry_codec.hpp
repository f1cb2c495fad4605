#pragma once

#include "actors/knowledge/log/batch.hpp"
#include "actors/knowledge/log/encoding.hpp"

namespace starling::knowledge {

/// `log` is the batch's incarnation: the source of a single observation, unless it names another.
void write_entry_lists(messages::msgpack_writer& out, const entry_lists& entries,
                       std::uint64_t log);
void read_entry_lists(messages::msgpack_reader& in, entry_lists& entries, std::uint64_t log);

std::size_t size_of_lists(const entry_lists& entries);

}  // namespace starling::knowledge

#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "actors/knowledge/log/entries.hpp"
#include "messages/codec/msgpack_reader.hpp"
#include "messages/codec/msgpack_writer.hpp"
#include "messages/types/result.hpp"

// Parts of the codecs of batches, bans and messages.

namespace starling::knowledge {

/// What `write` puts into a writer, in a buffer that starts at `size_hint` and grows as needed.
template <class Write>
std::vector<std::byte> packed(std::size_t size_hint, const Write& write) {
  for (std::size_t size = size_hint + 64;; size *= 2) {
    std::vector<std::byte> bytes(size);
    messages::msgpack_writer out(bytes);
    write(out);
    if (!out.ok()) continue;
    bytes.resize(out.size());
    return bytes;
  }
}

/// Reads an array whose first `known` values `read` takes, and skips the rest.
template <class Read>
void read_fields(messages::msgpack_reader& in, std::size_t known, const Read& read) {
  std::size_t size = in.array();
  if (size < known) in.refuse(messages::codec_refusal::truncated);
  if (in.ok()) read();
  for (; size > known && in.ok(); --size) in.skip();
}

/// The same for an array to which a later release has added one value, which `read_added` takes.
template <class Read, class ReadAdded>
void read_fields(messages::msgpack_reader& in, std::size_t known, const Read& read,
                 const ReadAdded& read_added) {
  std::size_t size = in.array();
  if (size < known) in.refuse(messages::codec_refusal::truncated);
  if (in.ok()) read();
  if (size > known && in.ok()) read_added();
  for (; size > known + 1 && in.ok(); --size) in.skip();
}

/// Calls `read` for each element of a list, until an error.
template <class Read>
void read_list(messages::msgpack_reader& in, std::size_t size_max, const Read& read) {
  for (std::size_t left = in.array(size_max); left > 0 && in.ok(); --left) read();
}

template <class Octets>
void read_octets(messages::msgpack_reader& in, Octets& into) {
  const auto read = Octets::from(in.binary());
  if (!read) in.refuse(messages::codec_refusal::out_of_range);
  if (in.ok()) into = *read;
}

inline std::string read_utf8(messages::msgpack_reader& in, std::size_t size_max) {
  const std::string_view text = in.text(size_max);
  if (!is_utf8(text)) in.refuse(messages::codec_refusal::out_of_range);
  return std::string(text);
}

inline messages::failure<error> malformed(std::string_view what,
                                          const messages::msgpack_reader& in) {
  return {{fault::malformed, std::string(what) + " is malformed at byte " +
                                 std::to_string(in.position()) + ": " +
                                 std::string(to_string(in.error()))}};
}

}  // namespace starling::knowledge

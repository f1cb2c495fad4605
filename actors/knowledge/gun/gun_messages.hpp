#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/knowledge/log/entries.hpp"
#include "messages/types/result.hpp"

// GUN's wire format; see docs/protocols/gun.md.

namespace starling::knowledge {

inline constexpr std::size_t gun_frame_bytes_max = std::size_t{1} << 20U;
inline constexpr std::size_t gun_id_bytes_max = 128;
/// A put repeats a node's name for each field once it is read; this bounds what that takes.
inline constexpr std::size_t gun_frame_fields_max = 16'384;

struct gun_get {
  std::string node;
  std::optional<std::string> field{};  ///< None: all fields.
};

struct gun_message {
  std::string id;
  bool is_reply = false;
  std::optional<std::vector<field_entry>> put{};  ///< Each entry is valid.
  std::optional<gun_get> get{};
  std::string error{};  ///< Why its put or get is invalid; it then has neither.
};

/// Reads one message or an array of them. Errors: a sentence, if the whole frame is unreadable.
messages::result<std::vector<gun_message>, std::string> parse_gun_frame(std::string_view frame);

/// The JSON text of a string, with invalid UTF-8 replaced.
std::string gun_quoted(std::string_view text);
/// The member `"put":{…}` for fields of one node. There must be at least one.
std::string gun_put_member(std::span<const field_entry> fields);

}  // namespace starling::knowledge

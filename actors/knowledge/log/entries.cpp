#include "actors/knowledge/log/entries.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <tuple>

#include <sodium/crypto_hash_sha256.h>

#include "messages/security/octets.hpp"
#include "messages/types/text_bytes.hpp"

namespace starling::knowledge {

namespace {

constexpr std::size_t entry_overhead_bytes = 32;
constexpr std::size_t next_state_overhead_bytes = 12;

status check_entry_text(std::string_view what, std::string_view text, std::size_t size_min,
                        std::size_t size_max) {
  if (text.size() < size_min || text.size() > size_max) {
    return error{fault::invalid, std::string(what) + " has " + std::to_string(text.size()) +
                                     " bytes; it must have " + std::to_string(size_min) + " to " +
                                     std::to_string(size_max)};
  }
  if (!is_utf8(text)) return error{fault::invalid, std::string(what) + " is not valid UTF-8"};
  return {};
}

status check_entry_time(double time) {
  if (time >= 0 && time <= static_cast<double>(integer_max)) return {};
  return error{fault::invalid, "the time must be from 0 to 2^53 - 1 milliseconds since 1970"};
}

std::size_t size_of_metadata(const memory_metadata& metadata) {
  std::size_t size = 0;
  for (const auto& [name, value] : metadata) {
    const auto* text = std::get_if<std::string>(&value);
    size += 16 + name.size() + (text != nullptr ? text->size() : 0);
  }
  return size;
}

bool has_valid_history(const pattern_entry& entry) {
  std::uint64_t visits = 0;
  for (const auto& source : entry.sources) {
    visits += source.visits;
    if (source.visits == 0 || check_entry_time(source.time) ||
        !(std::abs(source.reward_sum) <= 1e110))
      return false;
  }
  return (visits <= entry.visits || entry.visits == UINT32_MAX) &&
         !check_entry_time(entry.unlisted_until) &&
         (entry.shares.empty() || entry.shares.size() == entry.next.size()) &&
         std::ranges::all_of(entry.shares, [](double one) { return one >= share_min && one <= 1; });
}

/// ECMA-262, Number::toString.
std::string javascript_number(double number) {
  if (number == 0) return "0";
  std::array<char, 32> buffer{};
  char* const end = std::to_chars(buffer.data(), buffer.data() + buffer.size(), std::abs(number),
                                  std::chars_format::scientific)
                        .ptr;
  char* const mark = std::find(buffer.data(), end, 'e');
  std::string digits(buffer.data(), mark);
  std::erase(digits, '.');
  const int exponent = std::stoi(std::string(mark + 1, end));
  const auto magnitude = static_cast<std::size_t>(std::abs(exponent));
  if (exponent >= 21 || exponent < -6) {
    if (digits.size() > 1) digits.insert(1, ".");
    digits += (exponent < 0 ? "e-" : "e+") + std::to_string(magnitude);
  } else if (exponent < 0) {
    digits.insert(0, "0." + std::string(magnitude - 1, '0'));
  } else if (digits.size() > magnitude + 1) {
    digits.insert(magnitude + 1, ".");
  } else {
    digits.resize(magnitude + 1, '0');
  }
  return number < 0 ? '-' + digits : digits;
}

std::string javascript_string(std::string_view text) {
  constexpr std::string_view escaped = "\"\\\b\f\n\r\t";
  constexpr std::string_view letters = "\"\\bfnrt";
  std::string out = "\"";
  for (const char c : text) {
    if (const std::size_t at = escaped.find(c); at != std::string_view::npos) {
      out += '\\';
      out += letters[at];
    } else if (static_cast<unsigned char>(c) < 0x20) {
      out += "\\u00";
      out += messages::to_hex(std::as_bytes(std::span(&c, 1)));
    } else {
      out += c;
    }
  }
  return out + '"';
}

/// UTF-8 sorts as UTF-16 does, except that U+E000 to U+FFFF come after the surrogate pairs.
unsigned utf16_rank(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return byte == 0xEE || byte == 0xEF ? byte + 0x10U : byte;
}

}  // namespace

bool is_utf8(std::string_view text) {
  constexpr std::array<std::uint32_t, 4> smallest = {0, 0x80, 0x800, 0x10000};
  for (std::size_t at = 0; at < text.size();) {
    const auto lead = static_cast<unsigned char>(text[at++]);
    if (lead < 0x80) continue;
    const std::size_t more = lead < 0xE0 ? 1 : lead < 0xF0 ? 2 : 3;
    if (lead < 0xC0 || lead > 0xF4 || text.size() - at < more) return false;
    std::uint32_t code = lead & (0x3FU >> more);
    for (const char c : text.substr(at, more)) {
      const auto byte = static_cast<unsigned char>(c);
      if (byte >> 6U != 2) return false;
      code = code << 6U | (byte & 0x3FU);
    }
    if (code < smallest[more] || code > 0x10FFFF || (code >= 0xD800 && code < 0xE000)) return false;
    at += more;
  }
  return true;
}

bool supersedes(const pattern_entry& a, const pattern_entry& b) {
  return std::tie(a.time, a.visits, a.reward, a.next) >
         std::tie(b.time, b.visits, b.reward, b.next);
}

bool supersedes(const memory_entry& a, const memory_entry& b) {
  if (a.time != b.time || a.metadata == b.metadata) return a.time > b.time;
  return metadata_to_json(a.metadata) > metadata_to_json(b.metadata);
}

bool supersedes(const field_entry& a, const field_entry& b) {
  if (a.time != b.time) return a.time > b.time;
  if (a.value == b.value) return false;
  return std::ranges::lexicographical_compare(to_json(b.value), to_json(a.value), {}, utf16_rank,
                                              utf16_rank);
}

std::size_t size_of(const pattern_entry& entry) {
  std::size_t size = entry_overhead_bytes + entry.state.size() + entry.action.size();
  for (const auto& next : entry.next) size += next_state_overhead_bytes + next.first.size();
  return size + 16 + 9 * entry.shares.size() + 33 * entry.sources.size();
}

std::size_t size_of(const memory_entry& entry) {
  return entry_overhead_bytes + entry.text.size() + entry.dimension * sizeof(float) +
         size_of_metadata(entry.metadata);
}

std::size_t size_of(const field_entry& entry) {
  std::size_t size = entry_overhead_bytes + entry.node.size() + entry.field.size();
  if (const auto* text = std::get_if<std::string>(&entry.value)) size += text->size();
  if (const auto* link = std::get_if<node_link>(&entry.value)) size += link->node.size();
  return size;
}

status check(const pattern_entry& entry) {
  if (auto wrong = check_entry_time(entry.time)) return wrong;
  if (auto wrong = check_entry_text("the state", entry.state, 1, name_bytes_max)) return wrong;
  if (auto wrong = check_entry_text("the action", entry.action, 1, name_bytes_max)) return wrong;
  if (!(std::abs(entry.reward) <= reward_max)) {
    return error{fault::invalid, "the reward must be finite, and at most 1e100 in magnitude"};
  }
  if (entry.visits == 0 || entry.next.empty() || entry.next.size() > next_states_max) {
    return error{fault::invalid, "a pattern must have a visit, and 1 to 64 next states"};
  }
  for (std::size_t i = 0; i < entry.next.size(); ++i) {
    const auto& [state, count] = entry.next[i];
    if (auto wrong = check_entry_text("the next state", state, 0, name_bytes_max)) return wrong;
    if (count == 0 || (i > 0 && entry.next[i - 1].first >= state)) {
      return error{fault::invalid, "next states must be sorted, distinct and counted"};
    }
  }
  if (has_valid_history(entry)) return {};
  return error{fault::invalid, "a pattern's sources or shares are out of range"};
}

status check(const field_entry& entry) {
  if (auto wrong = check_entry_time(entry.time)) return wrong;
  if (auto wrong = check_entry_text("the node's name", entry.node, 1, name_bytes_max)) return wrong;
  if (auto wrong = check_entry_text("the field's name", entry.field, 1, name_bytes_max)) {
    return wrong;
  }
  if (const auto* text = std::get_if<std::string>(&entry.value)) {
    return check_entry_text("the value", *text, 0, text_bytes_max);
  }
  if (const auto* link = std::get_if<node_link>(&entry.value)) {
    return check_entry_text("the linked node's name", link->node, 1, name_bytes_max);
  }
  const auto* number = std::get_if<double>(&entry.value);
  if (number == nullptr || std::isfinite(*number)) return {};
  return error{fault::invalid, "a number in the graph must be finite"};
}

status check_memory(std::string_view text, std::span<const float> vector) {
  if (auto wrong = check_entry_text("the text", text, 1, text_bytes_max)) return wrong;
  if (vector.empty() || vector.size() > dimension_max) {
    return error{fault::wrong_dimension, "a vector must have 1 to 8192 numbers"};
  }
  const auto odd = std::ranges::find_if(vector, [](float x) { return !std::isfinite(x); });
  if (odd != vector.end()) {
    return error{fault::invalid, "the vector's number at index " +
                                     std::to_string(odd - vector.begin()) + " is not finite"};
  }
  if (std::ranges::all_of(vector, [](float x) { return x == 0; })) {
    return error{fault::invalid, "the vector is zero, so it has no direction"};
  }
  return {};
}

memory_id memory_id_of(std::string_view text, std::span<const float> vector) {
  const auto length = static_cast<std::uint32_t>(text.size());
  const std::array<std::span<const std::byte>, 3> parts = {
      std::as_bytes(std::span(&length, 1)), messages::bytes_of(text), std::as_bytes(vector)};
  crypto_hash_sha256_state state;
  crypto_hash_sha256_init(&state);
  for (const auto part : parts) {
    crypto_hash_sha256_update(&state, messages::sodium_bytes(part), part.size());
  }
  memory_id id;
  crypto_hash_sha256_final(&state, messages::sodium_output(id.value));
  return id;
}

std::string to_json(const field_value& value) {
  if (const auto* flag = std::get_if<bool>(&value)) return *flag ? "true" : "false";
  if (const auto* number = std::get_if<double>(&value)) return javascript_number(*number);
  if (const auto* text = std::get_if<std::string>(&value)) return javascript_string(*text);
  const auto* link = std::get_if<node_link>(&value);
  return link != nullptr ? "{\"#\":" + javascript_string(link->node) + '}' : "null";
}

status check(const memory_metadata& metadata) {
  for (const auto& [name, value] : metadata) {
    if (auto wrong = check_entry_text("a name in the metadata", name, 1, name_bytes_max))
      return wrong;
    if (value.index() == 0 || std::holds_alternative<node_link>(value) ||
        check(field_entry{0, name, name, value})) {
      return error{fault::invalid, "the metadata " + javascript_string(name) +
                                       " must be a boolean, a finite number or a UTF-8 text"};
    }
  }
  if (size_of_metadata(metadata) <= metadata_bytes_max) return {};
  return error{fault::invalid, "the metadata exceeds 8 KiB: its texts, and 16 bytes for each name"};
}

std::string metadata_to_json(const memory_metadata& metadata) {
  std::string text = "{";
  for (const auto& [name, value] : metadata) {
    if (text.size() > 1) text += ',';
    text += javascript_string(name) + ':' + to_json(value);
  }
  return text + '}';
}

}  // namespace starling::knowledge

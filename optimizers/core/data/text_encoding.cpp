#include "optimizers/core/data/text_encoding.hpp"

#include <iconv.h>
#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <utility>

namespace starling::optimizers {
namespace {

using messages::failure;
using outcome = messages::result<decoded_text, table_fault>;

constexpr auto npos = std::string_view::npos;

/// How long the character is that begins here; 0: none does.
std::size_t character_length(std::string_view text) {
  const auto at = [text](std::size_t i) { return static_cast<unsigned char>(text[i]); };
  const unsigned char lead = at(0);
  if (lead < 0x80U) return 1;
  const std::size_t length = lead >= 0xF0U ? 4 : lead >= 0xE0U ? 3 : 2;
  if (lead < 0xC2U || lead > 0xF4U || text.size() < length) return 0;
  for (std::size_t i = 1; i < length; ++i) {
    if ((at(i) & 0xC0U) != 0x80U) return 0;
  }
  const unsigned char second = at(1);
  const bool too_long = (lead == 0xE0U && second < 0xA0U) || (lead == 0xF0U && second < 0x90U);
  const bool no_character = (lead == 0xEDU && second > 0x9FU) || (lead == 0xF4U && second > 0x8FU);
  return too_long || no_character ? 0 : length;
}

/// How many of the first bytes are ASCII, eight at a time.
std::size_t ascii_length(std::string_view text) {
  std::size_t at = 0;
  for (std::uint64_t eight = 0; text.size() - at >= sizeof eight; at += sizeof eight) {
    std::memcpy(&eight, text.data() + at, sizeof eight);
    if ((eight & 0x8080808080808080U) != 0) break;
  }
  while (at < text.size() && static_cast<unsigned char>(text[at]) < 0x80U) ++at;
  return at;
}

/// UTF-16 without a mark: of latin letters every other byte is 0.
std::string pattern_of(std::string_view bytes) {
  const auto start = bytes.substr(0, 4096);
  std::array<std::size_t, 2> zeros{};
  for (std::size_t i = 0; i < start.size(); ++i) zeros[i % 2] += start[i] == '\0' ? 1 : 0;
  const std::size_t many = std::max<std::size_t>(start.size() / 4, 1);
  if (zeros[0] == 0 && zeros[1] >= many) return "utf-16le";
  if (zeros[1] == 0 && zeros[0] >= many) return "utf-16be";
  return {};
}

table_fault fault_at(std::string_view text, std::size_t offset, std::string expected) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  const auto byte = static_cast<unsigned char>(text[offset]);
  const auto lines = std::ranges::count(text.substr(0, offset), '\n');
  return {static_cast<std::uint64_t>(lines) + 1, std::move(expected),
          std::string("the byte 0x") + digits[byte >> 4U] + digits[byte & 15U]};
}

/// Has iconv turn all of `bytes` into UTF-8.
outcome convert(std::string bytes, const std::string& encoding) {
  const bool is_name = encoding.find('/') == npos;
  const iconv_t how = is_name ? iconv_open("UTF-8", encoding.c_str()) : iconv_t(-1);
  if (how == iconv_t(-1)) {
    return failure{table_fault{0, "data.encoding: a name such as utf-8 or windows-1252",
                               "'" + encoding + "'"}};
  }
  decoded_text out{{}, encoding};
  out.text.reserve(bytes.size());
  std::array<char, 65'536> buffer{};
  char* from = bytes.data();
  std::size_t left = bytes.size();
  int problem = 0;
  while (left > 0 && problem == 0) {
    char* into = buffer.data();
    std::size_t room = buffer.size();
    if (iconv(how, &from, &left, &into, &room) == std::size_t(-1) && errno != E2BIG) {
      problem = errno;
    }
    out.text.append(buffer.data(), buffer.size() - room);
  }
  iconv_close(how);
  if (problem == 0) return out;
  return failure{fault_at(bytes, bytes.size() - left,
                          "text in " + encoding + "; data.encoding names another encoding")};
}

/// Whether most of what is no ASCII is UTF-8 all the same: then a few letters were pasted in.
bool mostly_utf_8(std::string_view text) {
  std::size_t foreign = 0;
  std::size_t wide = 0;
  for (std::size_t at = ascii_length(text); at < text.size(); at += ascii_length(text.substr(at))) {
    const std::size_t length = character_length(text.substr(at));
    (length == 0 ? foreign : wide) += 1;
    at += std::max<std::size_t>(length, 1);
  }
  return wide > foreign;
}

/// In normal form KC, and what `more` asks for.
std::string mapped(std::string_view text, utf8proc_option_t more) {
  const auto form = utf8proc_option_t(UTF8PROC_STABLE | UTF8PROC_COMPOSE | UTF8PROC_COMPAT | more);
  utf8proc_uint8_t* made = nullptr;
  const auto length = utf8proc_map(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                                   static_cast<utf8proc_ssize_t>(text.size()), &made, form);
  const std::unique_ptr<utf8proc_uint8_t, decltype(&std::free)> owned(made, &std::free);
  if (length < 0) return std::string(text);  // no UTF-8
  return {reinterpret_cast<const char*>(made), static_cast<std::size_t>(length)};
}

/// Whether the bytes beyond ASCII may be letters of western Europe: signs such as ° stand alone,
/// while in two-byte encodings any byte stands beside another.
bool may_be_western(std::string_view text) {
  std::size_t foreign = 0;
  std::size_t odd = 0;
  const auto at = [text](std::size_t i) {
    return i < text.size() ? static_cast<unsigned char>(text[i]) : 0U;
  };
  for (std::size_t i = ascii_length(text); i < text.size(); ++i) {
    if (at(i) < 0x80U) continue;
    ++foreign;
    if (at(i) < 0xC0U && (at(i + 1) >= 0x80U || (i > 0 && at(i - 1) >= 0x80U))) ++odd;
  }
  return odd * 4 <= foreign;
}

/// What a file is that holds a table, or another one, but no text; empty where it may be text.
std::string_view foreign_format(std::string_view bytes) {
  using namespace std::string_view_literals;
  constexpr std::array<std::pair<std::string_view, std::string_view>, 10> formats{
      {{"PK\x03\x04"sv, "a ZIP archive (.ods, .xlsb, or an .xlsx that is cut)"},
       {"\xD0\xCF\x11\xE0"sv, "a spreadsheet of old (.xls), or one with a password"},
       {"PAR1\x15"sv, "a Parquet file"},
       {"ARROW1\0"sv, "an Arrow or Feather file"},
       {"SQLite format 3\0"sv, "an SQLite database, which is read through a query in a .sql file"},
       {"\x89HDF"sv, "an HDF5 file"},
       {"%PDF-"sv, "a PDF"},
       {"BZh91AY&SY"sv, "packed by bzip2"},
       {"\xFD\x37zXZ"sv, "packed by xz"},
       {"\x28\xB5\x2F\xFD"sv, "packed by zstd"}}};
  for (const auto& [beginning, name] : formats) {
    if (bytes.starts_with(beginning)) return name;
  }
  return {};
}

}  // namespace

bool is_ascii(std::string_view text) {
  return ascii_length(text) == text.size();
}

std::string one_spelling(std::string_view text) {
  return is_ascii(text) ? std::string(text) : mapped(text, utf8proc_option_t{});
}

std::string in_small_letters(std::string_view text) {
  if (!is_ascii(text)) return mapped(text, UTF8PROC_CASEFOLD);
  std::string small(text);
  for (char& c : small) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return small;
}

std::size_t find_foreign_byte(std::string_view text) {
  std::size_t at = 0;
  for (;;) {
    at += ascii_length(text.substr(at));
    if (at == text.size()) return npos;
    const std::size_t length = character_length(text.substr(at));
    if (length == 0) return at;
    at += length;
  }
}

outcome decode_text(std::string bytes, const std::string& encoding) {
  if (const auto format = foreign_format(bytes); !format.empty()) {
    return failure{
        table_fault{0, "a table: save it as CSV, JSON Lines or .xlsx", std::string(format)}};
  }
  constexpr std::array<std::pair<std::string_view, const char*>, 3> marks = {
      {{"\xEF\xBB\xBF", "utf-8"}, {"\xFF\xFE", "utf-16le"}, {"\xFE\xFF", "utf-16be"}}};
  std::string found = encoding;
  for (const auto& [mark, name] : marks) {
    if (!bytes.starts_with(mark)) continue;
    bytes.erase(0, mark.size());
    found = name;
    break;
  }
  if (found.empty()) found = pattern_of(bytes);
  if (!found.empty() && found != "utf-8") return convert(std::move(bytes), found);
  const std::size_t foreign = find_foreign_byte(bytes);
  if (foreign == npos) return decoded_text{std::move(bytes), "utf-8"};
  if (found.empty() && !mostly_utf_8(bytes) && may_be_western(bytes))
    return convert(std::move(bytes), "windows-1252");
  return failure{fault_at(bytes, foreign,
                          "text in UTF-8 or Windows-1252; data.encoding names another encoding")};
}

}  // namespace starling::optimizers

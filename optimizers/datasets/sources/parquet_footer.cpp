#include "optimizers/datasets/sources/parquet_footer.hpp"

#include <lz4.h>
#include <sodium.h>
#include <algorithm>
#include <array>
#include <cstring>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <stdexcept>

#include "optimizers/core/data/table_records.hpp"
#include "optimizers/datasets/formats/converted_table.hpp"
#include "optimizers/datasets/sources/thrift.hpp"

namespace starling::optimizers {

namespace {

// Paths of fields, by their ids in parquet.thrift.
constexpr std::string_view element_type = "\2\1", element_name = "\2\4", element_children = "\2\5",
                           group_rows = "\4\3", note_key = "\5\1", note_text = "\5\2",
                           chunk_codec = "\4\1\3\4", chunk_size = "\4\1\3\7",
                           chunk_data = "\4\1\3\11", chunk_dictionary = "\4\1\3\13";
constexpr std::int64_t old_lz4_codec = 5, int96_type = 3;

void require_sound(bool holds) {
  if (!holds) throw std::runtime_error("its metadata are damaged");
}

/// A table of FlatBuffers, in which Arrow stores its schema.
struct flat_table {
  std::string_view bytes;
  std::size_t at;

  template <class Number>
  [[nodiscard]] Number number_at(std::size_t offset) const {
    require_sound(offset <= bytes.size() && sizeof(Number) <= bytes.size() - offset);
    Number number{};
    std::memcpy(&number, bytes.data() + offset, sizeof number);
    return number;
  }
  [[nodiscard]] flat_table follow(std::size_t offset) const {
    return {bytes, offset + number_at<std::uint32_t>(offset)};
  }
  /// The offset of a field; 0 if it is absent.
  [[nodiscard]] std::size_t field(std::size_t index) const {
    const auto layout = at - static_cast<std::size_t>(number_at<std::int32_t>(at));
    if (4 + 2 * index >= number_at<std::uint16_t>(layout)) return 0;
    const auto offset = number_at<std::uint16_t>(layout + 4 + 2 * index);
    return offset == 0 ? 0 : at + offset;
  }
  [[nodiscard]] std::string text(std::size_t index) const {
    if (field(index) == 0) return "";
    const auto start = follow(field(index)).at;
    const auto size = std::min(number_at<std::uint32_t>(start), 100U);
    return std::string(bytes.substr(start + 4, size));
  }
};

void add_arrow_types(std::string_view base64, std::vector<parquet_column>& columns) {
  std::string message(base64.size(), '\0');
  std::size_t size = 0;
  require_sound(sodium_base642bin(reinterpret_cast<unsigned char*>(message.data()), message.size(),
                                  base64.data(), base64.size(), "\r\n", &size, nullptr,
                                  sodium_base64_VARIANT_ORIGINAL) == 0);
  const flat_table whole{std::string_view(message).substr(0, size), 0};
  const auto root = whole.follow(whole.number_at<std::int32_t>(0) == -1 ? 8 : 4);
  const auto schema = root.follow(root.field(2));
  const auto fields = schema.follow(schema.field(1)).at;
  require_sound(whole.number_at<std::uint32_t>(fields) == columns.size());
  for (std::size_t i = 0; i < columns.size(); ++i) {
    constexpr int timestamp = 10, duration = 18;
    constexpr std::array per_second{1.0, 1e3, 1e6, 1e9};
    const auto field = whole.follow(fields + 4 + 4 * i);
    const int type = field.field(2) == 0 ? 0 : whole.number_at<std::uint8_t>(field.field(2));
    if (type == timestamp) columns[i].zone = field.follow(field.field(3)).text(1);
    if (type != duration) continue;
    const auto unit = field.follow(field.field(3)).field(0);
    columns[i].units_per_day =
        86'400 * per_second[unit == 0 ? 1 : whole.number_at<std::uint16_t>(unit) % 4U];
  }
}

/// fastparquet writes no schema of Arrow.
void add_pandas_zones(std::string_view text, std::vector<parquet_column>& columns) {
  const auto notes = nlohmann::json::parse(text, nullptr, false);
  if (!notes.contains("columns") || !notes.at("columns").is_array()) return;
  std::map<std::string, std::string> zones;
  for (const auto& one : notes.at("columns")) {
    const nlohmann::json::json_pointer zone("/metadata/timezone");
    if (one.contains("name") && one.at("name").is_string() && one.contains(zone) &&
        one.at(zone).is_string())
      zones[one.at("name")] = one.at(zone);
  }
  for (auto& column : columns) column.zone = zones[column.name];
}

/// Hadoop frames each block with two sizes; other writers have one bare block.
std::string unpacked_lz4(std::string_view packed, std::size_t size) {
  require_sound(size / 255 <= packed.size() && size < (1U << 31U) && packed.size() < (1U << 31U));
  std::string out(size, '\0');
  const auto unpack = [&](std::string_view block, std::size_t at, std::size_t wanted) {
    return LZ4_decompress_safe(block.data(), out.data() + at, static_cast<int>(block.size()),
                               static_cast<int>(wanted)) == static_cast<int>(wanted);
  };
  std::size_t done = 0;
  for (auto rest = packed; rest.size() >= 8;) {
    const flat_table frame{rest, 0};
    const std::size_t plain = __builtin_bswap32(frame.number_at<std::uint32_t>(0));
    const std::size_t stored = __builtin_bswap32(frame.number_at<std::uint32_t>(4));
    if (plain > size - done || stored > rest.size() - 8 ||
        !unpack(rest.substr(8, stored), done, plain))
      break;
    done += plain;
    rest.remove_prefix(8 + stored);
  }
  if (done != size && !unpack(packed, 0, size)) throw std::runtime_error("a page is damaged");
  return out;
}

/// Returns the page with which `pages` begin, unpacked, and removes it from them.
std::string take_lz4_page(std::string_view& pages) {
  thrift_field stored;
  std::size_t size = 0, levels = 0;
  bool is_packed = true;
  const auto length = walk_thrift(pages, [&](const thrift_field& field) {
    const auto number = static_cast<std::size_t>(field.number);
    if (field.path == "\2") size = number;
    if (field.path == "\3") stored = field;
    if (field.path == "\10\5" || field.path == "\10\6") levels += number;
    if (field.path == "\10\7") is_packed = number != 0;
  });
  const auto body = pages.substr(length, static_cast<std::size_t>(stored.number));
  require_sound(stored.size > 0 && levels <= std::min(size, body.size()));
  auto page =
      std::string(pages.substr(0, length)).replace(stored.offset, stored.size, thrift_number(size));
  pages.remove_prefix(length + body.size());
  if (!is_packed) return page.append(body);
  return page.append(body.substr(0, levels)) + unpacked_lz4(body.substr(levels), size - levels);
}

}  // namespace

parquet_footer read_parquet_footer(std::string_view bytes) {
  parquet_footer footer;
  std::map<std::string_view, std::string_view> notes;
  std::string_view key;
  std::size_t elements = 0;
  bool is_int96 = false;     // the element whose name comes next
  std::uint64_t nested = 0;  // the elements that still belong to the last column
  walk_thrift(bytes, [&](const thrift_field& field) {
    const auto number = static_cast<std::uint32_t>(field.number);
    if (field.path == element_type) is_int96 = field.number == int96_type;
    if (field.path == element_name && ++elements > 1) {
      if (nested == 0)
        footer.columns.push_back({.name = std::string(field.text), .is_utc_int96 = is_int96});
      is_int96 = false;
      nested -= nested > 0 ? 1 : 0;
      require_sound(footer.columns.size() <= table_columns_max);
    }
    if (field.path == element_children && elements > 1) nested += number;
    if (field.path == group_rows) footer.rows += number;
    if (field.path == chunk_codec && field.number == old_lz4_codec) footer.has_old_lz4 = true;
    if (field.path == note_key) key = field.text;
    if (field.path == note_text && (key == "pandas" || key == "ARROW:schema"))
      notes[key] = field.text;
  });
  if (notes.contains("ARROW:schema")) {
    add_arrow_types(notes.at("ARROW:schema"), footer.columns);
  } else if (notes.contains("pandas")) {
    add_pandas_zones(notes.at("pandas"), footer.columns);
  }
  for (auto& column : footer.columns) {
    if (!notes.empty() && column.zone.empty()) column.is_utc_int96 = false;
  }
  return footer;
}

std::string without_old_lz4(std::string body, std::string footer) {
  std::vector<std::map<std::string, thrift_field, std::less<>>> chunks;
  walk_thrift(footer, [&](const thrift_field& field) {
    if (field.path == chunk_codec) chunks.emplace_back();
    if (!chunks.empty() && field.path.size() == 4) chunks.back()[std::string(field.path)] = field;
  });
  std::map<std::size_t, std::pair<std::size_t, std::uint64_t>, std::greater<>> changes;
  const std::size_t stored_size = body.size();
  for (auto& chunk : chunks) {
    const auto number = [&](std::string_view path) {
      return static_cast<std::size_t>(chunk[std::string(path)].number);
    };
    const auto change = [&](std::string_view path, std::uint64_t to) {
      if (const auto& field = chunk[std::string(path)]; field.size > 0)
        changes[field.offset] = {field.size, to};
    };
    if (number(chunk_codec) != old_lz4_codec) continue;
    const bool has_dictionary = number(chunk_dictionary) >= 4;
    const auto start = number(has_dictionary ? chunk_dictionary : chunk_data);
    require_sound(start <= stored_size && number(chunk_size) <= stored_size - start);
    const auto packed = body.substr(start, number(chunk_size));
    const auto moved = body.size();
    if (has_dictionary) change(chunk_dictionary, moved);
    change(chunk_data, moved);
    for (std::string_view pages = packed; !pages.empty();) {
      if (start + packed.size() - pages.size() == number(chunk_data))
        change(chunk_data, body.size());
      const auto page = take_lz4_page(pages);
      if (const auto wrong = reserve_text(body, page.size(), table_bytes_max))
        throw std::runtime_error("it needs " + wrong->expected);
      body += page;
    }
    change(chunk_size, body.size() - moved);
    change(chunk_codec, 0);
  }
  for (const auto& [offset, to] : changes)
    footer.replace(offset, to.first, thrift_number(to.second));
  const auto length = static_cast<std::uint32_t>(footer.size());
  return body.append(footer).append(reinterpret_cast<const char*>(&length), 4).append("PAR1");
}

}  // namespace starling::optimizers

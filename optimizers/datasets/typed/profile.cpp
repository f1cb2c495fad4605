#include "optimizers/datasets/typed/profile.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "messages/codec/decode.hpp"
#include "messages/codec/encode.hpp"
#include "messages/codec/encoded_size.hpp"
#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/datasets/schema/schema_bytes.hpp"

namespace starling::optimizers {

namespace {

bool is_sound_text(const std::string& text) {
  return can_be_told(text) && find_foreign_byte(text) == std::string::npos;
}

bool is_sound_column(const column_profile& column, std::size_t levels_max) {
  constexpr double most = std::numeric_limits<float>::max();
  return is_sound_text(column.column) && is_sound_text(column.unit) &&
         column.levels.size() <= levels_max && std::ranges::all_of(column.levels, is_sound_text) &&
         column.distinct <= distinct_told_max && std::abs(column.centre.value()) <= most &&
         column.width.value() >= 0 && column.width.value() <= 2 * most;
}

}  // namespace

std::vector<std::uint8_t> encode_profile(const table_profile& profile) {
  std::vector<std::uint8_t> bytes(messages::encoded_size(profile));
  static_cast<void>(messages::encode(profile, std::as_writable_bytes(std::span(bytes))));
  return bytes;
}

messages::result<table_profile, std::string> decode_profile(std::span<const std::uint8_t> bytes) {
  const auto reject = [](const char* why) {
    return messages::failure{std::string("the profile of its table ") + why};
  };
  auto profile =
      messages::decode<table_profile>(std::as_bytes(bytes), {bytes.size(), table_columns_max});
  if (!profile) return reject("cannot be read");
  if (profile->label >= profile->columns.size()) return reject("has no label");
  for (std::size_t i = 0; i < profile->columns.size(); ++i) {
    if (!is_sound_column(profile->columns[i], i == profile->label ? classes_max : levels_told_max))
      return reject("has a column beyond the limits");
  }
  const auto& counts = profile->class_counts;
  const auto is_possible = [](std::uint64_t rows) { return rows > 0 && rows <= elements_max; };
  if (!is_possible(profile->rows) || !std::ranges::all_of(counts, is_possible) ||
      (!counts.empty() && counts.size() != profile->columns[profile->label].levels.size()))
    return reject("has impossible counts");
  return *std::move(profile);
}

}  // namespace starling::optimizers

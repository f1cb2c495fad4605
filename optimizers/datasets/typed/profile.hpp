#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "messages/types/result.hpp"
#include "messages/vocabulary/fields.hpp"
#include "optimizers/core/data/typed_schema.hpp"

namespace starling::optimizers {

inline constexpr std::size_t distinct_told_max = 1'024;
inline constexpr std::size_t levels_told_max = 200;  ///< Of a column that is not the label.
/// Another site may have words in a column with so few different integers.
inline constexpr std::size_t numeric_levels_max = 20;
/// Fewer rows do not show whether a column counts or names them.
inline constexpr std::size_t rows_to_judge_min = 10;

/// What a site says of one column; docs/protocols/hosts.md has the format.
struct column_profile {
  enum trait : std::uint32_t {
    has_values = 1U << 0U,
    has_missing = 1U << 1U,
    has_moments = 1U << 2U,  ///< `centre` and `width` are told.
    has_others = 1U << 3U,   ///< `levels` are not all of its values.
    is_binary = 1U << 4U,    ///< Its values are 0 and 1, or words for them.
    is_code = 1U << 5U,      ///< A number begins with a needless 0.
    has_fractions = 1U << 6U,
    is_excluded = 1U << 7U,    ///< By data.columns.
    is_chosen = 1U << 8U,      ///< The user has named it, so it stays and keeps its spellings.
    is_identifier = 1U << 9U,  ///< It is named like one, and no value repeats.
    is_group = 1U << 10U,      ///< It is named like an identifier, and its values repeat.
    is_consecutive = 1U << 11U,
    starts_count = 1U << 12U,  ///< Its least number is 0 or 1.
    copies_label = 1U << 13U,
    hardly_repeats = 1U << 14U,
    has_missing_words = 1U << 15U,  ///< NA or the like stands among its categories.
    is_day_first = 1U << 16U,       ///< Its dates have slashes, and show this order.
    is_month_first = 1U << 17U,
    resembles_dates = 1U << 18U,  ///< But they show no order, or have two digits for the year.
    /// On the label: the site knows the traits below, which release 0.5.0 ignores.
    knows_people = 1U << 19U,
    identifies = 1U << 20U,      ///< It may identify people, so it has no levels and no moments.
    is_person = 1U << 21U,       ///< It says whose each row is, and people have several.
    divides_people = 1U << 22U,  ///< It `is_group`, but a person has several of its values.
  };

  std::string column{};
  column_type type = column_type::number;  ///< The first of date, number and category that fits.
  std::uint32_t traits = 0;
  std::uint32_t distinct = 0;  ///< At most `distinct_told_max`.
  /// Mean and standard deviation; with `data.scale: range`, the least value and the range.
  messages::real centre{};
  messages::real width{};
  std::string unit{};
  /// Its frequent values, the commonest first. A column of numbers has them only if they are few.
  std::vector<std::string> levels{};

  [[nodiscard]] bool is(trait one) const { return (traits & one) != 0; }
  void set(trait one, bool holds = true) { traits |= holds ? one : 0U; }
  [[nodiscard]] bool may_be_categories() const {
    return type == column_type::number && !is(has_fractions) &&
           distinct <= (is(is_code) ? levels_told_max : numeric_levels_max);
  }

  static constexpr auto name = "column_profile";
  static constexpr auto fields(auto& self) {
    return std::tie(self.column, self.type, self.traits, self.distinct, self.centre, self.width,
                    self.unit, self.levels);
  }
  bool operator==(const column_profile&) const = default;
};

/// What a site says of its table, from which all sites decide the same schema.
struct table_profile {
  std::uint64_t rows = 0;
  std::vector<column_profile> columns{};
  std::uint32_t label = 0;                    ///< In `columns`.
  std::vector<std::uint64_t> class_counts{};  ///< Shape: the label's levels, or empty.

  static constexpr auto name = "table_profile";
  static constexpr auto fields(auto& self) {
    return std::tie(self.rows, self.columns, self.label, self.class_counts);
  }
  bool operator==(const table_profile&) const = default;
};

struct site_profile {
  std::string site;
  table_profile table;
};

std::vector<std::uint8_t> encode_profile(const table_profile& profile);
/// Any bytes give a profile within the limits, or one sentence.
messages::result<table_profile, std::string> decode_profile(std::span<const std::uint8_t> bytes);

}  // namespace starling::optimizers

#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include <vector>

#include "optimizers/core/data/typed_schema.hpp"
#include "optimizers/datasets/sources/typed_source.hpp"

namespace starling::optimizers {

/// A column as its different texts.
struct coded_cells {
  static constexpr std::uint32_t empty = std::numeric_limits<std::uint32_t>::max();

  std::vector<std::string> words;
  std::vector<std::uint32_t> counts;  ///< Shape: words.
  std::vector<bool> are_missing;      ///< Shape: words. NA and the like, in a text format.
  std::vector<std::uint32_t> codes;   ///< Shape: rows; a position in `words`, or `empty`.
};

/// A column as numbers, or as days since 1970.
struct numeric_cells {
  std::span<const double> values;  ///< Shape: rows. NaN where a cell is missing or does not fit.
  std::size_t misfits = 0;
  std::size_t first_misfit = 0;            ///< Its row.
  std::string unit{};                      ///< Written beside all its numbers.
  bool has_truth_words = false;            ///< true and no count as 1 and 0.
  date_order order = date_order::unknown;  ///< That the dates show, where they could have either.
};

/// Some rows of a column. Each form is computed when it is first needed, and then kept.
class column_cells {
 public:
  /// `rows`: ascending positions in `column`. They must outlive this object.
  column_cells(shared_column column, std::span<const std::uint32_t> rows);

  const coded_cells& coded();
  const numeric_cells& numbers();
  /// `assumed`: the order, if the dates could have either and show none.
  const numeric_cells& dates(date_order assumed = date_order::unknown);
  /// Whether all values look like 03/04/2024 or 25.06.22.
  bool resembles_dates();

  [[nodiscard]] const typed_column& source() const { return *column_; }
  [[nodiscard]] std::string text_at(std::size_t row) const;
  /// Whether a number begins with a needless 0, as codes do.
  [[nodiscard]] bool has_padded_numbers() const;
  /// Whether each of its values has a label.
  [[nodiscard]] bool is_labelled() const;

 private:
  /// The numbers that the source has already.
  std::span<const double> stored_numbers(std::vector<double>& storage) const;
  /// `by_word`: NaN for a missing one, and none for one that does not fit.
  numeric_cells spread(const std::vector<std::optional<double>>& by_word,
                       std::vector<double>& storage);

  shared_column column_;
  std::span<const std::uint32_t> rows_;
  std::optional<coded_cells> coded_;
  std::optional<numeric_cells> numbers_, dates_;
  std::vector<double> number_storage_, date_storage_;
};

}  // namespace starling::optimizers

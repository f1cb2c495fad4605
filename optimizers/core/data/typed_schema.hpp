#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/table_schema.hpp"

// What a table means to a model of reader 3; see docs/reference/table-readers.md.

namespace starling::optimizers {

enum class column_type : unsigned char { number, category, date };
constexpr std::size_t enumerators(column_type) {
  return 3;
}

enum class column_use : unsigned char {
  input,
  label,
  group,  ///< Rows with equal values in it are held out together.
  // The reasons for leaving a column out:
  not_chosen,
  empty,
  constant,
  identifier,
  row_counter,
  rare_values,
  label_copy,
  few_sites,
};

/// Of a date such as 03/04/2024.
enum class date_order : unsigned char { unknown, day_first, month_first };

struct schema_column {
  std::string name;
  column_type type = column_type::number;
  column_use use = column_use::input;
  std::string unit{};  ///< Written beside its numbers, as in "50 kg".
  /// A number, or a date in days since 1970, becomes (x - offset) * factor.
  double offset = 0;
  double factor = 1;
  double fill = 0;                         ///< Stands for a missing number.
  std::vector<std::string> levels{};       ///< One input for each; of the label, the classes.
  bool pools_others = false;               ///< One more input is 1 for any other category.
  bool marks_missing = false;              ///< A last input is 1 where the cell is missing.
  bool may_be_absent = false;              ///< Some site lacks the column, so any table may.
  date_order order = date_order::unknown;  ///< As all sites have it whose dates show one.

  /// How many inputs of the model it makes.
  [[nodiscard]] std::size_t width() const;
  bool operator==(const schema_column&) const = default;
};

/// A row's place follows from a keyed hash of its group, or else of its inputs.
struct split_rule {
  std::uint64_t key = 0;
  double test_fraction = 0;
  double validation_fraction = 0;
  /// The inputs have so few combinations that rows must repeat. Each copy then has its own place.
  bool counts_copies = false;
  bool operator==(const split_rule&) const = default;
};

struct typed_schema {
  std::vector<schema_column> columns;  ///< Exactly one is the label.
  std::string where{};                 ///< The cohort, as `data.where`.
  split_rule split{};
  std::uint64_t rows = 0;  ///< That all sites had with a label when it was decided.

  [[nodiscard]] const schema_column& label() const;
  [[nodiscard]] std::size_t inputs() const;
  bool operator==(const typed_schema&) const = default;
};

/// The key in a model's metadata, and in the notes of a checkpoint.
inline constexpr const char* schema_key = "table_schema";

std::string_view name_of(column_type type);
std::string_view name_of(column_use use);
std::optional<column_type> column_type_named(std::string_view name);
std::optional<column_use> column_use_named(std::string_view name);

/// The names, the scaling and the classes that it gives the model.
table_schema inputs_of_schema(const typed_schema& schema);

/// One line of ASCII, the same on every machine.
std::string to_json(const typed_schema& schema);
/// Any text gives a valid schema or one sentence.
messages::result<typed_schema, std::string> typed_schema_from_json(std::string_view text);
/// BLAKE2b-256 of that JSON, in hexadecimal.
std::string schema_hash(std::string_view json);

}  // namespace starling::optimizers

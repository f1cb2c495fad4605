#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "optimizers/core/data/typed_schema.hpp"
#include "optimizers/datasets/table/column_choice.hpp"
#include "optimizers/datasets/typed/typed_table.hpp"

namespace starling::optimizers {

enum class row_place : unsigned char { train, validation, test, unlabelled };

/// Makes the rows of a table into examples, as a schema says. The table and the schema must outlive
/// it. Rows count as `typed_table::rows` do.
class table_encoder {
 public:
  /// `label`: the column with the truth, which may be absent. `choice`: the factors, and the
  /// columns that are not to be read.
  ///
  /// Errors: an input column is absent, or has something else.
  static messages::result<table_encoder, data_error> of(typed_table& table,
                                                        const typed_schema& schema,
                                                        const std::string& label,
                                                        const column_choice& choice);

  /// `into` has the schema's inputs, all 0. No row stands for one whose cells are all missing.
  void write_inputs(std::optional<std::size_t> row, std::span<float> into) const;
  /// NaN without a label that the schema knows.
  [[nodiscard]] float target(std::size_t row) const;
  [[nodiscard]] bool is_empty(std::size_t row) const;

  /// A keyed hash for each row, from which `place_of` follows. It depends on no other row, but for
  /// the number of its copies.
  [[nodiscard]] std::vector<std::uint64_t> row_hashes() const;
  [[nodiscard]] row_place place_of(std::size_t row, std::uint64_t hash) const;
  /// Empty unless the schema has a group that the table lacks, so that no place is known.
  [[nodiscard]] const std::string& absent_group() const { return absent_group_; }

  /// As the table spells it; empty: it has none.
  [[nodiscard]] const std::string& label() const { return label_name_; }
  /// Values that the schema does not know, and units that it cannot check.
  [[nodiscard]] const std::vector<std::string>& remarks() const { return remarks_; }

 private:
  static constexpr std::uint32_t missing_slot = UINT32_MAX;

  /// A column of the table with its entry in the schema. Without cells it is absent.
  struct bound_column {
    const schema_column* column = nullptr;
    std::size_t width = 0;
    double factor = 1;
    std::span<const double> numbers{};
    std::span<const std::uint32_t> codes{};
    std::vector<std::uint32_t> slots{};   ///< By word: its level, or one beyond them.
    std::vector<std::uint64_t> hashes{};  ///< By word.

    [[nodiscard]] double number(std::optional<std::size_t> row) const;
    [[nodiscard]] std::uint32_t slot(std::optional<std::size_t> row) const;
    [[nodiscard]] bool is_missing(std::optional<std::size_t> row) const;
    [[nodiscard]] std::uint64_t hash(std::size_t row) const;
  };

  table_encoder(typed_table& table, const typed_schema& schema)
      : table_(&table), schema_(&schema) {}

  bound_column bind(const schema_column& column, std::size_t position, float factor);
  void bind_levels(column_cells& cells, bound_column& out);
  void bind_numbers(column_cells& cells, bound_column& out);

  typed_table* table_;
  const typed_schema* schema_;
  std::vector<bound_column> inputs_;
  bound_column label_, group_;
  std::string label_name_, absent_group_;
  std::vector<std::string> remarks_;
};

}  // namespace starling::optimizers

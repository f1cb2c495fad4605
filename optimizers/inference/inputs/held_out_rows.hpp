#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/options.hpp"

// Each preprocessed example has a 64-bit fingerprint. Only their sum is stored, with one bit for
// each example in the order of the fingerprints. So the record holds nothing of a single row, and
// does not depend on a file's name, format or order of rows.

namespace starling::optimizers {

/// What a run's folder calls the record, beside the model.
inline constexpr const char* held_out_file_name = "held_out.json";

/// How a run divided one set of examples.
struct held_out_split {
  std::string site;               ///< Empty: the data were not divided by site.
  std::uint64_t fingerprint = 0;  ///< Of all its examples.
  std::vector<bool> evaluated{};  ///< By ascending fingerprint: it counts in the run's figures.
  bool operator==(const held_out_split&) const = default;
};

/// For each site in this process: all its examples, and its test set where that may be a file of
/// its own. `samples_max`: `evaluation.samples`, which are a stratified sample unless
/// `takes_first_rows`. Empty where the data come from no file.
std::vector<held_out_split> held_out_splits(const data_split& data,
                                            const starling::dataset::options& options,
                                            std::size_t samples_max, bool takes_first_rows = false);

std::string to_json(const std::vector<held_out_split>& splits);
/// Any text gives splits or one sentence.
messages::result<std::vector<held_out_split>, std::string> held_out_splits_from_json(
    std::string_view text);

/// Examples that are those of a run.
struct held_out_rows {
  std::string site;
  std::vector<std::size_t> rows;  ///< Ascending: those that the run's figures were measured on.
  /// The table is not exactly that of the run. These are its rows that the model's rule holds out;
  /// the model may have been trained on others.
  bool is_by_rule = false;
};

/// Nothing unless the labelled `examples` are exactly those of one of the splits.
std::optional<held_out_rows> find_held_out_rows(const std::vector<held_out_split>& splits,
                                                const dataset& examples);

/// Training divides pixels by the width of their range, while the model's file has its reciprocal,
/// which gives another last bit now and then. Returns `unscaled` divided as in training, if that
/// makes them the examples of one of the splits.
std::optional<dataset> pixels_of_split(const std::vector<held_out_split>& splits,
                                       const input_scaling& scaling, const dataset& unscaled);

}  // namespace starling::optimizers

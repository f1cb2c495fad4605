#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/inference/inputs/held_out_rows.hpp"
#include "optimizers/inference/model/trained_model.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// Where examples for a model come from.
struct examples_source {
  /// A table ("-": on stdin); an array of n × features as .npy, .npz or IDX; a picture, or a folder
  /// of pictures.
  std::string file;
  std::string label{};  ///< The column with the truth, where it is not called as in training; for
                        ///< an array the .npy or IDX file that has it.
  /// How the table is written, where that is ambiguous; its `columns` override unit factors.
  starling::dataset::csv written{};
  std::string site{};  ///< Whose unit factors apply; empty: see `fit_table_of_any_site`.
  /// The bytes of a table that is in memory; `file` then only names it in messages.
  std::optional<std::string_view> table{};
  std::vector<std::string> arrays{};  ///< Of an .npz file, as `data.arrays`.
};

/// Examples as the model learned them, one for each row of the file, in its order.
struct model_examples {
  dataset examples;                     ///< A target is NaN where there is none, or no class known.
  std::string label;                    ///< What the truth is called; empty: the file has none.
  std::vector<std::string> files{};     ///< Of each example, where it is a picture.
  std::vector<std::string> remarks;     ///< Words and classes that the model does not know.
  std::vector<std::string> warnings{};  ///< Inputs far outside the training range, empty rows.
  std::optional<held_out_rows> held_out{};  ///< Where these are the examples of the model's run.
  reader_version reader{};  ///< Of a table; unspecified where all readers agree on it.
};

/// The examples at these positions, for example those of `held_out`.
dataset only_rows(const dataset& all, const std::vector<std::size_t>& rows);

/// The warnings of `range_warnings`, and then how to choose other unit factors if there are any.
/// `how_to_name_site`: the flag or argument.
std::vector<std::string> input_warnings(const trained_model& model, const dataset& examples,
                                        const std::string& how_to_name_site);

/// What `read_examples` remarks on the units of an array that is read with `factors`.
std::vector<std::string> remarks_on_array_units(const trained_model& model, const std::string& site,
                                                const column_factors& factors);

/// Errors: one sentence with the file, the place, what was expected there and what was found.
messages::result<model_examples, std::string> read_examples(const trained_model& model,
                                                            const examples_source& from);
/// Sets `why` where the file cannot be read.
messages::result<model_examples, std::string> read_examples(const trained_model& model,
                                                            const examples_source& from,
                                                            attribution& why);

}  // namespace starling::optimizers

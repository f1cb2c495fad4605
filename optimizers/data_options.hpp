#pragma once

#include <cstddef>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "messages/types/defaulted.hpp"
#include "messages/types/reader_version.hpp"

// What is learned from, and who has which part of it. Defaults are those of the swarm file.

namespace starling::optimizers {
struct mapped_variable;
struct memory_column;
struct typed_schema;
}  // namespace starling::optimizers

namespace starling::dataset {

/// How inputs are brought to one size, by what the training examples show.
enum class scaling : unsigned char {
  none,       ///< They are learned from as they stand.
  standard,   ///< Each has mean 0 and deviation 1.
  range,      ///< Each lies between 0 and 1; of pictures, all alike.
  found_out,  ///< As `range` where any lies beyond ±10, else as `none`.
  given,      ///< Those of a table as `csv::given` says, whatever the examples show.
};

/// 28 × 28 images of the ten digits, drawn from the swarm's seed.
struct digits {
  std::size_t samples = 20'000;  ///< In all; the test set is taken from them.
  std::size_t side = 28;         ///< Pixels; fewer: each is the mean of the area it covers.
  double test_fraction = 0.2;
};
/// A folder with four files as MNIST has them, raw or gzipped.
struct idx {
  std::filesystem::path path;
  scaling scale = scaling::range;
};
/// What is to become of a column of a table; found out by the reader where nobody says.
struct column {
  enum class use : unsigned char {
    only,    ///< It and others of this kind are learned from, no others.
    drop,    ///< It is left out.
    number,  ///< It holds numbers.
    text,    ///< It holds words: an input for each.
  };
  std::string name;  ///< Or its number, from 1. "*": all that are not named.
  use what = use::only;
  float factor = 1;  ///< Its numbers count so many times: millimetres are 0.001 metres.
  bool operator==(const column&) const = default;
};
/// What a column is scaled by where the examples are not asked: x' = (x - mean) / deviation.
struct given_scale {
  std::string name;
  float mean = 0;
  float deviation = 1;  ///< Above 0.
  bool operator==(const given_scale&) const = default;
};
/// A column of a table in a private run. Nothing here is computed from the rows.
struct declared_column {
  std::string name;
  std::vector<std::string> words{};  ///< One input for each; empty: the column holds numbers.
  double mean = 0;                   ///< Numbers become (x - mean) / deviation.
  double deviation = 1;
  std::optional<double> fill{};  ///< Replaces a missing number; none: `mean` does.
  bool operator==(const declared_column&) const = default;
};
/// An entry of a data dictionary: what a column must hold at every site.
struct variable {
  enum class kind : unsigned char { text, number, integer, binary, category, date };

  std::string name;
  kind type = kind::text;  ///< `text` accepts any cell.
  std::vector<std::string> levels{};
  std::string unit{};
  std::vector<double> range{};         ///< The least and the greatest plausible value, or empty.
  std::vector<std::string> missing{};  ///< Codes that stand for a missing value.
  bool operator==(const variable&) const = default;
};
/// A column that is computed from the others of its row.
struct derived_column {
  std::string name;
  std::string expression;
  bool operator==(const derived_column&) const = default;
};
/// A table, as spreadsheets and programs write it. What is 0 or empty is found out by the reader.
struct csv {
  enum class first_row : unsigned char { found_out, names, data };

  std::filesystem::path path{};
  std::string label{};  ///< Name of the label column; empty: the last.
  defaulted<double> test_fraction = defaulted<double>::unset(0.2);
  bool regression = false;  ///< Targets are real numbers, not classes.
  scaling scale = scaling::standard;
  std::vector<given_scale> given{};  ///< Columns that are not here stay as they are.
  std::vector<column> columns{};
  char separator = 0;  ///< ' ': any number of blanks.
  char decimal = 0;    ///< '.' or ','.
  first_row header = first_row::found_out;
  std::string encoding{};  ///< "utf-8", "windows-1252", or another that iconv knows.
  std::string sheet{};     ///< Of a workbook: a name, or a number from 1; empty: the first.
  /// Set for a run that resumes from a checkpoint written before sites' spellings were unified:
  /// its model has an input or a class for each spelling.
  bool verbatim = false;
  /// A site names no category or class of fewer training rows. It is no key: see `host_flags`.
  std::size_t smallest_cell = 0;
  std::filesystem::path mapping{};  ///< Empty: the one beside the table, if there is one.
  std::vector<variable> variables{};
  std::vector<derived_column> derive{};
  std::vector<std::size_t> shape{};  ///< Of the picture that a row's inputs make; empty: none.
  std::string where{};               ///< The condition that a row must meet; empty: none.
  reader_version reader{};
  std::string group{};  ///< The column whose equal values are held out together; empty: found out.
  /// Of the rows, which judge the rounds instead of the test set.
  defaulted<double> validation_fraction{};
  defaulted<bool> detect_regression{};  ///< A label with many different numbers is a quantity.
  /// The table itself, instead of a file; `path` then only names it. It is no key.
  std::shared_ptr<const std::vector<optimizers::memory_column>> in_memory{};
  /// That of the model or checkpoint which the run continues; null: it is decided. It is no key.
  std::shared_ptr<const optimizers::typed_schema> schema{};
  std::size_t liars = 0;  ///< The sites whose false profiles the schema withstands. It is no key.
  /// The mapping that a run folder has stored, instead of a file. It is no key.
  std::shared_ptr<const std::vector<optimizers::mapped_variable>> stored_mapping{};
  std::string person{};  ///< The column that says whose row it is; empty: found out.
  /// Columns that look as if they identified people, and do not.
  std::vector<std::string> non_identifying{};
};
/// Two .npy files: inputs (n × features) and labels (n).
struct npy {
  std::filesystem::path inputs;
  std::filesystem::path labels;
  double test_fraction = 0.2;
  bool regression = false;
  scaling scale = scaling::found_out;
  bool by_position = false;  ///< Holds examples out as releases up to 0.5.0 did. It is no key.
};
/// An .npz file: NumPy arrays by name.
struct npz {
  std::filesystem::path path;
  /// Inputs and labels; perhaps also those to test on. Empty: found by their usual names.
  std::vector<std::string> arrays{};
  double test_fraction = 0.2;  ///< Where no arrays are for that.
  bool regression = false;
  scaling scale = scaling::found_out;
  bool by_position = false;  ///< Holds examples out as releases up to 0.5.0 did. It is no key.
};
/// PNG and JPEG files in a folder for each class; these in train and test, or split.
struct pictures {
  std::filesystem::path path;
  std::size_t side = 28;  ///< Pixels: each is the mean of the area it covers.
  bool colour = false;    ///< Three inputs a pixel; else its brightness.
  double test_fraction = 0.2;
  scaling scale = scaling::range;
  bool by_position = false;  ///< Holds examples out as releases up to 0.5.0 did. It is no key.
};
/// A text file, learned token by token.
struct text {
  std::filesystem::path path;
  std::size_t length = 64;  ///< Tokens that are seen at once.
  double test_fraction = 0.1;
  /// 256: each byte is a token. More: so are the most frequent pairs of tokens, one after the other
  /// (Sennrich et al., ACL 2016).
  std::size_t vocabulary = 256;
  /// A Hugging Face folder or a run directory whose tokenizer is used instead; empty: that of a
  /// pretrained model, if there is one.
  std::filesystem::path tokenizer{};
  bool by_position = false;  ///< Holds examples out as releases up to 0.5.0 did. It is no key.
};
/// A table with a short text and its class in each row.
struct sentences {
  std::filesystem::path path;
  std::string label{};  ///< Name of the classes' column; empty: the one with the fewest values.
  std::size_t length = 256;  ///< Bytes of each text that count.
  double test_fraction = 0.2;
  char separator = 0;  ///< This and the rest: as in `csv`.
  csv::first_row header = csv::first_row::names;
  std::string encoding{};
  std::string sheet{};
  reader_version reader{};
};
using options = std::variant<digits, idx, csv, npy, npz, pictures, text, sentences>;

}  // namespace starling::dataset

namespace starling::partition {

struct iid {};
/// Each class is divided over the nodes in Dirichlet(alpha) proportions.
struct dirichlet {
  double alpha = 0.5;
};
/// Sorted by label and cut so that a node holds about `labels` of them (McMahan 2017: 2).
struct labels_per_node {
  std::size_t labels = 2;
};
/// iid, but sizes follow Dirichlet(alpha).
struct quantity_skew {
  double alpha = 0.5;
};
/// Each node draws its examples with replacement, so there may be more nodes than examples.
struct resampled {
  std::size_t examples = 60;
  std::size_t classes = 0;  ///< Of so many, drawn for each node; 0: of all.
};
using options = std::variant<iid, dirichlet, labels_per_node, quantity_skew, resampled>;

}  // namespace starling::partition

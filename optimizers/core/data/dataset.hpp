#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "messages/types/reader_version.hpp"
#include "messages/types/run_cause.hpp"

namespace starling::optimizers {

class bpe_tokenizer;
struct table_summary;
struct typed_schema;

/// Examples in memory, immutable once loaded and shared by all nodes of a process.
struct dataset {
  std::string name;
  std::size_t features = 0;    ///< Numbers per example.
  std::size_t classes = 0;     ///< Labels are 0 … classes-1; 0 means regression.
  std::vector<float> inputs;   ///< Shape: size × features, one example after the other.
  std::vector<float> targets;  ///< Shape: size; a class label (a small integer) or a real target.
  /// Shape: classes, what people call them; empty: by their numbers.
  std::vector<std::string> class_names;
  /// Shape: features, what people call the inputs; empty: by their numbers.
  std::vector<std::string> feature_names;
  std::string target_name{};  ///< What people call the target; empty: nobody has said.
  /// Of one example, as its file has it: {28, 28} or {32, 32, 3}; empty: plain numbers.
  std::vector<std::size_t> shape{};
  /// Of a text: which two tokens those from 256 on stand for; the others are bytes.
  std::vector<std::array<std::uint32_t, 2>> token_pairs{};
  /// Of a text that a given tokenizer has encoded, instead of `token_pairs`.
  std::shared_ptr<const bpe_tokenizer> tokenizer{};
  bool stored_as_bytes = false;  ///< The file holds its inputs as unsigned 8-bit numbers.
  reader_version reader{};       ///< Of a table, as its options say.

  [[nodiscard]] std::size_t size() const { return targets.size(); }
  [[nodiscard]] std::span<const float> input(std::size_t i) const {
    return std::span(inputs).subspan(i * features, features);
  }
};

/// What was done to each input before it was learned from: x' = (x - offset) * factor.
/// Both shapes: features; empty: nothing. Who uses the model does the same.
struct input_scaling {
  std::vector<float> offset;
  std::vector<float> factor;
  /// What stood for a missing number, before the scaling; NaN where none was. Shape: features;
  /// empty: nowhere.
  std::vector<float> missing{};
};
/// The same for a real target: the model answers y' = (y - offset) * factor.
struct target_scaling {
  float offset = 0;
  float factor = 1;
};

/// Whose examples these are, where each member has its own: one member's stand together.
struct member_examples {
  std::string name;
  std::size_t train = 0;
  std::size_t test = 0;
  std::size_t nodes = 1;  ///< Among which its examples are divided.
  std::size_t validation = 0;  ///< Its held-out examples that have become validation examples.
};

/// The positive class is predicted where its probability is at least `probability`; otherwise the
/// likeliest of the other classes is.
struct decision_threshold {
  std::size_t positive = 0;
  float probability = 0;  ///< 0: there is no threshold, and the likeliest class is predicted.
};

/// What is learned from and what is held out.
struct data_split {
  std::shared_ptr<const dataset> train;
  std::shared_ptr<const dataset> test;
  input_scaling scaling{};
  target_scaling target{};
  /// In the order of the contributing nodes; empty: all is divided among the nodes.
  std::vector<member_examples> members{};
  /// What the loader found out by itself, a line each: "read leaves.csv: ';', header, 60 rows".
  std::vector<std::string> remarks{};
  /// Shape: classes; the training examples that all `members` have reported, including those in
  /// other processes. Empty where they have not, or where there are no `members`.
  std::vector<std::uint64_t> class_counts{};
  /// Set when the model is made, where a threshold or a positive class is named.
  std::optional<decision_threshold> threshold{};
  /// By column without a factor: the unit in its cells, as in "110 lb".
  std::map<std::string, std::string> cell_units{};
  attributions causes{};  ///< Of `remarks`.
  /// Judges the rounds, so that `test` decides nothing; null: `test` judges them.
  std::shared_ptr<const dataset> validation{};
  std::shared_ptr<const typed_schema> schema{};  ///< Of a table of reader 3; else null.
  std::shared_ptr<const table_summary> table{};  ///< Null unless the examples are rows of a table.
  /// A keyed hash has chosen `test` among arrays, pictures or texts.
  bool is_split_by_hash = false;
  bool is_split_by_position = false;  ///< Of arrays or pictures: one more example moves them all.
};

/// A square in the last rows and columns of an image, by which a backdoor knows it.
struct trigger {
  std::size_t side = 0;  ///< In pixels; 0: none.
  float ink = 1;         ///< What its pixels are set to.
  float label = 0;       ///< What an image that bears it is said to show.
};
/// Draws it on one image: row by row, as wide as high, no smaller than the trigger.
void stamp(const trigger& what, std::span<float> image);

/// One node's share: positions in a data set's examples.
struct shard {
  std::shared_ptr<const dataset> data;
  std::vector<std::uint32_t> indices;
  /// A poisoned node's view: y is taken for classes-1-y (a real target for -y); see `target`.
  bool flip_labels = false;
  trigger mark{};              ///< Another poisoned node's view: on some examples, a trigger.
  std::vector<bool> marked{};  ///< Shape: size; which examples bear it; empty: none.

  [[nodiscard]] bool bears_mark(std::size_t k) const { return !marked.empty() && marked[k]; }
  [[nodiscard]] std::size_t size() const { return indices.size(); }
};

/// The target of the shard's k-th example, as this node sees it. k < size.
inline float target(const shard& s, std::size_t k) {
  if (s.bears_mark(k)) return s.mark.label;
  const float y = s.data->targets[s.indices[k]];
  if (!s.flip_labels) return y;
  return s.data->classes == 0 ? -y : static_cast<float>(s.data->classes - 1) - y;
}

/// Copies the examples at `positions` (each < size) of the shard, in that order, into contiguous
/// memory; both vectors are resized to fit.
void gather(const shard& s, std::span<const std::uint32_t> positions, std::vector<float>& inputs,
            std::vector<float>& targets);

/// No loader holds more numbers than this: 4 GiB of inputs.
inline constexpr std::uint64_t elements_max = std::uint64_t{1} << 30U;
/// More classes than this in a file mean that its label column holds something else.
inline constexpr std::size_t classes_max = 10'000;

/// Why data could not be had; `to_string` gives one line for people.
struct data_error {
  enum class place : unsigned char { byte, line };

  std::string file{};  ///< Empty where no file is involved.
  /// Byte (binary formats) or line (text formats, from 1; 0: the whole file) of the trouble.
  std::uint64_t offset = 0;
  std::string expected{};  ///< What would have been accepted there.
  std::string found{};
  place unit = place::byte;  ///< What `offset` counts.
  attribution why{run_cause::bad_data};
};
std::string to_string(const data_error& e);

}  // namespace starling::optimizers

#include "optimizers/inference/unseen_rows.hpp"

#include <algorithm>
#include <cmath>
#include <span>
#include <unordered_map>

#include "optimizers/inference/model_examples.hpp"

namespace starling::optimizers {

namespace {

/// How often each content occurs.
using row_counts = std::unordered_map<std::string, std::size_t>;

std::string content_of(const dataset& examples, std::size_t row) {
  const auto input = examples.input(row);
  std::string bytes(reinterpret_cast<const char*>(input.data()), input.size_bytes());
  return bytes.append(reinterpret_cast<const char*>(&examples.targets[row]), sizeof(float));
}

std::vector<std::size_t> labelled_rows(const dataset& examples) {
  std::vector<std::size_t> rows;
  for (std::size_t row = 0; row < examples.size(); ++row) {
    if (!std::isnan(examples.targets[row])) rows.push_back(row);
  }
  return rows;
}

/// The rows of `table` that must not be scored; nothing unless it begins with those of `split`.
std::optional<row_counts> rows_to_skip(const held_out_split& split, const dataset& table) {
  const auto rows = labelled_rows(table);
  if (rows.size() < split.evaluated.size()) return std::nullopt;
  const auto appended = std::span(rows).subspan(split.evaluated.size());
  const std::vector earlier(rows.begin(), rows.end() - std::ssize(appended));
  const auto held_out = find_held_out_rows({split}, only_rows(table, earlier));
  if (!held_out) return std::nullopt;
  row_counts skipped;
  for (std::size_t i = 0; i < earlier.size(); ++i) {
    if (!std::ranges::binary_search(held_out->rows, i)) ++skipped[content_of(table, earlier[i])];
  }
  const auto is_trained = [&](std::size_t row) { return skipped.contains(content_of(table, row)); };
  if (std::ranges::any_of(appended, is_trained)) {
    for (const auto row : appended) ++skipped[content_of(table, row)];
  }
  return skipped;
}

}  // namespace

std::optional<std::vector<std::size_t>> unseen_rows(const std::vector<held_out_split>& splits,
                                                    const dataset& table, const dataset& scored) {
  for (const auto& split : splits) {
    auto skipped = rows_to_skip(split, table);
    if (!skipped) continue;
    std::vector<std::size_t> unseen;
    for (std::size_t row = 0; row < scored.size(); ++row) {
      const auto found = skipped->find(content_of(scored, row));
      if (found == skipped->end() || found->second == 0) {
        unseen.push_back(row);
      } else {
        --found->second;
      }
    }
    return unseen;
  }
  return std::nullopt;
}

}  // namespace starling::optimizers

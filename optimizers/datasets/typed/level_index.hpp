#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

namespace starling::optimizers {

/// Finds a text among a column's levels: as it is written, else by `level_key`, and among truth
/// values by its truth.
class level_index {
 public:
  explicit level_index(const std::vector<std::string>& levels);

  [[nodiscard]] std::optional<std::size_t> find(const std::string& text) const;

 private:
  [[nodiscard]] std::string key_of(const std::string& text) const;

  bool are_truths_;
  std::unordered_map<std::string, std::size_t> exact_, by_key_;
};

}  // namespace starling::optimizers

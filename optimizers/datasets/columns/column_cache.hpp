#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <utility>

#include "optimizers/datasets/sources/typed_source.hpp"

namespace starling::optimizers {

/// The columns of a source that have been read. They stay where they are for as long as it lives.
/// Thread-safe.
class column_cache {
 public:
  explicit column_cache(shared_source source) : source_(std::move(source)) {}

  [[nodiscard]] const typed_source& source() const { return *source_; }

  /// Reads those that it lacks, in one pass. `are_all`: no others will be wanted.
  /// Throws: std::runtime_error, also if the source has other rows than before.
  std::pair<const source_rows*, std::vector<shared_column>> load(
      const std::vector<std::size_t>& positions, bool are_all = false) const;

 private:
  void read(std::vector<std::size_t> positions) const;

  shared_source source_;
  mutable std::mutex mutex_;
  mutable std::optional<source_rows> rows_;
  mutable std::map<std::size_t, shared_column> columns_;
};

}  // namespace starling::optimizers

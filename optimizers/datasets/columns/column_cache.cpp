#include "optimizers/datasets/columns/column_cache.hpp"

#include <algorithm>
#include <stdexcept>

namespace starling::optimizers {

namespace {

bool have_same_cells(const typed_column& a, const typed_column& b) {
  std::string first, second;
  for (std::size_t row = 0; row < a.size(); ++row) {
    if (a.stored(row, first) != b.stored(row, second)) return false;
  }
  return true;
}

}  // namespace

std::pair<const source_rows*, std::vector<shared_column>> column_cache::load(
    const std::vector<std::size_t>& positions, bool are_all) const {
  const std::scoped_lock lock(mutex_);
  std::vector<std::size_t> lacking;
  for (const auto position : positions) {
    if (!columns_.contains(position)) lacking.push_back(position);
  }
  // Two runs of a query cannot be joined by position, unless they prove to have the same rows.
  const bool reads_all = source_->may_change && (rows_ || !are_all);
  if (!rows_ || !lacking.empty())
    read(reads_all ? first_positions(source_->names.size()) : std::move(lacking));
  std::vector<shared_column> columns;
  columns.reserve(positions.size());
  for (const auto position : positions) columns.push_back(columns_.at(position));
  return {&*rows_, std::move(columns)};
}

void column_cache::read(std::vector<std::size_t> positions) const {
  std::ranges::sort(positions);
  positions.erase(std::unique(positions.begin(), positions.end()), positions.end());
  auto found = source_->read(positions);
  bool is_same = !rows_ || rows_->count == found.rows.count;
  for (std::size_t i = 0; is_same && i < positions.size(); ++i) {
    const auto earlier = columns_.find(positions[i]);
    is_same = earlier == columns_.end() || have_same_cells(*earlier->second, *found.columns[i]);
  }
  if (!is_same) throw std::runtime_error("its rows have changed while it was read");
  if (!rows_) rows_ = std::move(found.rows);
  for (std::size_t i = 0; i < positions.size(); ++i)
    columns_.emplace(positions[i], std::move(found.columns[i]));
}

}  // namespace starling::optimizers

#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "messages/audit/merkle_tree.hpp"

namespace starling::actors {

inline constexpr std::size_t log_record_bytes_max = std::size_t{32} << 20U;

/// Splits a log into its records, a line each, from pieces of any size. Memory: two records.
class log_reader {
 public:
  /// `on_record` gets each record without its line feed, after its leaf.
  explicit log_reader(std::function<void(const messages::merkle_hash&)> on_leaf,
                      std::function<void(std::string_view)> on_record = {})
      : on_leaf_(std::move(on_leaf)), on_record_(std::move(on_record)) {}

  /// Does nothing after a record that is too long.
  void read(std::string_view piece);

  [[nodiscard]] bool too_long() const { return too_long_; }
  /// Whether the log ends within a record, as it may after a crash.
  [[nodiscard]] bool torn() const { return !line_.empty(); }
  /// Of the complete records, with their line feeds.
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }
  [[nodiscard]] const std::string& last_record() const { return last_; }

 private:
  std::function<void(const messages::merkle_hash&)> on_leaf_;
  std::function<void(std::string_view)> on_record_;
  std::string line_;
  std::string last_;
  std::uint64_t bytes_ = 0;
  bool too_long_ = false;
};

}  // namespace starling::actors

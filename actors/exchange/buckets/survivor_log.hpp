#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

namespace starling::actors {

/// The members for which a host has helped to unmask each sum. Two sums of one round with
/// different members would reveal their difference, so a round may only be repeated with the same.
///
/// Thread-safe.
class survivor_log {
 public:
  /// Stores a line durably; false: it could not.
  using writer = std::function<bool(const std::string& line)>;

  /// `earlier`: the lines that were stored before a restart. A torn line is skipped, because
  /// nothing was revealed for it.
  explicit survivor_log(std::string_view earlier = {}, writer store = {});

  /// Whether shares may be revealed. `survivors` is a word that identifies the members.
  bool allows(std::uint64_t round, std::uint64_t bucket, const std::string& survivors);

 private:
  std::mutex mutex_;
  writer store_;
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::string> sums_;
};

}  // namespace starling::actors

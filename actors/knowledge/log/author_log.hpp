#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "actors/knowledge/log/batch.hpp"

namespace starling::knowledge {

inline constexpr std::size_t author_batches_max = 65'536;
inline constexpr std::size_t author_logs_max = 256;  ///< Also of snapshots.

/// What a snapshot could replace now.
struct replaceable_logs {
  std::vector<log_position> cuts{};
  std::size_t logs = 0;
  std::size_t batches = 0;
  std::size_t bytes = 0;
};

/// The batches of one author, in all its incarnations, that no complete snapshot has replaced.
class author_log {
 public:
  [[nodiscard]] const std::map<log_position, shared_batch>& batches() const { return batches_; }
  [[nodiscard]] std::size_t bytes() const { return bytes_; }
  [[nodiscard]] std::size_t logs() const { return logs_; }
  [[nodiscard]] const batch* find(const log_position& position) const;
  /// The sequence number up to which a log is replaced.
  [[nodiscard]] std::uint64_t replaced_up_to(std::uint64_t incarnation) const;
  /// A held batch that conflicts with this one.
  [[nodiscard]] const batch* conflicting(const batch& arrived) const;
  [[nodiscard]] bool has_room_for(const batch& arrived, std::size_t bytes_max) const;

  /// Adds a batch that is neither held nor replaced. Returns the batches that this removes, by
  /// completing a snapshot.
  std::vector<shared_batch> insert(const shared_batch& arrived);

  /// Removes a held batch, which is then missing.
  void erase(const log_position& position);

  void append_heads(std::vector<log_head>& heads) const;
  void append_missing(log_range range, std::vector<log_range>& missing) const;
  /// `own` is the last position that the caller has signed; its log is replaced up to there.
  [[nodiscard]] replaceable_logs replaceable(const log_position& own) const;

 private:
  struct snapshot_table {
    std::map<log_position, bool> ends;  ///< The last batch of each, and whether it is complete.
    std::map<std::uint64_t, std::uint64_t> replaced;  ///< By incarnation; from the complete ones.
  };

  [[nodiscard]] bool holds_log(std::uint64_t incarnation) const;
  [[nodiscard]] bool is_complete(const batch& end) const;
  void derive_replaced();
  void remove_replaced(std::vector<shared_batch>& removed);

  std::map<log_position, shared_batch> batches_;
  std::size_t bytes_ = 0;
  std::size_t logs_ = 0;
  /// None until the first snapshot: a process may hold a million of these logs.
  std::unique_ptr<snapshot_table> snapshots_;
};

}  // namespace starling::knowledge

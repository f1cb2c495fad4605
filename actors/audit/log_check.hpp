#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/audit/log/log_reader.hpp"
#include "actors/audit/log/tree_heads.hpp"
#include "actors/audit/manifest/manifest.hpp"
#include "actors/audit/retention/retention_record.hpp"
#include "actors/audit/run_verification.hpp"

namespace starling::actors {

/// The tree heads that another host has kept.
struct witness_view {
  std::string name;  ///< For messages.
  tree_heads heads;
};

/// Checks a log, which it reads in pieces, against all that has been signed of it.
class log_check {
 public:
  log_check(tree_heads heads, std::vector<witness_view> views);
  log_check(const log_check&) = delete;
  log_check& operator=(const log_check&) = delete;

  void read(std::string_view piece) { reader_.read(piece); }
  /// Instead of `read`, for a log that has expired.
  void read_leaves(const std::vector<messages::merkle_hash>& leaves);

  /// That of the last process in what has been read.
  [[nodiscard]] const std::optional<logged_retention>& retention() const { return retention_; }

  /// `files`: null for an unfinished run, whose log may go on beyond its signed head.
  /// `witnesses`: the peer ids that must have cosigned a finished log.
  void conclude(const manifest* files, const std::vector<std::string>& witnesses,
                run_verification& out) const;

 private:
  void add_leaf(const messages::merkle_hash& leaf);
  void take_record(std::string_view line);
  [[nodiscard]] bool extends(const messages::tree_head& head) const;
  void check_heads(bool finished, run_verification& out) const;
  void check_result(const manifest& files, bool witnessed, run_verification& out) const;
  void check_witness(const std::string& peer, run_verification& out) const;
  void check_view(const witness_view& view, bool finished, run_verification& out) const;

  tree_heads heads_;
  std::vector<witness_view> views_;
  messages::merkle_frontier tree_;
  std::map<std::uint64_t, messages::merkle_hash> roots_;  ///< At each size that a head has.
  std::optional<logged_retention> retention_;
  bool expired_ = false;
  log_reader reader_;
};

}  // namespace starling::actors

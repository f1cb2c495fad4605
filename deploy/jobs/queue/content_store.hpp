#pragma once

#include "deploy/jobs/queue/database_driver.hpp"
#include "deploy/server/api/web_json.hpp"

namespace starling::deploy {

/// Bytes by their hash, and signed names for them, inside a transaction. What no job uses makes
/// room, the least recently used first. All throw http_error.
struct content_store {
  database& sql;
  std::int64_t now;

  /// `cached`: it stays when its jobs have gone.
  void put(const std::string& hash, std::string_view bytes, bool cached,
           std::int64_t all_bytes_max);
  /// Keeps it while the job is kept; returns its size.
  std::int64_t use(const std::string& hash, std::int64_t job);
  std::string read(const std::string& hash, std::int64_t first = 0,
                   std::int64_t size = http_body_bytes_max);

  /// A signed {"name", "hash", "sequence"} replaces its signer's pointer of a lower sequence.
  /// Returns PEER_ID/NAME.
  std::string point(const web_json& document);
  std::string pointer(const std::string& name);
};

}  // namespace starling::deploy

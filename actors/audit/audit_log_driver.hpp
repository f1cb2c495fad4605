#pragma once

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <thread>
#include <vector>

#include "actors/audit/cosigning/cosigning.hpp"
#include "actors/audit/log/log_file_driver.hpp"
#include "actors/audit/log/log_records.hpp"
#include "actors/audit/manifest/directory_driver.hpp"

namespace starling::actors {

struct audit_log_options {
  directory_signer signer;
  std::filesystem::path directory{};  ///< Empty: nothing is logged, and a host only witnesses.
  std::vector<std::string> hosts{};   ///< All names of the swarm file; empty in a single process.
  bool resumes = false;
  std::function<void(const std::string&)> on_problem{};  ///< On any thread.
  std::function<log_record(const log_record&)> seal{};   ///< Encrypts a record; empty: nothing.
  /// In place of the files. The log then has no thread, and its owner calls `step`.
  std::shared_ptr<log_storage> simulated{};
  /// Gets what another host's log is accused of, in place of `on_problem`. On any thread.
  std::function<void(const std::string& host, const std::string& finding)> on_finding{};
  /// The directory is from a backup. To continue its log would sign a second history.
  bool is_restored = false;
};

/// The audit log of one process. Safe to use from any thread. Appending never waits for the disk
/// to sync or for another host: a thread of its own signs heads and exchanges cosignatures.
///
/// A run that resumes continues the log in its directory, and so does a host whose last run there
/// did not succeed. No head is signed before the records under it are on disk.
class audit_log {
 public:
  using bytes = std::vector<std::uint8_t>;
  using sender = std::function<void(std::size_t host, bytes message)>;

  /// Reads the directory, and changes nothing in it.
  explicit audit_log(audit_log_options options);
  ~audit_log();
  audit_log(const audit_log&) = delete;
  audit_log& operator=(const audit_log&) = delete;

  [[nodiscard]] const std::string& origin() const { return origin_; }

  /// Does nothing after `finish`, or once the log could not be written.
  void append(const log_record& record);
  /// Writes what has been appended. The first call replaces the manifest of an earlier run.
  void flush();
  /// Appends and writes the last record. Without one, the log stays as it is.
  /// No other record comes between `before_last` and it.
  void finish(const std::optional<log_record>& last = std::nullopt,
              const std::optional<log_record>& before_last = std::nullopt);
  /// Signs the last head and ends the thread. Returns why the log is incomplete, or nothing.
  std::string close();

  // Only on a host. What these return is to be sent to that host at once, unless it is empty.
  void attach(sender send);
  bytes connected(std::size_t host);
  void lost(std::size_t host);
  bytes receive(std::size_t host, const messages::verification_key& key,
                std::span<const std::uint8_t> message);
  /// Waits, at most for `patience`, until `cosigning::settled`. Nothing is sent afterwards.
  void settle(messages::duration patience, bool others_too);

  /// For a simulated log: does what is due, and returns whether `settle` would.
  bool step(messages::time_point now, bool others_too);

 private:
  using lock = std::unique_lock<std::mutex>;

  void continue_earlier_log();
  void add_leaf(const messages::merkle_hash& leaf);
  void append_locked(const log_record& record);
  void write_locked();
  void work();
  /// Signs, stores and sends what is due. Releases the lock meanwhile.
  void publish(lock& held, messages::time_point now);
  [[nodiscard]] bool writable() const { return opened_ && problem_.empty() && delay_.empty(); }
  void report(const std::string& text) const;

  audit_log_options options_;
  messages::duration period_;
  std::string origin_;
  std::uint64_t kept_bytes_ = 0;
  std::string backup_id_;

  std::mutex mutex_;  ///< Guards all below.
  std::condition_variable changed_;
  std::shared_ptr<log_storage> file_;
  std::string unwritten_;
  messages::merkle_frontier frontier_;
  messages::merkle_tree tree_;  ///< Only on a host, which needs proofs.
  tree_heads heads_;
  tree_heads stored_;
  std::optional<cosigning> cosigning_;
  sender send_;
  std::string problem_;
  std::string delay_;  ///< Why the last write failed. It is tried again.
  bool opened_ = false;
  bool finished_ = false;
  bool due_ = false;
  bool publishing_ = false;
  bool closing_ = false;
  std::jthread worker_;
};

}  // namespace starling::actors

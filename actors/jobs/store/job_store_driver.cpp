#include "actors/jobs/store/job_store_driver.hpp"

#include <cerrno>
#include <system_error>
#include <utility>

#include "actors/jobs/store/log_sync_driver.hpp"
#include "actors/jobs/store/schema.hpp"

namespace starling::actors {

namespace {

/// The pages that even the smallest transaction writes to the log.
constexpr std::int64_t transaction_bytes_min = 64 << 10;
/// Deleting a job or moving a page writes about this much to the log.
constexpr std::int64_t log_bytes_per_deletion = 16 << 10;
/// One call of `maintain` deletes at most this many jobs, so that requests are not held up.
constexpr std::int64_t swept_jobs_max = 1024;

/// More than small writes and an overlong log can add between two calls of `maintain`.
constexpr std::uint64_t ample_room_bytes = 512 << 20;

/// With ample room, the log starts over at about this length. That holds up one commit for three
/// syncs, however little is left to fold, so it must be rare.
constexpr std::uint64_t long_log_bytes = 128 << 20;
/// The disk is slower than the writes, and commits wait for it.
constexpr std::uint64_t overlong_log_bytes = 256 << 20;
/// Calls of `maintain` for which the file of a log that was long keeps its size.
constexpr unsigned long_log_rounds = 5;

job_error disk_is_full() {
  return {job_fault::store_full, "the disk of the job store is full"};
}

database open_job_database(const std::filesystem::path& file) {
  database sql(file);
  prepare_schema(sql);
  sql.stop_waiting_for_locks();
  return sql;
}

/// Even reading needs room, for SQLite's index of the log.
database open_on_full_disk(const std::filesystem::path& file, std::optional<disk_space>& disk) {
  try {
    return open_job_database(file);
  } catch (const job_error& error) {
    if (error.fault != job_fault::store_full || !disk || !disk->release_reserve()) throw;
  }
  return open_job_database(file);
}

}  // namespace

job_store::job_store(const job_store_options& options) try
    : keep_(options.keep),
      disk_(options.file.empty() ? std::nullopt : std::optional(disk_space(options.file))),
      sql_(open_on_full_disk(options.file, disk_)),
      content_(sql_, options.content_bytes_max),
      pointers_(sql_, content_),
      jobs_(sql_, content_, options.open_jobs_max, options.unfetched_bytes_max),
      page_bytes_(sql_.number("PRAGMA page_size")) {
  if (!disk_) return;
  sql_.watch_log(static_cast<std::uint64_t>(disk_->log_limit()));
  log_sync_ = std::make_unique<log_sync>(options.file);
  log_sync_->committed();  // A server that was killed may have left commits unsynced.
  check_health();
} catch (const job_error& error) {
  throw job_error(error.fault, options.file.string() + ": " + error.what());
}

job_store::~job_store() = default;

void job_store::write(write_kind kind, std::uint64_t bytes, const std::function<void()>& work) {
  const bool fits = kind == write_kind::deletion || (has_ample_room_ && bytes <= small_job_bytes);
  if (!fits && !make_room(kind, bytes)) {
    check_health();
    throw disk_is_full();
  }
  commit(kind, work);
}

void job_store::commit(write_kind kind, const std::function<void()>& work) {
  try {
    // A client is told that its job is accepted only once that is on the disk.
    if (const bool syncs = kind == write_kind::admission; syncs != syncs_commits_) {
      sql_.script(syncs ? "PRAGMA synchronous = FULL" : "PRAGMA synchronous = NORMAL");
      syncs_commits_ = syncs;
    }
    sql_.transaction(work);
  } catch (const job_error& error) {
    if (error.fault == job_fault::busy) problem_ = error;
    if (error.fault == job_fault::store_full) has_ample_room_ = false;
    if (error.fault != job_fault::store_full || kind == write_kind::admission) throw;
    sql_.truncate_log();
    release_reserve();
    sql_.transaction(work);
  }
  if (problem_ && problem_->fault == job_fault::busy) problem_.reset();
  if (!disk_ || sql_.log_bytes() == 0) return;
  log_sync_->committed();
  fold_log_if_due(static_cast<std::uint64_t>(disk_->log_limit()));
}

void job_store::fold_log_if_due(std::uint64_t usual_bytes) {
  const auto bytes = sql_.log_bytes();
  const bool may_be_long = has_ample_room_ && bytes > usual_bytes;
  // Shrinking its file whenever the log starts over would take longer than folding it.
  if (may_be_long && std::exchange(long_log_rounds_left_, long_log_rounds) == 0)
    sql_.watch_log(overlong_log_bytes);
  if (may_be_long && bytes >= long_log_bytes && bytes < overlong_log_bytes) {
    if (log_sync_->catch_up()) sql_.checkpoint();
    return;
  }
  log_sync_->stop_catching_up();
  if (bytes >= (has_ample_room_ ? overlong_log_bytes : usual_bytes)) sql_.checkpoint();
}

void job_store::shrink_long_log() {
  if (!disk_ || long_log_rounds_left_ == 0 || --long_log_rounds_left_ > 0) return;
  sql_.watch_log(static_cast<std::uint64_t>(disk_->log_limit()));
  sql_.truncate_log();
}

std::string job_store::read_content(const std::string& hash) {
  auto bytes = content_.read(hash);
  read_since_maintenance_.insert(hash);
  return bytes;
}

bool job_store::maintain(std::int64_t now) {
  try {
    const bool has_more = sweep(now);
    commit(write_kind::deletion, [&] {
      for (const auto& hash : read_since_maintenance_) content_.touch(hash, now);
      for (const auto number : fetched_since_maintenance_) jobs_.mark_fetched({number}, now);
    });
    read_since_maintenance_.clear();
    fetched_since_maintenance_.clear();
    // Some free pages stay, for the jobs that come next.
    shrink(sql_.number("PRAGMA page_count") / 4);
    shrink_long_log();
    check_health();
    return has_more;
  } catch (const job_error& error) {
    problem_ = error;
    return false;
  }
}

bool job_store::sweep(std::int64_t now) {
  const auto batch = disk_ ? disk_->log_limit() / log_bytes_per_deletion : swept_jobs_max;
  for (std::int64_t total = 0; total < swept_jobs_max; total += batch) {
    std::int64_t swept = 0;
    commit(write_kind::deletion, [&] { swept = jobs_.sweep(now - keep_.count(), batch); });
    if (swept < batch) return false;
  }
  return true;
}

void job_store::check_health() {
  problem_.reset();
  if (!disk_) return;
  try {
    has_ample_room_ = shortfall(write_kind::admission, ample_room_bytes) <= 0;
    if (!make_room(write_kind::admission, small_job_bytes)) throw disk_is_full();
    if (disk_->reserve_held() == 0) {
      disk_->hold_reserve();
      sql_.watch_log(static_cast<std::uint64_t>(disk_->log_limit()));
    }
    if (const int error = log_sync_->error(); error != 0) {
      throw job_error(error == ENOSPC ? job_fault::store_full : job_fault::failed,
                      "the job store cannot be synced: " + std::generic_category().message(error));
    }
  } catch (const job_error& error) {
    problem_ = error;
  }
}

std::int64_t job_store::shortfall(write_kind kind, std::uint64_t bytes) {
  // Everything is written twice: to the log, and then to the file.
  auto needed = 2 * static_cast<std::int64_t>(bytes) + transaction_bytes_min;
  if (kind == write_kind::admission) needed += queries().open_jobs() * open_job_bytes;
  return needed - disk_->room(kind, sql_.number("PRAGMA page_count") * page_bytes_);
}

bool job_store::make_room(write_kind kind, std::uint64_t bytes) {
  if (!disk_ || shortfall(kind, bytes) <= 0) return true;
  compact();
  const auto reserve = kind == write_kind::progress ? disk_->reserve_held() : 0;
  for (auto missing = shortfall(kind, bytes); missing > 0;) {
    // Nothing is given up for a write that cannot fit anyway.
    const auto evictable = content_.evictable_bytes();
    if (missing > evictable + reserve) return false;
    if (evictable == 0) return release_reserve() && shortfall(kind, bytes) <= 0;
    commit(write_kind::deletion, [&] { content_.evict(missing); });
    compact();
    // Beside a reader of an older state, no space comes back yet.
    const auto before = std::exchange(missing, shortfall(kind, bytes));
    if (missing >= before) return reserve > 0 && release_reserve() && shortfall(kind, bytes) <= 0;
  }
  return true;
}

void job_store::shrink(std::int64_t free_pages_max) {
  const auto batch =
      (disk_ ? disk_->log_limit() : disk_space::log_bytes_max) / log_bytes_per_deletion;
  const auto step = "PRAGMA incremental_vacuum(" + std::to_string(batch) + ')';
  for (auto free_pages = sql_.number("PRAGMA freelist_count"); free_pages > free_pages_max;) {
    commit(write_kind::deletion, [&] { sql_.script(step); });
    // A copy that another program has made may not allow it.
    const auto before = std::exchange(free_pages, sql_.number("PRAGMA freelist_count"));
    if (free_pages >= before) return;
  }
}

void job_store::compact() {
  sql_.truncate_log();
  shrink(0);
  sql_.truncate_log();
}

bool job_store::release_reserve() {
  if (!disk_ || !disk_->release_reserve()) return false;
  sql_.watch_log(static_cast<std::uint64_t>(disk_->log_limit()));
  return true;
}

}  // namespace starling::actors

#include "actors/system/sqlite_driver.hpp"

#include <algorithm>
#include <cerrno>

#include <sqlite3.h>

#include "actors/system/private_file_driver.hpp"
#include "messages/assertion.hpp"

namespace starling::actors {

namespace {

/// SQLite reports a full disk as an I/O error when a file cannot be created, grown or synced.
bool is_out_of_space(sqlite3* connection, int code) {
  if (code == SQLITE_FULL || sqlite3_extended_errcode(connection) == SQLITE_IOERR_SHMSIZE)
    return true;
  const int cause = sqlite3_system_errno(connection);
  return (code == SQLITE_IOERR || code == SQLITE_CANTOPEN) &&
         (cause == ENOSPC || cause == EDQUOT || cause == EFBIG);
}

sql_fault sql_fault_of(sqlite3* connection, int code) {
  if (is_out_of_space(connection, code)) return sql_fault::disk_full;
  if (code == SQLITE_BUSY || code == SQLITE_LOCKED || code == SQLITE_PROTOCOL)
    return sql_fault::locked;
  return code == SQLITE_NOTADB ? sql_fault::not_a_database : sql_fault::other;
}

void check_sqlite(sqlite3* connection, int code, sql_error_handler on_error) {
  if (code != SQLITE_OK) on_error(sql_fault_of(connection, code), sqlite3_errmsg(connection));
  STARLING_ASSERT(code == SQLITE_OK, "the handler of a database error must throw");
}

/// SQLite would bind a null pointer as NULL.
const char* data_or_empty(std::string_view bytes) {
  return bytes.empty() ? "" : bytes.data();
}

}  // namespace

sql_statement::~sql_statement() {
  sqlite3_reset(prepared_);
}

void sql_statement::bind_integer(std::int64_t number) {
  sqlite3_bind_int64(prepared_, ++bound_, number);
}

void sql_statement::bind(double number) {
  sqlite3_bind_double(prepared_, ++bound_, number);
}

void sql_statement::bind(std::string_view text) {
  sqlite3_bind_text64(prepared_, ++bound_, data_or_empty(text), text.size(), SQLITE_STATIC,
                      SQLITE_UTF8);
}

void sql_statement::bind(sql_blob blob) {
  sqlite3_bind_blob64(prepared_, ++bound_, data_or_empty(blob.bytes), blob.bytes.size(),
                      SQLITE_STATIC);
}

bool sql_statement::next() {
  column_ = 0;
  const int code = sqlite3_step(prepared_);
  if (code != SQLITE_ROW && code != SQLITE_DONE)
    check_sqlite(sqlite3_db_handle(prepared_), code, on_error_);
  return code == SQLITE_ROW;
}

std::int64_t sql_statement::read_integer() {
  return sqlite3_column_int64(prepared_, column_++);
}

void sql_statement::read(double& into) {
  into = sqlite3_column_double(prepared_, column_++);
}

void sql_statement::read(std::string& into) {
  const auto* bytes = static_cast<const char*>(sqlite3_column_blob(prepared_, column_));
  into.assign(bytes, bytes + sqlite3_column_bytes(prepared_, column_));
  ++column_;
}

sqlite_database::sqlite_database(const std::filesystem::path& file, sql_error_handler on_error,
                                 std::chrono::milliseconds lock_wait)
    : on_error_(on_error), connection_(nullptr, sqlite3_close) {
  if (!file.empty()) {
    make_private_file(file);  // a new journal gets the same mode
    std::error_code unknown;
    if (const auto journal = file.string() + "-wal"; std::filesystem::exists(journal, unknown))
      make_private_file(journal);
  }
  sqlite3* opened = nullptr;
  const int code =
      sqlite3_open_v2(file.empty() ? ":memory:" : absolute(file).c_str(), &opened,
                      SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX, nullptr);
  connection_.reset(opened);
  check(code);
  sqlite3_busy_timeout(opened, static_cast<int>(lock_wait.count()));
}

void sqlite_database::check(int code) const {
  check_sqlite(connection_.get(), code, on_error_);
}

void sqlite_database::stop_waiting_for_locks() {
  sqlite3_busy_timeout(connection_.get(), 0);
}

sqlite3_stmt* sqlite_database::prepare(const char* sql) {
  if (const auto known = prepared_.find(sql); known != prepared_.end()) return known->second.get();
  sqlite3_stmt* made = nullptr;
  check(sqlite3_prepare_v3(connection_.get(), sql, -1, SQLITE_PREPARE_PERSISTENT, &made, nullptr));
  prepared_.try_emplace(sql, made, sqlite3_finalize);
  return made;
}

std::int64_t sqlite_database::changed_rows() const {
  return sqlite3_changes(connection_.get());
}

void sqlite_database::script(const std::string& sql) {
  check(sqlite3_exec(connection_.get(), sql.c_str(), nullptr, nullptr, nullptr));
}

void sqlite_database::transaction(const std::function<void()>& work) {
  log_->pages = 0;
  execute("BEGIN IMMEDIATE");
  try {
    work();
    execute("COMMIT");
  } catch (...) {
    // This fails where SQLite has already rolled back, as it does on a full disk.
    sqlite3_exec(connection_.get(), "ROLLBACK", nullptr, nullptr, nullptr);
    throw;
  }
}

std::string sqlite_database::read_blob(const char* table, const char* column, std::int64_t row_id,
                                       std::uint64_t first, std::uint64_t size) {
  sqlite3_blob* opened = nullptr;
  check(sqlite3_blob_open(connection_.get(), "main", table, column, row_id, 0, &opened));
  const std::unique_ptr<sqlite3_blob, int (*)(sqlite3_blob*)> blob(opened, sqlite3_blob_close);
  const auto whole = static_cast<std::uint64_t>(sqlite3_blob_bytes(blob.get()));
  first = std::min(first, whole);
  std::string bytes(std::min(size, whole - first), '\0');
  check(sqlite3_blob_read(blob.get(), bytes.data(), static_cast<int>(bytes.size()),
                          static_cast<int>(first)));
  return bytes;
}

void sqlite_database::watch_log(std::uint64_t usual_bytes) {
  log_->page_bytes = static_cast<std::uint64_t>(number("PRAGMA page_size"));
  const auto after_commit = [](void* state, sqlite3*, const char*, int pages) {
    static_cast<log_size*>(state)->pages = static_cast<std::uint64_t>(pages);
    return SQLITE_OK;
  };
  sqlite3_wal_hook(connection_.get(), after_commit, log_.get());
  // A log that is a little longer keeps its blocks, and is overwritten in place.
  script("PRAGMA journal_size_limit = " + std::to_string(usual_bytes + usual_bytes / 4));
}

void sqlite_database::checkpoint() {
  sqlite3_wal_checkpoint_v2(connection_.get(), nullptr, SQLITE_CHECKPOINT_PASSIVE, nullptr,
                            nullptr);
}

void sqlite_database::sync_file() {
  // Closing a descriptor of our own would release SQLite's locks on the file.
  sqlite3_file* file = nullptr;
  sqlite3_file_control(connection_.get(), "main", SQLITE_FCNTL_FILE_POINTER, &file);
  // An error shows again in the next checkpoint that folds the whole log.
  if (file != nullptr && file->pMethods != nullptr) file->pMethods->xSync(file, SQLITE_SYNC_NORMAL);
}

void sqlite_database::truncate_log() {
  sqlite3_wal_checkpoint_v2(connection_.get(), nullptr, SQLITE_CHECKPOINT_TRUNCATE, nullptr,
                            nullptr);
}

bool sqlite_database::truncate_log_at_once() {
  const auto lock_wait = static_cast<int>(number("PRAGMA busy_timeout"));
  stop_waiting_for_locks();
  const int code = sqlite3_wal_checkpoint_v2(connection_.get(), nullptr, SQLITE_CHECKPOINT_TRUNCATE,
                                             nullptr, nullptr);
  sqlite3_busy_timeout(connection_.get(), lock_wait);
  return code == SQLITE_OK;
}

}  // namespace starling::actors

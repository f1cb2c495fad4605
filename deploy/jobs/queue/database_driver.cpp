#include "deploy/jobs/queue/database_driver.hpp"

#include <stdexcept>

#include <sqlite3.h>

#include "deploy/jobs/queue/schema.sql.hpp"

namespace starling::deploy {

namespace {

struct argument_binder {
  sqlite3_stmt* to;
  int at = 0;

  void operator()(std::integral auto n) {
    sqlite3_bind_int64(to, ++at, static_cast<std::int64_t>(n));
  }
  void operator()(double x) { sqlite3_bind_double(to, ++at, x); }
  void operator()(std::string_view text) {
    sqlite3_bind_text64(to, ++at, text.data(), text.size(), SQLITE_STATIC, SQLITE_UTF8);
  }
  void operator()(database::blob b) {
    sqlite3_bind_blob64(to, ++at, b.bytes.data(), b.bytes.size(), SQLITE_STATIC);
  }
};

database::cell cell_at(sqlite3_stmt* row, int column) {
  const int type = sqlite3_column_type(row, column);
  if (type != SQLITE_TEXT && type != SQLITE_BLOB)
    return {{}, sqlite3_column_int64(row, column), sqlite3_column_double(row, column)};
  const auto* bytes = static_cast<const char*>(sqlite3_column_blob(row, column));
  return {{bytes, bytes + sqlite3_column_bytes(row, column)}, 0, 0};
}

}  // namespace

database::database(std::string path) : path_(std::move(path)) {
  sqlite3* opened = nullptr;
  const int status =
      sqlite3_open_v2(path_.c_str(), &opened,
                      SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX, nullptr);
  file_.reset(opened, sqlite3_close);
  if (status != SQLITE_OK) fail();
  sqlite3_busy_timeout(opened, 10'000);
  script(
      "PRAGMA auto_vacuum = FULL; PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; "
      "PRAGMA foreign_keys = ON; PRAGMA temp_store = MEMORY; PRAGMA secure_delete = OFF; "
      "PRAGMA wal_autocheckpoint = 65536; PRAGMA journal_size_limit = 4000000");
  transaction([this] {
    const auto version = (*this)("PRAGMA user_version")[0][0].number;
    if (version == 0) script(std::string(embedded::schema_sql));
    if (version > 1) throw std::runtime_error(path_ + ": it is of a later version of Starling");
  });
}

void database::fail() const {
  throw std::runtime_error(path_ + ": " + sqlite3_errmsg(file_.get()));
}

void database::script(const std::string& sql) {
  if (sqlite3_exec(file_.get(), sql.c_str(), nullptr, nullptr, nullptr) != SQLITE_OK) fail();
}

database::rows database::operator()(const char* sql, std::initializer_list<argument> arguments) {
  auto& known = prepared_[sql];
  if (sqlite3_stmt* made = nullptr; !known) {
    if (sqlite3_prepare_v2(file_.get(), sql, -1, &made, nullptr) != SQLITE_OK) fail();
    known.reset(made, sqlite3_finalize);
  }
  const std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)> running(known.get(), sqlite3_reset);
  argument_binder bind{known.get()};
  for (const auto& one : arguments) std::visit(bind, one);
  rows all;
  for (int status = 0; (status = sqlite3_step(known.get())) != SQLITE_DONE;) {
    if (status != SQLITE_ROW) fail();
    all.emplace_back();
    for (int i = 0; i < sqlite3_column_count(known.get()); ++i)
      all.back().push_back(cell_at(known.get(), i));
  }
  return all;
}

void database::transaction(const std::function<void()>& work) {
  (*this)("BEGIN IMMEDIATE");
  try {
    work();
    (*this)("COMMIT");
  } catch (...) {
    sqlite3_exec(file_.get(), "ROLLBACK", nullptr, nullptr, nullptr);
    throw;
  }
}

}  // namespace starling::deploy

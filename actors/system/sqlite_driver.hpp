#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

struct sqlite3;
struct sqlite3_stmt;

namespace starling::actors {

enum class sql_fault { disk_full, locked, not_a_database, other };

/// Throws the exception of the database's owner. `detail` is SQLite's message, without the path.
using sql_error_handler = void (*)(sql_fault fault, const char* detail);

/// An argument that is bound as a BLOB rather than as text.
struct sql_blob {
  std::string_view bytes;
};

/// One execution of a prepared statement. Arguments are bound, and columns read, in order.
class sql_statement {
 public:
  sql_statement(sqlite3_stmt* prepared, sql_error_handler on_error)
      : prepared_(prepared), on_error_(on_error) {}
  sql_statement(const sql_statement&) = delete;
  sql_statement& operator=(const sql_statement&) = delete;
  ~sql_statement();

  void bind(std::integral auto number) { bind_integer(static_cast<std::int64_t>(number)); }
  void bind(double number);
  /// Text and blobs are not copied: they must outlive the statement.
  void bind(std::string_view text);
  void bind(sql_blob blob);

  /// Advances to the next row; false at the end.
  bool next();

  /// NULL is read as zero or as an empty string.
  template <std::integral Integer>
  void read(Integer& into) {
    into = static_cast<Integer>(read_integer());
  }
  void read(double& into);
  void read(std::string& into);
  /// An enum is stored by its name, which a function `from_name(name, into)` reads.
  template <class Enum>
  requires std::is_enum_v<Enum>
  void read(Enum& into) {
    std::string name;
    read(name);
    from_name(name, into);
  }
  /// A row lists its columns in `fields`.
  template <class Row>
  requires requires(Row& row) { Row::fields(row); }
  void read(Row& into) {
    std::apply([this](auto&... field) { (this->read(field), ...); }, Row::fields(into));
  }

 private:
  void bind_integer(std::int64_t number);
  std::int64_t read_integer();

  sqlite3_stmt* prepared_;
  sql_error_handler on_error_;
  int bound_ = 0;
  int column_ = 0;
};

/// A connection to a SQLite file, for one thread at a time.
///
/// `sql` is always a string literal, and is prepared once. All members throw through `on_error`.
class sqlite_database {
 public:
  /// An empty path opens a database in memory. It waits for locks, up to `lock_wait` each.
  sqlite_database(const std::filesystem::path& file, sql_error_handler on_error,
                  std::chrono::milliseconds lock_wait);

  /// From now on a lock that another connection holds gives `locked` at once.
  void stop_waiting_for_locks();

  /// Returns the number of rows that the statement has changed.
  template <class... Arguments>
  std::int64_t execute(const char* sql, const Arguments&... arguments) {
    sql_statement statement(prepare(sql), on_error_);
    (statement.bind(arguments), ...);
    while (statement.next()) continue;
    return changed_rows();
  }

  template <class Row, class... Arguments>
  std::vector<Row> rows(const char* sql, const Arguments&... arguments) {
    sql_statement statement(prepare(sql), on_error_);
    (statement.bind(arguments), ...);
    std::vector<Row> all;
    while (statement.next()) statement.read(all.emplace_back());
    return all;
  }

  /// The first row, if there is one.
  template <class Row, class... Arguments>
  std::optional<Row> row(const char* sql, const Arguments&... arguments) {
    sql_statement statement(prepare(sql), on_error_);
    (statement.bind(arguments), ...);
    std::optional<Row> first;
    if (statement.next()) statement.read(first.emplace());
    return first;
  }

  /// The first column of the first row, or zero.
  template <class... Arguments>
  std::int64_t number(const char* sql, const Arguments&... arguments) {
    return row<std::int64_t>(sql, arguments...).value_or(0);
  }

  /// Runs several statements, which have no arguments.
  void script(const std::string& sql);
  /// Commits all that `work` does, or nothing if anything throws.
  void transaction(const std::function<void()>& work);
  /// Reads a part of a blob without loading the rest.
  std::string read_blob(const char* table, const char* column, std::int64_t row_id,
                        std::uint64_t first, std::uint64_t size);

  /// Ends SQLite's automatic checkpoints: the caller folds the log, going by `log_bytes`. When the
  /// log starts over, its file shrinks to about the usual size.
  void watch_log(std::uint64_t usual_bytes);
  /// The length of a watched log after the last transaction; 0 if that has written nothing.
  [[nodiscard]] std::uint64_t log_bytes() const { return log_->pages * log_->page_bytes; }
  /// Folds as much of the log into the file as readers and the disk allow. Does not throw.
  void checkpoint();
  /// Waits until what was folded is on the disk. A checkpoint does so only if it folds the whole
  /// log. Does not throw.
  void sync_file();
  /// A checkpoint that also gives the log's space back, if all of it was folded in.
  void truncate_log();
  /// The same without waiting for readers. Returns whether the log is empty.
  bool truncate_log_at_once();

 private:
  struct log_size {
    std::uint64_t page_bytes = 0;
    std::uint64_t pages = 0;
  };

  void check(int code) const;
  sqlite3_stmt* prepare(const char* sql);
  [[nodiscard]] std::int64_t changed_rows() const;

  sql_error_handler on_error_;
  /// SQLite holds its address, which must survive a move.
  std::unique_ptr<log_size> log_ = std::make_unique<log_size>();
  std::unique_ptr<sqlite3, int (*)(sqlite3*)> connection_;
  std::map<const char*, std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)>> prepared_;
};

}  // namespace starling::actors

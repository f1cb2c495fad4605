#include <cmath>
#include <fstream>
#include <utility>
#include <vector>

#include "optimizers/core/machine/shared_library_driver.hpp"
#include "optimizers/datasets/sources/sql_names.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"

namespace starling::optimizers {

namespace {

/// A query that is ready to run, on a connection of its own.
class sqlite_query {
 public:
  sqlite_query(std::filesystem::path database, const std::string& query)
      : database_(std::move(database)) {
    constexpr int read_only = 1, without_mutex = 0x8000;
    void* opened = nullptr;
    const int status = sqlite_.ask<int>("sqlite3_open_v2", database_.c_str(), &opened,
                                        read_only | without_mutex, nullptr);
    connection_ = sqlite_.own(opened, "sqlite3_close_v2");
    require(status == 0);
    sqlite_.call("sqlite3_busy_timeout", opened, 30'000);
    const char* rest = query.c_str();
    const auto prepare = [&] {
      void* prepared = nullptr;
      require(sqlite_.ask<int>("sqlite3_prepare_v2", opened, rest, -1, &prepared, &rest) == 0);
      return sqlite_.own(prepared, "sqlite3_finalize");
    };
    check_quoted_names(query);
    statement_ = prepare();
    for (int i = 0; i < sqlite_.ask<int>("sqlite3_column_count", statement_.get()); ++i)
      names.emplace_back(sqlite_.ask<const char*>("sqlite3_column_name", statement_.get(), i));
    if (names.empty() || prepare() ||
        sqlite_.ask<int>("sqlite3_stmt_readonly", statement_.get()) == 0)
      throw std::runtime_error("it must be one read-only SELECT");
  }

  source_columns run(const std::vector<std::size_t>& positions) {
    constexpr int has_row = 100, is_done = 101, integer = 1, real = 2, null = 5;
    auto* const step = sqlite_.function<int(void*)>("sqlite3_step");
    auto* const type_of = sqlite_.function<int(void*, int)>("sqlite3_column_type");
    auto* const integer_of = sqlite_.function<std::int64_t(void*, int)>("sqlite3_column_int64");
    auto* const real_of = sqlite_.function<double(void*, int)>("sqlite3_column_double");
    auto* const text_of = sqlite_.function<const char*(void*, int)>("sqlite3_column_text");
    void* const row = statement_.get();
    std::vector<typed_column> columns(positions.size());
    std::size_t rows = 0;
    for (int status = step(row); status != is_done; status = step(row)) {
      require(status == has_row);
      if (++rows * (positions.size() + 1) > elements_max)
        throw std::runtime_error("it gives too many rows");
      for (std::size_t i = 0; i < positions.size(); ++i) {
        const auto at = static_cast<int>(positions[i]);
        const int type = type_of(row, at);
        if (type == integer) {
          columns[i].add_integer(integer_of(row, at));
        } else if (type == real || type == null) {
          columns[i].add(type == real ? real_of(row, at) : std::nan(""));
        } else {
          // An import writes an empty text for a missing number.
          const char* const text = text_of(row, at);
          if (text == nullptr || *text == '\0') {
            columns[i].add(NAN);
          } else {
            columns[i].add_text(text);
          }
        }
      }
    }
    return finished_columns(std::move(columns), rows);
  }

  std::vector<std::string> names;
  std::vector<std::string> remarks;

 private:
  /// SQLite takes an unknown name in double quotes for a text, so that a filter on a misspelt name
  /// does nothing. Only a view, which its database has always read so, may rely on that.
  void check_quoted_names(const std::string& query) {
    allow_quoted_texts(false);
    if (compiles(query)) return;
    const std::string cause = sqlite_.ask<const char*>("sqlite3_errmsg", connection_.get());
    allow_quoted_texts(true);
    require(compiles(with_backquoted_names(query)));
    remarks.push_back("a view has a word in double quotes that is read as a text (" + cause + ')');
  }

  void allow_quoted_texts(bool allowed) const {
    constexpr int quoted_texts = 1013;
    auto* const configure = sqlite_.function<int(void*, int, ...)>("sqlite3_db_config");
    require(configure(connection_.get(), quoted_texts, allowed ? 1 : 0, nullptr) == 0);
  }

  [[nodiscard]] bool compiles(const std::string& query) const {
    void* prepared = nullptr;
    const int status = sqlite_.ask<int>("sqlite3_prepare_v2", connection_.get(), query.c_str(), -1,
                                        &prepared, nullptr);
    sqlite_.ask<int>("sqlite3_finalize", prepared);
    return status == 0;
  }

  static const shared_library& library() {
    static const shared_library sqlite({"libsqlite3.so.0"}, "run `sudo apt install libsqlite3-0`");
    return sqlite;
  }

  void require(bool succeeded) const {
    if (succeeded) return;
    constexpr int is_read_only = 8, cannot_open = 14;
    const int code = sqlite_.ask<int>("sqlite3_errcode", connection_.get());
    std::string text = sqlite_.ask<const char*>("sqlite3_errmsg", connection_.get());
    if (code == cannot_open || code == is_read_only) text += ": " + database_.string();
    if ((code == cannot_open || code == is_read_only) && std::ifstream(database_)) {
      text +=
          "; in WAL mode a reader creates files beside it, so its folder must be writable (in a "
          "systemd unit: ReadWritePaths)";
    }
    throw std::runtime_error(text);
  }

  const shared_library& sqlite_ = library();
  std::filesystem::path database_;
  std::shared_ptr<void> connection_;
  std::shared_ptr<void> statement_;
};

class sqlite_source final : public typed_source {
 public:
  sqlite_source(std::filesystem::path database, std::string query)
      : database_(std::move(database)), query_(std::move(query)) {
    const sqlite_query prepared(database_, query_);
    names = names_ = prepared.names;
    remarks = prepared.remarks;
    may_change = true;
  }

  [[nodiscard]] source_columns read(const std::vector<std::size_t>& positions) const override {
    sqlite_query query(database_, query_);
    if (query.names != names_) throw std::runtime_error("its columns have changed");
    return query.run(positions);
  }

 private:
  std::filesystem::path database_;
  std::string query_;
  std::vector<std::string> names_;
};

}  // namespace

std::shared_ptr<typed_source> open_sqlite(const std::filesystem::path& database,
                                          const std::string& query) {
  return std::make_shared<sqlite_source>(database, query);
}

}  // namespace starling::optimizers

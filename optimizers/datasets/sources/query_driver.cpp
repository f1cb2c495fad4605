#include <array>
#include <fstream>
#include <vector>

#include "optimizers/core/machine/shared_library_driver.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"

namespace starling::optimizers {

std::string query_sqlite(const std::filesystem::path& database, const std::string& query) {
  static const shared_library sqlite({"libsqlite3.so.0"}, "run `sudo apt install libsqlite3-0`");
  constexpr int read_only = 1, has_row = 100, is_done = 101, real_type = 2;
  void* opened = nullptr;
  const int status =
      sqlite.ask<int>("sqlite3_open_v2", database.c_str(), &opened, read_only, nullptr);
  const auto connection = sqlite.own(opened, "sqlite3_close_v2");
  const auto require = [&](bool succeeded) {
    if (succeeded) return;
    constexpr int is_read_only = 8, cannot_open = 14;
    const int code = sqlite.ask<int>("sqlite3_errcode", opened);
    std::string text = sqlite.ask<const char*>("sqlite3_errmsg", opened);
    if (code == cannot_open || code == is_read_only) text += ": " + database.string();
    if ((code == cannot_open || code == is_read_only) && std::ifstream(database)) {
      text +=
          "; in WAL mode a reader creates files beside it, so its folder must be writable (in a "
          "systemd unit: ReadWritePaths)";
    }
    throw std::runtime_error(text);
  };
  require(status == 0);
  sqlite.call("sqlite3_busy_timeout", opened, 30'000);
  const char* rest = query.c_str();
  const auto prepare = [&] {
    void* prepared = nullptr;
    require(sqlite.ask<int>("sqlite3_prepare_v2", opened, rest, -1, &prepared, &rest) == 0);
    return sqlite.own(prepared, "sqlite3_finalize");
  };
  const auto statement = prepare();
  void* const rows = statement.get();
  const int width = sqlite.ask<int>("sqlite3_column_count", rows);
  if (width == 0 || prepare() || sqlite.ask<int>("sqlite3_stmt_readonly", rows) == 0)
    throw std::runtime_error("it must be one read-only SELECT");
  std::string csv;
  std::vector<std::string> fields;
  for (int i = 0; i < width; ++i)
    fields.emplace_back(sqlite.ask<const char*>("sqlite3_column_name", rows, i));
  while (true) {
    append_record(csv, fields);
    const int step = sqlite.ask<int>("sqlite3_step", rows);
    if (step == is_done) return csv;
    require(step == has_row);
    fields.clear();
    for (int i = 0; i < width; ++i) {
      if (sqlite.ask<int>("sqlite3_column_type", rows, i) == real_type) {
        fields.push_back(exact_field(sqlite.ask<double>("sqlite3_column_double", rows, i)));
      } else {
        const auto* text = sqlite.ask<const char*>("sqlite3_column_text", rows, i);
        fields.emplace_back(text == nullptr ? "" : text);
      }
    }
  }
}

std::string query_postgresql(const std::string& address, const std::string& query) {
  static const shared_library pq({"libpq.so.5"}, "run `sudo apt install libpq5`");
  constexpr int command_done = 1, rows_done = 2, has_row = 9;
  constexpr unsigned boolean_type = 16;
  const std::array<const char*, 4> keys{"connect_timeout", "dbname", "client_encoding", nullptr};
  const std::array<const char*, 4> settings{"30", address.c_str(), "UTF8", nullptr};
  void* const server = pq.ask<void*>("PQconnectdbParams", keys.data(), settings.data(), 1);
  const auto connection = pq.own(server, "PQfinish");
  const auto require = [&](bool succeeded) {
    if (succeeded) return;
    const std::string message = pq.ask<const char*>("PQerrorMessage", server);
    throw std::runtime_error(message.empty() ? "it must be one read-only SELECT"
                                             : message.substr(0, message.find('\n')));
  };
  require(pq.ask<int>("PQstatus", server) == 0);
  const auto begun =
      pq.own(pq.ask<void*>("PQexec", server,
                           "BEGIN READ ONLY; SET DateStyle = ISO; SET extra_float_digits = 3"),
             "PQclear");
  require(pq.ask<int>("PQresultStatus", begun.get()) == command_done);
  // This form takes one statement, so the query cannot end the transaction and go on.
  require(pq.ask<int>("PQsendQueryParams", server, query.c_str(), 0, nullptr, nullptr, nullptr,
                      nullptr, 0) == 1);
  require(pq.ask<int>("PQsetSingleRowMode", server) == 1);
  for (std::string csv;;) {
    void* const row = pq.ask<void*>("PQgetResult", server);
    const auto result = pq.own(row, "PQclear");
    const int status = pq.ask<int>("PQresultStatus", row);
    require(status == has_row || status == rows_done);
    const int width = pq.ask<int>("PQnfields", row);
    std::vector<std::string> fields;
    for (int i = 0; i < width && csv.empty(); ++i)
      fields.emplace_back(pq.ask<const char*>("PQfname", row, i));
    append_record(csv, fields);
    if (status == rows_done) return csv;
    fields.clear();
    for (int i = 0; i < width; ++i) {
      auto& field = fields.emplace_back(pq.ask<const char*>("PQgetvalue", row, 0, i));
      if ((field == "t" || field == "f") && pq.ask<unsigned>("PQftype", row, i) == boolean_type)
        field = field == "t" ? "true" : "false";
    }
    append_record(csv, fields);
  }
}

}  // namespace starling::optimizers

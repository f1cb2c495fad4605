#include <array>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <cstring>
#include <mutex>
#include <utility>
#include <vector>

#include "optimizers/core/machine/shared_library_driver.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"
#include "optimizers/datasets/sources/written_values.hpp"

namespace starling::optimizers {

namespace {

/// As in pg_type.
enum postgresql_type : unsigned {
  pg_boolean = 16,
  pg_int8 = 20,
  pg_int2 = 21,
  pg_int4 = 23,
  pg_float4 = 700,
  pg_float8 = 701,
  pg_date = 1082,
  pg_timestamp = 1114,
  pg_timestamptz = 1184,
  pg_interval = 1186,
  pg_numeric = 1700
};

const shared_library& libpq() {
  static const shared_library library({"libpq.so.5"}, "run `sudo apt install libpq5`");
  return library;
}

/// The library's own message could quote the address.
void require_no_password(const std::string& address) {
  struct option {
    const char *keyword, *variable, *compiled, *value, *label, *display;
    int display_size;
  };
  auto* const options = libpq().ask<option*>("PQconninfoParse", address.c_str(), nullptr);
  const auto owner = libpq().own(options, "PQconninfoFree");
  if (options == nullptr) throw std::runtime_error("its address is no connection string of libpq");
  bool has_password = false;
  for (const auto* one = options; one->keyword != nullptr; ++one) {
    const std::string_view key = one->keyword, value = one->value == nullptr ? "" : one->value;
    // A password with a slash or an @ in it ends up in the port or the host.
    has_password = has_password || (key.ends_with("password") && !value.empty()) ||
                   (key == "port" && value.find_first_not_of("0123456789,") != value.npos) ||
                   (key == "dbname" && value.find('@') != value.npos &&
                    address.find(':', address.find("://") + 1) < address.find('@'));
  }
  if (has_password)
    throw std::runtime_error("its address has a password; put that in ~/.pgpass or PGPASSWORD");
}

void* connect_to_database(const std::string& address) {
  const std::array<const char*, 4> keys{"connect_timeout", "dbname", "client_encoding", nullptr};
  const std::array<const char*, 4> settings{"30", address.c_str(), "UTF8", nullptr};
  return libpq().ask<void*>("PQconnectdbParams", keys.data(), settings.data(), 1);
}

/// The session gets the zone of the database, and not that in PGTZ of whoever runs the query.
void* connect_in_own_zone(const std::string& address) {
  static std::mutex changing;
  const std::scoped_lock lock(changing);
  const char* const given = std::getenv("PGTZ");
  const std::string zone = given == nullptr ? "" : given;
  if (given != nullptr) ::setenv("PGTZ", "default", 1);
  void* const server = connect_to_database(address);
  if (given != nullptr) ::setenv("PGTZ", zone.c_str(), 1);
  return server;
}

/// Of an interval such as P148DT12H. None if it has months or years, whose length varies.
std::optional<double> interval_days(std::string_view text) {
  double days = 0;
  bool in_time = false;
  for (const char *at = text.data() + 1, *end = text.data() + text.size(); at < end; ++at) {
    if (*at == 'T') {
      in_time = true;
      continue;
    }
    double amount = 0;
    at = std::from_chars(at, end, amount).ptr;
    if (at == end || (!in_time && *at != 'D')) return std::nullopt;
    days += amount / (*at == 'D' ? 1 : *at == 'H' ? 24 : *at == 'M' ? 1440 : 86'400);
  }
  return days;
}

void add_postgresql_cell(std::string_view text, unsigned type, reader_version reader,
                         typed_column& to) {
  if (text.empty()) return to.add(NAN);
  if (type == pg_boolean) return to.add(text == "t" ? 1 : 0);
  if (reader == reader_version::v1) return to.add_text(text);
  if (type == pg_float4 || type == pg_float8) return to.add(written_number(text).value_or(NAN));
  if (type != pg_interval) return add_written(text, to);
  const auto days = interval_days(text);
  days ? to.add(*days) : to.add_text(text);
}

bool is_postgresql_number(unsigned type) {
  return type == pg_int2 || type == pg_int4 || type == pg_int8 || type == pg_float4 ||
         type == pg_float8 || type == pg_numeric;
}

/// Up to reader 2, a time stamp is the server's text, by which a stored model may know it.
typed_column::kind kind_of_postgresql(unsigned type, reader_version reader) {
  using kind = typed_column::kind;
  if (type == pg_boolean) return kind::truth;
  if (reader == reader_version::v1) return kind::text;
  if (type == pg_interval) return kind::duration;
  if (is_postgresql_number(type)) return kind::number;
  const bool is_stamp = type == pg_timestamp || type == pg_timestamptz;
  return type == pg_date || (is_stamp && reader > reader_version::v2) ? kind::date : kind::text;
}

typed_column postgresql_column(unsigned type, reader_version reader, void* server) {
  typed_column column;
  column.what = kind_of_postgresql(type, reader);
  column.is_guessed = reader == reader_version::v1 && is_postgresql_number(type);
  if (type != pg_timestamptz || reader == reader_version::v1) return column;
  const auto* zone = libpq().ask<const char*>("PQparameterStatus", server, "TimeZone");
  column.assumes_zone = true;
  column.remark = std::string("its dates are those of the database's time zone, ") +
                  (zone == nullptr ? "which is unknown" : zone) + "; AT TIME ZONE chooses another";
  return column;
}

class postgresql_source final : public stored_source {
 public:
  postgresql_source(std::string address, std::string query, reader_version reader)
      : address_(std::move(address)), query_(std::move(query)), reader_(reader) {
    run_query();
  }

  [[nodiscard]] shared_source with_reader(reader_version reader) const override {
    if (reader == reader_) return nullptr;
    auto other = std::make_shared<postgresql_source>(address_, query_, reader);
    if (other->names.size() != names.size()) throw std::runtime_error("its columns have changed");
    other->format = format;
    other->names = names;
    return other;
  }

 private:
  void run_query();

  std::string address_;
  std::string query_;
  reader_version reader_;
};

void postgresql_source::run_query() {
  constexpr int command_done = 1, rows_done = 2, has_row = 9;
  const auto& pq = libpq();
  require_no_password(address_);
  const bool is_typed = reader_ != reader_version::v1;
  void* const server = is_typed ? connect_in_own_zone(address_) : connect_to_database(address_);
  const auto connection = pq.own(server, "PQfinish");
  const auto require = [&](bool succeeded) {
    if (succeeded) return;
    const std::string message = pq.ask<const char*>("PQerrorMessage", server);
    throw std::runtime_error(message.empty() ? "it must be one read-only SELECT"
                                             : message.substr(0, message.find('\n')));
  };
  require(pq.ask<int>("PQstatus", server) == 0);
  std::string begin = "BEGIN READ ONLY; SET DateStyle = ISO; SET extra_float_digits = 3";
  if (is_typed) begin += "; SET IntervalStyle = iso_8601";
  const auto begun = pq.own(pq.ask<void*>("PQexec", server, begin.c_str()), "PQclear");
  require(pq.ask<int>("PQresultStatus", begun.get()) == command_done);
  // This form takes one statement, so the query cannot end the transaction and go on.
  require(pq.ask<int>("PQsendQueryParams", server, query_.c_str(), 0, nullptr, nullptr, nullptr,
                      nullptr, 0) == 1);
  require(pq.ask<int>("PQsetSingleRowMode", server) == 1);
  auto* const cell_of = pq.function<const char*(void*, int, int)>("PQgetvalue");
  auto* const type_of = pq.function<unsigned(void*, int)>("PQftype");
  std::vector<typed_column> columns;
  for (std::size_t rows = 0;; ++rows) {
    void* const row = pq.ask<void*>("PQgetResult", server);
    const auto result = pq.own(row, "PQclear");
    const int status = pq.ask<int>("PQresultStatus", row);
    require(status == has_row || status == rows_done);
    for (int i = 0; rows == 0 && i < pq.ask<int>("PQnfields", row); ++i) {
      names.emplace_back(pq.ask<const char*>("PQfname", row, i));
      columns.push_back(postgresql_column(type_of(row, i), reader_, server));
    }
    if (status == rows_done) {
      all = finished_columns(std::move(columns), rows);
      return;
    }
    if (rows * (columns.size() + 1) > elements_max)
      throw std::runtime_error("it gives too many rows");
    for (int i = 0; i < std::ssize(columns); ++i)
      add_postgresql_cell(cell_of(row, 0, i), type_of(row, i), reader_, columns.begin()[i]);
  }
}

}  // namespace

std::shared_ptr<typed_source> open_postgresql(const std::string& address,
                                              const std::string& query) {
  return std::make_shared<postgresql_source>(address, query, latest_reader);
}

}  // namespace starling::optimizers

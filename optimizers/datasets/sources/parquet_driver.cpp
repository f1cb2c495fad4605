#include <array>
#include <cmath>
#include <cstdlib>
#include <cstring>
#include <utility>
#include <vector>

#include "optimizers/core/data/input_file.hpp"
#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/core/machine/shared_library_driver.hpp"
#include "optimizers/datasets/sources/parquet_footer.hpp"
#include "optimizers/datasets/sources/table_file_driver.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"
#include "optimizers/datasets/sources/written_values.hpp"

namespace starling::optimizers {

namespace {

// Opaque values of DuckDB's C interface, by their sizes.
using duckdb_result = std::array<std::uint64_t, 6>;
using duckdb_string = std::array<std::uint64_t, 2>;

/// As in duckdb.h.
enum duckdb_type : int {
  duckdb_boolean = 1,
  duckdb_bigint = 5,
  duckdb_uinteger = 8,
  duckdb_ubigint = 9,
  duckdb_float = 10,
  duckdb_double = 11,
  duckdb_timestamp = 12,
  duckdb_date = 13,
  duckdb_interval = 15,
  duckdb_varchar = 17,
  duckdb_decimal = 19,
  duckdb_timestamp_s = 20,
  duckdb_timestamp_ns = 22,
  duckdb_timestamp_tz = 31
};

const shared_library& duckdb() {
  const auto below = [](const char* variable, const char* folder) {
    const char* const root = std::getenv(variable);
    return std::string(root == nullptr ? "" : root) + folder + "/lib/libduckdb.so";
  };
  static const shared_library library(
      {"libduckdb.so", below("CONDA_PREFIX", "").c_str(),
       below("HOME", "/.local/share/starling/duckdb").c_str()},
      "run `conda create -p ~/.local/share/starling/duckdb -c conda-forge libduckdb`");
  if (!library.has("duckdb_fetch_chunk")) {
    throw std::runtime_error(std::string("DuckDB 1.1 or later is needed, and this is ") +
                             library.ask<const char*>("duckdb_library_version"));
  }
  return library;
}

/// One query in a database of its own.
class duckdb_session {
 public:
  duckdb_session() {
    library_.call("duckdb_create_config", &settings_);
    library_.call("duckdb_set_config", settings_, "threads", "1");
    library_.call("duckdb_set_config", settings_, "autoinstall_known_extensions", "false");
    library_.call("duckdb_set_config", settings_, "temp_directory", "");
    library_.call("duckdb_open_ext", nullptr, &database_, settings_, nullptr);
    library_.call("duckdb_connect", database_, &connection_);
  }

  /// Rows arrive in chunks, so that a small file cannot unpack beyond the limits of a table.
  void start(const std::string& query) {
    library_.ask<void>("duckdb_destroy_result", &result_);
    library_.ask<void>("duckdb_destroy_prepare", &statement_);
    library_.ask<int>("duckdb_prepare", connection_, query.c_str(), &statement_);
    check(library_.ask<const char*>("duckdb_prepare_error", statement_));
    const char* const streaming = "duckdb_execute_prepared_streaming";
    library_.ask<int>(library_.has(streaming) ? streaming : "duckdb_execute_prepared", statement_,
                      &result_);
    check(library_.ask<const char*>("duckdb_result_error", &result_));
  }
  [[nodiscard]] std::uint64_t width() {
    return library_.ask<std::uint64_t>("duckdb_column_count", &result_);
  }
  [[nodiscard]] int type(std::uint64_t column) {
    return library_.ask<int>("duckdb_column_type", &result_, column);
  }

  [[nodiscard]] std::string name(std::uint64_t column) {
    return library_.ask<const char*>("duckdb_column_name", &result_, column);
  }

  void read_into(std::vector<typed_column>& columns) {
    while (void* chunk = library_.ask<void*>("duckdb_fetch_chunk", result_)) {
      const auto held = library_.own(&chunk, "duckdb_destroy_data_chunk");
      const auto rows = library_.ask<std::uint64_t>("duckdb_data_chunk_get_size", chunk);
      if ((columns[0].size() + rows) * columns.size() > elements_max)
        throw std::runtime_error("it has more rows than its metadata say");
      for (std::uint64_t i = 0; i < columns.size(); ++i)
        append(library_.ask<void*>("duckdb_data_chunk_get_vector", chunk, i), type(i), rows,
               columns[i]);
    }
    check(library_.ask<const char*>("duckdb_result_error", &result_));
  }

 private:
  static void check(const char* error) {
    if (error != nullptr) throw std::runtime_error(std::string(error, std::strcspn(error, "\n")));
  }

  void append(void* vector, int stored_as, std::uint64_t rows, typed_column& to) const {
    void* const cells = library_.ask<void*>("duckdb_vector_get_data", vector);
    const auto* valid = library_.ask<const std::uint64_t*>("duckdb_vector_get_validity", vector);
    auto* const letters = library_.function<const char*(duckdb_string*)>("duckdb_string_t_data");
    auto* const length = library_.function<std::uint32_t(duckdb_string)>("duckdb_string_t_length");
    for (std::uint64_t row = 0; row < rows; ++row) {
      if (valid != nullptr && (valid[row / 64] >> (row % 64) & 1U) == 0) {
        to.add(NAN);
      } else if (stored_as == duckdb_double) {
        to.add(static_cast<const double*>(cells)[row]);
      } else if (stored_as == duckdb_float) {
        to.add(widened(static_cast<const float*>(cells)[row]));
      } else if (stored_as == duckdb_bigint) {
        to.add_integer(static_cast<const std::int64_t*>(cells)[row]);
      } else {
        auto* const text = static_cast<duckdb_string*>(cells) + row;
        add_written({letters(text), length(*text)}, to);
      }
    }
  }

  const shared_library& library_ = duckdb();
  void* settings_ = nullptr;
  void* database_ = nullptr;
  void* connection_ = nullptr;
  void* statement_ = nullptr;
  duckdb_result result_{};
  std::array<std::shared_ptr<void>, 5> owners_{library_.own(&settings_, "duckdb_destroy_config"),
                                               library_.own(&database_, "duckdb_close"),
                                               library_.own(&connection_, "duckdb_disconnect"),
                                               library_.own(&statement_, "duckdb_destroy_prepare"),
                                               library_.own(&result_, "duckdb_destroy_result")};
};

/// Seconds since 1970 on the clocks of the column's zone, whatever that of the machine is.
std::string local_seconds(const std::string& column, const parquet_column& stored,
                          typed_column& into) {
  const auto& zone = stored.zone;
  if (zone.empty()) {
    into.assumes_zone = true;
    into.remark = "its time stamps have no zone, so their dates are those of UTC";
  }
  auto seconds = "epoch_us(" + column + ") / 1e6";
  if (zone.empty() || zone == "UTC") return seconds;
  constexpr std::string_view digits = "0123456789";
  if (zone.size() == 6 && (zone[0] == '+' || zone[0] == '-') && zone[3] == ':' &&
      zone.find_first_not_of(digits, 1) == 3 && zone.find_first_not_of(digits, 4) == zone.npos)
    return seconds + zone[0] + "(60 * " + zone.substr(1, 2) + '+' + zone.substr(4) + ") * 60";
  if (!std::ranges::all_of(zone, [](char c) { return c > '\'' && c != '\\'; }))
    throw std::runtime_error("a column has an unknown time zone");
  const auto instant = stored.is_utc_int96 ? "timezone('UTC', " + column + ')' : column;
  return "epoch_us(timezone('" + zone + "', " + instant + ")) / 1e6";
}

/// Sets the column's kind, and returns the expression that gives its cells.
std::string selection_of(std::size_t position, int type, const parquet_column& stored,
                         typed_column& into) {
  using kind = typed_column::kind;
  auto column = '#' + std::to_string(position + 1);
  const auto in_days = [&](kind what, const std::string& amount, double per_day = 86'400) {
    into.what = what;
    return '(' + amount + ")::DOUBLE / " + exact_field(per_day);
  };
  if (stored.units_per_day > 0 && type == duckdb_bigint)
    return in_days(kind::duration, column, stored.units_per_day);
  if (type == duckdb_interval) return in_days(kind::duration, "epoch(" + column + ')');
  if (type == duckdb_timestamp_tz || stored.is_utc_int96)
    return in_days(kind::date, local_seconds(column, stored, into));
  if (type == duckdb_date || type == duckdb_timestamp ||
      (type >= duckdb_timestamp_s && type <= duckdb_timestamp_ns))
    return in_days(kind::date, "epoch(" + column + ')');
  if (type == duckdb_boolean) into.what = kind::truth;
  if (type >= duckdb_boolean && type <= duckdb_uinteger) return column + "::BIGINT";
  if (type == duckdb_float || type == duckdb_double) return column;
  if (type != duckdb_ubigint && type != duckdb_decimal) into.what = kind::text;
  return column + "::VARCHAR";
}

/// Reader 1 has DuckDB write every cell as a text.
std::string v1_selection_of(std::size_t position, int type, typed_column& into) {
  into.what = typed_column::kind::text;
  into.is_guessed = type != duckdb_varchar;
  return '#' + std::to_string(position + 1) + "::VARCHAR";
}

class parquet_source final : public typed_source {
 public:
  explicit parquet_source(std::shared_ptr<const table_file> file) : file_(std::move(file)) {
    const auto size = file_->size();
    const auto tail = file_->part(size - std::min<std::uint64_t>(size, 8), 8);
    std::uint32_t length = 0;
    if (tail.size() == 8) std::memcpy(&length, tail.data(), sizeof length);
    if (!tail.ends_with("PAR1") || length + std::uint64_t{12} > size)
      throw std::runtime_error("it is cut, or encrypted");
    const auto metadata = file_->part(size - 8 - length, length);
    footer_ = read_parquet_footer(metadata);
    if (footer_.has_old_lz4)
      file_ = table_file::of_bytes(without_old_lz4(file_->part(0, size - 8 - length), metadata));
    for (std::size_t i = 0; i < footer_.columns.size(); ++i) {
      // pandas stores the labels of rows as a column, which can give away how they were sorted.
      if (footer_.columns[i].name.starts_with("__index_level_")) continue;
      names.push_back(footer_.columns[i].name);
      positions_.push_back(i);
    }
    duckdb();
  }

  [[nodiscard]] shared_source with_reader(reader_version reader) const override {
    if (reader == reader_) return nullptr;
    auto other = std::make_shared<parquet_source>(*this);
    other->reader_ = reader;
    duckdb_session session;
    describe_columns(session);
    for (std::size_t i = 0; i < names.size(); ++i) {
      const auto at = positions_[i];
      other->names[i] =
          one_spelling(reader == reader_version::v1 ? session.name(at) : footer_.columns[at].name);
    }
    return other;
  }

  [[nodiscard]] source_columns read(const std::vector<std::size_t>& positions) const override {
    const auto cells = footer_.rows * std::max<std::size_t>(positions.size(), 1);
    if (footer_.rows > elements_max || cells > elements_max || memory_error({}, 8 * cells))
      throw std::runtime_error("its " + std::to_string(footer_.rows) + " rows are too many");
    std::vector<typed_column> columns(positions.size());
    if (positions.empty()) return finished_columns({}, footer_.rows);
    duckdb_session session;
    describe_columns(session);
    std::string query;
    for (std::size_t i = 0; i < positions.size(); ++i) {
      const auto at = positions_[positions[i]];
      query.append(i == 0 ? "SELECT " : ", ") +=
          reader_ == reader_version::v1
              ? v1_selection_of(at, session.type(at), columns[i])
              : selection_of(at, session.type(at), footer_.columns[at], columns[i]);
    }
    session.start(query + from_clause());
    session.read_into(columns);
    return finished_columns(std::move(columns), footer_.rows);
  }

 private:
  [[nodiscard]] std::string from_clause() const {
    return " FROM read_parquet('" + file_->path() + "')";
  }

  void describe_columns(duckdb_session& session) const {
    session.start("SELECT *" + from_clause() + " LIMIT 0");
    if (session.width() != footer_.columns.size())
      throw std::runtime_error("its metadata are damaged");
  }

  std::shared_ptr<const table_file> file_;
  reader_version reader_ = latest_reader;
  parquet_footer footer_;
  std::vector<std::size_t> positions_;  ///< Of `names`, in the file.
};

}  // namespace

std::shared_ptr<typed_source> open_parquet(std::shared_ptr<const table_file> file) {
  return std::make_shared<parquet_source>(std::move(file));
}

bool has_parquet_library() try {
  duckdb();
  return true;
} catch (const std::runtime_error&) {
  return false;
}

}  // namespace starling::optimizers

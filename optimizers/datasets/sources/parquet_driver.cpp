#include <array>
#include <cstdlib>
#include <cstring>
#include <vector>

#include "optimizers/core/machine/shared_library_driver.hpp"
#include "optimizers/datasets/sources/memory_file_driver.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"

namespace starling::optimizers {

namespace {

// Opaque values of DuckDB's C interface, by their sizes.
using duckdb_result = std::array<std::uint64_t, 6>;
using duckdb_string = std::array<std::uint64_t, 2>;

const shared_library& duckdb() {
  const auto below = [](const char* variable, const char* folder) {
    const char* const root = std::getenv(variable);
    return std::string(root == nullptr ? "" : root) + folder + "/lib/libduckdb.so";
  };
  static const shared_library library(
      {"libduckdb.so", below("CONDA_PREFIX", "").c_str(),
       below("HOME", "/.local/share/starling/duckdb").c_str()},
      "run `conda create -p ~/.local/share/starling/duckdb -c conda-forge libduckdb`");
  return library;
}

/// pandas stores the labels of rows as a column, which can give away how they were sorted.
bool is_pandas_index(const std::string& name) {
  return name.starts_with("__index_level_");
}

void append_chunk(void* chunk, converted_table& to) {
  std::vector<std::vector<std::string>> rows(
      duckdb().ask<std::uint64_t>("duckdb_data_chunk_get_size", chunk));
  for (std::uint64_t column = 0; column < to.names.size(); ++column) {
    if (is_pandas_index(to.names[column])) continue;
    void* const vector = duckdb().ask<void*>("duckdb_data_chunk_get_vector", chunk, column);
    auto* cell = duckdb().ask<duckdb_string*>("duckdb_vector_get_data", vector);
    for (auto& row : rows) {
      row.emplace_back(duckdb().ask<const char*>("duckdb_string_t_data", cell),
                       duckdb().ask<std::uint32_t>("duckdb_string_t_length", *cell));
      ++cell;
    }
  }
  for (const auto& row : rows) append_record(to.text, row);
}

}  // namespace

converted_table convert_parquet(std::string_view bytes) {
  const auto& library = duckdb();
  const memory_file file(bytes);
  void* settings = nullptr;
  void* database = nullptr;
  void* connection = nullptr;
  duckdb_result result{};
  const std::array owners{
      library.own(&settings, "duckdb_destroy_config"), library.own(&database, "duckdb_close"),
      library.own(&connection, "duckdb_disconnect"), library.own(&result, "duckdb_destroy_result")};
  library.call("duckdb_create_config", &settings);
  library.call("duckdb_set_config", settings, "threads", "1");
  library.call("duckdb_set_config", settings, "autoinstall_known_extensions", "false");
  library.call("duckdb_set_config", settings, "temp_directory", "");
  library.call("duckdb_open_ext", nullptr, &database, settings, nullptr);
  library.call("duckdb_connect", database, &connection);
  const auto query =
      "SELECT coalesce(COLUMNS(*)::VARCHAR, '') FROM read_parquet('" + file.path() + "')";
  void* statement = nullptr;
  const auto prepared = library.own(&statement, "duckdb_destroy_prepare");
  const auto check = [](const char* error) {
    if (error != nullptr) throw std::runtime_error(std::string(error, std::strcspn(error, "\n")));
  };
  library.ask<int>("duckdb_prepare", connection, query.c_str(), &statement);
  check(library.ask<const char*>("duckdb_prepare_error", statement));
  // Rows arrive in chunks, so that a small file cannot unpack beyond the limit of a table.
  library.ask<int>("duckdb_execute_prepared_streaming", statement, &result);
  check(library.ask<const char*>("duckdb_result_error", &result));
  converted_table out;
  while (out.names.size() < library.ask<std::uint64_t>("duckdb_column_count", &result))
    out.names.emplace_back(
        library.ask<const char*>("duckdb_column_name", &result, std::uint64_t{out.names.size()}));
  while (void* chunk = library.ask<void*>("duckdb_fetch_chunk", result)) {
    const auto held = library.own(&chunk, "duckdb_destroy_data_chunk");
    append_chunk(chunk, out);
  }
  check(library.ask<const char*>("duckdb_result_error", &result));
  std::erase_if(out.names, is_pandas_index);
  return out;
}

}  // namespace starling::optimizers

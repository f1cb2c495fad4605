#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace starling::optimizers {

// What DuckDB does not tell of a Parquet file. These functions throw std::runtime_error.

struct parquet_column {
  std::string name;          ///< DuckDB renames one that differs from another only in case.
  std::string zone{};        ///< Of time stamps, as Arrow or pandas have stored it.
  double units_per_day = 0;  ///< Above 0 for durations.
  /// It has INT96 time stamps in UTC, which DuckDB takes for local times. Spark and Hive write them
  /// so. Arrow and pandas write local times unless they store a zone.
  bool is_utc_int96 = false;
};

struct parquet_footer {
  std::vector<parquet_column> columns;
  std::uint64_t rows = 0;
  bool has_old_lz4 = false;
};

/// `bytes`: the file's metadata, without their length and the final mark.
parquet_footer read_parquet_footer(std::string_view bytes);

/// A whole file in which the pages with the older LZ4 codec are unpacked, since DuckDB lacks that.
std::string without_old_lz4(std::string body, std::string footer);

}  // namespace starling::optimizers

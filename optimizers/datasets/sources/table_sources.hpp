#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "messages/types/result.hpp"
#include "optimizers/datasets/formats/converted_table.hpp"

namespace starling::optimizers {

// Tables that a library reads, which is loaded when it is first needed.

/// The bytes for `open_table`: those of a file, of a pipe, or of standard input (`-`). A file whose
/// name ends in `.sql` is a query, which is run. The bytes of a table alone never reach a database.
messages::result<std::string, data_error> read_table_bytes(const std::filesystem::path& path);

/// None unless the bytes are Parquet, Stata, SPSS, SAS or the rows of a query. `path` only serves
/// to find the catalog of a SAS file.
std::optional<messages::result<converted_table, data_error>> convert_by_library(
    std::string_view bytes, const std::filesystem::path& path);

// These throw std::runtime_error, with the command that installs a missing library.
converted_table convert_parquet(std::string_view bytes);
/// `format` is ReadStat's name: dta, sav, sas7bdat or xport.
converted_table convert_labelled(std::string_view bytes, const std::string& format,
                                 const std::filesystem::path& path);
/// Both return CSV with a header.
std::string query_sqlite(const std::filesystem::path& database, const std::string& query);
std::string query_postgresql(const std::string& address, const std::string& query);

}  // namespace starling::optimizers

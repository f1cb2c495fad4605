#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "messages/types/result.hpp"
#include "optimizers/datasets/sources/typed_source.hpp"

namespace starling::optimizers {

// Tables that a library reads, which is loaded when it is first needed.

class table_file;

/// The source at a path if that is a query (`.sql`), a folder of Parquet files, or an unpacked file
/// of Parquet, Stata, SPSS or SAS; else null. `encoding`: of its texts; empty: what the file says.
messages::result<shared_source, data_error> open_typed_source(const std::filesystem::path& path,
                                                              const std::string& encoding);
/// The same for the bytes of a file, which never reach a database or another table. `path` only
/// serves to find the catalog of a SAS file.
messages::result<shared_source, data_error> typed_source_in(std::string_view bytes,
                                                            const std::filesystem::path& path,
                                                            const std::string& encoding);
/// The error for what `source.read` has thrown.
data_error source_error(const typed_source& source, const std::exception& error);

/// The bytes for `open_table`: those of a file, of a pipe, or of standard input (`-`), or the rows
/// of a query or a folder.
messages::result<std::string, data_error> read_table_bytes(const std::filesystem::path& path,
                                                           reader_version reader = {});

/// Whether these bytes are the rows of a query or a folder, which a reader has made already.
bool are_converted_rows(std::string_view bytes);

/// None unless the bytes are Parquet, Stata, SPSS, SAS or such rows.
std::optional<messages::result<converted_table, data_error>> convert_by_library(
    std::string_view bytes, const std::filesystem::path& path, const std::string& encoding = {},
    reader_version reader = {});

// These throw std::runtime_error, with the command that installs a missing library.
std::shared_ptr<typed_source> open_parquet(std::shared_ptr<const table_file> file);
std::shared_ptr<typed_source> open_parquet_folder(const std::filesystem::path& folder);
/// `format` is ReadStat's name: dta, sav, por, sas7bdat or xport.
std::shared_ptr<typed_source> open_labelled(std::shared_ptr<const table_file> file,
                                            const std::string& format,
                                            const std::filesystem::path& path,
                                            const std::string& encoding);
std::shared_ptr<typed_source> open_sqlite(const std::filesystem::path& database,
                                          const std::string& query);
/// `address` is a connection string of libpq, without a password.
std::shared_ptr<typed_source> open_postgresql(const std::string& address, const std::string& query);
[[nodiscard]] bool has_parquet_library();

}  // namespace starling::optimizers

#include "optimizers/datasets/sources/table_sources.hpp"

#include <algorithm>
#include <array>
#include <fstream>
#include <iostream>
#include <stdexcept>

#include "optimizers/core/data/input_file.hpp"
#include "optimizers/core/data/table_records.hpp"
#include "optimizers/core/data/text_encoding.hpp"

namespace starling::optimizers {

namespace {

using namespace std::string_view_literals;

constexpr auto query_rows_mark = "\0rows of a query\n"sv;
constexpr std::size_t query_bytes_max = 1 << 20;

messages::result<std::string, data_error> read_piped_table(std::istream& in) {
  std::string bytes;
  std::array<char, 1U << 16U> piece{};
  while (in.read(piece.data(), piece.size()), in.gcount() > 0) {
    if (auto wrong = reserve_text(bytes, piece.size(), table_bytes_max))
      return messages::failure{*wrong};
    bytes.append(piece.data(), static_cast<std::size_t>(in.gcount()));
  }
  return bytes;
}

/// The address is never quoted, in case it holds a password.
std::string run_query_file(std::string text, const std::filesystem::path& folder) {
  std::ranges::replace(text, '\r', '\n');
  constexpr auto key = "database:"sv;
  const auto end = std::min(text.find_first_of("\r\n", text.find("--")), text.size());
  const auto start = text.find_first_not_of("- \t\r\n");
  if (start >= end || in_small_letters(text.substr(start, key.size())) != key) {
    throw std::runtime_error(
        "its first line must be `-- database: FILE` or `-- database: postgresql://USER@HOST/NAME`");
  }
  auto address = text.substr(start + key.size(), end - start - key.size());
  address.erase(0, address.find_first_not_of(" \t"));
  address.erase(address.find_last_not_of(" \t") + 1);
  const auto scheme = address.find("://");
  const auto user_end = address.rfind('@');
  if (address.find("password=") != address.npos ||
      (scheme != address.npos && user_end != address.npos &&
       address.find(':', scheme + 1) < user_end)) {
    throw std::runtime_error("its address has a password; put that in ~/.pgpass or PGPASSWORD");
  }
  if (scheme == address.npos) return query_sqlite(folder / address, text.substr(end));
  if (address.starts_with("postgresql://") || address.starts_with("postgres://"))
    return query_postgresql(address, text.substr(end));
  throw std::runtime_error("the database must be an SQLite file or begin with postgresql://");
}

converted_table convert_query_rows(std::string_view csv) {
  table_records header(csv, ',');
  if (const auto found = header.next(); !found || !*found)
    throw std::runtime_error("it has no columns");
  converted_table out{std::string(csv.substr(header.end().offset)), {}};
  for (std::size_t i = 0; i < header.columns(); ++i) out.names.emplace_back(header.field(i));
  return out;
}

/// The name for people, and ReadStat's.
std::pair<std::string, std::string> library_format(std::string_view bytes) {
  if (bytes.starts_with(query_rows_mark)) return {"a query", ""};
  if (bytes.starts_with("PAR1\x15") || (bytes.starts_with("PAR1") && bytes.ends_with("\0PAR1"sv)))
    return {"a Parquet file", ""};
  if (bytes.size() < 32) return {};
  const bool old_stata =
      bytes[0] >= 104 && bytes[0] <= 115 && (bytes[1] == 1 || bytes[1] == 2) && bytes[2] == 1;
  if (old_stata || bytes.starts_with("<stata_dta>")) return {"a Stata file", "dta"};
  if (bytes.starts_with("$FL2") || bytes.starts_with("$FL3")) return {"an SPSS file", "sav"};
  if (bytes.starts_with("HEADER RECORD*******LIB")) return {"a SAS transport file", "xport"};
  if (bytes.substr(12, 4) == "\xc2\xea\x81\x60") return {"a SAS file", "sas7bdat"};
  return {};
}

}  // namespace

messages::result<std::string, data_error> read_table_bytes(const std::filesystem::path& path) {
  if (path == "-") return read_piped_table(std::cin);
  if (std::error_code absent; std::filesystem::is_other(path, absent)) {
    std::ifstream pipe(path, std::ios::binary);
    return read_piped_table(pipe);
  }
  auto file = input_file::open(path);
  if (!file) return messages::failure{file.error()};
  const bool is_query = in_small_letters(path.extension().string()) == ".sql";
  auto bytes = file->rest(is_query ? query_bytes_max : table_bytes_max);
  if (!bytes || !is_query) return bytes;
  try {
    const auto query = decode_text(*std::move(bytes), "");
    if (!query || query->text.find('\0') != std::string::npos)
      throw std::runtime_error("it is not text in UTF-8");
    return run_query_file(query->text, path.parent_path()).insert(0, query_rows_mark);
  } catch (const std::runtime_error& error) {
    return messages::failure{data_error{path.string(),
                                        0,
                                        "a query that gives rows",
                                        std::string("an error: ") + error.what(),
                                        data_error::place::line,
                                        {run_cause::query_failed}}};
  }
}

std::optional<messages::result<converted_table, data_error>> convert_by_library(
    std::string_view bytes, const std::filesystem::path& path) {
  const auto [name, format] = library_format(bytes);
  if (name.empty()) return std::nullopt;
  try {
    auto table = bytes.starts_with(query_rows_mark)
                     ? convert_query_rows(bytes.substr(query_rows_mark.size()))
                 : format.empty() ? convert_parquet(bytes)
                                  : convert_labelled(bytes, format, path);
    if (table.names.empty() || table.names.size() > table_columns_max)
      throw std::runtime_error("it must have 1 to 100,000 columns");
    table.format = name;
    return table;
  } catch (const std::runtime_error& error) {
    return messages::failure{
        error_on_line(0, "a table", name + " that cannot be read: " + error.what())};
  }
}

}  // namespace starling::optimizers

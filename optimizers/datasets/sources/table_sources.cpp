#include "optimizers/datasets/sources/table_sources.hpp"

#include <algorithm>
#include <array>
#include <fstream>
#include <iostream>
#include <stdexcept>

#include "optimizers/core/data/input_file.hpp"
#include "optimizers/core/data/query_database.hpp"
#include "optimizers/core/data/table_records.hpp"
#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/datasets/sources/table_file_driver.hpp"

namespace starling::optimizers {

namespace {

using namespace std::string_view_literals;

constexpr auto query_rows_mark = "\0rows of a query\n"sv;
constexpr const char* query_format = "a query";
constexpr std::size_t head_bytes = 512;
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
std::shared_ptr<typed_source> open_query(std::string text, const std::filesystem::path& folder) {
  const auto parts = split_query(std::move(text));
  if (!parts) {
    throw std::runtime_error(
        "its first line must be `-- database: FILE` or `-- database: postgresql://USER@HOST/NAME`");
  }
  const auto& [address, statement] = *parts;
  std::error_code absent;
  const bool has_keys = address.find('=') < address.find('/') && !exists(folder / address, absent);
  if (has_keys || address.starts_with("postgresql://") || address.starts_with("postgres://"))
    return open_postgresql(address, statement);
  if (address.find("://") == address.npos) return open_sqlite(folder / address, statement);
  throw std::runtime_error("the database must be an SQLite file or begin with postgresql://");
}

std::shared_ptr<typed_source> open_query_file(const table_file& file,
                                              const std::filesystem::path& folder) {
  if (file.size() > query_bytes_max) throw std::runtime_error("it has more than 1 MiB");
  const auto query = decode_text(file.part(0, query_bytes_max), "");
  if (!query || query->text.find('\0') != std::string::npos)
    throw std::runtime_error("it is not text in UTF-8");
  return open_query(query->text, folder);
}

messages::result<converted_table, data_error> convert_query_rows(std::string_view csv) {
  table_records header(csv, ',');
  if (const auto found = header.next(); !found || !*found)
    return messages::failure{error_on_line(0, "a table", "rows without columns")};
  converted_table out{std::string(csv.substr(header.end().offset)), "rows of a query or a folder"};
  for (std::size_t i = 0; i < header.columns(); ++i) out.names.emplace_back(header.field(i));
  return out;
}

/// The name for people, and ReadStat's, by the first 512 bytes of a file and its last five.
std::pair<std::string, std::string> library_format(std::string_view head, std::string_view tail) {
  if (head.starts_with("PAR1\x15") || (head.starts_with("PAR1") && tail == "\0PAR1"sv))
    return {"a Parquet file", ""};
  if (head.size() < 32) return {};
  const bool old_stata =
      head[0] >= 104 && head[0] <= 115 && (head[1] == 1 || head[1] == 2) && head[2] == 1;
  if (old_stata || head.starts_with("<stata_dta>")) return {"a Stata file", "dta"};
  if (head.starts_with("$FL2") || head.starts_with("$FL3")) return {"an SPSS file", "sav"};
  if (head.starts_with("HEADER RECORD*******LIB")) return {"a SAS transport file", "xport"};
  if (head.substr(12, 4) == "\xc2\xea\x81\x60") return {"a SAS file", "sas7bdat"};
  std::string joined(head);
  std::erase_if(joined, [](char c) { return c == '\r' || c == '\n'; });
  if (joined.find("SPSSPORT", 456) == 456) return {"an SPSS portable file", "por"};
  return {};
}

data_error error_of_format(const std::string& format, const std::exception& error) {
  if (format != query_format)
    return error_on_line(0, "a table", format + " that cannot be read: " + error.what());
  auto wrong =
      error_on_line(0, "a query that gives rows", std::string("an error: ") + error.what());
  wrong.why = {run_cause::query_failed};
  return wrong;
}

messages::result<shared_source, data_error> opened_as(const std::string& format, const auto& open) {
  try {
    const std::shared_ptr<typed_source> source = open();
    if (source->names.empty() || source->names.size() > table_columns_max)
      throw std::runtime_error("it must have 1 to 100,000 columns");
    source->format = format;
    for (auto& name : source->names) name = one_spelling(name);
    return shared_source(source);
  } catch (const std::runtime_error& error) {
    return messages::failure{error_of_format(format, error)};
  }
}

messages::result<shared_source, data_error> open_by_format(std::string_view head,
                                                           std::string_view tail,
                                                           const auto& open_file,
                                                           const std::filesystem::path& path,
                                                           const std::string& encoding) {
  const auto format = library_format(head, tail);
  if (format.first.empty()) return shared_source();
  return opened_as(format.first, [&] {
    return format.second.empty() ? open_parquet(open_file())
                                 : open_labelled(open_file(), format.second, path, encoding);
  });
}

bool is_query(const std::filesystem::path& path) {
  return in_small_letters(path.extension().string()) == ".sql";
}

messages::result<converted_table, data_error> text_of_source(const shared_source& opened,
                                                             reader_version reader) {
  try {
    const auto chosen = source_for_reader(opened, reader);
    const auto& source = *chosen;
    auto table = as_text(source.names, source.read(first_positions(source.names.size())));
    table.format = source.format;
    table.remarks.insert(table.remarks.end(), source.remarks.begin(), source.remarks.end());
    return table;
  } catch (const std::runtime_error& error) {
    return messages::failure{source_error(*opened, error)};
  }
}

}  // namespace

data_error source_error(const typed_source& source, const std::exception& error) {
  return error_of_format(source.format, error);
}

messages::result<shared_source, data_error> open_typed_source(const std::filesystem::path& path,
                                                              const std::string& encoding) {
  std::error_code absent;
  if (is_directory(path, absent))
    return opened_as("a folder", [&] { return open_parquet_folder(path); });
  if (!is_regular_file(path, absent) || !std::ifstream(path)) return shared_source();
  if (is_query(path)) {
    return opened_as(query_format,
                     [&] { return open_query_file(*table_file::open(path), path.parent_path()); });
  }
  try {
    auto file = table_file::open(path);
    return open_by_format(
        file->part(0, head_bytes), file->part(std::max<std::uint64_t>(file->size(), 5) - 5, 5),
        [&] { return file; }, path, encoding);
  } catch (const std::runtime_error& error) {
    return messages::failure{error_of_format("a file", error)};
  }
}

messages::result<shared_source, data_error> typed_source_in(std::string_view bytes,
                                                            const std::filesystem::path& path,
                                                            const std::string& encoding) {
  return open_by_format(
      bytes.substr(0, head_bytes), bytes.substr(std::max<std::size_t>(bytes.size(), 5) - 5),
      [&] { return table_file::of_bytes(bytes); }, path, encoding);
}

messages::result<std::string, data_error> read_table_bytes(const std::filesystem::path& path,
                                                           reader_version reader) {
  if (path == "-") return read_piped_table(std::cin);
  std::error_code absent;
  if (is_other(path, absent)) {
    std::ifstream pipe(path, std::ios::binary);
    return read_piped_table(pipe);
  }
  const auto source =
      is_query(path) || is_directory(path, absent) ? open_typed_source(path, "") : shared_source();
  if (source && !*source) {
    auto file = input_file::open(path);
    if (!file) return messages::failure{file.error()};
    return file->rest(table_bytes_max);
  }
  const auto table = source ? text_of_source(*source, reader) : messages::failure{source.error()};
  if (!table) {
    auto wrong = table.error();
    wrong.file = path.string();
    return messages::failure{std::move(wrong)};
  }
  std::string bytes(query_rows_mark);
  append_record(bytes, table->names);
  return bytes + table->text;
}

bool are_converted_rows(std::string_view bytes) {
  return bytes.starts_with(query_rows_mark);
}

std::optional<messages::result<converted_table, data_error>> convert_by_library(
    std::string_view bytes, const std::filesystem::path& path, const std::string& encoding,
    reader_version reader) {
  if (are_converted_rows(bytes)) return convert_query_rows(bytes.substr(query_rows_mark.size()));
  const auto source = typed_source_in(bytes, path, encoding);
  if (!source) return messages::failure{source.error()};
  if (!*source) return std::nullopt;
  return text_of_source(*source, reader);
}

}  // namespace starling::optimizers

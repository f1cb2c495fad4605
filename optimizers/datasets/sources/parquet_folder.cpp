// One table in several Parquet files, as Spark, Arrow and DuckDB write it.

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <stdexcept>

#include "optimizers/core/data/member_paths.hpp"
#include "optimizers/datasets/sources/table_file_driver.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"

namespace starling::optimizers {

namespace {

std::string without_percent_escapes(std::string text) {
  for (auto at = text.find('%'); at != text.npos && at + 2 < text.size();
       at = text.find('%', at + 1)) {
    unsigned char code = 0;
    if (std::from_chars(&text[at + 1], &text[at + 3], code, 16).ptr == &text[at + 3])
      text.replace(at, 3, 1, static_cast<char>(code));
  }
  return text;
}

/// A folder named `sex=f` gives a column to the files below it.
std::map<std::string, std::string> partition_of(const std::filesystem::path& relative) {
  std::map<std::string, std::string> values;
  for (const auto& folder : relative.parent_path()) {
    const auto name = folder.string();
    const auto equals = name.find('=');
    if (equals == name.npos) continue;
    const auto value = name.substr(equals + 1);
    values[without_percent_escapes(name.substr(0, equals))] =
        value == "__HIVE_DEFAULT_PARTITION__" || value == "NULL" ? ""
                                                                 : without_percent_escapes(value);
  }
  return values;
}

void append_cells(const typed_column& from, typed_column& to) {
  using kind = typed_column::kind;
  if (to.size() == 0) to.what = from.what;
  if (from.assumes_zone) to.remark = from.remark;
  to.assumes_zone = to.assumes_zone || from.assumes_zone;
  std::string buffer;
  for (std::size_t row = 0; row < from.size(); ++row) {
    const auto as_text =
        from.what == kind::text || (from.what != to.what && !std::isnan(from.numbers()[row]));
    as_text ? to.add_text(from.stored(row, buffer)) : to.add(from.numbers()[row]);
  }
}

class parquet_folder final : public typed_source {
 public:
  explicit parquet_folder(std::filesystem::path folder)
      : folder_(std::move(folder)), files_(parquet_files_in(folder_)) {
    for (const auto* log : {"_delta_log", ".hoodie", "metadata"}) {
      if (exists(folder_ / log))
        throw std::runtime_error(std::string("its ") + log +
                                 " says which files are current; export it as plain Parquet");
    }
    if (files_.empty()) throw std::runtime_error("it has no file whose name ends in .parquet");
    names = names_ = names_of(files_[0], *open_parquet(table_file::open(files_[0])));
  }

  [[nodiscard]] shared_source with_reader(reader_version reader) const override {
    if (reader == reader_) return nullptr;
    auto other = std::make_shared<parquet_folder>(*this);
    other->reader_ = reader;
    return other;
  }

  [[nodiscard]] source_columns read(const std::vector<std::size_t>& positions) const override {
    std::vector<typed_column> columns(positions.size());
    std::size_t rows = 0;
    for (const auto& file : files_) {
      const auto part = open_parquet(table_file::open(file));
      if (names_of(file, *part) != names_)
        throw std::runtime_error(file.string() + " has other columns than " + files_[0].string());
      auto stored = positions;
      std::erase_if(stored, [&](std::size_t at) { return at >= part->names.size(); });
      const auto read = source_for_reader(part, reader_)->read(stored);
      if ((rows += read.rows.count) * positions.size() > elements_max)
        throw std::runtime_error("it has too many rows");
      auto partition = partition_of(file.lexically_relative(folder_));
      for (std::size_t i = 0, next = 0; i < positions.size(); ++i) {
        if (positions[i] < part->names.size()) append_cells(*read.columns[next++], columns[i]);
        while (columns[i].size() < rows) columns[i].add_text(partition[names_[positions[i]]]);
      }
    }
    return finished_columns(std::move(columns), rows);
  }

 private:
  [[nodiscard]] std::vector<std::string> names_of(const std::filesystem::path& file,
                                                  const typed_source& part) const {
    auto all = part.names;
    for (const auto& key : partition_of(file.lexically_relative(folder_))) {
      if (std::ranges::count(all, key.first) == 0) all.push_back(key.first);
    }
    return all;
  }

  std::filesystem::path folder_;
  reader_version reader_ = latest_reader;
  std::vector<std::filesystem::path> files_;
  std::vector<std::string> names_;  ///< As the files spell them.
};

}  // namespace

std::shared_ptr<typed_source> open_parquet_folder(const std::filesystem::path& folder) {
  return std::make_shared<parquet_folder>(folder);
}

}  // namespace starling::optimizers

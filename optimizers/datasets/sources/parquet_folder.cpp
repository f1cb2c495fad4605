// One table in several Parquet files, as Spark, Arrow and DuckDB write it.

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <set>
#include <stdexcept>

#include "optimizers/core/data/parquet_parts.hpp"
#include "optimizers/datasets/sources/table_file_driver.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"
#include "optimizers/datasets/sources/written_values.hpp"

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

/// Numbers or dates if all values are, as in Spark and Arrow, unless two would then be the same.
typed_column::kind kind_of_partition(const std::set<std::string>& values) {
  std::set<double> numbers, days;
  for (const auto& value : values) {
    if (const auto x = written_number(value); x && std::isfinite(*x)) numbers.insert(*x);
    if (const auto x = written_days(value); x && value.find(' ') == value.npos) days.insert(*x);
  }
  if (numbers.size() == values.size()) return typed_column::kind::number;
  return days.size() == values.size() ? typed_column::kind::date : typed_column::kind::text;
}

bool has_values(const typed_column& column) {
  std::string buffer;
  for (std::size_t row = 0; row < column.size(); ++row) {
    if (!column.stored(row, buffer).empty()) return true;
  }
  return false;
}

/// A part without values says nothing of the column's kind.
void append_cells(const typed_column& from, typed_column& to) {
  using kind = typed_column::kind;
  if (from.what != kind::text && to.what != kind::text && has_values(from) && !has_values(to))
    to.what = from.what;
  if (from.assumes_zone) to.remark = from.remark;
  to.assumes_zone = to.assumes_zone || from.assumes_zone;
  to.is_guessed = to.is_guessed || from.is_guessed;
  std::string buffer;
  for (std::size_t row = 0; row < from.size(); ++row) {
    if (from.what != kind::text && from.what == to.what) {
      to.add(from.numbers()[row]);
    } else if (const auto cell = from.stored(row, buffer); cell.empty()) {
      to.add(NAN);
    } else {
      to.add_text(cell);
    }
  }
}

std::shared_ptr<typed_source> open_part(const std::filesystem::path& file) try {
  return open_parquet(table_file::open(file));
} catch (const std::runtime_error& error) {
  throw std::runtime_error(file.string() + ": " + error.what());
}

class parquet_folder final : public typed_source {
 public:
  explicit parquet_folder(std::filesystem::path folder) : folder_(std::move(folder)) {
    for (const auto* log : {"_delta_log", ".hoodie", "metadata"}) {
      if (exists(folder_ / log))
        throw std::runtime_error(std::string("its ") + log +
                                 " says which files are current; export it as plain Parquet");
    }
    auto parts = find_parquet_parts(folder_);
    if (!parts.fault.empty()) throw std::runtime_error(parts.fault);
    if (parts.files.empty()) throw std::runtime_error("it has no Parquet file");
    files_ = std::move(parts.files);
    remark_on(parts.other_files, "not Parquet, or a backup or unfinished by its name");
    remark_on(parts.repeating_links, "a link that would repeat rows");
    names = names_ = names_of(files_[0], *open_part(files_[0]));
    std::map<std::string, std::set<std::string>> partitions;
    for (const auto& file : files_) {
      for (auto& [name, value] : partition_of(file.lexically_relative(folder_))) {
        if (!value.empty()) partitions[name].insert(std::move(value));
      }
    }
    for (const auto& [name, values] : partitions)
      partition_kinds_[name] = kind_of_partition(values);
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
      const auto part = open_part(file);
      if (names_of(file, *part) != names_)
        throw std::runtime_error(file.string() + " has other columns than " + files_[0].string());
      auto stored = positions;
      std::erase_if(stored, [&](std::size_t at) { return at >= part->names.size(); });
      const auto read = source_for_reader(part, reader_)->read(stored);
      if ((rows += read.rows.count) * positions.size() > elements_max)
        throw std::runtime_error("it has too many rows");
      auto partition = partition_of(file.lexically_relative(folder_));
      for (std::size_t i = 0, next = 0; i < positions.size(); ++i) {
        if (positions[i] < part->names.size()) {
          append_cells(*read.columns[next++], columns[i]);
        } else {
          const auto& name = names_[positions[i]];
          append_cells(partition_cells(name, partition[name], read.rows.count), columns[i]);
        }
      }
    }
    return finished_columns(std::move(columns), rows);
  }

 private:
  void remark_on(const std::vector<std::filesystem::path>& left_out, const std::string& why) {
    if (left_out.empty()) return;
    const auto others = left_out.size() - 1;
    remarks.push_back("left out: " + left_out[0].lexically_relative(folder_).string() +
                      (others == 0 ? "" : " and " + std::to_string(others) + " more") + " (" + why +
                      ')');
  }

  [[nodiscard]] typed_column partition_cells(const std::string& name, const std::string& value,
                                             std::size_t rows) const {
    typed_column cells;
    if (!value.empty()) cells.what = partition_kinds_.at(name);
    while (cells.size() < rows) add_written(value, cells);
    return cells;
  }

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
  std::map<std::string, typed_column::kind> partition_kinds_;
};

}  // namespace

std::shared_ptr<typed_source> open_parquet_folder(const std::filesystem::path& folder) {
  return std::make_shared<parquet_folder>(folder);
}

}  // namespace starling::optimizers

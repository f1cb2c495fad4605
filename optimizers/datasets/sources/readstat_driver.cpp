#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <set>
#include <vector>

#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/core/machine/shared_library_driver.hpp"
#include "optimizers/datasets/formats/workbook.hpp"
#include "optimizers/datasets/sources/memory_file_driver.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"

namespace starling::optimizers {

namespace {

/// An opaque value of ReadStat, by its size.
using readstat_value = std::array<std::uint64_t, 2>;

const shared_library& readstat() {
  static const shared_library library({"libreadstat.so.1"}, "run `sudo apt install libreadstat1`");
  return library;
}

std::string text_or_empty(const char* text) {
  return text == nullptr ? "" : text;
}

/// How many units of a column with this display format make a day; 0 unless it holds dates.
double units_per_day(const std::string& file_format, const std::string& display) {
  auto name = in_small_letters(display);
  std::erase(name, '-');
  const auto is = [&](std::initializer_list<const char*> prefixes) {
    return std::ranges::any_of(prefixes, [&](const char* one) { return name.starts_with(one); });
  };
  if (file_format == "dta") return is({"%td", "%d"}) ? 1 : is({"%tc"}) ? 86'400'000 : 0;
  if (file_format == "sav")
    return is({"date", "adate", "edate", "jdate", "sdate", "ymdhms"}) ? 86'400 : 0;
  if (is({"datetime", "dateampm", "e8601dt", "is8601dt", "b8601dt"})) return 86'400;
  return is({"date", "yymmdd", "mmddyy", "ddmmyy", "e8601da", "is8601da", "b8601da", "weekdate",
             "worddate"})
             ? 1
             : 0;
}

/// Reads a file three times, because labels may follow the rows: for the labels, for which columns
/// they cover, and for the text.
class labelled_reader {
 public:
  explicit labelled_reader(std::string format) : format_(std::move(format)) {}

  void read_labels(const std::string& format, const std::string& path) {
    parse(format, path, false);
  }

  converted_table read_rows(const std::string& path) && {
    if (!labels_.empty()) parse(format_, path, true);
    out_.text.clear();
    parse(format_, path, true);
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      const auto& column = columns_[i];
      if (column.is_labelled) {
        for (const auto& [code, label] : labels_[column.label_set]) out_.codes[i][label] = code;
      } else if (!column.example.empty()) {
        out_.remarks.push_back(
            "'" + out_.names[i] +
            "' is read without its labels, which do not tell all its values apart; " +
            column.example + " is not declared as missing");
      }
    }
    return std::move(out_);
  }

 private:
  struct labelled_column {
    std::string label_set;
    double units_per_day;
    bool is_labelled;  ///< Each value so far has a label of its own.
    std::string example{};
  };

  /// No exception may pass through the library.
  static int guarded(void* context, auto method, auto... arguments) {
    auto& self = *static_cast<labelled_reader*>(context);
    try {
      (self.*method)(arguments...);
      return 0;
    } catch (const std::exception& error) {
      self.error_ = error.what();
      return 1;
    }
  }

  void parse(const std::string& format, const std::string& path, bool with_rows) {
    void* const parser = readstat().ask<void*>("readstat_parser_init");
    const auto owner = readstat().own(parser, "readstat_parser_free");
    int (*on_variable)(int, void*, const char*, void*) = [](int index, void* variable,
                                                            const char* labels, void* self) {
      return guarded(self, &labelled_reader::add_column, index, variable, labels);
    };
    int (*on_value)(int, void*, readstat_value, void*) = [](int, void* variable,
                                                            readstat_value value, void* self) {
      return guarded(self, &labelled_reader::add_cell, variable, value);
    };
    int (*on_label)(const char*, readstat_value, const char*, void*) =
        [](const char* set, readstat_value value, const char* label, void* self) {
          return guarded(self, &labelled_reader::add_label, set, value, label);
        };
    if (with_rows) {
      readstat().call("readstat_set_variable_handler", parser, on_variable);
      readstat().call("readstat_set_value_handler", parser, on_value);
    } else {
      readstat().call("readstat_set_value_label_handler", parser, on_label);
    }
    const int status =
        readstat().ask<int>(("readstat_parse_" + format).c_str(), parser, path.c_str(), this);
    if (status != 0 && error_.empty())
      error_ = readstat().ask<const char*>("readstat_error_message", status);
    if (!error_.empty()) throw std::runtime_error(error_);
  }

  static std::string text_of(readstat_value value) {
    if (readstat().ask<int>("readstat_value_type_class", value) == 0)
      return text_or_empty(readstat().ask<const char*>("readstat_string_value", value));
    return exact_field(readstat().ask<double>("readstat_double_value", value));
  }

  void add_label(const char* set, readstat_value value, const char* label) {
    auto text = text_or_empty(label);
    text.erase(0, text.find_first_not_of(' '));
    text.erase(text.find_last_not_of(' ') + 1);
    if (!text.empty()) labels_[text_or_empty(set)][text_of(value)] = text;
  }

  void add_column(int index, void* variable, const char* label_set) {
    if (index < std::ssize(columns_)) return;
    const auto labels = labels_.find(text_or_empty(label_set));
    std::set<std::string> distinct;
    const bool is_labelled =
        labels != labels_.end() && std::ranges::all_of(labels->second, [&](const auto& one) {
          return distinct.insert(one.second).second;
        });
    out_.names.push_back(
        text_or_empty(readstat().ask<const char*>("readstat_variable_get_name", variable)));
    columns_.push_back({text_or_empty(label_set),
                        units_per_day(format_, text_or_empty(readstat().ask<const char*>(
                                                   "readstat_variable_get_format", variable))),
                        is_labelled});
  }

  std::string cell_of(labelled_column& column, readstat_value value) const {
    auto text = text_of(value);
    if (column.units_per_day > 0) {
      // A spreadsheet's number of 14 October 1582, and of 1 January 1960.
      const double origin = format_ == "sav" ? -115'859 : 21'916;
      return calendar_text(readstat().ask<double>("readstat_double_value", value) /
                               column.units_per_day +
                           origin)
          .value_or(text);
    }
    const auto labels = labels_.find(column.label_set);
    if (labels == labels_.end() || text.empty()) return text;
    const auto label = labels->second.find(text);
    if (label == labels->second.end()) {
      column.is_labelled = false;
    } else if (column.example.empty()) {
      column.example = text + " ('" + label->second + "')";
    }
    return column.is_labelled ? label->second : text;
  }

  void add_cell(void* variable, readstat_value value) {
    const bool is_missing = readstat().ask<int>("readstat_value_is_missing", value, variable) != 0;
    row_.push_back(is_missing ? "" : cell_of(columns_.at(row_.size()), value));
    if (row_.size() < columns_.size()) return;
    append_record(out_.text, row_);
    row_.clear();
  }

  std::string format_;
  std::map<std::string, std::map<std::string, std::string>> labels_;  ///< By set and value.
  std::vector<labelled_column> columns_;
  std::vector<std::string> row_;
  std::string error_;
  converted_table out_;
};

}  // namespace

converted_table convert_labelled(std::string_view bytes, const std::string& format,
                                 const std::filesystem::path& path) {
  if (format == "xport" && bytes.size() % 80 != 0) throw std::runtime_error("it is cut");
  const memory_file file(bytes);
  labelled_reader reader(format);
  if (format == "dta" || format == "sav") {
    reader.read_labels(format, file.path());
  } else {
    for (const auto& catalog : {path.parent_path() / "formats.sas7bcat",
                                std::filesystem::path(path).replace_extension(".sas7bcat")}) {
      if (std::error_code absent; is_regular_file(catalog, absent))
        reader.read_labels("sas7bcat", catalog);
    }
  }
  return std::move(reader).read_rows(file.path());
}

}  // namespace starling::optimizers

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdio>
#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/core/data/typed_number.hpp"
#include "optimizers/core/machine/shared_library_driver.hpp"
#include "optimizers/datasets/formats/workbook.hpp"
#include "optimizers/datasets/sources/display_formats.hpp"
#include "optimizers/datasets/sources/sas_checks.hpp"
#include "optimizers/datasets/sources/table_file_driver.hpp"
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

/// One reading of a file by the library. Each handler may be empty, and may throw.
class readstat_pass {
 public:
  /// A text that the file's encoding does not have.
  struct bad_text : std::runtime_error {
    using runtime_error::runtime_error;
  };

  std::function<void(void* metadata)> on_metadata;
  std::function<bool(std::size_t index, void* variable, const char* labels)> wants_variable;
  std::function<void(void* variable, readstat_value)> on_value;
  std::function<void(const char* set, readstat_value, const char* label)> on_label;

  /// `encoding`: of the file; empty: what it says; none: texts keep their bytes.
  void run(const std::string& format, const std::string& path,
           const std::optional<std::string>& encoding) {
    void* const parser = readstat().ask<void*>("readstat_parser_init");
    const auto owner = readstat().own(parser, "readstat_parser_free");
    const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::fopen(path.c_str(), "rbe"),
                                                               std::fclose);
    if (!file) throw std::runtime_error("it cannot be opened");
    read_buffered(parser, file.get());
    set_handlers(parser);
    if (!encoding) readstat().call("readstat_set_handler_character_encoding", parser, nullptr);
    if (encoding && !encoding->empty())
      readstat().call("readstat_set_file_character_encoding", parser, encoding->c_str());
    const int status =
        readstat().ask<int>(("readstat_parse_" + format).c_str(), parser, path.c_str(), this);
    if (!error_.empty()) throw std::runtime_error(error_);
    if (status == 0) return;
    const auto* message = readstat().ask<const char*>("readstat_error_message", status);
    constexpr int cannot_convert = 16, too_long_converted = 19;
    if (status >= cannot_convert && status <= too_long_converted) throw bad_text(message);
    throw std::runtime_error(message);
  }

 private:
  /// The library's own functions make a system call for each row.
  static void read_buffered(void* parser, std::FILE* file) {
    int (*opens)(const char*, void*) = [](const char*, void*) { return 0; };
    int (*closes)(void*) = [](void*) { return 0; };
    long (*seeks)(long, int, std::FILE*) = [](long offset, int whence, std::FILE* in) {
      return std::fseek(in, offset, whence) == 0 ? std::ftell(in) : -1;
    };
    std::size_t (*reads)(void*, std::size_t, std::FILE*) =
        [](void* to, std::size_t size, std::FILE* in) { return std::fread(to, 1, size, in); };
    int (*updates)(long, void*, void*, void*) = [](long, void*, void*, void*) { return 0; };
    readstat().call("readstat_set_open_handler", parser, opens);
    readstat().call("readstat_set_close_handler", parser, closes);
    readstat().call("readstat_set_seek_handler", parser, seeks);
    readstat().call("readstat_set_read_handler", parser, reads);
    readstat().call("readstat_set_update_handler", parser, updates);
    readstat().call("readstat_set_io_ctx", parser, file);
  }

  /// No exception may pass through the library.
  static int guarded(readstat_pass* self, const auto& handler, auto... arguments) {
    try {
      handler(arguments...);
      return 0;
    } catch (const std::exception& error) {
      self->error_ = error.what();
      return 1;
    }
  }

  void set_handlers(void* parser) const {
    using self = readstat_pass*;
    int (*metadata)(void*, self) = [](void* given, self pass) {
      return guarded(pass, pass->on_metadata, given);
    };
    int (*variable)(int, void*, const char*, self) = [](int index, void* given, const char* labels,
                                                        self pass) {
      constexpr int skip = 2;
      bool wanted = true;
      const int status = guarded(pass, [&] {
        wanted = pass->wants_variable(static_cast<std::size_t>(index), given, labels);
      });
      return wanted ? status : skip;
    };
    int (*value)(int, void*, readstat_value, self) = [](int, void* of, readstat_value cell,
                                                        self pass) {
      return guarded(pass, pass->on_value, of, cell);
    };
    int (*label)(const char*, readstat_value, const char*,
                 self) = [](const char* set, readstat_value code, const char* text, self pass) {
      return guarded(pass, pass->on_label, set, code, text);
    };
    if (on_metadata) readstat().call("readstat_set_metadata_handler", parser, metadata);
    if (wants_variable) readstat().call("readstat_set_variable_handler", parser, variable);
    if (on_value) readstat().call("readstat_set_value_handler", parser, value);
    if (on_label) readstat().call("readstat_set_value_label_handler", parser, label);
  }

  std::string error_;
};

/// Reader 1 has labels only where each value has one, and no two are the same.
void drop_ambiguous_labels(typed_column& column) {
  if (column.labels.empty()) return;
  std::set<std::string_view> distinct;
  for (const auto& one : column.labels) distinct.insert(one.second);
  bool keeps = distinct.size() == column.labels.size();
  std::string buffer;
  for (std::size_t row = 0; keeps && row < column.size(); ++row) {
    const auto code = column.stored(row, buffer);
    keeps = code.empty() || column.labels.contains(code);
  }
  if (keeps) return;
  column.labels.clear();
  column.remark = "it is read without its labels, which do not tell all its values apart";
}

class labelled_source final : public typed_source {
 public:
  labelled_source(std::shared_ptr<const table_file> file, std::string file_format,
                  const std::filesystem::path& path, std::string encoding, reader_version reader)
      : file_(std::move(file)),
        format_(std::move(file_format)),
        path_(path),
        reader_(reader),
        given_encoding_(std::move(encoding)) {
    const file_reader part = [this](auto offset, auto size) { return file_->part(offset, size); };
    if (format_ == "xport") require_one_sas_member(part);
    if (format_ == "sas7bdat") sas_ = read_sas_rows(part);
    if (sas_.marked.size() != sas_.deleted) {
      throw std::runtime_error(std::to_string(sas_.deleted) +
                               " of its rows are deleted in place, and cannot be told from the "
                               "others; copy the table in SAS with `data new; set old; run;`");
    }
    if (sas_.deleted > 0)
      remarks.push_back("left out: " + std::to_string(sas_.deleted) + " rows that SAS has deleted");
    with_any_texts([&](bool raw) { read_head(raw); });
    for (const auto& catalog : {path.parent_path() / "formats.sas7bcat",
                                std::filesystem::path(path).replace_extension(".sas7bcat")}) {
      if (std::error_code absent; is_sas() && is_regular_file(catalog, absent))
        with_any_texts([&](bool raw) { read_catalog(catalog, raw); });
    }
  }

  [[nodiscard]] shared_source with_reader(reader_version reader) const override {
    if (reader == reader_) return nullptr;
    auto other = std::make_shared<labelled_source>(file_, format_, path_, given_encoding_, reader);
    other->format = format;
    for (auto& name : other->names) name = one_spelling(name);
    return other;
  }

  [[nodiscard]] source_columns read(const std::vector<std::size_t>& positions) const override {
    source_columns out;
    // Only its cells tell how many rows a file has.
    const auto wanted = positions.empty() ? std::vector<std::size_t>{0} : positions;
    with_any_texts([&](bool raw) { out = read_cells(wanted, raw); });
    out.columns.resize(positions.size());
    return out;
  }

 private:
  struct variable {
    std::string label_set;
    time_scale scale;
    int mantissa_bits;  ///< SAS may store fewer than a float64 has; else 0.
  };

  [[nodiscard]] bool is_sas() const { return format_ == "xport" || format_ == "sas7bdat"; }

  /// One stray byte ends the library's own conversion, so the second attempt takes the bytes.
  static void with_any_texts(const std::function<void(bool raw)>& attempt) {
    try {
      attempt(false);
    } catch (const readstat_pass::bad_text&) {
      attempt(true);
    }
  }

  void run(readstat_pass& pass, bool raw) const {
    pass.run(format_, file_->path(), raw ? std::nullopt : std::optional(encoding_));
  }

  [[nodiscard]] std::string decoded(const char* bytes, bool raw) const {
    auto text = text_or_empty(bytes);
    if (raw && !is_ascii(text)) {
      if (auto whole = decode_text(text, encoding_.empty() ? own_encoding_ : encoding_))
        return std::move(whole->text);
      for (auto at = find_foreign_byte(text); at != text.npos; at = find_foreign_byte(text))
        text.replace(at, 1, "\uFFFD");
    }
    return text;
  }

  [[nodiscard]] bool is_text(readstat_value value) const {
    constexpr int text = 0, text_by_reference = 6;
    return type_of_(value) == text || type_of_(value) == text_by_reference;
  }

  [[nodiscard]] double number_of(readstat_value value) const {
    constexpr int float32 = 4;
    const double x = double_of_(value);
    if (type_of_(value) == float32 && !is_v1_) return widened(static_cast<float>(x));
    // The digits of a portable file are to the base 30, and give no more than 15 decimal ones.
    return is_portable_ && std::isfinite(x) ? read_float64(number_as_field(x, '.'), '.').value_or(x)
                                            : x;
  }

  void keep_labels(readstat_pass& pass, bool raw) {
    pass.on_label = [this, raw](const char* set, readstat_value code, const char* label) {
      auto text = decoded(label, raw);
      text.erase(0, text.find_first_not_of(' '));
      text.erase(text.find_last_not_of(' ') + 1);
      if (text.empty()) return;
      labels_[text_or_empty(set)]
             [is_text(code) ? decoded(text_of_(code), raw) : exact_field(number_of(code))] = text;
    };
  }

  void read_head(bool raw) {
    names.clear();
    variables_.clear();
    labels_.clear();
    readstat_pass pass;
    pass.on_metadata = [this](void* metadata) {
      own_encoding_ =
          text_or_empty(readstat().ask<const char*>("readstat_get_file_encoding", metadata));
    };
    pass.wants_variable = [&](std::size_t, void* one, const char* label_set) {
      const auto ask = [&](const char* what) { return readstat().ask<const char*>(what, one); };
      const auto width = readstat().ask<std::size_t>("readstat_variable_get_storage_width", one);
      const int bits = 8 * static_cast<int>(width % 8) - 12;
      names.push_back(decoded(ask("readstat_variable_get_name"), raw));
      variables_.push_back(
          {text_or_empty(label_set),
           scale_of_display(format_, text_or_empty(ask("readstat_variable_get_format")), reader_),
           is_sas() && !is_v1_ ? std::max(bits, 0) : 0});
      return true;
    };
    keep_labels(pass, raw);
    run(pass, raw);
  }

  void read_catalog(const std::filesystem::path& catalog, bool raw) {
    readstat_pass pass;
    keep_labels(pass, raw);
    pass.run("sas7bcat", catalog, raw ? std::nullopt : std::optional(encoding_));
  }

  void add_cell(const variable& of, readstat_value value, bool raw, typed_column& to) const {
    if (is_text(value)) return to.add_text(decoded(text_of_(value), raw));
    double x = number_of(value);
    if (of.mantissa_bits > 0) x = untruncated(x, of.mantissa_bits);
    if (is_v1_ && of.scale.what == typed_column::kind::date) {
      constexpr double spreadsheet_1970 = 25'569;
      const double day = x / of.scale.per_day + (of.scale.origin + spreadsheet_1970);
      return to.add_text(calendar_text(day).value_or(exact_field(x)));
    }
    to.add(to.what == typed_column::kind::number ? x : x / of.scale.per_day + of.scale.origin);
  }

  [[nodiscard]] source_columns read_cells(const std::vector<std::size_t>& positions,
                                          bool raw) const {
    std::vector<typed_column> columns(positions.size());
    std::vector<std::size_t> places(names.size(), SIZE_MAX);
    for (std::size_t i = 0; i < positions.size(); ++i) {
      const auto& one = variables_[positions[i]];
      places[positions[i]] = i;
      if (labels_.contains(one.label_set)) columns[i].labels = labels_.at(one.label_set);
      if (columns[i].labels.empty() || !is_sas() || is_v1_) columns[i].what = one.scale.what;
      if (columns[i].what != typed_column::kind::number) columns[i].labels.clear();
      if (columns[i].labels.empty()) columns[i].remark = one.scale.remark;
    }
    auto order = positions;
    std::ranges::sort(order);
    std::uint64_t cells = 0;
    readstat_pass pass;
    pass.wants_variable = [&](std::size_t index, void*, const char*) {
      return places.at(index) != SIZE_MAX;
    };
    pass.on_value = [&](void* of, readstat_value value) {
      const auto row = cells / order.size(), position = order[cells % order.size()];
      if (++cells > elements_max) throw std::runtime_error("it has too many rows");
      if (skips_deleted_ && std::ranges::binary_search(sas_.marked, row)) return;
      auto& to = columns[places[position]];
      is_missing_(value, of) != 0 ? to.add(NAN) : add_cell(variables_[position], value, raw, to);
    };
    run(pass, raw);
    const auto rows = columns[0].size();
    if (sas_.deleted > 0 && rows != sas_.stored - sas_.deleted) {
      // A later release of the library skips them by itself.
      if (!skips_deleted_) throw std::runtime_error("its deleted rows cannot be told apart");
      auto as_delivered = *this;
      as_delivered.skips_deleted_ = false;
      return as_delivered.read_cells(positions, raw);
    }
    if (is_v1_) std::ranges::for_each(columns, drop_ambiguous_labels);
    return finished_columns(std::move(columns), rows);
  }

  std::shared_ptr<const table_file> file_;
  std::string format_;
  bool is_portable_ = format_ == "por";
  std::filesystem::path path_;
  reader_version reader_;
  bool is_v1_ = reader_ == reader_version::v1;
  std::string given_encoding_;
  std::string encoding_ = is_v1_ ? "" : given_encoding_;
  std::string own_encoding_;
  sas_rows sas_;
  bool skips_deleted_ = true;
  std::vector<variable> variables_;
  std::map<std::string, decltype(typed_column::labels)> labels_;  ///< By set.
  int (*type_of_)(readstat_value) = readstat().function<int(readstat_value)>("readstat_value_type");
  double (*double_of_)(readstat_value) =
      readstat().function<double(readstat_value)>("readstat_double_value");
  const char* (*text_of_)(readstat_value) =
      readstat().function<const char*(readstat_value)>("readstat_string_value");
  int (*is_missing_)(readstat_value, void*) =
      readstat().function<int(readstat_value, void*)>("readstat_value_is_missing");
};

}  // namespace

std::shared_ptr<typed_source> open_labelled(std::shared_ptr<const table_file> file,
                                            const std::string& format,
                                            const std::filesystem::path& path,
                                            const std::string& encoding) {
  return std::make_shared<labelled_source>(std::move(file), format, path, encoding, latest_reader);
}

}  // namespace starling::optimizers

#include "optimizers/datasets/formats/workbook.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cmath>
#include <filesystem>
#include <map>
#include <utility>

#include "optimizers/core/data/input_file.hpp"
#include "optimizers/datasets/formats/converted_table.hpp"
#include "optimizers/datasets/formats/xml_part.hpp"

namespace starling::optimizers {
namespace {

using workbook_outcome = std::optional<data_error>;

/// Counts what a part lists, and the bytes of the names that are kept of it.
class workbook_budget {
 public:
  workbook_outcome spend(std::size_t bytes) {
    constexpr std::size_t name_bytes_in_all_max = std::size_t{1} << 24U;
    bytes_ += bytes;
    if (++entries_ <= workbook_entries_max && bytes_ <= name_bytes_in_all_max) return std::nullopt;
    return error_on_line(0,
                         "at most " + std::to_string(workbook_entries_max) +
                             " sheets or styles, with names of usual length",
                         "more");
  }

 private:
  std::size_t entries_ = 0;
  std::size_t bytes_ = 0;
};

/// Where the parts of the workbook are.
class relationship_reader final : public xml_handler {
 public:
  std::map<std::string, std::string, std::less<>> worksheets;  ///< By relationship id.
  std::string strings;
  std::string styles;
  std::string document = "xl/workbook.xml";
  std::vector<std::string> tables;

  /// Those of `part`, or of the archive if that is empty.
  workbook_outcome read(const zip_archive& archive, const std::filesystem::path& part,
                        std::uint64_t bytes_max) {
    folder_ = part.parent_path();
    return read_xml_part(archive, folder_ / "_rels" / (part.filename().string() + ".rels"),
                         bytes_max, *this);
  }

  workbook_outcome start(std::string_view name, const xml_attributes& attributes) override {
    if (name != "Relationship") return std::nullopt;
    const auto type = attributes["Type"];
    const auto id = attributes["Id"];
    const auto path = "/" / folder_ / attributes["Target"];
    const auto part = path.lexically_normal().relative_path().generic_string();
    if (type.ends_with("/worksheet")) worksheets.emplace(id, part);
    if (type.ends_with("/sharedStrings")) strings = part;
    if (type.ends_with("/styles")) styles = part;
    if (type.ends_with("/officeDocument")) document = part;
    if (type.ends_with("/table")) tables.push_back(part);
    return budget_.spend(id.size() + part.size());
  }

 private:
  std::filesystem::path folder_;
  workbook_budget budget_;
};

class sheet_list_reader final : public xml_handler {
 public:
  sheet_list_reader(const relationship_reader& parts, workbook& out) : parts_(parts), out_(out) {}

  workbook_outcome start(std::string_view name, const xml_attributes& attributes) override {
    const auto is_set = [&attributes](std::string_view flag) {
      return attributes[flag] == "1" || attributes[flag] == "true";
    };
    if (name == "workbookPr" && is_set("date1904")) out_.counts_from_1904 = true;
    if (name == "calcPr") out_.asks_for_calculation = is_set("fullCalcOnLoad");
    const auto part = parts_.worksheets.find(attributes["id"]);
    if (name != "sheet" || part == parts_.worksheets.end()) return std::nullopt;
    const bool hidden = attributes["state"] == "hidden" || attributes["state"] == "veryHidden";
    out_.sheets.push_back({std::string(attributes["name"]), part->second, hidden});
    return budget_.spend(attributes["name"].size() + part->second.size());
  }

 private:
  const relationship_reader& parts_;
  workbook& out_;
  workbook_budget budget_;
};

class shared_string_reader final : public xml_handler {
 public:
  shared_string_reader(workbook& out, std::uint64_t bytes_max) : out_(out), bytes_max_(bytes_max) {}

  workbook_outcome start(std::string_view name, const xml_attributes& /*attributes*/) override {
    if (name == "rPh") phonetic_ = true;
    return std::nullopt;
  }
  workbook_outcome end(std::string_view name, std::string_view text) override {
    if (name == "rPh") phonetic_ = false;
    if (name == "t" && !phonetic_) {
      if (auto wrong = reserve_text(out_.strings, text.size(), bytes_max_)) return wrong;
      out_.strings += without_cell_escapes(text);
    }
    if (name != "si") return std::nullopt;
    auto& ends = out_.string_ends;
    if (ends.size() == ends.capacity()) {
      if (auto wrong = memory_error({}, 2 * ends.size() * sizeof(std::size_t))) return wrong;
    }
    ends.push_back(out_.strings.size());
    return std::nullopt;
  }

 private:
  workbook& out_;
  std::uint64_t bytes_max_;
  bool phonetic_ = false;  ///< Inside a guide to pronunciation, which is no part of the text.
};

class date_style_reader final : public xml_handler {
 public:
  explicit date_style_reader(workbook& out) : out_(out) {}

  workbook_outcome start(std::string_view name, const xml_attributes& attributes) override {
    if (name == "cellXfs") in_cell_styles_ = true;
    const auto written = attributes["numFmtId"];
    unsigned id = 0;
    std::from_chars(written.data(), written.data() + written.size(), id);
    if (name == "numFmt") {
      custom_.emplace(id, is_date_format(attributes["formatCode"]));
      return budget_.spend(0);
    }
    if (name != "xf" || !in_cell_styles_) return std::nullopt;
    const auto custom = custom_.find(id);
    out_.is_date_style.push_back(custom != custom_.end() ? custom->second : is_built_in_date(id));
    return budget_.spend(0);
  }
  workbook_outcome end(std::string_view name, std::string_view /*text*/) override {
    if (name == "cellXfs") in_cell_styles_ = false;
    return std::nullopt;
  }

 private:
  static bool is_built_in_date(unsigned id) {
    return (id >= 14 && id <= 22) || (id >= 27 && id <= 36) || id == 45 || id == 47 ||
           (id >= 50 && id <= 58);
  }

  workbook& out_;
  std::map<unsigned, bool> custom_;
  bool in_cell_styles_ = false;
  workbook_budget budget_;
};

std::string two_digits_of(long value) {
  return (value < 10 ? "0" : "") + std::to_string(value);
}

}  // namespace

std::optional<std::string_view> workbook::shared_string(std::size_t number) const {
  if (number >= string_ends.size()) return std::nullopt;
  const std::size_t begin = number == 0 ? 0 : string_ends[number - 1];
  return std::string_view(strings).substr(begin, string_ends[number] - begin);
}

messages::result<workbook, data_error> read_workbook(const zip_archive& archive,
                                                     std::uint64_t bytes_max) {
  workbook out;
  relationship_reader parts;
  sheet_list_reader sheets(parts, out);
  shared_string_reader strings(out, bytes_max);
  date_style_reader styles(out);
  const auto read = [&](const std::string& part, xml_handler& handler) {
    return part.empty() ? std::nullopt : read_xml_part(archive, part, bytes_max, handler);
  };
  workbook_outcome wrong;
  if (std::ranges::count(archive.entries(), "_rels/.rels", &zip_entry::name) > 0)
    wrong = parts.read(archive, "", bytes_max);
  if (!wrong) wrong = parts.read(archive, parts.document, bytes_max);
  if (!wrong) wrong = read(parts.document, sheets);
  if (!wrong) wrong = read(parts.strings, strings);
  if (!wrong) wrong = read(parts.styles, styles);
  if (wrong) return messages::failure{*std::move(wrong)};
  return out;
}

bool is_date_format(std::string_view code) {
  constexpr std::string_view date_letters = "dDmMyYhHsS";
  const auto is_date_letter = [&](char c) {
    return date_letters.find(c) != std::string_view::npos;
  };
  for (std::size_t i = 0; i < code.size(); ++i) {
    const char c = code[i];
    if (is_date_letter(c)) return true;
    if (c == '\\' || c == '_' || c == '*') ++i;  // the next sign is shown as it is
    if (c != '"' && c != '[') continue;
    const auto close = code.find(c == '"' ? '"' : ']', i + 1);
    if (close == std::string_view::npos) return false;
    const auto inside = code.substr(i + 1, close - i - 1);
    const bool duration = inside.find_first_not_of(date_letters) == std::string_view::npos;
    if (c == '[' && duration) return false;  // [h]:mm stays a number of days
    i = close;
  }
  return false;
}

std::optional<std::string> calendar_text(double days) {
  namespace chrono = std::chrono;
  if (!(days >= -328'716 && days < 2'958'466)) return std::nullopt;
  const auto time =
      chrono::sys_days(chrono::year(1899) / 12 / 30) + chrono::seconds(std::llround(days * 86'400));
  const auto midnight = chrono::floor<chrono::days>(time);
  const chrono::year_month_day date(midnight);
  const auto day = std::to_string(static_cast<int>(date.year())) + '-' +
                   two_digits_of(static_cast<unsigned>(date.month())) + '-' +
                   two_digits_of(static_cast<unsigned>(date.day()));
  const auto seconds = static_cast<long>((time - midnight).count());
  return seconds == 0 ? day
                      : day + ' ' + two_digits_of(seconds / 3'600) + ':' +
                            two_digits_of(seconds / 60 % 60) + ':' + two_digits_of(seconds % 60);
}

std::optional<std::string> serial_date_text(double days, bool counts_from_1904) {
  if (!(days >= 0)) return std::nullopt;
  // Day 60 is 29 February 1900, which spreadsheets count although it never was.
  auto text = calendar_text(days + (counts_from_1904 ? 1462 : days < 60 ? 1 : 0));
  if (text && days * 86'400 < 86'399.5) return (*text + " 00:00:00").substr(11, 8);
  return text;
}

messages::result<std::vector<std::string>, data_error> ranges_with_totals(
    const zip_archive& archive, const std::string& sheet_part, std::uint64_t bytes_max) {
  struct totals_reader final : xml_handler {
    workbook_outcome start(std::string_view name, const xml_attributes& attributes) override {
      if (name == "table" && attributes["totalsRowCount"] == "1")
        ranges.emplace_back(attributes["ref"]);
      return budget.spend(attributes["ref"].size());
    }
    std::vector<std::string> ranges;
    workbook_budget budget;
  } totals;
  relationship_reader parts;
  auto wrong = parts.read(archive, sheet_part, bytes_max);
  for (const auto& table : parts.tables) {
    if (!wrong) wrong = read_xml_part(archive, table, bytes_max / parts.tables.size(), totals);
  }
  if (wrong) return messages::failure{*wrong};
  return totals.ranges;
}

std::string without_cell_escapes(std::string_view text) {
  constexpr std::size_t escape_size = 7;
  std::string out;
  for (auto at = text.find("_x00"); at != std::string_view::npos; at = text.find("_x00")) {
    const auto escape = text.substr(at, escape_size);
    const bool underscore = escape == "_x005F_";
    const bool control = escape.size() == escape_size && escape.back() == '_' &&
                         (escape[4] == '0' || escape[4] == '1');
    out.append(text.substr(0, at)).push_back(control ? ' ' : '_');
    text.remove_prefix(at + (control || underscore ? escape_size : 1));
  }
  return out.append(text);
}

}  // namespace starling::optimizers

#include "optimizers/datasets/formats/json_lines.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <list>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

namespace starling::optimizers {
namespace {

constexpr std::string_view json_blanks = " \t\r\n";

/// Bytes at the front that are blank, a comment line or a Markdown fence.
std::size_t json_filler_size(std::string_view text) {
  std::size_t at = 0;
  for (;;) {
    at = std::min(text.find_first_not_of(json_blanks, at), text.size());
    const auto rest = text.substr(at);
    if (!rest.starts_with('#') && !rest.starts_with("//") && !rest.starts_with("```")) return at;
    at = std::min(text.find_first_of("\r\n", at), text.size());
  }
}

/// Cuts a text into its top-level objects, without judging what is inside them.
class json_records {
 public:
  explicit json_records(std::string_view text) : text_(text) {
    skip_filler();
    in_array_ = text_.substr(at_).starts_with('[');
    if (in_array_) advance();
  }

  /// False at the end of the text.
  messages::result<bool, data_error> next() {
    for (skip_filler(); text_.substr(at_).starts_with(','); skip_filler()) advance();
    if (in_array_ && text_.substr(at_).starts_with(']')) {
      in_array_ = false;
      advance();
      skip_filler();
    }
    first_line_ = line_;
    if (at_ == text_.size() && !in_array_) return false;
    if (at_ == text_.size()) return reject("a closing ']'", "the end of the file");
    if (text_[at_] == '{') return read_object();
    const auto rest = text_.substr(at_, 20);
    return reject("a JSON object for each row, as {\"length\": 4.4, \"kind\": \"ash\"}",
                  "'" + std::string(rest.substr(0, rest.find_first_of("\r\n"))) + "'");
  }

  [[nodiscard]] const std::string& record() const { return record_; }
  [[nodiscard]] std::uint64_t line() const { return first_line_; }

 private:
  messages::result<bool, data_error> read_object() {
    record_.clear();
    std::size_t depth = 0;
    bool quoted = false;
    bool escaped = false;
    while (at_ < text_.size() && record_.size() <= json_record_bytes_max) {
      const char c = text_[at_];
      if (!quoted && c == 'N' && text_.substr(at_, 3) == "NaN") {
        record_ += "null";
        at_ += 3;
        continue;
      }
      record_ += c;
      advance();
      if (c == '"' && !escaped) quoted = !quoted;
      escaped = quoted && !escaped && c == '\\';
      if (!quoted && c == '{') ++depth;
      if (!quoted && c == '}' && --depth == 0) return true;
    }
    return reject(
        "an object that ends with '}' within " + std::to_string(json_record_bytes_max) + " bytes",
        "one that is cut or longer");
  }

  void advance() {
    const char c = text_[at_++];
    if (c == '\n' || (c == '\r' && !text_.substr(at_).starts_with('\n'))) ++line_;
  }
  void skip_filler() {
    for (auto size = json_filler_size(text_.substr(at_)); size > 0; --size) advance();
  }
  [[nodiscard]] messages::failure<data_error> reject(std::string expected,
                                                     std::string found) const {
    return {error_on_line(first_line_, std::move(expected), std::move(found))};
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::uint64_t line_ = 1;
  std::uint64_t first_line_ = 1;
  bool in_array_ = false;
  std::string record_;
};

struct json_cell {
  std::string column;
  std::string value;
};

/// Collects the values of one object, each under its path.
class json_flattener final : public nlohmann::json::json_sax_t {
 public:
  explicit json_flattener(const conversion_options& options) : options_(options) {}

  std::vector<json_cell> cells;
  std::optional<data_error> error;

  bool null() override { return add({}); }
  bool boolean(bool x) override { return add(x ? "true" : "false"); }
  bool number_integer(number_integer_t x) override { return add(std::to_string(x)); }
  bool number_unsigned(number_unsigned_t x) override { return add(std::to_string(x)); }
  bool number_float(number_float_t x, const string_t& /*written*/) override {
    return add(number_as_field(x, options_.decimal));
  }
  bool string(string_t& x) override { return add(std::move(x)); }
  bool binary(binary_t& /*x*/) override { return add({}); }
  bool key(string_t& name) override {
    key_ = std::move(name);
    return true;
  }
  bool start_object(std::size_t /*size*/) override { return enter(false); }
  bool start_array(std::size_t /*size*/) override { return enter(true); }
  bool end_object() override { return leave(); }
  bool end_array() override { return leave(); }
  bool parse_error(std::size_t /*at*/, const std::string& /*token*/,
                   const nlohmann::json::exception& what) override {
    std::string_view why = what.what();
    if (const auto at = why.find(" - "); at != std::string_view::npos) why.remove_prefix(at + 3);
    return fail("valid JSON", std::string(why.substr(0, 100)));
  }

 private:
  struct level {
    std::string prefix;
    bool is_array = false;
    std::size_t elements = 0;
  };

  /// Of the value that begins now.
  std::string next_path() {
    auto& outer = levels_.back();
    return outer.prefix + (outer.is_array ? std::to_string(++outer.elements) : key_);
  }
  bool enter(bool is_array) {
    if (levels_.size() == json_depth_max) {
      return fail("values nested at most " + std::to_string(json_depth_max) + " deep", "deeper");
    }
    auto prefix = levels_.empty() ? std::string() : next_path() + '.';
    if (!name_fits(prefix)) return false;
    levels_.push_back({std::move(prefix), is_array});
    return true;
  }
  bool leave() {
    levels_.pop_back();
    return true;
  }
  bool add(std::string value) {
    if (cells.size() == options_.columns_max) {
      return fail("at most " + std::to_string(options_.columns_max) + " columns", "more");
    }
    cells.push_back({next_path(), std::move(value)});
    return name_fits(cells.back().column);
  }
  bool name_fits(const std::string& name) {
    return name.size() <= json_name_bytes_max ||
           fail("keys of at most " + std::to_string(json_name_bytes_max) + " bytes", "longer");
  }
  bool fail(std::string expected, std::string found) {
    error = error_on_line(0, std::move(expected), std::move(found));
    return false;
  }

  const conversion_options& options_;
  std::vector<level> levels_;
  std::string key_;
};

using json_row_visitor =
    std::function<std::optional<data_error>(std::uint64_t line, std::vector<json_cell>& cells)>;

std::optional<data_error> for_each_json_row(std::string_view text,
                                            const conversion_options& options,
                                            const json_row_visitor& visit) {
  json_records records(text);
  for (;;) {
    const auto more = records.next();
    if (!more) return more.error();
    if (!*more) return std::nullopt;
    json_flattener row(options);
    if (!nlohmann::json::sax_parse(records.record(), &row) && row.error) {
      return error_on_line(records.line(), row.error->expected, row.error->found);
    }
    if (auto wrong = visit(records.line(), row.cells)) return wrong;
  }
}

/// A key that is new goes behind the one that it follows in its row, so that the last column stays
/// the last although the first rows lack some keys.
messages::result<std::vector<std::string>, data_error> json_columns(
    std::string_view text, const conversion_options& options) {
  struct known_key {
    std::list<std::string>::iterator place;
    std::uint64_t last_row = 0;
  };
  std::list<std::string> order;
  std::unordered_map<std::string, known_key> known;
  std::uint64_t rows = 0;
  const auto note = [&](std::uint64_t line, auto& cells) -> std::optional<data_error> {
    ++rows;
    auto behind = order.begin();
    for (const auto& cell : cells) {
      const auto [at, is_new] = known.try_emplace(cell.column);
      if (is_new) at->second.place = order.insert(behind, cell.column);
      if (std::exchange(at->second.last_row, rows) == rows) {
        return error_on_line(line, "each key once", "'" + cell.column + "' twice");
      }
      behind = std::next(at->second.place);
    }
    if (order.size() <= options.columns_max && rows * order.size() <= elements_max) return {};
    return error_on_line(line,
                         "at most " + std::to_string(options.columns_max) + " columns and " +
                             std::to_string(elements_max) + " numbers",
                         "more");
  };
  if (auto wrong = for_each_json_row(text, options, note)) return messages::failure{*wrong};
  if (order.empty()) return messages::failure{error_on_line(0, "objects with keys", "none")};
  return std::vector<std::string>(order.begin(), order.end());
}

}  // namespace

bool looks_like_json(std::string_view text) {
  const auto take = [&text](std::string_view signs) {
    text.remove_prefix(json_filler_size(text));
    const bool there = !text.empty() && signs.find(text.front()) != std::string_view::npos;
    if (there) text.remove_prefix(1);
    return there;
  };
  const bool array = take("[");
  return take("{") ? take("\"'}") : array && take("[\"");
}

messages::result<converted_table, data_error> convert_json_lines(
    std::string_view text, const conversion_options& options) {
  auto names = json_columns(text, options);
  if (!names) return messages::failure{names.error()};
  converted_table out{{}, "JSON Lines", *std::move(names)};
  std::unordered_map<std::string_view, std::size_t> places;
  for (const auto& name : out.names) places.emplace(name, places.size());
  std::uint64_t next_line = 1;
  std::vector<std::string> values;
  std::string row;
  const auto write = [&](std::uint64_t line, auto& cells) -> std::optional<data_error> {
    values.assign(places.size(), {});
    for (auto& cell : cells) values[places.at(cell.column)] = std::move(cell.value);
    row.assign(line > next_line ? line - next_line : 0, '\n');
    next_line += row.size() + 1;
    for (const auto& value : values) {
      append_field(row, value);
      row += &value == &values.back() ? '\n' : ',';
    }
    if (auto wrong = reserve_text(out.text, row.size(), options.bytes_max)) return wrong;
    out.text += row;
    return std::nullopt;
  };
  if (auto wrong = for_each_json_row(text, options, write)) return messages::failure{*wrong};
  return out;
}

}  // namespace starling::optimizers

// nlohmann's lexer is slow for megabytes of base64 or numbers, which are most of a job. One scan
// therefore checks the limits and replaces long plain strings and all arrays of numbers with
// `[INDEX]`. nlohmann parses the rest, and the values are put back. A placeholder cannot be
// forged, because an array of one integer in the input is itself replaced.

#include <charconv>
#include <cstring>

#include "actors/jobs/format/json_text.hpp"

namespace starling::actors {

namespace {

/// Appends the number at `first` and returns its end; null if it is invalid or out of range.
const char* read_number(const char* first, const char* end, json_value::array_t& into) {
  std::int64_t integer = 0;
  const auto [last, error] = std::from_chars(first, end, integer);
  if (error != std::errc() || last == end) return nullptr;
  const char* digits = *first == '-' ? first + 1 : first;
  if (*digits == '0' && last - digits > 1) return nullptr;
  if (*last != '.' && *last != 'e' && *last != 'E') {
    into.emplace_back(integer);
    return last;
  }
  if (*last == '.' && (last + 1 == end || last[1] < '0' || last[1] > '9')) return nullptr;
  double real = 0;
  const auto read = std::from_chars(first, end, real);
  into.emplace_back(real);
  return read.ec == std::errc() ? read.ptr : nullptr;
}

class json_outline {
 public:
  explicit json_outline(std::string_view text) {
    while (!text.empty()) text.remove_prefix(text[0] == '"' ? scan_string(text) : scan_other(text));
  }

  /// The result is discarded if the text is invalid, or if a key has been replaced.
  json_value parse() {
    auto value = json_value::parse(outline_, nullptr, false);
    restore(value);
    return value;
  }

 private:
  static constexpr int levels_max = 16;
  static constexpr std::size_t values_max = 4 << 20;  ///< A value takes many times its text.
  static constexpr std::size_t long_string_bytes = 64;

  /// The scanners return the number of bytes that they have consumed.
  std::size_t scan_string(std::string_view text) {
    const auto content = text.substr(1, text.find('"', 1) - 1);
    std::uint8_t special = 0;  // no early exit, so that the loop is vectorised
    for (const unsigned char c : content) special |= (c < 0x20) | (c >= 0x80) | (c == '\\');
    std::size_t end = content.size() + 1;
    if (special == 0 && content.size() >= long_string_bytes && end < text.size()) {
      replace(std::string(content));
      return end + 1;
    }
    for (end = 1; end < text.size() && text[end] != '"';) end += text[end] == '\\' ? 2 : 1;
    outline_ += text.substr(0, end + 1);
    return std::min(end + 1, text.size());
  }

  std::size_t scan_other(std::string_view text) {
    const char c = text[0];
    if (c == '\0') throw job_error(job_fault::malformed, "this is not JSON: it has a null byte");
    if (c == '[' || c == '{' || c == ',') expect_room_for(++values_);
    if ((c == '[' || c == '{') && ++levels_ > levels_max)
      throw job_error(job_fault::malformed, "the JSON is nested deeper than 16 levels");
    const std::size_t array_bytes = c == '[' ? scan_numbers(text) : 0;
    if (c == ']' || c == '}' || array_bytes > 0) --levels_;
    if (array_bytes == 0) outline_ += c;
    return std::max<std::size_t>(array_bytes, 1);
  }

  /// Consumes nothing unless the array holds only numbers.
  std::size_t scan_numbers(std::string_view text) {
    const char* end = text.data() + text.size();
    const auto skip_space = [end](const char* at) {
      while (at != end && (*at == ' ' || *at == '\n' || *at == '\r' || *at == '\t')) ++at;
      return at;
    };
    json_value::array_t items;
    const char* at = text.data();
    do {
      expect_room_for(values_ + items.size());
      const char* last = read_number(skip_space(at + 1), end, items);
      if (last == nullptr) return 0;
      at = skip_space(last);
    } while (at != end && *at == ',');
    if (at == end || *at != ']') return 0;
    values_ += items.size() - 1;
    replace(std::move(items));
    return at + 1 - text.data();
  }

  static void expect_room_for(std::size_t values) {
    if (values <= values_max) return;
    throw job_error(job_fault::too_large,
                    "the JSON exceeds four million values; send more as the part `input`");
  }

  void replace(json_value value) {
    outline_ += '[' + std::to_string(replaced_.size()) + ']';
    replaced_.push_back(std::move(value));
  }

  void restore(json_value& value) {
    if (value.is_array() && value.size() == 1 && value[0].is_number_unsigned() &&
        value[0].get<std::uint64_t>() < replaced_.size()) {
      value = std::move(replaced_[value[0].get<std::size_t>()]);
    } else if (value.is_structured()) {
      for (auto& child : value) restore(child);
    }
  }

  std::string outline_;
  std::vector<json_value> replaced_;
  std::size_t values_ = 1;
  int levels_ = 0;
};

}  // namespace

json_value parse_object(std::string_view text) try {
  auto value = json_outline(text).parse();
  if (value.is_discarded()) value = json_value::parse(text);  // its error has the true position
  if (!value.is_object()) throw job_error(job_fault::malformed, "a JSON object is expected");
  return value;
} catch (const json_value::exception& error) {
  const std::string message = std::strchr(error.what(), ' ') + 1;
  const auto length = std::min<std::size_t>(message.find("; last read"), 200);
  throw job_error(job_fault::malformed, "this is not JSON: " + message.substr(0, length));
}

}  // namespace starling::actors

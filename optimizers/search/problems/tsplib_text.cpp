#include "optimizers/search/problems/tsplib_text.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <system_error>

namespace starling::optimizers {
namespace {

bool is_space(char c) {
  return c == ' ' || (c >= '\t' && c <= '\r');
}

bool ends_line(char c) {
  return c == '\n' || c == '\r';
}

std::string_view trimmed(std::string_view text) {
  while (!text.empty() && is_space(text.front())) text.remove_prefix(1);
  while (!text.empty() && is_space(text.back())) text.remove_suffix(1);
  return text;
}

/// `text` as a number and nothing else.
template <class Number>
std::optional<Number> parse(std::string_view text) {
  if (text.size() > 1 && text.front() == '+' && text[1] != '-') text.remove_prefix(1);
  Number value = 0;
  const auto [rest, code] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (code != std::errc{} || rest != text.data() + text.size()) return std::nullopt;
  return value;
}

}  // namespace

std::optional<std::int64_t> integer_of(std::string_view word) {
  if (const auto whole = parse<std::int64_t>(word)) return whole;
  constexpr double exact_max = 9007199254740992;  // 2⁵³
  const auto real = parse<double>(word);
  if (!real || std::abs(*real) > exact_max || *real != std::trunc(*real)) return std::nullopt;
  return static_cast<std::int64_t>(*real);
}

std::string capitals(std::string_view word) {
  std::string out(word);
  for (char& c : out) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  return out;
}

tsplib_text::tsplib_text(std::string_view text, std::string file)
    : text_(text), file_(std::move(file)) {
  constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
  if (text_.starts_with(byte_order_mark)) text_.remove_prefix(byte_order_mark.size());
}

void tsplib_text::skip_blanks() {
  for (; at_ < text_.size() && is_space(text_[at_]); ++at_) {
    const bool first_half = text_[at_] == '\r' && text_.substr(at_ + 1).starts_with('\n');
    if (ends_line(text_[at_]) && !first_half) ++line_;
  }
}

bool tsplib_text::at_end() {
  skip_blanks();
  return at_ == text_.size();
}

std::string_view tsplib_text::next_word() {
  skip_blanks();
  word_line_ = line_;
  const std::size_t begin = at_;
  while (at_ < text_.size() && !is_space(text_[at_])) ++at_;
  word_ = text_.substr(begin, at_ - begin);
  return word_;
}

std::optional<std::int64_t> tsplib_text::next_integer() {
  return integer_of(next_word());
}

std::optional<double> tsplib_text::next_real() {
  const auto value = parse<double>(next_word());
  return value && std::isfinite(*value) ? value : std::nullopt;
}

std::optional<tsplib_text::entry> tsplib_text::next_entry() {
  skip_blanks();
  word_line_ = line_;
  const std::size_t begin = at_;
  while (at_ < text_.size() && !is_space(text_[at_]) && text_[at_] != ':') ++at_;
  word_ = text_.substr(begin, at_ - begin);
  if (word_.empty()) return std::nullopt;
  entry out{capitals(word_), std::nullopt};
  std::size_t end = at_;
  while (end < text_.size() && !ends_line(text_[end])) ++end;
  std::string_view value = trimmed(text_.substr(at_, end - at_));
  const bool colon = value.starts_with(':');
  // The numbers of a section may begin on its own line.
  if (!colon && (value.empty() || out.key.ends_with("_SECTION"))) return out;
  at_ = end;
  out.value = colon ? trimmed(value.substr(1)) : value;
  return out;
}

bool tsplib_text::may_hold(std::uint64_t count) const {
  return count <= (text_.size() - at_ + 1) / 2;  // A digit each, and a blank between two.
}

data_error tsplib_text::error(std::string expected, std::string found) const {
  return {.file = file_,
          .offset = word_line_,
          .expected = std::move(expected),
          .found = std::move(found),
          .unit = data_error::place::line};
}

data_error tsplib_text::unexpected(std::string expected) const {
  constexpr std::size_t length_max = 40;
  if (word_.empty()) {
    const bool end = at_ == text_.size();
    return error(std::move(expected), end ? "the end of the file" : "nothing before the colon");
  }
  std::string shown = "'" + std::string(word_.substr(0, length_max));
  std::ranges::replace_if(
      shown, [](char c) { return static_cast<unsigned char>(c) < ' '; }, '?');
  return error(std::move(expected), shown + (word_.size() > length_max ? "…'" : "'"));
}

}  // namespace starling::optimizers

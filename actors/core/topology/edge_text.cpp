#include "actors/core/topology/edge_text.hpp"

#include <algorithm>
#include <array>
#include <istream>
#include <utility>

namespace starling::actors {

namespace {

constexpr std::string_view blanks = " \t\r";
constexpr int end_of_text = std::istream::traits_type::eof();

std::string_view trimmed(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(blanks), text.size()));
  text.remove_suffix(text.size() - (text.find_last_not_of(blanks) + 1));
  return text;
}

/// A word as it is meant: "a" is a.
std::string_view unquoted(std::string_view text) {
  text = trimmed(text);
  const bool is_quoted = text.size() > 1 && text.front() == text.back() &&
                         (text.front() == '"' || text.front() == '\'');
  return is_quoted ? text.substr(1, text.size() - 2) : text;
}

void append_utf8(std::string& line, int character) {
  const auto point = static_cast<unsigned>(character);
  const auto tail = [](unsigned bits) { return static_cast<char>(0x80U | (bits & 0x3fU)); };
  if (point < 0x80U) {
    line += static_cast<char>(point);
  } else if (point < 0x800U) {
    line += static_cast<char>(0xc0U | (point >> 6U));
    line += tail(point);
  } else {
    line += static_cast<char>(0xe0U | (point >> 12U));
    line += tail(point >> 6U);
    line += tail(point);
  }
}

}  // namespace

text_lines::text_lines(std::istream& from) : from_(from) {
  const auto skip = [this](std::string_view mark) {
    for (const char c : mark) {
      if (from_.peek() != static_cast<unsigned char>(c)) return false;
      from_.get();
    }
    return true;
  };
  if (skip("\xff")) {
    if (skip("\xfe")) width_ = 2;
  } else if (skip("\xfe")) {
    big_endian_ = skip("\xff");
    if (big_endian_) width_ = 2;
  } else {
    skip("\xef\xbb\xbf");
  }
}

int text_lines::take() {
  const int first = from_.get();
  if (width_ == 1 || first == end_of_text) return first;
  const int second = from_.get();
  if (second == end_of_text) return end_of_text;
  return big_endian_ ? first * 256 + second : second * 256 + first;
}

bool text_lines::next(std::string& line) {
  line.clear();
  int c = take();
  if (c == end_of_text) return false;
  for (; c != end_of_text && c != '\n'; c = take()) {
    if (c == '\r') {
      if (width_ == 1 && from_.peek() != '\n') return true;
      continue;
    }
    if (width_ == 1) {
      line += static_cast<char>(c);
    } else {
      append_utf8(line, c);
    }
  }
  return true;
}

std::vector<std::string_view> edge_words(std::string_view line) {
  line = line.substr(0, line.find_first_of("#%"));
  line = trimmed(line.substr(0, line.find('{')));
  std::vector<std::string_view> words;
  if (line.empty()) return words;
  char between = ' ';
  for (const char sign : {',', ';', '\t'}) {
    if (between == ' ' && line.find(sign) != line.npos) between = sign;
  }
  while (!line.empty()) {
    const std::size_t end =
        std::min(between == ' ' ? line.find_first_of(blanks) : line.find(between), line.size());
    words.push_back(unquoted(line.substr(0, end)));
    line.remove_prefix(std::min(end + 1, line.size()));
    if (between == ' ') line.remove_prefix(std::min(line.find_first_not_of(blanks), line.size()));
  }
  return words;
}

std::optional<std::pair<std::size_t, std::size_t>> node_columns(
    const std::vector<std::string_view>& header) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 4> pairs{
      {{"source", "target"}, {"from", "to"}, {"src", "dst"}, {"v1", "v2"}}};
  const auto place = [&header](std::string_view name) {
    const auto same = [](char a, char b) {
      return (a >= 'A' && a <= 'Z' ? a - 'A' + 'a' : a) == b;
    };
    const auto at = std::ranges::find_if(
        header, [&](std::string_view word) { return std::ranges::equal(word, name, same); });
    return static_cast<std::size_t>(at - header.begin());
  };
  for (const auto& [from, to] : pairs) {
    const std::pair found{place(from), place(to)};
    if (std::max(found.first, found.second) < header.size()) return found;
  }
  if (header.size() > 2 && header[0].empty()) return std::pair<std::size_t, std::size_t>{1, 2};
  return std::nullopt;
}

std::string_view foreign_format(std::string_view first_line) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 8> formats{
      {{"%%MatrixMarket", "a Matrix Market file"},
       {"<", "XML, as GraphML and GEXF are"},
       {"graph [", "GML"},
       {"Creator ", "GML"},
       {"*Vertices", "a Pajek file"},
       {"graph {", "a DOT file"},
       {"strict graph", "a DOT file"},
       {"{", "JSON"}}};
  for (const auto& [beginning, name] : formats) {
    if (first_line.starts_with(beginning)) return name;
  }
  return {};
}

}  // namespace starling::actors

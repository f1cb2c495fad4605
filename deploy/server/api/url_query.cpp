#include "deploy/server/api/url_query.hpp"

#include <charconv>
#include <sstream>

namespace starling::deploy {

namespace {

std::string percent_decoded(std::string_view text) {
  std::string plain;
  for (; !text.empty(); text.remove_prefix(1)) {
    unsigned char byte = 0;
    const bool is_escape =
        text.size() > 2 && text[0] == '%' &&
        std::from_chars(text.data() + 1, text.data() + 3, byte, 16).ptr == text.data() + 3;
    plain += is_escape ? static_cast<char>(byte) : text[0] == '+' ? ' ' : text[0];
    if (is_escape) text.remove_prefix(2);
  }
  return plain;
}

std::string percent_encoded(const std::string& plain) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  std::string text;
  for (const char c : plain) {
    const auto byte = static_cast<unsigned char>(c);
    text += byte < 128 && std::isalnum(byte) != 0
                ? std::string{c}
                : std::string{'%', digits[byte / 16], digits[byte % 16]};
  }
  return text;
}

}  // namespace

url_query parse_url_query(const std::string& text) {
  url_query query;
  std::istringstream parts(text);
  for (std::string part; std::getline(parts, part, '&');) {
    const auto equals = part.find('=');
    if (!part.empty())
      query.emplace(percent_decoded(part.substr(0, equals)),
                    equals == std::string::npos ? "" : percent_decoded(part.substr(equals + 1)));
  }
  return query;
}

std::string url_query_text(const url_query& query) {
  std::string text;
  for (const auto& [name, value] : query) {
    if (!value.empty())
      text += (text.empty() ? "" : "&") + percent_encoded(name) + '=' + percent_encoded(value);
  }
  return text;
}

}  // namespace starling::deploy

#include "deploy/experiments/sweep/variations.hpp"

#include <algorithm>
#include <utility>

namespace starling::deploy {

namespace {

constexpr const char* accepted = "KEY=A,B,C, as in strategy.learning_rate=0.01,0.1";

messages::failure<config_error> wrong(std::string_view over, std::string message) {
  return {{"--over " + std::string(over), 0, 0, "", std::move(message), accepted}};
}

std::string trimmed(std::string_view text) {
  const auto begin = text.find_first_not_of(' ');
  if (begin == text.npos) return "";
  return std::string(text.substr(begin, text.find_last_not_of(' ') - begin + 1));
}

std::vector<std::string> parted(std::string_view text) {
  std::vector<std::string> all;
  std::size_t depth = 0;
  char quote = 0;
  std::size_t begin = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (quote != 0) {
      if (c == quote) quote = 0;
    } else if (c == '"' || c == '\'') {
      quote = c;
    } else if (c == '[' || c == '{') {
      ++depth;
    } else if ((c == ']' || c == '}') && depth > 0) {
      --depth;
    } else if (c == ',' && depth == 0) {
      all.push_back(trimmed(text.substr(begin, i - begin)));
      begin = i + 1;
    }
  }
  all.push_back(trimmed(text.substr(begin)));
  return all;
}

}  // namespace

messages::result<varied_key, config_error> parse_over(std::string_view text) {
  const auto equals = text.find('=');
  if (equals == text.npos || equals == 0) return wrong(text, "names no values");
  varied_key out{std::string(text.substr(0, equals)), parted(text.substr(equals + 1))};
  for (std::size_t i = 0; i < out.values.size(); ++i) {
    const auto& value = out.values[i];
    if (value.empty()) return wrong(out.key, "a value is empty");
    const auto before = out.values.begin() + static_cast<std::ptrdiff_t>(i);
    if (std::find(out.values.begin(), before, value) != before) {
      return wrong(out.key, value + " comes twice");
    }
  }
  return out;
}

messages::result<std::vector<std::vector<std::string>>, config_error> combinations(
    std::span<const varied_key> keys) {
  std::vector<std::vector<std::string>> all{{}};
  for (std::size_t i = 0; i < keys.size(); ++i) {
    const auto before = keys.first(i);
    if (std::ranges::find(before, keys[i].key, &varied_key::key) != before.end()) {
      return wrong(keys[i].key, "comes twice; give all its values at once");
    }
    if (all.size() * keys[i].values.size() > combinations_max) {
      return wrong(keys[i].key,
                   "makes more than " + std::to_string(combinations_max) + " combinations");
    }
    std::vector<std::vector<std::string>> longer;
    for (const auto& one : all) {
      for (const auto& value : keys[i].values) {
        longer.push_back(one);
        longer.back().push_back(value);
      }
    }
    all = std::move(longer);
  }
  return all;
}

std::vector<override_value> overrides_of(std::span<const varied_key> keys,
                                         std::span<const std::string> values) {
  std::vector<override_value> all;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    all.push_back({keys[i].key, values[i], "--over " + keys[i].key});
  }
  return all;
}

std::vector<std::string> short_names(std::span<const varied_key> keys) {
  const auto last = [](const std::string& key) { return key.substr(key.rfind('.') + 1); };
  std::vector<std::string> all;
  for (const auto& one : keys) {
    const auto own = last(one.key);
    const auto same = std::ranges::count_if(
        keys, [&](const varied_key& other) { return last(other.key) == own; });
    all.push_back(same > 1 ? one.key : own);
  }
  return all;
}

std::string in_words(std::span<const varied_key> keys, std::span<const std::string> values) {
  const auto names = short_names(keys);
  std::string text;
  for (std::size_t i = 0; i < names.size(); ++i) {
    text += (i == 0 ? "" : ", ") + names[i] + '=' + values[i];
  }
  return text;
}

}  // namespace starling::deploy

#pragma once

#include <yaml-cpp/yaml.h>
#include <algorithm>
#include <cmath>
#include <set>
#include <string>
#include <vector>

#include "messages/text/listed.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/core/data/typed_number.hpp"
#include "optimizers/core/data/yaml_quotes.hpp"
#include "optimizers/datasets/dictionary/dictionary.hpp"

namespace starling::optimizers {

/// A value of a dictionary or a mapping, with its place. Its functions throw `dictionary_error`.
struct yaml_entry {
  YAML::Node value;
  std::string name{};
  std::string path{};  ///< The keys that lead to it.

  static yaml_entry parse(const std::string& text) {
    if (text.size() > dictionary_bytes_max) throw dictionary_error(0, "", "it has more than 1 MiB");
    try {
      const auto root = YAML::Load(text);
      if (const auto open = find_unclosed_quote(text)) {
        throw dictionary_error(static_cast<int>(open->line), "",
                               "it is not YAML: the quote is never closed");
      }
      return {root};
    } catch (const YAML::Exception& error) {
      throw dictionary_error(error.mark.line + 1, "", "it is not YAML: " + error.msg);
    }
  }

  [[noreturn]] void reject(const std::string& why) const {
    throw dictionary_error(value.Mark().line + 1, messages::printable(path),
                           messages::printable(why));
  }

  /// Of a map. With `accepted`, no other key may occur.
  [[nodiscard]] std::vector<yaml_entry> entries(
      const std::vector<std::string>& accepted = {}) const {
    if (!value.IsMap() && !value.IsNull())
      reject("expected a map" + (accepted.empty() ? "" : " of " + messages::listed(accepted)));
    if (value.size() > dictionary_entries_max) reject("expected at most 1,000 entries");
    std::vector<yaml_entry> all;
    std::set<std::string> seen;
    for (const auto& one : value) {
      const auto key = yaml_entry{one.first, "", path}.text();
      const yaml_entry place{one.first, key, path + (path.empty() ? "" : ".") + key};
      if (!seen.insert(key).second) place.reject("it is given twice");
      if (!accepted.empty() && std::ranges::count(accepted, key) == 0)
        place.reject("unknown key (accepted: " + messages::listed(accepted) + ')');
      all.push_back({one.second, key, place.path});
    }
    return all;
  }

  /// Of a list; a single value is a list of one.
  [[nodiscard]] std::vector<yaml_entry> items() const {
    if (!value.IsSequence()) return {*this};
    if (value.size() > dictionary_entries_max) reject("expected at most 1,000 items");
    std::vector<yaml_entry> all;
    for (const auto& one : value) all.push_back({one, name, path});
    return all;
  }

  [[nodiscard]] std::string text() const {
    if (!value.IsScalar() || value.Scalar().empty() || value.Scalar().size() > 256)
      reject("expected a text of 1 to 256 bytes");
    if (find_foreign_byte(value.Scalar()) != std::string::npos) reject("expected UTF-8");
    if (value.Scalar() == "?") reject("replace the ? with what is right for this table");
    return one_spelling(value.Scalar());
  }
  [[nodiscard]] std::vector<std::string> texts() const {
    std::vector<std::string> all;
    for (const auto& one : items()) all.push_back(one.text());
    return all;
  }
  [[nodiscard]] double number() const {
    const auto given = text();
    const auto read = given.find(',') == given.npos ? read_float64(given, '.') : std::nullopt;
    if (!read) reject("expected a number, found '" + given + "'");
    return *read;
  }
};

}  // namespace starling::optimizers

#pragma once

#include <string>
#include <string_view>

namespace starling::optimizers {

/// The query with `name` for each "name". SQLite never takes the former for a text.
inline std::string with_backquoted_names(std::string_view query) {
  std::string out;
  const auto take_through = [&query](std::size_t opening, std::string_view closing) {
    const auto end = query.find(closing, opening);
    const auto taken = query.substr(0, end == query.npos ? end : end + closing.size());
    query.remove_prefix(taken.size());
    return taken;
  };
  while (!query.empty()) {
    const char first = query[0];
    if (query.starts_with("--") || query.starts_with("/*")) {
      out += take_through(2, first == '-' ? "\n" : "*/");
    } else if (first == '\'' || first == '`' || first == '[') {
      out += take_through(1, first == '[' ? "]" : query.substr(0, 1));
    } else if (first == '"') {
      std::string name(take_through(1, "\"").substr(1));
      while (query.starts_with('"')) name += take_through(1, "\"").substr(1);  // a doubled quote
      if (name.ends_with('"')) name.pop_back();
      out += " `";
      for (const char c : name) out.append(c == '`' ? 2 : 1, c);
      out += "` ";
    } else {
      out += first;
      query.remove_prefix(1);
    }
  }
  return out;
}

}  // namespace starling::optimizers

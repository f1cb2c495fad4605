#include "deploy/config/keys/table_dictionary.hpp"

#include "optimizers/registry.hpp"

namespace starling::deploy {

std::string flow_text(const node& value) {
  if (value.what == node::kind::null) return "null";
  if (value.what == node::kind::scalar) return quoted(value.text);
  const bool is_map = value.what == node::kind::map;
  std::string text;
  for (const auto& one : value.children) {
    text.append(text.empty() ? "" : ", ").append(is_map ? quoted(one.key) + ": " : "");
    text += flow_text(one);
  }
  return is_map ? '{' + text + '}' : '[' + text + ']';
}

value<std::vector<dataset::variable>> dictionary() {
  const std::string accepted =
      "a map from each name to its type, or to type, levels, unit, range and missing";
  const auto read = [=](const node& from, const std::filesystem::path&,
                        std::vector<dataset::variable>& into) -> outcome {
    if (from.what != node::kind::map)
      return complain(from, describe(from) + " is not a map", accepted);
    into.clear();
    for (const auto& one : from.children) {
      try {
        into.push_back(optimizers::modules()
                           .parse_dictionary('{' + quoted(one.key) + ": " + flow_text(one) + '}')
                           .at(0));
      } catch (const std::invalid_argument& error) {
        return complaint{one.key_line, one.key_column, "", error.what(), ""};
      }
    }
    return std::nullopt;
  };
  const auto write = [](const std::vector<dataset::variable>& all) {
    return all.empty() ? std::string("{}") : optimizers::modules().dictionary_text(all);
  };
  return {"map", accepted, read, write, true};
}

value<std::vector<dataset::derived_column>> derived_columns() {
  const std::string accepted = "a map from each name to its expression";
  const auto read = [=](const node& from, const std::filesystem::path&,
                        std::vector<dataset::derived_column>& into) -> outcome {
    if (from.what != node::kind::map)
      return complain(from, describe(from) + " is not a map", accepted);
    into.clear();
    for (const auto& one : from.children) {
      into.push_back({one.key, {}});
      if (auto wrong = read_text(one, 2000, false, into.back().expression)) return wrong;
    }
    return std::nullopt;
  };
  const auto write = [](const std::vector<dataset::derived_column>& all) {
    std::string text;
    for (const auto& one : all)
      text.append(text.empty() ? "" : ", ") += quoted(one.name) + ": " + quoted(one.expression);
    return '{' + text + '}';
  };
  return {"map", accepted, read, write, true};
}

}  // namespace starling::deploy

#include "deploy/config/combinations.hpp"

#include <initializer_list>

#include "actors/core/compatibility/table.hpp"
#include "deploy/config/key.hpp"
#include "deploy/config/lasting_keys.hpp"
#include "deploy/config/node_features.hpp"

namespace starling::deploy {

namespace {

void append_combination(std::string& text, std::initializer_list<std::string_view> cells) {
  for (const auto cell : cells) {
    text += "| ";
    for (const char c : cell) text.append(c == '*' ? "\\" : "") += c;
    text += ' ';
  }
  text += "|\n";
}

}  // namespace

std::vector<std::string> keys_set(const swarm_options& options, std::string_view pattern) {
  const bool whole_section = pattern.ends_with('*');
  if (whole_section) pattern.remove_suffix(1);
  std::vector<std::string> paths;
  for (const key& one : keys()) {
    const bool named = whole_section ? one.path.starts_with(pattern) : one.path == pattern;
    if (whole_section && one.path == "data.name") continue;  // it is for the sites
    if (named && !one.is_retired && one.belongs(options) && !holds_default(one, options))
      paths.push_back(one.path);
  }
  return paths;
}

std::string combinations_markdown() {
  std::string text = R"(
## Combinations

Any settings can be combined unless they are listed below. The same checks apply to swarm files, the
C++ builder and Python.
)" + node_features_markdown() +
                     R"(
### Rejected

These combinations cannot work, or would leave a requested defence without effect. The run does not
start: the program exits with status 2, C++ throws `invalid_swarm`, and Python raises `ValueError`.

| Setting | Combined with | Reason | Remedy |
|---|---|---|---|
)";
  for (const auto& row : actors::rejected_combinations()) {
    append_combination(text, {row.setting.text, row.other.text, row.reason, row.remedy});
  }
  text += R"(
### Without effect

In these combinations a setting has no effect, and the run starts with a warning. The warning goes
to stderr (even with `--quiet`), to `on_news` in C++, and is a `UserWarning` in Python. A key counts
as set when its value differs from the default.

| Setting | Combined with | Reason |
|---|---|---|
)";
  for (const auto& row : actors::ineffective_combinations()) {
    append_combination(text, {row.setting.text, row.other.text, row.reason});
  }
  return text;
}

}  // namespace starling::deploy

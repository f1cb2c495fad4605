#include "deploy/config/combinations.hpp"

#include <initializer_list>

#include "actors/compatibility/table.hpp"
#include "deploy/config/key.hpp"
#include "deploy/config/lasting_keys.hpp"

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
    if (named && one.belongs(options) && !holds_default(one, options)) paths.push_back(one.path);
  }
  return paths;
}

std::string combinations_markdown() {
  std::string text = R"(
## Combinations

Settings combine unless a row below says otherwise. The swarm file, the C++ builder and Python
consult the same rows.

### Rejected

These cannot work, or a protection in them cannot apply. The run does not start: exit status 2,
`invalid_swarm` in C++, `ValueError` in Python.

| setting | with | why | remedy |
|---|---|---|---|
)";
  for (const auto& row : actors::rejected_combinations()) {
    append_combination(text, {row.setting.text, row.other.text, row.reason, row.remedy});
  }
  text += R"(
### Without effect

The run starts after a warning: on stderr (also with `--quiet`), through `on_news` in C++, as a
`UserWarning` in Python. A key counts as set when it does not have its default.

| setting | with | why |
|---|---|---|
)";
  for (const auto& row : actors::ineffective_combinations()) {
    append_combination(text, {row.setting.text, row.other.text, row.reason});
  }
  return text;
}

}  // namespace starling::deploy

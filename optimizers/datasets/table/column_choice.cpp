#include "optimizers/datasets/table/column_choice.hpp"

#include <algorithm>
#include <charconv>
#include <string_view>
#include <tuple>
#include <utility>

#include "optimizers/core/data/text_encoding.hpp"

namespace starling::optimizers {
namespace {

using messages::failure;
using use = starling::dataset::column::use;

/// "none (there are a, b, c, …)".
std::string none_of(const std::vector<std::string>& names) {
  constexpr std::size_t shown_max = 8;
  std::string text = "none (there are";
  for (std::size_t i = 0; i < names.size() && i < shown_max; ++i) {
    text += (i == 0 ? " " : ", ") + names[i].substr(0, 40);
  }
  return text + (names.size() > shown_max ? ", …)" : ")");
}

/// The only column that is called a label, unless the user leaves it out.
std::optional<std::size_t> called_label(const std::vector<std::string>& names,
                                        const starling::dataset::csv& options) {
  std::optional<std::size_t> found;
  for (std::size_t i = 0; i < names.size(); ++i) {
    const auto name = in_small_letters(names[i]);
    if (name != "label" && name != "target") continue;
    if (found) return std::nullopt;
    found = i;
  }
  const bool dropped = found && std::ranges::any_of(options.columns, [&](const auto& said) {
                         if (said.what != use::drop || said.name == "*") return false;
                         const auto at = find_column(names, said.name);
                         return at && *at == *found;
                       });
  return dropped ? std::nullopt : found;
}

}  // namespace

messages::result<std::size_t, table_fault> find_column(const std::vector<std::string>& names,
                                                       const std::string& said) {
  const std::string wanted = one_spelling(said);
  const auto search = [&](auto matches) -> std::pair<std::size_t, std::size_t> {
    const auto first = std::ranges::find_if(names, matches);
    return {static_cast<std::size_t>(std::ranges::count_if(names, matches)),
            static_cast<std::size_t>(first - names.begin())};
  };
  auto [count, at] = search([&](const std::string& name) { return name == wanted; });
  if (count == 0) {
    const auto small = in_small_letters(wanted);
    std::tie(count, at) = search([&](const auto& name) { return in_small_letters(name) == small; });
  }
  if (count == 1) return at;
  std::size_t number = 0;
  const char* const end = wanted.data() + wanted.size();
  if (count == 0 && std::from_chars(wanted.data(), end, number).ptr == end && number >= 1 &&
      number <= names.size()) {
    return number - 1;
  }
  return failure{table_fault{0,
                             "one column named '" + said + "'",
                             count == 0 ? none_of(names) : std::to_string(count),
                             {run_cause::missing_column, said}}};
}

column_index::column_index(const std::vector<std::string>& names) : size_(names.size()) {
  const auto add = [this](auto& map, auto name, std::size_t position) {
    const auto [entry, is_new] = map.try_emplace(std::move(name), position);
    if (!is_new) entry->second = size_;
  };
  for (std::size_t i = 0; i < size_; ++i) {
    add(exact_, std::string_view(names[i]), i);
    add(in_small_letters_, in_small_letters(names[i]), i);
  }
}

std::optional<std::size_t> column_index::find(const std::string& wanted) const {
  const auto name = one_spelling(wanted);
  const auto unless_several = [this](std::size_t position) {
    return position < size_ ? std::optional(position) : std::nullopt;
  };
  if (const auto found = exact_.find(name); found != exact_.end())
    return unless_several(found->second);
  if (const auto found = in_small_letters_.find(in_small_letters(name));
      found != in_small_letters_.end())
    return unless_several(found->second);
  std::size_t number = 0;
  const char* const end = name.data() + name.size();
  if (std::from_chars(name.data(), end, number).ptr != end || number == 0) return std::nullopt;
  return unless_several(number - 1);
}

messages::result<column_choice, table_fault> choose_columns(const std::vector<std::string>& names,
                                                            const starling::dataset::csv& options) {
  column_choice out;
  out.columns.resize(names.size());
  const auto only = [](const auto& c) { return c.what == use::only; };
  const bool some = std::ranges::any_of(options.columns, only);
  const bool star =
      std::ranges::any_of(options.columns, [](const auto& c) { return c.name == "*"; });
  if (!options.label.empty()) {
    const auto label = find_column(names, options.label);
    if (!label) return failure{label.error()};
    out.label = *label;
  } else if (const auto called = called_label(names, options); called && !star) {
    out.label = called;
  } else if (some || star) {  // who speaks of the inputs leaves the label where it is: last
    const auto last = std::ranges::find_if(names.rbegin(), names.rend(),
                                           [](const auto& name) { return !name.empty(); });
    if (last != names.rend()) out.label = static_cast<std::size_t>(names.rend() - last) - 1;
  }
  for (auto& one : out.columns) one.read = !some;
  const auto say = [](column_choice::column& of, use what) {
    of.read = what != use::drop;
    of.chosen = of.read;
    if (what == use::number || what == use::text) of.type = what;
  };
  for (const auto& said : options.columns) {
    if (said.name != "*") continue;
    for (auto& one : out.columns) say(one, said.what);
    if (out.label) out.columns[*out.label] = {.chosen = true};
  }
  for (const auto& said : options.columns) {
    if (said.name == "*") continue;
    const auto at = find_column(names, said.name);
    if (!at) return failure{at.error()};
    say(out.columns[*at], said.what);
    out.columns[*at].factor = said.factor;
  }
  if (out.label) out.columns[*out.label].read = true;
  return out;
}

}  // namespace starling::optimizers

#include "deploy/config/overridden_text.hpp"

#include <algorithm>
#include <format>
#include <string_view>
#include <utility>

#include "deploy/config/document.hpp"
#include "deploy/config/key.hpp"
#include "deploy/config/retired_keys.hpp"

namespace starling::deploy {
namespace {

/// Quotes stay where they were, because they tell a word from a number in some lists.
std::string scalar_yaml(const std::string& text, bool is_quoted) {
  constexpr std::string_view plain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_./+-";
  const bool is_no_text =
      text.empty() || text == "-" || text == "null" || text == "Null" || text == "NULL";
  if (!is_quoted && !is_no_text && text.find_first_not_of(plain) == text.npos) return text;
  std::string escaped = "\"";
  for (const char c : text) {
    if (static_cast<unsigned char>(c) < ' ') {
      escaped += std::format("\\x{:02x}", static_cast<unsigned>(c));
      continue;
    }
    if (c == '"' || c == '\\') escaped += '\\';
    escaped += c;
  }
  return escaped + '"';
}

std::string flow_yaml(const node& value) {
  if (value.what == node::kind::null) return "null";
  if (value.what == node::kind::scalar) return scalar_yaml(value.text, value.is_quoted);
  const bool is_map = value.what == node::kind::map;
  std::string inner;
  for (const node& child : value.children) {
    if (!inner.empty()) inner += ", ";
    if (is_map) inner += scalar_yaml(child.key, false) + ": ";
    inner += flow_yaml(child);
  }
  return is_map ? '{' + inner + '}' : '[' + inner + ']';
}

/// The sections and keys that a swarm file states, in its order, however it nests them.
class stated_values {
 public:
  explicit stated_values(const node& document) {
    for (const node& child : document.children) take(child, child.key);
  }

  void set(const std::string& path, node value) {
    add_section_of(path);
    const auto found = std::ranges::find(values_, path, &stated_value::path);
    if (found != values_.end()) {
      found->value = std::move(value);
    } else {
      values_.push_back({path, std::move(value)});
    }
  }

  void drop(std::string_view path) {
    std::erase_if(values_, [&](const stated_value& one) { return one.path == path; });
  }

  /// Removes the file's keys that only the kind has which `chooser` named before.
  void drop_other_kinds(std::string_view chooser, const swarm_options& options) {
    std::erase_if(values_, [&](const stated_value& one) {
      const key* known = find_key(one.path);
      return known != nullptr && known->chooser == chooser && !known->belongs(options);
    });
  }

  [[nodiscard]] std::string yaml() const {
    std::string text;
    for (const auto& section : sections_) {
      text += section + ":\n";
      for (const auto& [path, value] : values_) {
        if (path.starts_with(section + '.')) text += entry(path.substr(section.size() + 1), value);
      }
    }
    return text;
  }

 private:
  struct stated_value {
    std::string path;
    node value;
  };

  /// A list of maps, such as the hosts, gets a line for each.
  static std::string entry(const std::string& name, const node& value) {
    const bool has_maps = value.what == node::kind::sequence && !value.children.empty() &&
                          value.children.front().what == node::kind::map;
    if (!has_maps) return std::format("  {}: {}\n", name, flow_yaml(value));
    auto text = std::format("  {}:\n", name);
    for (const node& element : value.children) text += "    - " + flow_yaml(element) + '\n';
    return text;
  }

  void add_section_of(const std::string& path) {
    auto top = path.substr(0, path.find('.'));
    if (!std::ranges::contains(sections_, top)) sections_.push_back(std::move(top));
  }

  void take(const node& value, const std::string& path) {
    if (find_section(path) == nullptr) return set(path, value);
    if (value.what == node::kind::scalar) return set(path + ".file", value);  // `script: train.py`
    add_section_of(path);
    for (const node& child : value.children) take(child, path + '.' + child.key);
  }

  std::vector<std::string> sections_;  ///< Also empty ones: `privacy` alone has a meaning.
  std::vector<stated_value> values_;
};

messages::result<node, config_error> node_of_override(const override_value& one) {
  if (const key* known = find_key(one.key); known != nullptr && known->is_list)
    return parse_document(one.value, one.origin);
  node value;
  value.what = node::kind::scalar;
  value.text = one.value;
  return value;
}

}  // namespace

messages::result<std::string, config_error> overridden_text(
    const std::string& text, const std::string& name, std::span<const override_value> overrides,
    const swarm_options& options) {
  if (overrides.empty()) return text;
  const auto document = parse_document(text, name);
  if (!document) return messages::failure{document.error()};
  stated_values values(*document);
  const auto before = values.yaml();
  std::vector<override_value> by_rank(overrides.begin(), overrides.end());
  std::ranges::stable_sort(by_rank, {}, &override_value::from);
  std::string head;
  for (const auto& one : by_rank) {
    auto value = node_of_override(one);
    if (!value) return messages::failure{value.error()};
    values.set(one.key, *std::move(value));
    head += std::format("# {} is from {}.\n", one.key, one.origin);
  }
  for (const auto& one : by_rank) values.drop_other_kinds(one.key, options);
  if (values.yaml() == before) return text;
  // That number is accepted only with all keys, and those of a new kind are not there.
  if (options.defaults.named_edition == 1) values.drop(edition_path);
  return head + values.yaml();
}

std::vector<override_value> without_local_keys(std::vector<override_value> overrides) {
  std::erase_if(overrides, [](const override_value& one) {
    const key* known = find_key(one.key);
    return known != nullptr && !known->is_everywhere_alike();
  });
  return overrides;
}

}  // namespace starling::deploy

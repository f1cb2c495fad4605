#include "deploy/fleet/provision/hosts_text.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string_view>
#include <utility>

#include "deploy/config/document.hpp"
#include "deploy/config/value.hpp"

namespace starling::deploy {

namespace {

using changed_text = messages::result<std::string, config_error>;
constexpr auto nowhere = std::string::npos;

const node* child_of(const node& map, std::string_view key) {
  const auto found = std::ranges::find(map.children, key, &node::key);
  return map.what == node::kind::map && found != map.children.end() ? &*found : nullptr;
}

const node* host_list(const node& document) {
  const node* hosts = child_of(document, "hosts");
  const node* list = hosts == nullptr ? nullptr : child_of(*hosts, "list");
  const bool some =
      list != nullptr && list->what == node::kind::sequence && !list->children.empty();
  return some ? list : nullptr;
}

/// A text whose places are those of its document; what is put in moves none of them.
class annotated_text {
 public:
  explicit annotated_text(std::string text) : text_(std::move(text)) {
    constexpr std::string_view mark = "\xEF\xBB\xBF";  // the document begins after it
    if (text_.starts_with(mark)) text_.erase(0, mark.size());
  }

  [[nodiscard]] std::size_t place(std::size_t line, std::size_t column) const {
    std::size_t begin = 0;
    for (; line > 1 && begin != nowhere; --line) {
      begin = text_.find('\n', begin);
      if (begin != nowhere) ++begin;
    }
    return begin == nowhere ? text_.size() : std::min(text_.size(), begin + column - 1);
  }
  [[nodiscard]] std::size_t place(const node& value) const {
    return place(value.line, value.column);
  }

  void replace(std::size_t at, std::size_t size, std::string with) {
    changes_.push_back({at, size, std::move(with)});
  }

  /// Gives a map one more key, after its last one.
  void add_key(const node& map, const std::string& key) {
    const auto end = end_of(map.children.back());
    if (is(place(map), '{')) return replace(end, 0, ", " + key);
    const auto line_end = std::min(text_.find('\n', end), text_.size());
    replace(line_end, 0, '\n' + std::string(map.column - 1, ' ') + key);
  }

  void set_scalar(const node& map, const std::string& key, const std::string& value) {
    const node* held = child_of(map, key);
    if (held == nullptr) return add_key(map, key + ": " + value);
    if (held->what != node::kind::null) {
      return replace(place(*held), scalar_size(*held), value);
    }
    const auto colon = text_.find(':', place(held->key_line, held->key_column));
    if (colon != nowhere) replace(colon + 1, 0, ' ' + value);
  }

  void add_element(const node& list, const std::string& element) {
    const auto end = end_of(list.children.back());
    const auto at = place(list);
    if (is(at, '[')) return replace(end, 0, ", " + element);
    const auto line_end = std::min(text_.find('\n', end), text_.size());
    replace(line_end, 0, '\n' + std::string(list.column - 1, ' ') + "- " + element);
  }

  /// The list must have another element.
  void remove_element(const node& list, std::size_t index) {
    const node& element = list.children[index];
    if (is(place(list), '[')) {
      const bool is_last = index + 1 == list.children.size();
      const auto begin = is_last ? end_of(list.children[index - 1]) : place(element);
      const auto end = is_last ? end_of(element) : place(list.children[index + 1]);
      return replace(begin, end - begin, "");
    }
    const auto begin = text_.rfind('\n', text_.rfind('-', place(element))) + 1;
    const node& last = element.children.back();
    const bool ends_with_key = !is(place(element), '{') && last.what == node::kind::null;
    const auto end = ends_with_key ? place(last.key_line, last.key_column) : end_of(element);
    replace(begin, std::min(text_.find('\n', end), text_.size() - 1) + 1 - begin, "");
  }

  [[nodiscard]] std::string changed() && {
    std::ranges::reverse(changes_);  // of two at one place the first one stands first
    std::ranges::stable_sort(changes_, std::ranges::greater(), &change::at);
    for (const auto& one : changes_) text_.replace(one.at, one.size, one.with);
    return std::move(text_);
  }

 private:
  struct change {
    std::size_t at, size;
    std::string with;
  };

  [[nodiscard]] bool is(std::size_t at, char c) const {
    return at < text_.size() && text_[at] == c;
  }

  /// One past the quotation mark that ends what begins at `at`.
  [[nodiscard]] std::size_t end_of_quoted(std::size_t at) const {
    const char mark = text_[at];
    for (++at; at < text_.size(); ++at) {
      const bool escape = mark == '"' ? text_[at] == '\\' : text_.compare(at, 2, "''") == 0;
      if (escape) {
        ++at;
      } else if (text_[at] == mark) {
        return at + 1;
      }
    }
    return at;
  }

  [[nodiscard]] std::size_t scalar_size(const node& value) const {
    const auto at = place(value);
    if (is(at, '"') || is(at, '\'')) return end_of_quoted(at) - at;
    return value.text.size();
  }

  /// One past the bracket that closes the one at `at`.
  [[nodiscard]] std::size_t end_of_brackets(std::size_t at) const {
    std::size_t depth = 0;
    char before = '[';  // the last character that is no blank
    while (at < text_.size()) {
      const char c = text_[at];
      const bool value_begins = std::string_view("[{,:").find(before) != nowhere;
      if (c == '#' && std::string_view(" \t\n").find(text_[at - 1]) != nowhere) {
        at = std::min(text_.find('\n', at), text_.size());
        continue;
      }
      if ((c == '"' || c == '\'') && value_begins) {
        at = end_of_quoted(at);
        before = c;
        continue;
      }
      if (c == '{' || c == '[') ++depth;
      ++at;
      if ((c == '}' || c == ']') && --depth == 0) return at;
      if (std::string_view(" \t\r\n").find(c) == nowhere) before = c;
    }
    return at;
  }

  [[nodiscard]] std::size_t end_of(const node& value) const {
    const auto at = place(value);
    if (is(at, '{') || is(at, '[')) return end_of_brackets(at);
    if (!value.children.empty()) return end_of(value.children.back());
    return at + (value.what == node::kind::scalar ? scalar_size(value) : 0);
  }

  std::string text_;
  std::vector<change> changes_{};
};

changed_text no_hosts(const std::string& name) {
  return messages::failure{config_error{name, 0, 0, "hosts.list", "there are no hosts", ""}};
}

/// What was put in is there when the text is read again.
changed_text checked(annotated_text text, const std::string& name, const node& old,
                     auto&& is_there) {
  auto made = std::move(text).changed();
  const auto again = parse_document(made, name);
  const node* list = again ? host_list(*again) : nullptr;
  if (list != nullptr && is_there(*again, *list)) return made;
  return messages::failure{
      config_error{name, old.line, old.column, "hosts.list",
                   "nothing can be put in or taken out here in the way it is written",
                   "a line for each host: - {name: ant, address: \"10.0.0.1:7600\", nodes: 2}"}};
}

void set_swarm_nodes(annotated_text& changed, const node& document, const std::string& in_all) {
  const node* swarm = child_of(document, "swarm");
  const bool section = swarm != nullptr && !swarm->children.empty();
  if (section) {
    changed.set_scalar(*swarm, "nodes", in_all);
  } else if (swarm == nullptr) {
    changed.add_key(document, "swarm: {nodes: " + in_all + '}');
  } else {
    changed.set_scalar(document, "swarm", "{nodes: " + in_all + '}');
  }
}

bool has_swarm_nodes(const node& document, const std::string& in_all) {
  const node* held = child_of(document, "swarm");
  held = held == nullptr ? nullptr : child_of(*held, "nodes");
  return held != nullptr && held->text == in_all;
}

/// Whether `now` has the keys and values of `old`, apart from the node `removed` of `old`.
bool equals_without(const node& now, const node& old, const node& removed) {
  if (now.what != old.what || now.key != old.key || now.text != old.text) return false;
  auto next = now.children.begin();
  for (const node& child : old.children) {
    if (&child == &removed) continue;
    if (next == now.children.end() || !equals_without(*next++, child, removed)) return false;
  }
  return next == now.children.end();
}

}  // namespace

changed_text with_peers(const std::string& text, const std::string& name,
                        const std::vector<std::string>& peers) {
  const auto document = parse_document(text, name);
  if (!document) return messages::failure{document.error()};
  const node* list = host_list(*document);
  if (list == nullptr || list->children.size() != peers.size()) return no_hosts(name);
  annotated_text changed(text);
  for (std::size_t i = 0; i < peers.size(); ++i) {
    const node& host = list->children[i];
    if (host.what != node::kind::map || host.children.empty()) return no_hosts(name);
    const node* held = child_of(host, "peer");
    if (held == nullptr || held->text != peers[i]) changed.set_scalar(host, "peer", peers[i]);
  }
  return checked(std::move(changed), name, *list, [&](const node&, const node& now) {
    return std::ranges::equal(now.children, peers, [](const node& host, const std::string& peer) {
      const node* held = child_of(host, "peer");
      return held != nullptr && held->text == peer;
    });
  });
}

changed_text with_host(const std::string& text, const std::string& name, const host_options& added,
                       std::size_t nodes) {
  const auto document = parse_document(text, name);
  if (!document) return messages::failure{document.error()};
  const node* list = host_list(*document);
  if (list == nullptr) return no_hosts(name);
  const auto in_all = std::to_string(nodes);
  annotated_text changed(text);
  changed.add_element(*list, "{name: " + quoted(added.name) +
                                 ", address: " + quoted(added.address) +
                                 ", nodes: " + std::to_string(added.nodes) + '}');
  set_swarm_nodes(changed, *document, in_all);
  return checked(std::move(changed), name, *list, [&](const node& all, const node& now) {
    const node* last = child_of(now.children.back(), "name");
    return now.children.size() == list->children.size() + 1 && last != nullptr &&
           last->text == added.name && has_swarm_nodes(all, in_all);
  });
}

changed_text without_host(const std::string& text, const std::string& name, std::size_t index,
                          std::size_t nodes) {
  const auto document = parse_document(text, name);
  if (!document) return messages::failure{document.error()};
  const node* list = host_list(*document);
  if (list == nullptr || list->children.size() < 2 || index >= list->children.size() ||
      list->children[index].children.empty()) {
    return no_hosts(name);
  }
  annotated_text shortened(text);
  shortened.remove_element(*list, index);
  auto rest = checked(std::move(shortened), name, *list, [&](const node& all, const node&) {
    return equals_without(all, *document, list->children[index]);
  });
  if (!rest) return rest;
  const auto in_all = std::to_string(nodes);
  annotated_text counted(*rest);
  set_swarm_nodes(counted, *parse_document(*rest, name), in_all);
  return checked(std::move(counted), name, *list,
                 [&](const node& all, const node&) { return has_swarm_nodes(all, in_all); });
}

}  // namespace starling::deploy

#include "actors/core/topology/edge_list.hpp"

#include <algorithm>
#include <charconv>
#include <fstream>
#include <map>
#include <set>
#include <string>
#include <system_error>
#include <utility>

#include "actors/core/topology/edge_text.hpp"
#include "actors/core/topology/graph.hpp"

namespace starling::actors {

namespace {

/// Errors quote no more of a line than this.
constexpr std::size_t quoted_max = 60;

std::string shown(std::string_view text) {
  std::string out = "'";
  for (const char c : text.substr(0, quoted_max)) {
    out += static_cast<unsigned char>(c) < 0x20U ? ' ' : c;
  }
  while (out.size() > 1 && out.back() == ' ') out.pop_back();
  return out + (text.size() <= quoted_max ? "'" : "…'");
}

bool is_number(std::string_view word) {
  return !word.empty() && word.find_first_not_of("0123456789") == word.npos;
}

std::optional<std::uint32_t> number_of(std::string_view word) {
  std::uint32_t number = 0;
  const char* end = word.data() + word.size();
  const auto [stop, error] = std::from_chars(word.data(), end, number);
  if (error != std::errc{} || stop != end) return std::nullopt;
  return number;
}

/// Takes an edge list line by line; what is wrong is said once, with the line.
class edge_reader {
 public:
  edge_reader(std::string name, std::size_t nodes) : name_(std::move(name)), nodes_(nodes) {}

  topology_result read(std::istream& text) {
    text_lines lines(text);
    std::string line;
    for (line_ = 1; why_.empty() && lines.next(line); ++line_) take(line);
    if (why_.empty() && text.bad()) why_ = ": cannot be read to its end";
    if (why_.empty() && held_) take_held();
    if (why_.empty() && adjacency_possible_ && beyond_two_) refuse_adjacency();
    if (why_.empty()) renumber();
    if (!why_.empty()) return messages::failure{topology_error{"edge list " + name_ + why_}};
    return finish();
  }

 private:
  void refuse(const std::string& why) { why_ = ", line " + std::to_string(line_) + ": " + why; }

  void take(const std::string& line) {
    if (line_ == 1) {
      if (const auto format = foreign_format(line); !format.empty()) {
        return refuse("this is " + std::string(format) +
                      ", not an edge list: two nodes a line, as NetworkX's write_edgelist has it");
      }
    }
    auto words = edge_words(line);
    if (words.empty()) return;
    if (!first_seen_ && !nodes_at_ && (nodes_at_ = node_columns(words))) {
      header_size_ = words.size();
      return;
    }
    if (nodes_at_) words = nodes_of(words);
    if (words.size() < 2) {
      return refuse("expected two nodes, found " + shown(line) +
                    "; an adjacency list (write_adjlist) is not read, an edge list "
                    "(write_edgelist) is");
    }
    const bool numbers = is_number(words[0]) && is_number(words[1]);
    if (!numbers && (is_number(words[0]) || is_number(words[1]))) return refuse_mixture(line);
    if (!first_seen_) {
      first_seen_ = true;
      named_ = !numbers;
      if (named_) {  // or a header, as the next line shows
        held_.emplace(words[0], words[1]);
        held_line_ = line_;
        return;
      }
    } else if (held_) {
      named_ = !numbers;
      if (named_) take_held();
      held_.reset();
      if (!why_.empty()) return;
    }
    if (named_ == numbers) return refuse_mixture(line);
    if (named_) {
      take_names(words[0], words[1]);
    } else {
      take_numbers(words, line);
    }
    if (why_.empty() && pairs_.size() > edges_max) {
      refuse("has more than " + std::to_string(edges_max) + " edges");
    }
  }

  /// R leaves out the name of the first column, which numbers the rows.
  [[nodiscard]] std::vector<std::string_view> nodes_of(
      const std::vector<std::string_view>& words) const {
    const std::size_t shift = words.size() == header_size_ + 1 ? 1 : 0;
    std::vector<std::string_view> nodes;
    for (const std::size_t at : {nodes_at_->first + shift, nodes_at_->second + shift}) {
      if (at < words.size()) nodes.push_back(words[at]);
    }
    return nodes;
  }

  void refuse_mixture(const std::string& line) {
    refuse("expected two node numbers from 0 to " + std::to_string(nodes_ - 1) + ", found " +
           shown(line));
  }

  void take_numbers(const std::vector<std::string_view>& words, const std::string& line) {
    const auto a = number_of(words[0]);
    const auto b = number_of(words[1]);
    if (!a || !b) return refuse_mixture(line);
    if (*a == *b) return refuse("expected two different nodes, found " + shown(line));
    if (std::max(*a, *b) >= nodes_ && beyond_.empty()) {
      refuse_mixture(line);
      std::swap(beyond_, why_);
    }
    pairs_.emplace_back(std::minmax(*a, *b));
    if (adjacency_possible_) consider_adjacency(words);
  }

  /// In an adjacency list each node begins one line at most, and only nodes follow, none twice.
  void consider_adjacency(const std::vector<std::string_view>& words) {
    const std::set<std::string_view> all(words.begin(), words.end());
    const auto could_be_node = [this](std::string_view word) {
      const auto number = number_of(word);
      return number && *number <= nodes_;
    };
    adjacency_possible_ = std::ranges::all_of(words, could_be_node) && all.size() == words.size() &&
                          begun_.insert(std::string(words.front())).second;
    beyond_two_ = beyond_two_ || words.size() > 2;
    if (!adjacency_possible_) begun_.clear();
  }

  void refuse_adjacency() {
    why_ =
        ": this may be an adjacency list, whose third column is one more neighbour; write two "
        "nodes a line (NetworkX: write_edgelist(graph, file, data=False))";
  }

  void take_names(std::string_view first, std::string_view second) {
    if (first == second) return refuse("expected two different nodes, found " + shown(first));
    const std::uint32_t a = place_of(first);
    const std::uint32_t b = place_of(second);
    pairs_.emplace_back(std::minmax(a, b));
    if (places_.size() > nodes_) {
      refuse("names more nodes than the " + std::to_string(nodes_) + " of swarm.nodes, one is " +
             shown(second));
    }
  }

  void take_held() {
    const std::size_t now = std::exchange(line_, held_line_);
    take_names(held_->first, held_->second);
    line_ = now;
  }

  std::uint32_t place_of(std::string_view name) {
    const auto next = static_cast<std::uint32_t>(places_.size());
    return places_.emplace(std::string(name), next).first->second;
  }

  void renumber() {
    if (named_) return renumber_names();
    if (beyond_.empty()) return;
    std::set<std::uint32_t> all;
    for (const auto& [a, b] : pairs_) {
      all.insert({a, b});
      if (all.size() > nodes_) {
        why_ = beyond_ + "; the list has more nodes than swarm.nodes, which is " +
               std::to_string(nodes_);
        return;
      }
    }
    if (all.size() < nodes_) {
      why_ = beyond_;
      return;
    }
    const std::vector<std::uint32_t> ascending(all.begin(), all.end());
    const auto place = [&](std::uint32_t number) {
      return static_cast<std::uint32_t>(std::ranges::lower_bound(ascending, number) -
                                        ascending.begin());
    };
    for (auto& [a, b] : pairs_) a = place(a), b = place(b);
    remark_ = "its nodes " + std::to_string(ascending.front()) + " to " +
              std::to_string(ascending.back()) + " are the nodes 0 to " +
              std::to_string(nodes_ - 1) + " here, in the same order";
  }

  void renumber_names() {
    if (places_.size() < nodes_) {
      why_ = ": names " + std::to_string(places_.size()) + " nodes, and swarm.nodes is " +
             std::to_string(nodes_);
      return;
    }
    std::vector<std::uint32_t> sorted(places_.size());
    std::uint32_t next = 0;
    for (const auto& [name, place] : places_) sorted[place] = next++;
    for (auto& [a, b] : pairs_) a = sorted[a], b = sorted[b];
    for (auto& [a, b] : pairs_) {
      if (a > b) std::swap(a, b);
    }
    remark_ = "its nodes are numbered by name: " + shown(places_.begin()->first) + " is node 0, " +
              shown(places_.rbegin()->first) + " is node " + std::to_string(nodes_ - 1);
  }

  topology_result finish() {
    std::sort(pairs_.begin(), pairs_.end());
    pairs_.erase(std::unique(pairs_.begin(), pairs_.end()), pairs_.end());
    if (const auto lost = unreachable_from_first(nodes_, pairs_)) {
      return messages::failure{
          topology_error{"edge list " + name_ + ": joins not all of the " + std::to_string(nodes_) +
                         " nodes, no path leads from node 0 to node " + std::to_string(*lost) +
                         "; every node must be reachable from every other"}};
    }
    if (!remark_.empty()) remark_ = "edge list " + name_ + ": " + remark_;
    return make_graph("edges", nodes_, pairs_, std::move(remark_));
  }

  std::string name_;
  std::size_t nodes_;
  std::size_t line_ = 1;
  std::string why_;     ///< After the name; empty: nothing is wrong so far.
  std::string beyond_;  ///< What to say of the first number that is no node's here.
  std::vector<node_pair> pairs_;
  bool first_seen_ = false;
  bool named_ = false;                                       ///< Names, not numbers.
  std::optional<std::pair<std::string, std::string>> held_;  ///< The first line: names or a header.
  std::size_t held_line_ = 0;
  std::optional<std::pair<std::size_t, std::size_t>> nodes_at_;  ///< Where a header says it.
  std::size_t header_size_ = 0;
  std::map<std::string, std::uint32_t, std::less<>> places_;  ///< Of names, as they came.
  bool adjacency_possible_ = true;
  bool beyond_two_ = false;
  std::set<std::string> begun_;
  std::string remark_;
};

}  // namespace

topology_result read_edges(std::istream& text, const std::string& name, std::size_t nodes) {
  return edge_reader(name, nodes).read(text);
}

topology_result make_edges(const starling::topology::edges& options, std::size_t nodes) {
  const std::string name = options.file.string();
  std::ifstream file(name, std::ios::binary);
  if (!file) {
    return messages::failure{
        topology_error{"edge list " + name + ": cannot be opened for reading"}};
  }
  return read_edges(file, name, nodes);
}

}  // namespace starling::actors

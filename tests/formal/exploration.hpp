#pragma once

#include <algorithm>
#include <cstddef>
#include <deque>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

namespace formal {

using invariant_names = std::vector<std::string_view>;

struct exploration {
  std::size_t states = 0;
  /// States in which the protocol has done its job. With none, the invariants would say nothing.
  std::size_t goals = 0;
  std::string violated;            ///< Empty if every invariant holds.
  std::vector<std::string> trace;  ///< A shortest path to the violation.
};

/// Visits every reachable state breadth first, until one violates the invariant `wanted`, or any
/// invariant if `wanted` is empty. Keys are compared whole, so no state is lost to a collision.
///
/// A model has `initial()`, `key(state)`, `violated(state)`, `is_goal(state)` and
/// `successors(state, add)`, which calls `add(next, describe)` for each possible event.
template <class Model>
exploration explore(Model model, std::string_view wanted) {
  using state = decltype(model.initial());
  std::vector<std::pair<std::size_t, std::string>> reached_by{{0, ""}};  // parent and event
  std::deque<state> queue{model.initial()};
  std::unordered_set<std::string> seen{model.key(queue.front())};
  exploration result;
  for (; !queue.empty(); queue.pop_front()) {
    const std::size_t number = result.states++;
    const state& current = queue.front();
    if (model.is_goal(current)) ++result.goals;
    for (const auto name : model.violated(current)) {
      if (!wanted.empty() && name != wanted) continue;
      result.violated = name;
      for (std::size_t at = number; at != 0; at = reached_by[at].first) {
        result.trace.push_back(reached_by[at].second);
      }
      std::ranges::reverse(result.trace);
      return result;
    }
    model.successors(current, [&](state next, const auto& describe) {
      if (!seen.insert(model.key(next)).second) return;
      reached_by.emplace_back(number, describe());
      queue.push_back(std::move(next));
    });
  }
  return result;
}

/// The bytes of a range of plain values, for use in a key.
std::string bytes_of(const auto& range) {
  return {reinterpret_cast<const char*>(std::data(range)),
          std::size(range) * sizeof(*std::data(range))};
}

/// Words and numbers, separated by spaces.
std::string sentence(const auto&... words) {
  std::string text;
  const auto append = [&text](const auto& word) {
    if (!text.empty()) text += ' ';
    if constexpr (requires { std::to_string(word); }) {
      text += std::to_string(word);
    } else {
      text += word;
    }
  };
  (append(words), ...);
  return text;
}

}  // namespace formal

#pragma once

#include <doctest/doctest.h>

#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "actors/simulator/invariants/run_invariants.hpp"

// Histories that are written event by event, to show what each invariant rejects.

namespace written {

using namespace starling;
using actors::invariant;
using actors::member_report;
using actors::run_history;
using names = std::vector<std::string>;

inline messages::tensor scalar(float value) {
  return messages::tensor(std::span<const float>(&value, 1));
}

inline messages::letter update(std::uint32_t from, std::uint32_t to, std::uint64_t round,
                               float value = 0) {
  return {{from}, {to}, messages::model_update{{round}, {round - 1}, {1}, 0, scalar(value)}};
}

inline names violated(const actors::invariant_checks& checks) {
  names all;
  for (const auto& one : checks.violations) all.emplace_back(to_string(one.which));
  return all;
}

/// Four nodes; in a star, member 4 is the root.
struct history : run_history {
  explicit history(const topology::options& who = topology::mesh{}) {
    options.nodes = 4;
    options.topology = who;
    graph = *actors::make_topology(who, options.nodes, options.seed);
  }

  template <class Event>
  void add(Event what) {
    events.push_back({std::move(what), now});
  }
  void receive(std::uint32_t member, std::uint64_t round, const std::vector<std::uint32_t>& from) {
    for (const auto sender : from) add(received{update(sender, member, round)});
  }
  /// Returns the report, which is valid until the next event.
  member_report& close(std::uint32_t member, std::uint64_t round,
                       const std::vector<std::uint32_t>& counted = {}) {
    member_report report;
    report.member = {member};
    report.round = {round};
    report.accepted = counted.size();
    for (const auto peer : counted) report.counted.push_back({{peer}});
    add(std::move(report));
    return std::get<member_report>(events.back().what);
  }
  /// A round in which a node of the mesh uses the updates of all.
  member_report& whole_round(std::uint32_t member, std::uint64_t round) {
    for (std::uint32_t other = 0; other < 4; ++other) {
      if (other != member) receive(member, round, {other});
    }
    return close(member, round, {0, 1, 2, 3});
  }

  [[nodiscard]] actors::invariant_checks checks() const {
    actors::invariant_checks all;
    actors::check_history(*this, all);
    return all;
  }
  [[nodiscard]] names violations() const { return violated(checks()); }

  messages::duration now{};
};

}  // namespace written

#pragma once

#include <set>

#include "tests/formal/member_graph.hpp"

namespace formal {

/// Real members and a real leader. Every packet that was ever sent may arrive at any time, any
/// number of times or never, and the leader's deadline may pass at any time. One party restarts.
class honest_sum_model {
 public:
  enum class restart_of : unsigned char { a_member, the_leader };
  struct state {
    std::vector<member_state> members;
    std::uint32_t leader = 0;
    std::uint32_t stopped = no_member;       ///< The member that restarted and refused to go on.
    std::uint32_t old_requests = no_member;  ///< What the leader sent before it restarted.
  };

  honest_sum_model(bucket_terms terms, restart_of who) : graph_(terms), who_(who) {
    leaders_.push_back({secure_combiner(graph_.bucket.session, combiner_role::leader)});
  }

  state initial() {
    state first;
    for (member_index i = 0; i < graph_.bucket.session.terms.size; ++i) {
      first.members.push_back(graph_.begin(i, 0));
    }
    return first;
  }
  static std::string key(const state& of) {
    return bytes_of(of.members) + bytes_of(std::array{of.leader, of.stopped, of.old_requests});
  }
  [[nodiscard]] bool is_goal(const state& in) const {
    return leaders_[in.leader].core.step() == secure_step::finished;
  }
  [[nodiscard]] invariant_names violated(const state& in) const {
    auto names = graph_.violated(in.members, 0);
    const auto& total = leaders_[in.leader].core.sum();
    if (is_goal(in) && (!total || total->sum != graph_.bucket.plain_sum(total->survivors))) {
      names.emplace_back("SumIsExact");
    }
    return names;
  }

  void successors(const state& from, const auto& add) {
    deliver(leaders_[from.leader].requests, from, add);
    if (from.old_requests != no_member) deliver(leaders_[from.old_requests].requests, from, add);
    for (member_index i = 0; i < from.members.size(); ++i) {
      // The leader keeps an early packet until its step, so a later arrival is the same.
      const auto step = static_cast<std::size_t>(leaders_[from.leader].core.step());
      const auto& sent = graph_.facts(from.members[i]).sent;
      for (std::size_t of = 0; of <= step && of < sent.size(); ++of) {
        for (const packet_id packet : sent[of]) {
          state next = from;
          next.leader = leader_after(from.leader, {i, packet});
          add(next, [&] { return sentence("the leader gets", graph_.describe(packet), "of", i); });
        }
      }
    }
    state next = from;
    next.leader = leader_after(from.leader, deadline);
    add(next, [] { return sentence("the leader's deadline passes"); });
    restart(from, add);
  }

 private:
  using addressed = std::pair<member_index, packet_id>;
  static constexpr addressed deadline{no_member, 0};
  struct leader_node {
    secure_combiner core;
    std::set<addressed> accepted{};
    std::set<addressed> requests{};
    std::map<addressed, std::uint32_t> next{};
  };

  void deliver(const std::set<addressed>& requests, const state& from, const auto& add) {
    for (const addressed& request : requests) {
      const member_index to = request.first;
      if (to == from.stopped) continue;
      state next = from;
      next.members[to] = graph_.receive(from.members[to], request.second);
      if (next.members[to] == from.members[to]) continue;
      add(next, [&] { return sentence("member", to, "gets", graph_.describe(request.second)); });
    }
  }

  void restart(const state& from, const auto& add) {
    if (from.stopped != no_member || from.old_requests != no_member) return;
    if (who_ == restart_of::the_leader) {
      const auto first = first_with_requests_.emplace(leaders_[from.leader].requests, from.leader);
      return add(state{from.members, 0, no_member, first.first->second},
                 [] { return sentence("the leader restarts"); });
    }
    for (member_index i = 0; i < from.members.size(); ++i) {
      state next = from;
      const member_state again = graph_.begin(i, 1);
      next.stopped = again == no_member ? i : no_member - 1;
      if (again != no_member) next.members[i] = again;
      add(next, [&] { return sentence("member", i, "restarts"); });
    }
  }

  /// Leaders that have accepted and sent the same packets, in whatever order, are one state.
  std::uint32_t leader_after(std::uint32_t from, addressed event) {
    auto& before = leaders_[from];
    const auto [known, added] = before.next.emplace(event, from);
    if (!added) return known->second;
    leader_node after{before.core, before.accepted, before.requests};
    std::vector<combiner_packet> requests;
    if (event == deadline) {
      requests = after.core.close_step();
    } else if (auto answer = after.core.receive(event.first, graph_.packet(event.second))) {
      requests = std::move(*answer);
      after.accepted.insert(event);
    }
    for (const auto& one : requests) after.requests.emplace(one.to, graph_.intern(one.packet));
    if (after.accepted == before.accepted && after.requests == before.requests) return from;
    const auto [at, is_new] = leader_ids_.emplace(std::pair(after.accepted, after.requests),
                                                  static_cast<std::uint32_t>(leaders_.size()));
    if (is_new) leaders_.push_back(std::move(after));
    return known->second = at->second;
  }

  member_graph graph_;
  restart_of who_;
  std::deque<leader_node> leaders_;
  std::map<std::pair<std::set<addressed>, std::set<addressed>>, std::uint32_t> leader_ids_;
  std::map<std::set<addressed>, std::uint32_t> first_with_requests_;
};

}  // namespace formal

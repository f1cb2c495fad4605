#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <unordered_map>

#include "tests/aggregation/secure/test_bucket.hpp"
#include "tests/formal/exploration.hpp"

namespace formal {

using namespace secure_test;

using packet_id = std::uint32_t;
using member_state = std::uint32_t;
inline constexpr member_state no_member = UINT32_MAX;

/// A member's secrets are named by their public mask key.
using secret_owner = starling::messages::agreement_key;

/// What a member in one state has been told and has sent, read from the packets.
struct member_facts {
  member_index member = 0;
  std::size_t restarts = 0;
  std::vector<packet_id> accepted{};
  std::array<std::vector<packet_id>, 5> sent{};  ///< By `secure_step`.
  secret_owner own{};
  std::vector<signed_keys> key_list{};
  std::vector<signed_keys> masked_against{};
  std::vector<std::vector<member_index>> signed_lists{};
  std::vector<revealed_shares> revealed{};
};

/// The states of real `secure_member` cores, found on demand. A state is the sequence of packets
/// that the core has accepted; each transition runs the core once and is then remembered.
class member_graph {
 public:
  explicit member_graph(bucket_terms terms) : bucket(terms, 2) {}

  packet_id intern(const secure_packet& packet) {
    const auto key = bytes_of(packet.control.bytes()) + bytes_of(packet.words.bytes());
    const auto [at, added] = packet_ids_.emplace(key, static_cast<packet_id>(packets_.size()));
    if (added) packets_.push_back(packet);
    return at->second;
  }
  [[nodiscard]] const secure_packet& packet(packet_id id) const { return packets_[id]; }
  [[nodiscard]] const member_facts& facts(member_state of) const { return nodes_[of].facts; }

  /// The first state; `no_member` if the core refuses. After a restart the member has new entropy,
  /// and its owner remembers the round.
  member_state begin(member_index member, std::size_t restarts) {
    const auto [known, added] = first_states_.emplace(std::pair(member, restarts), no_member);
    if (!added) return known->second;
    member_facts facts{member, restarts};
    const auto core = replay(facts);
    if (!core) return no_member;
    const auto& keys = core->sent().front().packet;
    facts.sent[0].push_back(intern(keys));
    facts.own = body_of<signed_keys>(keys).mask_key;
    return known->second = add(std::move(facts));
  }

  /// The state after `request`; `from` itself if the core rejects it.
  member_state receive(member_state from, packet_id request) {
    auto& node = nodes_[from];
    const auto [known, added] = node.next.emplace(request, from);
    if (!added) return known->second;
    if (!node.core) node.core = replay(node.facts);
    const auto answer = node.core->receive(packets_[request]);
    if (!answer) return from;
    node.core.reset();
    auto facts = node.facts;
    note(facts, request, answer->value().packet);
    return known->second = add(std::move(facts));
  }

  [[nodiscard]] std::string describe(packet_id id) const {
    return std::visit([](const auto& body) { return sentence(body.name, members_in(body)); },
                      inspect_packet(packets_[id]).value());
  }

  /// The invariants about revealed shares that these states of honest members violate, if
  /// `colluders` other members sign whatever they are asked to.
  [[nodiscard]] invariant_names violated(const std::vector<member_state>& states,
                                         std::size_t colluders) const {
    invariant_names names;
    std::map<std::pair<member_index, member_index>, bool> was_of_seed;  // by holder and owner
    const revealed_shares* first = nullptr;
    for (const member_state state : states) {
      for (const auto& lists : facts(state).revealed) {
        std::size_t seeds = 0;
        for (const auto& owner : lists.masked_against) {
          const bool seed = std::ranges::binary_search(lists.survivors, owner.member);
          const auto at = was_of_seed.emplace(std::pair(facts(state).member, owner.member), seed);
          if (at.first->second != seed) names.emplace_back("NeverBothShares");
          if (seed) ++seeds;
        }
        if (first == nullptr) first = &lists;
        if (first->survivors != lists.survivors || first->masked_against != lists.masked_against) {
          names.emplace_back("OneSurvivorList");
        }
        if (std::min(seeds, signers(states, lists) + colluders) < bucket.session.terms.threshold) {
          names.emplace_back("ThresholdToUnmask");
        }
      }
    }
    return names;
  }

  const test_bucket bucket;

 private:
  struct graph_node {
    member_facts facts;
    std::optional<secure_member> core{};  ///< In this state; it has seen every rejected packet.
    std::unordered_map<packet_id, member_state> next{};
  };

  template <class Body>
  static std::string members_in(const Body& body) {
    std::string text;
    const auto& list = std::get<0>(Body::fields(body));
    if constexpr (requires { list.front().member; }) {
      for (const auto& entry : list) text += std::to_string(entry.member);
    } else if constexpr (requires { list.front(); }) {
      for (const auto member : list) text += std::to_string(member);
    }
    return text;
  }

  member_state add(member_facts facts) {
    nodes_.push_back({std::move(facts)});
    return static_cast<member_state>(nodes_.size() - 1);
  }

  [[nodiscard]] std::optional<secure_member> replay(const member_facts& facts) const {
    const auto last_round = facts.restarts > 0 ? bucket.session.round.value : 0;
    auto core = bucket.begin(facts.member, {last_round}, facts.restarts);
    if (!core) return std::nullopt;
    static_cast<void>(core->contribute(bucket.input_of(facts.member)));
    for (const packet_id id : facts.accepted) static_cast<void>(core->receive(packets_[id]));
    return std::move(*core);
  }

  void note(member_facts& facts, packet_id request, const secure_packet& answer) {
    const auto body = inspect_packet(packets_[request]).value();
    auto step = secure_step::reveal;
    if (const auto* keys = std::get_if<key_list>(&body)) {
      step = secure_step::shares;
      facts.key_list = keys->keys;
    } else if (const auto* delivery = std::get_if<share_delivery>(&body)) {
      step = secure_step::input;
      facts.masked_against = facts.key_list;
      std::erase_if(facts.masked_against, [&](const signed_keys& one) {
        return one.member != facts.member &&
               std::ranges::count(delivery->shares, one.member, &addressed_shares::member) == 0;
      });
    } else if (const auto* list = std::get_if<survivor_list>(&body)) {
      step = secure_step::confirm;
      facts.signed_lists.push_back(list->survivors);
    } else {
      facts.revealed.push_back(body_of<revealed_shares>(answer));
    }
    facts.accepted.push_back(request);
    facts.sent[static_cast<std::size_t>(step)].push_back(intern(answer));
  }

  [[nodiscard]] std::size_t signers(const std::vector<member_state>& states,
                                    const revealed_shares& lists) const {
    return static_cast<std::size_t>(std::ranges::count_if(states, [&](member_state state) {
      return facts(state).masked_against == lists.masked_against &&
             std::ranges::count(facts(state).signed_lists, lists.survivors) > 0;
    }));
  }

  std::deque<secure_packet> packets_;
  std::unordered_map<std::string, packet_id> packet_ids_;
  std::deque<graph_node> nodes_;
  std::map<std::pair<member_index, std::size_t>, member_state> first_states_;
};

}  // namespace formal

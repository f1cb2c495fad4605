#pragma once

#include <set>

#include "aggregation/secure/secure_keys.hpp"
#include "tests/formal/member_graph.hpp"

namespace formal {

/// Three real members, and a dishonest combiner that holds the keys of member 3; t = 3.
///
/// At any time the combiner may send any member any list that it can assemble from what was sent,
/// from what member 3 can sign or encrypt, and from forgeries. Member 0 may restart once; the
/// honest members are interchangeable, so one is enough.
class dishonest_sum_model {
 public:
  /// The honest members by index, then what member 0 was before its restart.
  using state = std::vector<member_state>;

  dishonest_sum_model() : graph_({4, 3, 1}) {
    const auto key = channel_.public_key();
    corrupt_keys_ = signed_by_corrupt({corrupt, corrupt_signer().public_key(), key, key, {}, {}});
  }

  state initial() { return {graph_.begin(0, 0), graph_.begin(1, 0), graph_.begin(2, 0)}; }
  static std::string key(const state& of) { return bytes_of(of); }
  [[nodiscard]] bool is_goal(const state& in) const {
    return std::ranges::count_if(in, [&](member_state one) {
             return one != no_member && !graph_.facts(one).revealed.empty();
           }) >= 2;
  }
  [[nodiscard]] invariant_names violated(state in) const {
    std::erase(in, no_member);
    auto names = graph_.violated(in, 1);
    for (const member_state one : in) {
      if (is_exposed(in, graph_.facts(one))) names.emplace_back("InputStaysHidden");
    }
    return names;
  }

  void successors(const state& from, const auto& add) {
    for (member_index to = 0; to < corrupt; ++to) {
      // A core accepts four packets. The limits keep the search finite when a guard is removed.
      if (from[to] == no_member || graph_.facts(from[to]).accepted.size() >= (to == 0 ? 6U : 4U)) {
        continue;
      }
      for (std::size_t step = 0; step < 4; ++step) {
        for (const member_state after : answers(from, to, static_cast<secure_step>(step))) {
          state next = from;
          next[to] = after;
          add(next, [&] {
            return sentence("member", to, "gets",
                            graph_.describe(graph_.facts(after).accepted.back()));
          });
        }
      }
    }
    if (from.size() > corrupt) return;
    add(state{graph_.begin(0, 1), from[1], from[2], from[0]},
        [] { return sentence("member 0 restarts"); });
  }

 private:
  static constexpr member_index corrupt = 3;
  static constexpr std::size_t threshold = 3;
  /// The packets of one step so far, with their senders.
  using observed = std::vector<std::pair<member_index, packet_id>>;
  template <class Entry>
  using choices = std::array<std::vector<Entry>, 4>;

  /// Every list with at most one of the choices for each member.
  template <class Body, class Entry>
  static std::vector<secure_body> every_list(const choices<Entry>& by_member) {
    std::vector<std::vector<Entry>> lists(1);
    for (const auto& entries : by_member) {
      for (const auto& list : std::vector(lists)) {
        for (const auto& entry : entries) lists.emplace_back(list).push_back(entry);
      }
    }
    std::vector<secure_body> bodies;
    for (const auto& list : lists) bodies.emplace_back(Body{list});
    return bodies;
  }

  [[nodiscard]] const starling::messages::signing_pair& corrupt_signer() const {
    return graph_.bucket.signers[corrupt];
  }
  [[nodiscard]] signed_keys signed_by_corrupt(signed_keys keys) const {
    keys.signature = corrupt_signer().sign(key_statement(graph_.bucket.digest, keys));
    return keys;
  }

  /// A forgery has the combiner's keys, under the signing key of member 3 or of the victim.
  [[nodiscard]] std::vector<secure_body> key_lists(const observed& packets) const {
    choices<signed_keys> keys;
    for (const auto& [member, id] : packets) {
      keys[member].push_back(body_of<signed_keys>(graph_.packet(id)));
    }
    for (member_index member = 0; member < corrupt; ++member) {
      auto forged = corrupt_keys_;
      forged.member = member;
      keys[member].push_back(signed_by_corrupt(forged));
      forged.signer = graph_.bucket.signers[member].public_key();
      keys[member].push_back(signed_by_corrupt(forged));
    }
    keys[corrupt].push_back(corrupt_keys_);
    return every_list<key_list>(keys);
  }

  [[nodiscard]] std::vector<secure_body> deliveries(const observed& packets,
                                                    const member_facts& to) const {
    choices<addressed_shares> shares;
    for (const auto& [member, id] : packets) {
      for (const auto& entry : body_of<share_upload>(graph_.packet(id)).shares) {
        if (entry.member == to.member) shares[member].push_back({member, entry.shares});
      }
    }
    const auto keys = body_of<signed_keys>(graph_.packet(to.sent[0].front()));
    const auto channel = channel_secret(graph_.bucket.digest, channel_, keys).value();
    shares[corrupt].push_back({corrupt, encrypt_shares(channel, corrupt, to.member, {})});
    return every_list<share_delivery>(shares);
  }

  [[nodiscard]] std::vector<secure_body> confirmation_lists(const observed& packets,
                                                            const member_facts& to) const {
    const auto survivors =
        to.signed_lists.empty() ? std::vector<member_index>{} : to.signed_lists.back();
    const auto signature = corrupt_signer().sign(
        survivor_statement(graph_.bucket.digest, digest_of(to.masked_against), survivors));
    choices<confirmation> signatures;
    for (member_index member = 0; member <= corrupt; ++member) {
      signatures[member].push_back({member, signature});
    }
    for (const auto& [member, id] : packets) {
      signatures[member].push_back(body_of<confirmation>(graph_.packet(id)));
    }
    auto lists = every_list<confirmation_list>(signatures);
    lists.emplace_back(confirmation_list{std::vector(threshold, signatures[corrupt].front())});
    return lists;
  }

  /// The states in which the lists made from the packets of `step` can put member `to`.
  const std::set<member_state>& answers(const state& in, member_index to, secure_step step) {
    observed packets;
    for (const member_state one : in) {
      if (one == no_member || step == secure_step::input) continue;
      const auto& facts = graph_.facts(one);
      for (const packet_id id : facts.sent[static_cast<std::size_t>(step)]) {
        packets.emplace_back(facts.member, id);
      }
    }
    const auto [known, added] = answers_.try_emplace({in[to], step, packets});
    if (!added) return known->second;
    const auto& facts = graph_.facts(in[to]);
    std::vector<secure_body> requests;
    if (step == secure_step::keys) requests = key_lists(packets);
    if (step == secure_step::shares) requests = deliveries(packets, facts);
    if (step == secure_step::confirm) requests = confirmation_lists(packets, facts);
    if (step == secure_step::input) {
      requests = every_list<survivor_list>(choices<member_index>{{{0U}, {1U}, {2U}, {3U}}});
    }
    for (auto& request : requests) {
      const packet_id id = graph_.intern(graph_.bucket.packet(std::move(request)));
      known->second.insert(graph_.receive(in[to], id));
    }
    known->second.erase(in[to]);
    return known->second;
  }

  /// Whether the combiner holds t shares of the owner's seed, or of its mask key.
  [[nodiscard]] bool knows(const state& in, const secret_owner& owner, bool seed) const {
    if (owner == corrupt_keys_.mask_key) return true;
    std::set<member_index> holders;
    for (const member_state one : in) {
      const auto& facts = graph_.facts(one);
      for (const auto& keys : facts.key_list) {
        if (facts.own == owner && keys.channel_key == corrupt_keys_.channel_key) {
          holders.insert(keys.member);
        }
      }
      for (const auto& lists : facts.revealed) {
        const auto at = std::ranges::find(lists.masked_against, owner, &signed_keys::mask_key);
        if (at == lists.masked_against.end()) continue;
        if (std::ranges::binary_search(lists.survivors, at->member) == seed) {
          holders.insert(facts.member);
        }
      }
    }
    return holders.size() >= threshold;
  }

  /// Whether the combiner can compute every mask that the member has applied or will apply.
  [[nodiscard]] bool is_exposed(const state& in, const member_facts& member) const {
    if (!knows(in, member.own, true)) return false;
    if (knows(in, member.own, false)) return true;
    return !member.masked_against.empty() &&
           std::ranges::all_of(member.masked_against, [&](const signed_keys& other) {
             return other.mask_key == member.own || knows(in, other.mask_key, false);
           });
  }

  member_graph graph_;
  starling::messages::agreement_pair channel_{starling::messages::agreement_seed{}};
  signed_keys corrupt_keys_;
  std::map<std::tuple<member_state, secure_step, observed>, std::set<member_state>> answers_;
};

}  // namespace formal

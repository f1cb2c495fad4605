#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "aggregation/secure/secure_combiner.hpp"
#include "aggregation/secure/secure_member.hpp"

// A bucket with known keys and inputs, for tests, the fuzz target and the exploration.

namespace secure_test {

using namespace starling::aggregation;

template <class Secret>
Secret numbered_secret(std::size_t number) {
  Secret out;
  out.mutate()[0] = static_cast<std::byte>(number);
  out.mutate()[1] = static_cast<std::byte>(number >> 8U);
  return out;
}

struct test_bucket {
  explicit test_bucket(bucket_terms terms = {}, std::size_t dimension = 5) {
    session.run.value[0] = std::byte{1};
    session.round = {7};
    session.bucket = 2;
    session.base_model.value[0] = std::byte{3};
    session.terms = terms;
    session.dimension = dimension;
    for (std::size_t i = 0; i < terms.size; ++i) {
      signers.emplace_back(numbered_secret<starling::messages::signing_seed>(i + 1));
      session.members.push_back(starling::messages::peer_id_of(signers.back().public_key()));
    }
    digest = digest_of(session);
  }

  /// Inputs cover all 32 bits, so their sums wrap.
  [[nodiscard]] std::vector<std::int32_t> input_of(member_index member) const {
    std::vector<std::int32_t> input;
    for (std::uint32_t i = 0; i < session.dimension; ++i) {
      input.push_back(static_cast<std::int32_t>((member + 1) * 2654435761U * (i + 3) + i));
    }
    return input;
  }

  [[nodiscard]] std::vector<std::int32_t> plain_sum(const std::vector<member_index>& of) const {
    std::vector<std::int32_t> sum(session.dimension);
    for (const member_index member : of) {
      const auto input = input_of(member);
      for (std::size_t i = 0; i < sum.size(); ++i) {
        sum[i] = static_cast<std::int32_t>(std::int64_t{sum[i]} + input[i]);
      }
    }
    return sum;
  }

  /// `restarts` selects other entropy.
  [[nodiscard]] auto begin(member_index member, starling::messages::round_number last_round = {},
                           std::size_t restarts = 0) const {
    const auto entropy =
        numbered_secret<starling::messages::key_material>(1000 * (restarts + 1) + member);
    return secure_member::begin(session, member, signers[member], entropy, last_round);
  }

  [[nodiscard]] secure_packet packet(secure_body body) const {
    return {encode_control(digest, std::move(body)), {}};
  }

  secure_session session;
  secure_digest digest;
  std::vector<starling::messages::signing_pair> signers;
};

template <class Body>
Body body_of(const secure_packet& packet) {
  return std::get<Body>(inspect_packet(packet).value());
}

/// The members of a bucket and one leader, step by step.
struct test_sum {
  explicit test_sum(const test_bucket& bucket) : leader(bucket.session, combiner_role::leader) {
    for (member_index i = 0; i < bucket.session.terms.size; ++i) {
      members.push_back(bucket.begin(i).value());
      static_cast<void>(members.back().contribute(bucket.input_of(i)));
      silent_from.push_back(secure_step::finished);
    }
  }

  /// Gives the leader's pending requests to the members and their answers to the leader.
  void run_step() {
    const auto step = leader.step();
    for (const auto& request : std::exchange(pending, {})) {
      if (silent_from[request.to] <= step) continue;
      static_cast<void>(members[request.to].receive(request.packet));
    }
    for (member_index i = 0; i < members.size(); ++i) {
      if (silent_from[i] <= step || members[i].step() <= step) continue;
      auto requests = leader.receive(i, sent(i, step));
      if (requests && !requests->empty()) pending = std::move(*requests);
    }
    if (leader.step() == step) pending = leader.close_step();
  }

  /// Afterwards `pending` holds the requests of `step`, unless too few members are left.
  void run_until(secure_step step) {
    for (int i = 0; i < 5 && leader.step() < step; ++i) run_step();
  }

  [[nodiscard]] const secure_packet& sent(member_index member, secure_step step) const {
    return members[member].sent().at(static_cast<std::size_t>(step)).packet;
  }

  std::vector<secure_member> members;
  std::vector<secure_step> silent_from;  ///< The first step that each member does not answer.
  secure_combiner leader;
  std::vector<combiner_packet> pending;
};

}  // namespace secure_test

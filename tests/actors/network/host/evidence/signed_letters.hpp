#pragma once

#include <cstddef>
#include <memory>
#include <utility>

#include <doctest/doctest.h>

#include "actors/network/host/bulk/bulk_sender.hpp"
#include "actors/network/host/evidence/witness.hpp"
#include "actors/network/host/wire/sealed_line.hpp"
#include "tests/actors/network/host/bulk/bulk_letters.hpp"
#include "tests/actors/network/host/identities.hpp"

namespace signed_letters {

using namespace starling;
using actors::signed_update;
using actors::witness;
using identities::noon;

/// What b hears of a, with the proofs.
class two_hosts {
 public:
  two_hosts() {
    const messages::agreement_pair here(identities::seed<messages::agreement_seed>(60));
    const messages::agreement_pair there(identities::seed<messages::agreement_seed>(61));
    REQUIRE(to_b_.meet(to_a_.greeting("b", there, noon), here, noon));
    REQUIRE(to_a_.meet(to_b_.greeting("a", here, noon), there, noon));
  }
  [[nodiscard]] const messages::peer_id& a() const { return a_->registration.id; }

  signed_update proof_of(const messages::dispatch& said) {
    signed_update proof;
    REQUIRE(to_a_.open(to_b_.seal(said, noon).value(), noon, &proof));
    return proof;
  }
  signed_update list_proof_of(const messages::letter& list) {
    signed_update proof;
    REQUIRE(to_a_.open(to_b_.seal(list, noon).value(), noon, nullptr, &proof));
    return proof;
  }
  /// A letter as it travels, in one piece or as an outline beside its numbers.
  void carry(const messages::letter& what, witness& into, actors::packing how = {}) {
    actors::bulk_sender cutter(std::size_t{1} << 27U, how);
    const auto parts = cutter.cut(what);
    auto proof = proof_of(parts.back());
    if (const auto* outline = std::get_if<messages::outline>(&parts.back())) {
      into.hear(*outline, std::move(proof));
      into.complete(what);
    } else {
      into.hear(std::get<messages::letter>(parts.back()), std::move(proof));
    }
  }

 private:
  static actors::line_terms terms(const actors::own_identity& to) {
    return {messages::to_hex(to.registration.id.bytes()), messages::role::contributor, {}};
  }
  std::shared_ptr<const actors::own_identity> a_ = identities::who(1), b_ = identities::who(100);
  actors::sealed_line to_b_{a_, terms(*b_)}, to_a_{b_, terms(*a_)};
};

inline messages::letter update_of(std::uint32_t node, std::uint64_t round,
                                  const messages::tensor& x) {
  return {{node}, {5}, messages::model_update{{round}, {round - 1}, {30}, {0.5}, x}};
}

}  // namespace signed_letters

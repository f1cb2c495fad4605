#include "aggregation/secure/secure_member.hpp"

#include <algorithm>
#include <utility>

#include "aggregation/secure/masks.hpp"
#include "aggregation/secure/secure_keys.hpp"

namespace starling::aggregation {

namespace {

/// What a member derives from its entropy.
struct member_secrets {
  member_secrets(const secure_digest& session, const messages::key_material& entropy,
                 std::size_t threshold)
      : channel(
            messages::agreement_seed(derive_key(session, entropy.bytes(), "channel key").bytes())),
        mask_secret(derive_key(session, entropy.bytes(), "mask polynomial"), threshold),
        seed(derive_key(session, entropy.bytes(), "seed polynomial"), threshold),
        mask(mask_pair_of(session, mask_secret.secret())) {}

  [[nodiscard]] share_pair shares_for(member_index holder) const {
    share_pair both;
    const auto of_key = mask_secret.share(holder);
    const auto of_seed = seed.share(holder);
    std::ranges::copy(of_key.bytes(), both.mutate().begin());
    std::ranges::copy(of_seed.bytes(), both.mutate().begin() + shamir_scalar::size);
    return both;
  }

  messages::agreement_pair channel;
  shamir_polynomial mask_secret;
  shamir_polynomial seed;
  messages::agreement_pair mask;
};

/// The entry of `member` among ascending `peers`, or null.
auto* find_peer(auto& peers, member_index member) {
  const auto at =
      std::ranges::lower_bound(peers, member, {}, [](const auto& one) { return one.keys.member; });
  return at != peers.end() && at->keys.member == member ? &*at : nullptr;
}

std::vector<signed_keys> keys_of_peers(const auto& peers) {
  std::vector<signed_keys> keys;
  for (const auto& one : peers) keys.push_back(one.keys);
  return keys;
}

}  // namespace

messages::result<secure_member, secure_refusal> secure_member::begin(
    secure_session session, member_index self, const messages::signing_pair& signer,
    const messages::key_material& entropy, messages::round_number last_round) {
  if (!is_valid(session) || self >= session.members.size() ||
      session.members[self] != messages::peer_id_of(signer.public_key())) {
    return messages::failure{secure_refusal::invalid_session};
  }
  if (session.round <= last_round) return messages::failure{secure_refusal::round_used};
  return secure_member(std::move(session), self, signer, entropy);
}

secure_member::secure_member(secure_session session, member_index self,
                             const messages::signing_pair& signer,
                             const messages::key_material& entropy)
    : session_(std::move(session)),
      digest_(digest_of(session_)),
      self_(self),
      signer_(&signer),
      entropy_(entropy.copy()) {
  const member_secrets secrets(digest_, entropy_, session_.terms.threshold);
  own_keys_.member = self;
  own_keys_.signer = signer.public_key();
  own_keys_.channel_key = secrets.channel.public_key();
  own_keys_.mask_key = secrets.mask.public_key();
  own_keys_.seed_hash = seed_hash_of(digest_, secrets.seed.secret());
  own_keys_.signature = signer.sign(key_statement(digest_, own_keys_));
  send(own_keys_);
}

std::optional<member_packet> secure_member::contribute(std::span<const std::int32_t> input) {
  if (step() > secure_step::input || !input_.empty() || input.size() != session_.dimension) {
    return std::nullopt;
  }
  input_ = messages::shared_bytes(std::as_bytes(input));
  return mask_when_ready();
}

secure_member::answer secure_member::receive(const secure_packet& packet) {
  const auto body = decode_packet(packet, session_, digest_);
  if (!body) return messages::failure{body.error()};
  if (const auto* list = std::get_if<key_list>(&*body)) return on(*list);
  if (const auto* delivery = std::get_if<share_delivery>(&*body)) return on(*delivery);
  if (const auto* list = std::get_if<survivor_list>(&*body)) return on(*list);
  if (const auto* list = std::get_if<confirmation_list>(&*body)) return on(*list);
  return messages::failure{secure_rejection::malformed};
}

secure_member::answer secure_member::on(const key_list& list) {
  if (const auto why = out_of_turn(secure_step::shares)) return messages::failure{*why};
  if (list.keys.size() < session_.terms.threshold) {
    return messages::failure{secure_rejection::too_few};
  }
  if (std::ranges::find(list.keys, own_keys_) == list.keys.end()) {
    return messages::failure{secure_rejection::excluded};
  }
  const member_secrets secrets(digest_, entropy_, session_.terms.threshold);
  std::vector<peer> peers;
  share_upload upload;
  for (const auto& keys : list.keys) {
    auto shares = secrets.shares_for(keys.member);
    if (keys.member == self_) {
      peers.push_back({keys, {}, self_mask_key(digest_, secrets.seed.secret()), std::move(shares)});
      continue;
    }
    if (!is_authentic(keys, session_, digest_)) {
      return messages::failure{secure_rejection::bad_signature};
    }
    auto channel = channel_secret(digest_, secrets.channel, keys);
    auto mask = pairwise_mask_key(digest_, secrets.mask, self_, keys);
    if (!channel || !mask) return messages::failure{secure_rejection::bad_key};
    upload.shares.push_back({keys.member, encrypt_shares(*channel, self_, keys.member, shares)});
    peers.push_back({keys, std::move(*channel), std::move(*mask), {}});
  }
  peers_ = std::move(peers);
  entropy_ = {};
  return {send(std::move(upload))};
}

secure_member::answer secure_member::on(const share_delivery& delivery) {
  if (const auto why = out_of_turn(secure_step::input)) return messages::failure{*why};
  if (has_shares_) return messages::failure{secure_rejection::repeated};
  if (delivery.shares.size() + 1 < session_.terms.threshold) {
    return messages::failure{secure_rejection::too_few};
  }
  std::vector<member_index> senders;
  std::vector<share_pair> opened;
  for (const auto& [sender, encrypted] : delivery.shares) {
    const peer* from = find_peer(peers_, sender);
    if (from == nullptr || sender == self_)
      return messages::failure{secure_rejection::inconsistent};
    auto shares = decrypt_shares(from->channel, sender, self_, encrypted);
    if (!shares) return messages::failure{secure_rejection::bad_share};
    senders.push_back(sender);
    opened.push_back(std::move(*shares));
  }
  std::erase_if(peers_, [&](const peer& one) {
    return one.keys.member != self_ && !std::ranges::binary_search(senders, one.keys.member);
  });
  auto next = opened.begin();
  for (peer& one : peers_) {
    if (one.keys.member != self_) one.held = std::move(*next++);
  }
  has_shares_ = true;
  return mask_when_ready();
}

secure_member::answer secure_member::on(const survivor_list& list) {
  if (const auto why = out_of_turn(secure_step::confirm)) return messages::failure{*why};
  if (list.survivors.size() < session_.terms.threshold) {
    return messages::failure{secure_rejection::too_few};
  }
  if (!std::ranges::binary_search(list.survivors, self_)) {
    return messages::failure{secure_rejection::excluded};
  }
  for (const member_index survivor : list.survivors) {
    if (find_peer(peers_, survivor) == nullptr) {
      return messages::failure{secure_rejection::inconsistent};
    }
  }
  survivors_ = list.survivors;
  const auto statement = survivor_statement(digest_, digest_of(keys_of_peers(peers_)), survivors_);
  return {send(confirmation{self_, signer_->sign(statement)})};
}

secure_member::answer secure_member::on(const confirmation_list& list) {
  if (const auto why = out_of_turn(secure_step::reveal)) return messages::failure{*why};
  if (list.confirmations.size() < session_.terms.threshold) {
    return messages::failure{secure_rejection::too_few};
  }
  revealed_shares revealed{keys_of_peers(peers_), survivors_, {}};
  const auto statement =
      survivor_statement(digest_, digest_of(revealed.masked_against), survivors_);
  for (const auto& [member, signature] : list.confirmations) {
    const peer* signer = find_peer(peers_, member);
    if (signer == nullptr) return messages::failure{secure_rejection::inconsistent};
    if (!messages::verify(signer->keys.signer, statement, signature)) {
      return messages::failure{secure_rejection::bad_signature};
    }
  }
  for (peer& one : peers_) {
    const bool survived = std::ranges::binary_search(survivors_, one.keys.member);
    const auto share =
        one.held.bytes().subspan(survived ? share_bytes::size : 0, share_bytes::size);
    std::ranges::copy(share, revealed.shares.emplace_back().value.begin());
    one.held = {};  // the other share is gone for good
  }
  return {send(std::move(revealed))};
}

std::optional<secure_rejection> secure_member::out_of_turn(secure_step answered_in) const {
  if (step() == answered_in) return std::nullopt;
  return step() > answered_in ? secure_rejection::repeated : secure_rejection::early;
}

std::optional<member_packet> secure_member::mask_when_ready() {
  if (!has_shares_ || input_.empty()) return std::nullopt;
  // Of a pair, the lower member adds the mask and the higher subtracts it. The self mask is added.
  std::vector<word_mask> masks;
  for (peer& one : peers_) masks.push_back({std::move(one.mask), one.keys.member < self_});
  apply_masks(masks, input_.mutate());
  return send(masked_input{digest_of(keys_of_peers(peers_))}, std::exchange(input_, {}));
}

member_packet secure_member::send(secure_body body, messages::shared_bytes words) {
  sent_.push_back({step(), {encode_control(digest_, std::move(body)), std::move(words)}});
  return sent_.back();
}

}  // namespace starling::aggregation

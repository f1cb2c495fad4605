#include "aggregation/secure/secure_combiner.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include "aggregation/secure/masks.hpp"
#include "aggregation/secure/secure_keys.hpp"

namespace starling::aggregation {

namespace {

const addressed_shares* shares_to(const share_upload& upload, member_index recipient) {
  const auto at = std::ranges::lower_bound(upload.shares, recipient, {}, &addressed_shares::member);
  return at != upload.shares.end() && at->member == recipient ? &*at : nullptr;
}

/// Appends the masks that cancel those which involve `owner` in the sum of the survivors' inputs.
/// Returns false if `secret` is not what the owner committed to.
bool append_cancelling_masks(const secure_digest& session, const revealed_shares& lists,
                             const signed_keys& owner, const shamir_scalar& secret,
                             std::vector<word_mask>& masks) {
  if (std::ranges::binary_search(lists.survivors, owner.member)) {
    masks.push_back({self_mask_key(session, secret), true});
    return seed_hash_of(session, secret) == owner.seed_hash;
  }
  // The masks that the dropout would have applied cancel those of the survivors.
  const auto pair = mask_pair_of(session, secret);
  if (pair.public_key() != owner.mask_key) return false;
  for (const auto& other : lists.masked_against) {
    if (!std::ranges::binary_search(lists.survivors, other.member)) continue;
    auto key = pairwise_mask_key(session, pair, owner.member, other);
    if (!key) return false;
    masks.push_back({std::move(*key), other.member < owner.member});
  }
  return true;
}

}  // namespace

secure_combiner::secure_combiner(secure_session session, combiner_role role)
    : session_(std::move(session)),
      digest_(digest_of(session_)),
      step_(role == combiner_role::leader ? secure_step::keys : secure_step::reveal),
      asked_(session_.terms.size) {
  std::iota(asked_.begin(), asked_.end(), member_index{0});
}

messages::result<std::vector<combiner_packet>, secure_rejection> secure_combiner::receive(
    member_index from, const secure_packet& packet) {
  if (from >= session_.terms.size) return messages::failure{secure_rejection::malformed};
  const auto body = decode_packet(packet, session_, digest_);
  if (!body) return messages::failure{body.error()};
  if (step_ == secure_step::finished) return messages::failure{secure_rejection::repeated};
  verdict why = secure_rejection::malformed;
  if (const auto* keys = std::get_if<signed_keys>(&*body)) why = on(from, *keys);
  if (const auto* upload = std::get_if<share_upload>(&*body)) why = on(from, *upload);
  if (const auto* header = std::get_if<masked_input>(&*body)) why = on(from, *header, packet.words);
  if (const auto* signed_list = std::get_if<confirmation>(&*body)) why = on(from, *signed_list);
  if (const auto* revealed = std::get_if<revealed_shares>(&*body)) why = on(from, *revealed);
  if (why) return messages::failure{*why};
  if (!holders_.empty() && missing_inputs().empty()) unmask();
  return step_ < secure_step::reveal && missing().empty() ? close_step()
                                                          : std::vector<combiner_packet>{};
}

std::vector<combiner_packet> secure_combiner::close_step() {
  std::vector<combiner_packet> requests;
  // Packets that came early may already complete the next step.
  while (step_ < secure_step::reveal) {
    auto answered = asked_;
    std::erase_if(answered, [this](member_index member) { return !has_answered(member); });
    if (step_ == secure_step::shares && answered.size() < session_.terms.threshold)
      answered = mutual_sharers();
    if (answered.size() < session_.terms.threshold) break;
    begin_next_step(std::move(answered));
    for (auto& request : requests_to(asked_)) requests.push_back(std::move(request));
    if (!missing().empty()) break;
  }
  return requests;
}

std::vector<combiner_packet> secure_combiner::repeat() const {
  const bool has_led = !keys_.empty() && step_ != secure_step::keys;
  if (!has_led || !holders_.empty()) return {};
  return requests_to(missing());
}

std::vector<member_index> secure_combiner::missing() const {
  if (step_ == secure_step::finished) return {};
  if (step_ == secure_step::reveal && !holders_.empty()) return missing_inputs();
  auto members = asked_;
  std::erase_if(members, [this](member_index member) { return has_answered(member); });
  return members;
}

secure_combiner::verdict secure_combiner::on(member_index from, const signed_keys& keys) {
  if (keys.member != from) return secure_rejection::malformed;
  if (step_ != secure_step::keys || keys_.contains(from)) return secure_rejection::repeated;
  if (!is_authentic(keys, session_, digest_)) return secure_rejection::bad_signature;
  if (!messages::usable(keys.channel_key) || !messages::usable(keys.mask_key)) {
    return secure_rejection::bad_key;
  }
  keys_.emplace(from, keys);
  return std::nullopt;
}

secure_combiner::verdict secure_combiner::on(member_index from, const share_upload& upload) {
  if (step_ > secure_step::shares || uploads_.contains(from)) return secure_rejection::repeated;
  uploads_.emplace(from, upload);
  return std::nullopt;
}

/// An input is kept in any step, because the members may be following another leader.
secure_combiner::verdict secure_combiner::on(member_index from, const masked_input& header,
                                             const messages::shared_bytes& words) {
  if (inputs_.contains(from)) return secure_rejection::repeated;
  inputs_.emplace(from, input{header, words});
  return std::nullopt;
}

secure_combiner::verdict secure_combiner::on(member_index from, const confirmation& signed_list) {
  if (signed_list.member != from) return secure_rejection::malformed;
  if (step_ > secure_step::confirm || confirmations_.contains(from)) {
    return secure_rejection::repeated;
  }
  if (step_ == secure_step::confirm) {
    if (!std::ranges::binary_search(asked_, from)) return secure_rejection::excluded;
    if (!is_of_survivor_list(signed_list)) return secure_rejection::bad_signature;
  }
  confirmations_.emplace(from, signed_list);
  return std::nullopt;
}

secure_combiner::verdict secure_combiner::on(member_index from, const revealed_shares& revealed) {
  if (!holders_.empty() || reveals_.contains(from)) return secure_rejection::repeated;
  if (revealed.survivors.size() < session_.terms.threshold) return secure_rejection::too_few;
  if (!std::ranges::binary_search(revealed.survivors, from) ||
      !std::ranges::includes(revealed.masked_against, revealed.survivors, {},
                             &signed_keys::member)) {
    return secure_rejection::inconsistent;
  }
  reveals_.emplace(from, revealed);
  // Among t members that agree, at least two are honest and have checked these lists.
  std::vector<member_index> agreeing;
  for (const auto& [member, other] : reveals_) {
    if (other.survivors == revealed.survivors && other.masked_against == revealed.masked_against) {
      agreeing.push_back(member);
    }
  }
  if (agreeing.size() >= session_.terms.threshold) holders_ = std::move(agreeing);
  return std::nullopt;
}

bool secure_combiner::has_answered(member_index member) const {
  switch (step_) {
    case secure_step::keys:
      return keys_.contains(member);
    case secure_step::shares: {
      const auto upload = uploads_.find(member);
      return upload != uploads_.end() && std::ranges::all_of(asked_, [&](member_index other) {
               return other == member || shares_to(upload->second, other) != nullptr;
             });
    }
    case secure_step::input:
      return has_input(member, masked_against_);
    case secure_step::confirm:
      return confirmations_.contains(member);
    default:
      return reveals_.contains(member);
  }
}

/// Members that follow other leaders may have shared with fewer members than this one has asked.
/// Returns members that all have shares for each other; every leader drops the same ones.
std::vector<member_index> secure_combiner::mutual_sharers() const {
  auto members = asked_;
  std::erase_if(members, [this](member_index member) { return !uploads_.contains(member); });
  const auto omits = [this](member_index from, member_index to) {
    return from != to && shares_to(uploads_.at(from), to) == nullptr;
  };
  const auto conflicts_of = [&](member_index member) {
    return std::ranges::count_if(
        members, [&](member_index other) { return omits(member, other) || omits(other, member); });
  };
  while (members.size() >= session_.terms.threshold) {
    const auto worst = std::ranges::max_element(members, {}, conflicts_of);
    if (conflicts_of(*worst) == 0) break;
    members.erase(worst);
  }
  return members;
}

bool secure_combiner::has_input(member_index member, const secure_digest& masked_against) const {
  const auto found = inputs_.find(member);
  return found != inputs_.end() && found->second.header.masked_against == masked_against;
}

/// In the step `confirm`, `asked_` is the survivor list.
bool secure_combiner::is_of_survivor_list(const confirmation& signed_list) const {
  return std::ranges::binary_search(asked_, signed_list.member) &&
         messages::verify(keys_.at(signed_list.member).signer,
                          survivor_statement(digest_, masked_against_, asked_),
                          signed_list.signature);
}

std::vector<signed_keys> secure_combiner::asked_keys() const {
  std::vector<signed_keys> keys;
  for (const member_index member : asked_) keys.push_back(keys_.at(member));
  return keys;
}

secure_body secure_combiner::request_for(member_index member) const {
  if (step_ == secure_step::shares) return key_list{asked_keys()};
  if (step_ == secure_step::confirm) return survivor_list{asked_};
  if (step_ == secure_step::input) {
    share_delivery delivery;
    for (const member_index sender : asked_) {
      const auto* entry = sender == member ? nullptr : shares_to(uploads_.at(sender), member);
      if (entry != nullptr) delivery.shares.push_back({sender, entry->shares});
    }
    return delivery;
  }
  confirmation_list list;
  for (const member_index signer : asked_) list.confirmations.push_back(confirmations_.at(signer));
  list.confirmations.resize(session_.terms.threshold);
  return list;
}

std::vector<combiner_packet> secure_combiner::requests_to(
    const std::vector<member_index>& members) const {
  std::vector<combiner_packet> requests;
  secure_packet packet;
  for (const member_index member : members) {
    // Only the shares differ from member to member.
    if (requests.empty() || step_ == secure_step::input) {
      packet.control = encode_control(digest_, request_for(member));
    }
    requests.push_back({member, packet});
  }
  return requests;
}

std::vector<member_index> secure_combiner::missing_inputs() const {
  const auto& lists = reveals_.at(holders_.front());
  const auto masked_against = digest_of(lists.masked_against);
  auto members = lists.survivors;
  std::erase_if(members, [&](member_index member) { return has_input(member, masked_against); });
  return members;
}

void secure_combiner::begin_next_step(std::vector<member_index> answered) {
  asked_ = std::move(answered);
  step_ = static_cast<secure_step>(static_cast<unsigned>(step_) + 1);
  if (step_ == secure_step::input) masked_against_ = digest_of(asked_keys());
  if (step_ != secure_step::confirm) return;
  std::erase_if(confirmations_,
                [this](const auto& one) { return !is_of_survivor_list(one.second); });
}

void secure_combiner::unmask() {
  step_ = secure_step::finished;
  const auto inputs = std::exchange(inputs_, {});
  const auto& lists = reveals_.at(holders_.front());
  const shamir_interpolation interpolation(holders_);
  std::vector<word_mask> masks;
  for (std::size_t i = 0; i < lists.masked_against.size(); ++i) {
    std::vector<shamir_scalar> shares;
    for (const member_index holder : holders_) {
      shares.emplace_back(reveals_.at(holder).shares[i].bytes());
    }
    const auto secret = interpolation.secret(shares);
    if (!append_cancelling_masks(digest_, lists, lists.masked_against[i], secret, masks)) return;
  }
  secure_sum total{lists.survivors, std::vector<std::int32_t>(session_.dimension)};
  const auto words = std::as_writable_bytes(std::span(total.sum));
  for (const member_index survivor : lists.survivors) {
    add_words(inputs.at(survivor).words.bytes(), words);
  }
  apply_masks(masks, words);
  sum_ = std::move(total);
}

}  // namespace starling::aggregation

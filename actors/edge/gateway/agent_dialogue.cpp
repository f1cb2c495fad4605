#include "actors/edge/gateway/agent_dialogue.hpp"

#include <algorithm>
#include <numeric>

#include "messages/assertion.hpp"

namespace starling::actors {

using messages::set_up_status;

agent_dialogue::agent_dialogue(const optimizers::small_mlp& net,
                               const messages::agent_credentials& keys,
                               const messages::agent_nonce& entropy)
    : net_(net),
      verification_(keys.verification),
      session_(messages::agent_session::side::gateway, keys.link_key, entropy),
      mirror_(net.dimension()) {}

void agent_dialogue::want(const messages::train_agent& order, const messages::tensor& model) {
  if (!wanted_ || failure()) refusals_ = 0;
  wanted_ = order;
  target_ = model;
  has_begun_target_ = avoids_broadcast_ = false;
}

void agent_dialogue::deliver(const messages::train_agent& order, const messages::tensor& model) {
  want(order, model);
  delivers_ = true;
}

bool agent_dialogue::has_feature(std::uint32_t which) const {
  return (features_.value_or(0) & which) != 0;
}

bool agent_dialogue::is_keeping() const {
  return had_model_ && has_feature(set_up_status::can_keep);
}

bool agent_dialogue::may_take_broadcasts() const {
  return group_ && (!features_ || has_feature(set_up_status::takes_broadcasts));
}

bool agent_dialogue::holds_zeros() const {
  return std::ranges::all_of(mirror_, [](messages::q20 x) { return x == 0; });
}

bool agent_dialogue::awaits_model() const {
  if (!wanted_ || failure() || has_begun_target_ || avoids_broadcast_ || !may_take_broadcasts())
    return false;
  return delivers_ || !std::ranges::equal(target_.values(), mirror_, {}, messages::to_q20);
}

void agent_dialogue::use(std::shared_ptr<const model_broadcast> broadcast, chunks so_far) {
  STARLING_ASSERT(may_use_broadcast(), "an agent that needs no model is given a broadcast");
  begin_order();
  state_ = state::uses_broadcast;
  broadcast_ = std::move(broadcast);
  gaps_.resize(so_far == chunks::unsent ? broadcast_->chunks() : 0);
  std::iota(gaps_.begin(), gaps_.end(), std::size_t{0});
  gaps_least_ = broadcast_->chunks() + 1;
  repairs_in_vain_ = 0;
}

void agent_dialogue::leave_broadcast() {
  broadcast_.reset();
  gaps_.clear();
  has_begun_target_ = false;
  state_ = state::rests;
}

std::optional<std::vector<std::byte>> agent_dialogue::next() {
  if (!wanted_ || failure()) return std::nullopt;
  std::vector<std::byte> block(messages::agent_block_bytes_max);
  block.resize(state_ == state::greets
                   ? session_.greet(block)
                   : session_.seal(block, write_message(session_.room_in(block))));
  return block;
}

std::size_t agent_dialogue::write_message(std::span<std::byte> room) {
  if (state_ == state::sets_up) return write_set_up(room);
  if (state_ == state::asks_to_keep) return encode_for_agent(messages::keep_model{1}, room);
  if (state_ == state::ends_keeping) return encode_for_agent(messages::keep_model{0}, room);
  if (state_ == state::uses_broadcast) return write_use_broadcast(room);
  if (state_ == state::fetches)
    return encode_for_agent(messages::send_next_part{order_.round}, room);
  if (state_ == state::rests) begin_model();
  if (packer_.done()) {
    begin_training();
    return encode_for_agent(order_, room);
  }
  state_ = state::sends_model;
  std::array<std::byte, messages::agent_part_bytes_max> packed{};
  const auto part = packer_.pack(packed);
  messages::add_change(part, mirror_);
  return encode_for_agent(messages::model_part{part}, room);
}

std::size_t agent_dialogue::write_set_up(std::span<std::byte> room) const {
  const auto narrow = [](std::size_t n) { return static_cast<std::uint32_t>(n); };
  const messages::set_up_agent shape{narrow(net_.inputs), narrow(net_.hidden), narrow(net_.classes),
                                     messages::model_checksum(mirror_)};
  if (!group_) return encode_for_agent(shape, room);
  return encode_for_agent(messages::set_up_in_group{shape, std::as_bytes(std::span(&*group_, 1))},
                          room);
}

/// The order to train goes with it, which saves the gateway an exchange with each agent.
std::size_t agent_dialogue::write_use_broadcast(std::span<std::byte> room) const {
  constexpr std::size_t order_bytes_max = 64;
  std::array<std::byte, order_bytes_max> then{};
  const auto then_bytes = sends_final_ ? 0 : encode_for_agent(order_, then);
  const auto tag = session_.tag_for(broadcast_->bytes(), broadcast_->number());
  return encode_for_agent(
      messages::use_broadcast{.number = broadcast_->number(),
                              .chunks = static_cast<std::uint32_t>(broadcast_->chunks()),
                              .tag = tag,
                              .then = std::span(then).first(then_bytes)},
      room);
}

void agent_dialogue::begin_order() {
  order_ = wanted_.value();
  sends_final_ = delivers_;
  has_begun_target_ = true;
}

void agent_dialogue::begin_model() {
  begin_order();
  change_.assign(mirror_.size(), 0);
  messages::add_difference(change_, target_.values().data(), mirror_.data());
  const bool same = std::ranges::all_of(change_, [](messages::q20 x) { return x == 0; });
  auto coding = static_cast<messages::change_coding>(order_.coding);
  // Four bits suit a change, but would replace a good model with a coarse one.
  if (has_feature(set_up_status::has_model) && holds_zeros())
    coding = std::max(coding, messages::change_coding::int8);
  packer_ = {std::span(change_).first(same && !delivers_ ? 0 : change_.size()), coding,
             change_.size()};
}

void agent_dialogue::begin_training() {
  state_ = state::trains;
  change_.assign(mirror_.size(), 0);
  fetched_ = {};
}

std::optional<agent_update> agent_dialogue::hear(std::span<std::byte> block) {
  if (state_ == state::greets) {
    if (!session_.is_greeting(block)) return refuse(agent_rejection::malformed);
    session_.meet(block);
    state_ = state::sets_up;
    return std::nullopt;
  }
  const auto message = verified(block);
  if (message.empty()) return std::nullopt;
  if (state_ == state::uses_broadcast) return hear_about_broadcast(message);
  if (state_ == state::trains || state_ == state::fetches) return hear_part(message);
  hear_status(message);
  return std::nullopt;
}

std::optional<agent_update> agent_dialogue::hear_about_broadcast(
    std::span<const std::byte> message) {
  if (messages::held_chunks held; decode_for_agent(message, held)) {
    if (held.bits.size() != (broadcast_->chunks() + 7) / 8)
      return refuse(agent_rejection::malformed);
    hear_gaps(held.bits);
    return std::nullopt;
  }
  if (messages::agent_status status;
      decode_for_agent(message, status) && status.problem == status.bad_broadcast) {
    ++counts_["refused bad_broadcast"];
    leave_broadcast();
    avoids_broadcast_ = true;
    if (status.checksum != messages::model_checksum(mirror_)) refuse(agent_rejection::other_model);
    return std::nullopt;
  }
  ++counts_["broadcast_models"];
  mirror_ = std::exchange(broadcast_, nullptr)->result();
  if (!sends_final_) {
    begin_training();
    return hear_part(message);
  }
  state_ = state::sends_model;
  packer_ = {};
  hear_status(message);
  return std::nullopt;
}

/// Where repairs do not help, as when somebody sends other chunks, the session carries the model.
void agent_dialogue::hear_gaps(std::span<const std::byte> held_bits) {
  constexpr unsigned repairs_in_vain_max = 8;
  gaps_.clear();
  for (std::size_t i = 0; i < broadcast_->chunks(); ++i) {
    if ((held_bits[i / 8] >> (i % 8) & std::byte{1}) == std::byte{0}) gaps_.push_back(i);
  }
  if (gaps_.size() < gaps_least_) {
    gaps_least_ = gaps_.size();
  } else if (++repairs_in_vain_ == repairs_in_vain_max) {
    leave_broadcast();
    avoids_broadcast_ = true;
  }
}

std::span<const std::byte> agent_dialogue::verified(std::span<std::byte> block) {
  const auto opened = session_.open(block);
  if (opened.empty())
    refuse(!block.empty()             ? agent_rejection::forged
           : state_ == state::sets_up ? agent_rejection::other_key
                                      : agent_rejection::session_lost);
  if (opened.empty() || !verification_) return opened;
  const auto size = opened.size() - std::min(opened.size(), messages::agent_signature_bytes);
  const auto* text = reinterpret_cast<const unsigned char*>(opened.data());
  if (size == 0 ||
      crypto_sign_ed25519_verify_detached(text + size, text, size, verification_->data()) != 0) {
    refuse(agent_rejection::bad_signature);
    return {};
  }
  ++counts_["signatures_verified"];
  return opened.first(size);
}

void agent_dialogue::hear_status(std::span<const std::byte> message) {
  messages::agent_status status;
  if (!decode_for_agent(message, status) || status.problem != status.fine) {
    refuse(status.problem == status.too_large ? agent_rejection::model_too_large
                                              : agent_rejection::malformed);
    return;
  }
  if (state_ == state::sets_up) {
    set_up_status longer;
    if (!decode_for_agent(message, longer)) {
      refuse(agent_rejection::old_image);
      return;
    }
    const bool is_first = !features_;
    features_ = longer.features;
    had_model_ = (is_first || had_model_) && has_feature(set_up_status::has_model);
    if (status.checksum == 0) std::ranges::fill(mirror_, 0);
    ++counts_["sessions"];
    state_ = is_keeping() ? state::asks_to_keep : state::rests;
  } else if (state_ == state::asks_to_keep) {
    state_ = state::rests;
  }
  if (status.checksum != messages::model_checksum(mirror_)) {
    refuse(agent_rejection::other_model);
  } else if (state_ == state::ends_keeping) {
    state_ = state::rests;
    wanted_.reset();
  } else if (delivers_ && state_ == state::sends_model && packer_.done()) {
    state_ = sends_final_ && is_keeping() ? state::ends_keeping : state::rests;
    if (sends_final_ && !is_keeping()) wanted_.reset();
  }
}

std::optional<agent_update> agent_dialogue::hear_part(std::span<const std::byte> message) {
  messages::update_part part;
  if (!decode_for_agent(message, part) || part.round != order_.round)
    return refuse(agent_rejection::malformed);
  if (part.samples > messages::agent_sample_bytes / (1 + net_.inputs))
    return refuse(agent_rejection::too_many_samples);
  agent_update update{part.round, part.samples, static_cast<double>(part.loss) / messages::q20_one};
  if (!part.change.empty() || state_ == state::fetches) {
    const auto range = messages::add_change(part.change, change_);
    if (!range || range->first != fetched_.end) return refuse(agent_rejection::malformed);
    fetched_ = {0, range->end, fetched_.told + range->told};
    if (fetched_.told > order_.keep) return refuse(agent_rejection::too_many_gradients);
    state_ = state::fetches;
    if (fetched_.end < change_.size()) return std::nullopt;
    update.change = change_;
  }
  state_ = state::rests;
  if (!delivers_) wanted_.reset();
  return update;
}

std::nullopt_t agent_dialogue::refuse(agent_rejection why) {
  ++counts_["refused " + std::string(to_string(why))];
  leave_broadcast();
  ++refusals_;
  refusal_ = why;
  state_ = state::greets;
  return std::nullopt;
}

}  // namespace starling::actors

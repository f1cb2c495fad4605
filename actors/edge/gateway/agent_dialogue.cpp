#include "actors/edge/gateway/agent_dialogue.hpp"

namespace starling::actors {

agent_dialogue::agent_dialogue(const optimizers::small_mlp& net,
                               const messages::agent_credentials& keys,
                               const messages::agent_nonce& entropy)
    : net_(net),
      verification_(keys.verification),
      session_(messages::agent_session::side::gateway, keys.link_key, entropy),
      mirror_(net.dimension()) {}

void agent_dialogue::want(const messages::train_agent& order, std::span<const float> model) {
  if (!wanted_ || failure() != nullptr) refusals_ = 0;
  wanted_ = order;
  target_.assign(model.begin(), model.end());
}

void agent_dialogue::deliver(const messages::train_agent& order, std::span<const float> model) {
  want(order, model);
  delivers_ = true;
}

std::optional<std::vector<std::byte>> agent_dialogue::next() {
  if (delivers_ && state_ == state::sends_model && packer_.done()) {
    state_ = state::rests;
    if (sends_final_) wanted_.reset();
  }
  if (!wanted_ || failure() != nullptr) return std::nullopt;
  std::vector<std::byte> block(messages::agent_block_bytes_max);
  block.resize(state_ == state::greets
                   ? session_.greet(block)
                   : session_.seal(block, write_message(session_.room_in(block))));
  return block;
}

std::size_t agent_dialogue::write_message(std::span<std::byte> room) {
  if (state_ == state::sets_up) {
    const auto narrow = [](std::size_t n) { return static_cast<std::uint32_t>(n); };
    return encode_for_agent(
        messages::set_up_agent{narrow(net_.inputs), narrow(net_.hidden), narrow(net_.classes),
                               messages::model_checksum(mirror_)},
        room);
  }
  if (state_ == state::fetches)
    return encode_for_agent(messages::send_next_part{order_.round}, room);
  if (state_ == state::rests) {
    order_ = *wanted_;
    sends_final_ = delivers_;
    change_.assign(mirror_.size(), 0);
    messages::add_difference(change_, target_.data(), mirror_.data());
    const bool same = std::ranges::all_of(change_, [](messages::q20 x) { return x == 0; });
    packer_ = {std::span(change_).first(same && !delivers_ ? 0 : change_.size()),
               static_cast<messages::change_coding>(order_.coding), change_.size()};
  }
  state_ = packer_.done() ? state::trains : state::sends_model;
  if (state_ == state::trains) {
    change_.assign(mirror_.size(), 0);
    fetched_ = {};
    return encode_for_agent(order_, room);
  }
  std::array<std::byte, messages::agent_part_bytes_max> packed{};
  const auto part = packer_.pack(packed);
  messages::add_change(part, mirror_);
  return encode_for_agent(messages::model_part{part}, room);
}

std::optional<agent_update> agent_dialogue::hear(std::span<std::byte> block) {
  if (state_ == state::greets) {
    if (!session_.is_greeting(block)) return refuse("malformed");
    session_.meet(block);
    state_ = state::sets_up;
    return std::nullopt;
  }
  const auto message = verified(block);
  if (message.empty()) return std::nullopt;
  if (state_ == state::trains || state_ == state::fetches) return hear_part(message);
  hear_status(message);
  return std::nullopt;
}

std::span<const std::byte> agent_dialogue::verified(std::span<std::byte> block) {
  const auto opened = session_.open(block);
  if (opened.empty())
    refuse(!block.empty() ? "forged" : state_ == state::sets_up ? "other_key" : "session_lost");
  if (opened.empty() || !verification_) return opened;
  const auto size = opened.size() - std::min(opened.size(), messages::agent_signature_bytes);
  const auto* text = reinterpret_cast<const unsigned char*>(opened.data());
  if (size == 0 ||
      crypto_sign_ed25519_verify_detached(text + size, text, size, verification_->data()) != 0) {
    refuse("bad_signature");
    return {};
  }
  ++counts_["signatures_verified"];
  return opened.first(size);
}

void agent_dialogue::hear_status(std::span<const std::byte> message) {
  messages::agent_status status;
  if (!decode_for_agent(message, status) || status.problem != status.fine) {
    refuse(status.problem == status.too_large ? "model_too_large" : "malformed");
    return;
  }
  if (state_ == state::sets_up) {
    if (status.checksum == 0) std::ranges::fill(mirror_, 0);
    ++counts_["sessions"];
    state_ = state::rests;
  }
  if (status.checksum != messages::model_checksum(mirror_)) refuse("other_model");
}

std::optional<agent_update> agent_dialogue::hear_part(std::span<const std::byte> message) {
  messages::update_part part;
  if (!decode_for_agent(message, part) || part.round != order_.round) return refuse("malformed");
  if (part.samples > messages::agent_sample_bytes / (1 + net_.inputs))
    return refuse("too_many_samples");
  agent_update update{part.round, part.samples, static_cast<double>(part.loss) / messages::q20_one};
  if (!part.change.empty() || state_ == state::fetches) {
    const auto range = messages::add_change(part.change, change_);
    if (!range || range->first != fetched_.end) return refuse("malformed");
    fetched_ = {0, range->end, fetched_.told + range->told};
    if (fetched_.told > order_.keep) return refuse("too_many_gradients");
    state_ = state::fetches;
    if (fetched_.end < change_.size()) return std::nullopt;
    update.change = change_;
  }
  state_ = state::rests;
  if (!delivers_) wanted_.reset();
  return update;
}

std::nullopt_t agent_dialogue::refuse(const char* why) {
  ++counts_[std::string("refused ") + why];
  ++refusals_;
  refusal_ = why;
  state_ = state::greets;
  return std::nullopt;
}

}  // namespace starling::actors

#include "actors/edge/agent/agent.hpp"

#include <new>

namespace starling::actors {

using messages::q20;

void agent::observe(std::span<const std::byte> sample) {
  if (sample.size() < 2 || sample.size() > 1 + messages::agent_width_max) return;
  if (sample.size() != sample_bytes_) held_ = oldest_ = 0;
  sample_bytes_ = sample.size();
  std::memcpy(&samples_[oldest_ * sample_bytes_], sample.data(), sample_bytes_);
  held_ = std::max(held_, ++oldest_);
  oldest_ %= samples_.size() / sample_bytes_;
}

const std::byte* agent::sample(std::size_t i) const {
  const auto* at = &samples_[i * sample_bytes_];
  return sample_bytes_ == 1 + net_.inputs && std::to_integer<std::size_t>(*at) < net_.classes
             ? at
             : nullptr;
}

std::optional<std::size_t> agent::predict(std::span<const std::byte> sample) const {
  if (!whole_net_.fits() || sample.size() != 1 + whole_net_.inputs) return std::nullopt;
  return whole_net_.predict(model_, sample.data());
}

std::size_t agent::answer(std::span<const std::byte> message, std::span<std::byte> room) {
  using messages::agent_status;
  using messages::set_up_status;
  if (messages::set_up_agent shape; decode_for_agent(message, shape)) {
    const auto problem = set_up(shape) ? agent_status::fine : agent_status::too_large;
    const std::uint32_t features =
        set_up_status::takes_addresses | set_up_status::takes_broadcasts |
        (whole_net_.fits() ? std::uint32_t{set_up_status::has_model} : 0);
    return encode_for_agent(set_up_status{{problem, checksum()}, features}, room);
  }
  if (messages::model_part part; decode_for_agent(message, part)) {
    if (take_part(part.change)) return status(agent_status::fine, room);
  } else if (messages::train_agent order; decode_for_agent(message, order)) {
    if (train(order)) return next_part(room);
  } else if (messages::send_next_part more; decode_for_agent(message, more)) {
    if (more.round == update_.round && !packer_.done()) return next_part(room);
  }
  return status(agent_status::not_understood, room);
}

std::size_t agent::status(std::uint32_t problem, std::span<std::byte> room) const {
  return encode_for_agent(messages::agent_status{problem, checksum()}, room);
}

std::uint32_t agent::checksum() const {
  if (next_ == next_model::zeros) return 0;
  return messages::model_checksum({next_ == next_model::none ? model_ : parts_, net_.dimension()});
}

/// An update that was under way is given up whole: the gateway has dropped its first parts.
bool agent::set_up(const messages::set_up_agent& order) {
  const optimizers::small_mlp net{order.inputs, order.hidden, order.classes};
  if (!net.fits() || net.dimension() > capacity_) return false;
  net_ = net;
  next_ = next_model::none;
  if (net != whole_net_ || checksum() != order.checksum) next_ = next_model::zeros;
  std::fill_n(untold_, net.dimension(), 0);
  drift_ = {};
  packer_ = {};
  return true;
}

bool agent::take_part(std::span<const std::byte> change) {
  const auto dimension = net_.dimension();
  if (dimension == 0) return false;
  if (next_ != next_model::in_parts) {
    parts_ = new (work_) q20[dimension];
    for (std::size_t i = 0; i < dimension; ++i)
      parts_[i] = next_ == next_model::none ? model_[i] : 0;
    next_ = next_model::in_parts;
  }
  const auto range = messages::add_change(change, {parts_, dimension});
  if (range && range->end == dimension) replace_model();
  return range.has_value();
}

void agent::replace_model() {
  if (next_ != next_model::none) {
    for (std::size_t i = 0; i < net_.dimension(); ++i)
      model_[i] = next_ == next_model::in_parts ? parts_[i] : 0;
  }
  next_ = next_model::none;
  whole_net_ = net_;
  ++models_received_;
}

bool agent::take_change(std::span<const std::byte> change, bool from_zeros,
                        std::uint32_t expected) {
  if (from_zeros) next_ = next_model::zeros;
  replace_model();
  if (messages::add_change(change, model()) && checksum() == expected) return true;
  whole_net_ = {};
  next_ = next_model::zeros;
  return false;
}

bool agent::train(const messages::train_agent& order) {
  if (!net_.fits() || next_ == next_model::in_parts || order.steps > messages::agent_steps_max ||
      order.learning_rate > messages::q20_one || order.drift > messages::q20_max ||
      order.coding > static_cast<unsigned>(messages::change_coding::fp16)) {
    return false;
  }
  if (next_ == next_model::zeros) replace_model();  // that is the swarm's model
  update_ = {order.round};
  packer_ = {};
  std::int64_t losses = 0;
  for (std::size_t i = 0; i < held_; ++i) {
    if (sample(i) == nullptr) continue;
    losses += net_.loss(model_, sample(i));
    ++update_.samples;
  }
  if (update_.samples == 0) return true;
  update_.loss = static_cast<std::uint32_t>(losses / update_.samples);
  if (!drift_.changed(static_cast<q20>(update_.loss), static_cast<q20>(order.drift))) return true;
  order.fixed_point != 0 ? descend<q20>(order) : descend<float>(order);
  packer_ = {
      {untold_, net_.dimension()}, static_cast<messages::change_coding>(order.coding), order.keep};
  return true;
}

template <class Number>
void agent::descend(const messages::train_agent& order) {
  const auto number = [](q20 x) {
    if constexpr (std::is_same_v<Number, q20>) {
      return x;
    } else {
      return messages::from_q20(x);
    }
  };
  const auto dimension = net_.dimension();
  auto* work = new (work_) Number[dimension];
  for (std::size_t i = 0; i < dimension; ++i) work[i] = number(model_[i]);
  // A prime above any count: each sample has its turn, and a sensor's runs of one class are parted.
  constexpr std::size_t stride = 7907;
  for (std::size_t step = 0, at = order.round % held_; step < order.steps; ++step) {
    at = (at + stride) % held_;
    if (sample(at) != nullptr)
      net_.descend(work, sample(at), number(static_cast<q20>(order.learning_rate)));
  }
  messages::add_difference({untold_, dimension}, work, model_);
}

/// Not inlined: its buffer would lie on the stack while it trains.
[[gnu::noinline]] std::size_t agent::next_part(std::span<std::byte> room) {
  std::array<std::byte, messages::agent_part_bytes_max> packed;
  auto part = update_;
  if (!packer_.done()) part.change = packer_.pack(packed);
  return encode_for_agent(part, room);
}

}  // namespace starling::actors

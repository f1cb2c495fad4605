#include "actors/edge/agent/agent.hpp"

#include <cstring>
#include <new>

namespace starling::actors {

using messages::q20;

constexpr std::uint32_t features_of_all =
    messages::set_up_status::takes_addresses | messages::set_up_status::takes_broadcasts;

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
  const auto net = whole_shape();
  if (!net.fits() || sample.size() != 1 + net.inputs) return std::nullopt;
  return net.predict(whole_model().data(), sample.data());
}

std::size_t agent::answer(std::span<const std::byte> message, std::span<std::byte> room) {
  using messages::agent_status;
  using messages::set_up_status;
  if (messages::set_up_agent shape; decode_for_agent(message, shape)) {
    make_room_for({.inputs = shape.inputs, .hidden = shape.hidden, .classes = shape.classes});
    const auto problem = set_up(shape) ? agent_status::fine : agent_status::too_large;
    const std::uint32_t features =
        features_of_all | (whole_shape().fits() ? std::uint32_t{set_up_status::has_model} : 0) |
        (can_keep() ? std::uint32_t{set_up_status::can_keep} : 0);
    return encode_for_agent(set_up_status{{problem, checksum()}, features}, room);
  }
  if (messages::keep_model order; decode_for_agent(message, order)) {
    const bool is_done =
        next_ != next_model::in_parts && (order.keeps != 0 ? keep() : stop_keeping());
    return status(is_done ? agent_status::fine : agent_status::not_understood, room);
  }
  return answer_as_trainer(message, room);
}

std::size_t agent::answer_as_trainer(std::span<const std::byte> message,
                                     std::span<std::byte> room) {
  using messages::agent_status;
  if (messages::set_up_agent shape; decode_for_agent(message, shape)) {
    const auto outcome = set_up(shape) ? agent_status::fine : agent_status::too_large;
    return encode_for_agent(messages::set_up_status{{outcome, checksum()}, features_of_all}, room);
  }
  auto problem = agent_status::not_understood;
  if (messages::model_part part; decode_for_agent(message, part)) {
    if (take_part(part.change)) problem = agent_status::fine;
  } else if (messages::train_agent order; decode_for_agent(message, order)) {
    if (train(order)) return next_part(room);
  } else if (messages::send_next_part more; decode_for_agent(message, more)) {
    if (more.round == update_.round && !packer_.done()) return next_part(room);
  }
  return status(problem, room);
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
  std::memset(untold_, 0, sizeof(q20) * capacity_);
  net_ = net;
  next_ = next_model::none;
  if (net != whole_net_ || checksum() != order.checksum) next_ = next_model::zeros;
  drift_ = {};
  packer_ = {};
  return true;
}

void agent::lay_out(std::size_t capacity) {
  capacity_ = static_cast<std::uint16_t>(capacity);
  untold_ = new (model_ + capacity) q20[capacity];
  std::fill_n(untold_, capacity, 0);
  work_ = reinterpret_cast<std::byte*>(model_ + 2 * capacity);
  packer_ = {};
}

std::size_t agent::capacity_beside_whole_model() const {
  return (3 * std::size_t{capacity_max_} - whole_net_.dimension()) / 3;
}

bool agent::can_keep() const {
  return is_keeping() || (whole_net_.fits() && net_.dimension() <= capacity_beside_whole_model());
}

bool agent::keep() {
  if (!can_keep()) return false;
  if (is_keeping()) return true;
  const auto dimension = whole_net_.dimension();
  const auto capacity = capacity_beside_whole_model();
  std::copy_n(model_, dimension, new (model_ + 3 * capacity) q20[dimension]);
  const auto narrow = [](std::size_t width) { return static_cast<std::uint8_t>(width); };
  kept_ = {.inputs = narrow(whole_net_.inputs),
           .hidden = narrow(whole_net_.hidden),
           .classes = narrow(whole_net_.classes)};
  lay_out(capacity);
  if (whole_net_ != net_) whole_net_ = {};  // it may be larger than its buffer is now
  return true;
}

bool agent::stop_keeping() {
  if (!is_keeping()) return true;
  if (!whole_net_.fits()) return false;
  kept_ = {};
  lay_out(capacity_max_);
  ++models_received_;
  return true;
}

void agent::make_room_for(const optimizers::small_mlp& net) {
  if (!net.fits() || net.dimension() <= capacity_ || net.dimension() > capacity_max_) return;
  whole_net_ = whole_shape();
  std::copy_n(kept_model(), whole_net_.dimension(), model_);
  kept_ = {};
  lay_out(capacity_max_);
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
  const auto bytes = sizeof(q20) * net_.dimension();
  if (next_ == next_model::in_parts) {
    std::memcpy(model_, parts_, bytes);
  } else if (next_ == next_model::zeros) {
    std::memset(model_, 0, bytes);
  }
  next_ = next_model::none;
  whole_net_ = net_;
  if (!is_keeping()) ++models_received_;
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

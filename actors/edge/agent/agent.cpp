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
  if (!net_.fits() || sample.size() != 1 + net_.inputs) return std::nullopt;
  return net_.predict(model_, sample.data());
}

std::size_t agent::answer(std::span<const std::byte> message, std::span<std::byte> room) {
  using messages::agent_status;
  agent_status status{agent_status::not_understood};
  if (messages::set_up_agent shape; decode_for_agent(message, shape)) {
    status.problem = set_up(shape) ? agent_status::fine : agent_status::too_large;
  } else if (messages::model_part part; decode_for_agent(message, part)) {
    if (messages::add_change(part.change, model())) status.problem = agent_status::fine;
  } else if (messages::train_agent order; decode_for_agent(message, order)) {
    if (train(order)) return next_part(room);
  } else if (messages::send_next_part more; decode_for_agent(message, more)) {
    if (more.round == update_.round && !packer_.done()) return next_part(room);
  }
  status.checksum = messages::model_checksum(model());
  return encode_for_agent(status, room);
}

/// An update that was under way is given up whole: the gateway has dropped its first parts.
bool agent::set_up(const messages::set_up_agent& order) {
  const optimizers::small_mlp net{order.inputs, order.hidden, order.classes};
  if (!net.fits() || net.dimension() > capacity_) return false;
  if (net.dimension() != net_.dimension() || messages::model_checksum(model()) != order.checksum) {
    std::fill_n(model_, net.dimension(), 0);
  }
  std::fill_n(untold_, net.dimension(), 0);
  net_ = net;
  drift_ = {};
  packer_ = {};
  return true;
}

bool agent::train(const messages::train_agent& order) {
  if (!net_.fits() || order.steps > messages::agent_steps_max ||
      order.learning_rate > messages::q20_one || order.drift > messages::q20_max ||
      order.coding > static_cast<unsigned>(messages::change_coding::fp16)) {
    return false;
  }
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

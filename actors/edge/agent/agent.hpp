#pragma once

#include <algorithm>

#include "messages/agent/agent_messages.hpp"
#include "messages/agent/packed_change.hpp"
#include "optimizers/embedded/drift_detector.hpp"
#include "optimizers/embedded/small_mlp.hpp"

namespace starling::actors {

/// The model's buffers.
template <std::size_t Parameters>
struct agent_memory {
  std::array<messages::q20, Parameters> model;   ///< The latest whole one.
  std::array<messages::q20, Parameters> untold;  ///< What updates have left out so far.
  /// Floats or q20 while it trains; otherwise the next model or a broadcast, while they arrive.
  alignas(float) std::array<std::byte, 4 * Parameters> work;
};

/// The member of a swarm in firmware: holds the latest samples and a model, and answers each
/// message of its gateway. A model replaces the last only when it is whole. No heap and no clock.
class agent {
 public:
  /// `memory` must outlive it.
  template <std::size_t Parameters>
  explicit agent(agent_memory<Parameters>& memory)
      : capacity_(Parameters),
        model_(memory.model.data()),
        untold_(memory.untold.data()),
        work_(memory.work.data()) {}

  /// Keeps a sample (see `small_mlp`) in the place of the oldest; one of another width, of all.
  void observe(std::span<const std::byte> sample);
  /// Writes the answer to any bytes into `room`, which has space for a part; returns its size.
  std::size_t answer(std::span<const std::byte> message, std::span<std::byte> room);
  /// The class of a sample by the swarm's model; none where there is no model of that width.
  [[nodiscard]] std::optional<std::size_t> predict(std::span<const std::byte> sample) const;
  /// The last that it was asked to train in.
  [[nodiscard]] std::uint32_t round() const { return update_.round; }
  /// Writes an `agent_status` into `room`; returns its size.
  std::size_t status(std::uint32_t problem, std::span<std::byte> room) const;

  /// What `predict` uses; empty where there is none.
  [[nodiscard]] std::span<const messages::q20> whole_model() const {
    return {model_, whole_net_.dimension()};
  }
  [[nodiscard]] const optimizers::small_mlp& whole_shape() const { return whole_net_; }
  /// How many whole models it has received.
  [[nodiscard]] std::uint32_t models_received() const { return models_received_; }
  /// Whether no model is arriving, and no update is leaving.
  [[nodiscard]] bool is_at_rest() const { return next_ == next_model::none && packer_.done(); }
  /// Before any message. `read(bytes)` fills the model. False leaves the agent without one.
  bool load_model(const optimizers::small_mlp& net, auto&& read) {
    if (!net.fits() || net.dimension() > capacity_ ||
        !read(std::as_writable_bytes(std::span(model_, net.dimension()))))
      return false;
    std::fill_n(untold_, net.dimension(), 0);
    net_ = whole_net_ = net;
    return true;
  }

  /// Unused until the next message; empty while the parts of a model arrive.
  [[nodiscard]] std::span<std::byte> spare_memory() const {
    return {work_, next_ == next_model::in_parts ? 0 : sizeof(messages::q20) * capacity_};
  }
  /// Adds a change of all parameters. False, and no model, unless the result has that checksum.
  bool take_change(std::span<const std::byte> change, bool from_zeros, std::uint32_t expected);

 private:
  /// What the gateway's next change is added to.
  enum class next_model : unsigned char { none, zeros, in_parts };

  bool take_part(std::span<const std::byte> change);
  void replace_model();
  [[nodiscard]] std::uint32_t checksum() const;
  bool set_up(const messages::set_up_agent& order);
  bool train(const messages::train_agent& order);
  template <class Number>
  void descend(const messages::train_agent& order);
  std::size_t next_part(std::span<std::byte> room);
  /// Null where it is no sample for this model.
  [[nodiscard]] const std::byte* sample(std::size_t i) const;
  [[nodiscard]] std::span<messages::q20> model() const { return {model_, net_.dimension()}; }

  std::size_t capacity_;
  messages::q20* model_;
  messages::q20* untold_;
  std::byte* work_;
  messages::q20* parts_ = nullptr;  ///< In `work_`, while `next_` is `in_parts`.
  optimizers::small_mlp net_;       ///< As the gateway has set it up.
  optimizers::small_mlp whole_net_;
  next_model next_ = next_model::none;
  std::uint32_t models_received_ = 0;
  optimizers::drift_detector drift_;
  messages::change_packer packer_;
  messages::update_part update_;
  std::size_t sample_bytes_ = 0;
  std::size_t held_ = 0;
  std::size_t oldest_ = 0;
  std::array<std::byte, messages::agent_sample_bytes> samples_{};
};

}  // namespace starling::actors

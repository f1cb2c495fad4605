#pragma once

#include <algorithm>
#include <cstdint>

#include "messages/agent/agent_messages.hpp"
#include "messages/agent/packed_change.hpp"
#include "optimizers/embedded/drift_detector.hpp"
#include "optimizers/embedded/small_mlp.hpp"

namespace starling::actors {

/// Three buffers of equal size. While an agent keeps a model, they shrink and that one follows.
template <std::size_t Parameters>
struct agent_memory {
  static_assert(Parameters <= UINT16_MAX);
  std::array<messages::q20, 3 * Parameters> words;
};

/// The member of a swarm in firmware: holds the latest samples and a model, and answers each
/// message of its gateway. A model replaces the last only when it is whole. No heap and no clock.
class agent {
 public:
  /// `memory` must outlive it.
  template <std::size_t Parameters>
  explicit agent(agent_memory<Parameters>& memory)
      : capacity_(Parameters),
        capacity_max_(Parameters),
        model_(memory.words.data()),
        untold_(model_ + Parameters),
        work_(reinterpret_cast<std::byte*>(model_ + 2 * Parameters)) {}

  /// Keeps a sample (see `small_mlp`) in the place of the oldest; one of another width, of all.
  void observe(std::span<const std::byte> sample);
  /// Writes the answer to any bytes into `room`, which has space for a part; returns its size.
  std::size_t answer(std::span<const std::byte> message, std::span<std::byte> room);
  /// The same for firmware that never predicts, and so has no model to keep during a run.
  std::size_t answer_as_trainer(std::span<const std::byte> message, std::span<std::byte> room);
  /// The class of a sample by the swarm's model; none where there is no model of that width.
  [[nodiscard]] std::optional<std::size_t> predict(std::span<const std::byte> sample) const;
  /// The last that it was asked to train in.
  [[nodiscard]] std::uint32_t round() const { return update_.round; }
  /// Writes an `agent_status` into `room`; returns its size.
  std::size_t status(std::uint32_t problem, std::span<std::byte> room) const;

  /// What `predict` uses; empty where there is none.
  [[nodiscard]] std::span<const messages::q20> whole_model() const {
    return {is_keeping() ? kept_model() : model_, whole_shape().dimension()};
  }
  [[nodiscard]] optimizers::small_mlp whole_shape() const {
    if (!is_keeping()) return whole_net_;
    return {.inputs = kept_.inputs, .hidden = kept_.hidden, .classes = kept_.classes};
  }
  /// How often `whole_model` has been replaced.
  [[nodiscard]] std::uint32_t models_received() const { return models_received_; }
  /// Whether `whole_model` is the gateway's, no model is arriving, and no update is leaving.
  [[nodiscard]] bool is_at_rest() const {
    return !is_keeping() && next_ == next_model::none && packer_.done();
  }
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

  /// Of the model from before this run, which is used until the run succeeds. Zeros: there is none.
  struct kept_shape {
    std::uint8_t inputs = 0, hidden = 0, classes = 0;
  };

  [[nodiscard]] bool is_keeping() const { return kept_.inputs != 0; }
  [[nodiscard]] messages::q20* kept_model() const { return model_ + 3 * std::size_t{capacity_}; }
  [[nodiscard]] std::size_t capacity_beside_whole_model() const;
  [[nodiscard]] bool can_keep() const;
  bool keep();
  bool stop_keeping();
  /// Goes back to the kept model, if only the whole memory has room for this shape.
  void make_room_for(const optimizers::small_mlp& net);
  /// Divides the memory into buffers for so many parameters, and drops the update.
  void lay_out(std::size_t capacity);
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

  std::uint16_t capacity_;  ///< Below the maximum while it keeps a model.
  std::uint16_t capacity_max_;
  messages::q20* model_;   ///< The latest whole one.
  messages::q20* untold_;  ///< What updates have left out so far.
  /// Floats or q20 while it trains; otherwise the next model or a broadcast, while they arrive.
  std::byte* work_;
  messages::q20* parts_ = nullptr;  ///< In `work_`, while `next_` is `in_parts`.
  optimizers::small_mlp net_;       ///< As the gateway has set it up.
  optimizers::small_mlp whole_net_;
  next_model next_ = next_model::none;
  kept_shape kept_;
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

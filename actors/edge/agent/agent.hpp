#pragma once

#include "messages/agent/agent_messages.hpp"
#include "messages/agent/packed_change.hpp"
#include "optimizers/embedded/drift_detector.hpp"
#include "optimizers/embedded/small_mlp.hpp"

namespace starling::actors {

/// The model's buffers.
template <std::size_t Parameters>
struct agent_memory {
  std::array<messages::q20, Parameters> model;   ///< As the gateway has told it.
  std::array<messages::q20, Parameters> untold;  ///< What updates have left out so far.
  alignas(float) std::array<std::byte, 4 * Parameters> work;  ///< Floats or q20, while it trains.
};

/// The member of a swarm in firmware: holds the latest samples and a model, and answers each
/// message of its gateway. No heap, no clock, and nothing that has to outlast a power cut.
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

 private:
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
  optimizers::small_mlp net_;
  optimizers::drift_detector drift_;
  messages::change_packer packer_;
  messages::update_part update_;
  std::size_t sample_bytes_ = 0;
  std::size_t held_ = 0;
  std::size_t oldest_ = 0;
  std::array<std::byte, messages::agent_sample_bytes> samples_{};
};

}  // namespace starling::actors

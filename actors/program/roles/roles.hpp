#pragma once

// The interfaces of seven roles; the eighth is in data_source.hpp. Each turns the calls that
// optimizers/programs/recorder/slots.hpp records into checked calls of its virtual functions. To
// add an operation, override `call` and pass on what you do not know.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "actors/program/roles/component.hpp"
#include "optimizers/core/models/model.hpp"

namespace starling::programs {

/// Computes tensor operators.
class backend_component : public role_component<role::backend> {
 public:
  /// `operation` is a pure operator whose signature accepts these inputs.
  virtual std::vector<tensor> compute(const node& operation,
                                      const std::vector<const tensor*>& inputs) = 0;

  [[nodiscard]] double operations(const component_call& request) const override;
  std::vector<tensor> call(const component_call& request) override;
};

/// A function with float32 parameters, which it holds.
class model_component : public role_component<role::model> {
 public:
  [[nodiscard]] virtual std::size_t features() const = 0;
  [[nodiscard]] virtual std::span<const float> parameters() const = 0;
  /// Both take as many numbers as there are parameters.
  virtual void load(std::span<const float> replacement) = 0;
  virtual void apply_change(std::span<const float> change);
  /// Returns the outputs for each example, row-major. The targets are zeros.
  virtual std::vector<float> forward(const optimizers::batch& examples) = 0;
  /// Returns the mean loss, and overwrites `gradient` with its derivative by the parameters.
  virtual double backward(const optimizers::batch& examples, std::span<float> gradient) = 0;
  virtual optimizers::evaluation loss(const optimizers::batch& examples) = 0;

  [[nodiscard]] double operations(const component_call& request) const override;
  std::vector<tensor> call(const component_call& request) override;
};

struct index_match {
  std::int64_t key = -1;
  float score = 0;  ///< Higher is more similar.
};

/// Finds the stored vectors that are most similar to a query. Keys are not negative.
class index_component : public role_component<role::index> {
 public:
  /// Replaces the vector of a known key.
  virtual void add(std::int64_t key, std::span<const float> vector) = 0;
  virtual void remove(std::int64_t key) = 0;
  /// Returns at most `count` matches, the best first.
  virtual std::vector<index_match> search(std::span<const float> query, std::size_t count) = 0;
  /// `sample` is float32[n, dimension]. An index that needs no training ignores it.
  virtual void train(const tensor& /*sample*/) {}

  std::vector<tensor> call(const component_call& request) override;
};

/// Turns contributions of one type and shape into one value of that type and shape.
class aggregator_component : public role_component<role::aggregator> {
 public:
  /// `samples` is finite and not negative. `graph::combine` contributes in the order of the sites.
  virtual void contribute(const tensor& contribution, double samples) = 0;
  /// Also forgets the contributions. Throws if there are too few.
  virtual tensor combine() = 0;

  std::vector<tensor> call(const component_call& request) override;
};

/// Turns float32 numbers into bytes and back, possibly with loss.
class codec_component : public role_component<role::codec> {
 public:
  virtual void train(std::span<const float> /*sample*/) {}
  virtual std::vector<std::byte> encode(std::span<const float> numbers) = 0;
  /// The bytes may come from another peer. Returns `count` numbers, or throws.
  virtual std::vector<float> decode(std::span<const std::byte> bytes, std::size_t count) = 0;

  std::vector<tensor> call(const component_call& request) override;
};

/// Chooses sites, by their positions in the roster.
class peer_selector : public role_component<role::peers> {
 public:
  explicit peer_selector(const component_context& context);

  /// The sites that this peer may choose from, in ascending order.
  virtual std::vector<std::size_t> view() = 0;
  /// At most `count` distinct sites of the view; by default a uniform sample.
  virtual std::vector<std::size_t> sample(std::size_t count);
  /// At most `count` sites of the view, the nearest first; by default by rendezvous hashing, so
  /// that peers with the same view agree.
  virtual std::vector<std::size_t> nearest(std::int64_t key, std::size_t count);

  std::vector<tensor> call(const component_call& request) override;
  bool exchange(optimizers::state& saved) override;

 protected:
  [[nodiscard]] const peer_directory& directory() const { return *directory_; }

 private:
  const peer_directory* directory_;
  std::uint64_t seed_;
  std::uint64_t samples_ = 0;
};

struct protocol_message {
  messages::node_id peer{};  ///< The sender of a received message, the receiver of a sent one.
  std::string name{};
  tensor value{};
};

/// Has messages and timers of its own, which it exchanges with the same slot at other peers. Its
/// operations are its own, too: it overrides `call`, and `ready` to wait for a message.
class protocol_component : public role_component<role::protocol> {
 public:
  /// The message may hold anything. Returns false to reject it.
  virtual bool receive(const protocol_message& message) = 0;
  /// Runs at each poll until the part has finished; see `next_deadline`.
  virtual void wake(messages::time_point /*now*/) {}

  /// For the part, which takes the messages after each call.
  std::vector<protocol_message> take_outgoing() { return std::exchange(outgoing_, {}); }

 protected:
  void send(protocol_message message) { outgoing_.push_back(std::move(message)); }

 private:
  std::vector<protocol_message> outgoing_;
};

}  // namespace starling::programs

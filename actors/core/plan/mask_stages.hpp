#pragma once

#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "messages/types/time.hpp"
#include "messages/vocabulary/bucket_messages.hpp"
#include "messages/vocabulary/contribution.hpp"
#include "optimizers/strategy.hpp"

namespace starling::actors {

// The stages of a round that hide single updates. docs/protocols/buckets.md has their exchange.

class archive;

/// What a node has computed in a round. It leaves the node only under a mask.
struct local_update {
  messages::round_number round;
  messages::tensor base;        ///< Shape: d; the model that it started from.
  messages::tensor parameters;  ///< Shape: d.
  std::shared_ptr<const optimizers::integer_update> exact{};  ///< With shared noise.
  messages::sample_count samples{};                           ///< Not in `exchange`.

  void exchange(archive& a);
};

/// A packet for one node.
struct bucket_request {
  messages::node_id to;
  messages::bucket_packet packet;
  bool repeated = false;  ///< The node has been asked for this step before.
};

/// Returns the request for a member's first packet of `round`.
[[nodiscard]] inline messages::bucket_packet keys_request(messages::round_number round) {
  return {round, 0, {}, {}};
}

/// At a leaf, which answers the requests of its parent.
class leaf_mask_stage {
 public:
  virtual ~leaf_mask_stage() = default;
  virtual bool begin(const local_update& update) = 0;
  [[nodiscard]] virtual std::optional<messages::bucket_packet> answer(
      const messages::bucket_packet& asked) = 0;
  virtual void end() = 0;
  virtual void rewind() = 0;
  virtual void exchange(archive& a) = 0;
};

/// A stage with packets and deadlines of its own.
class packet_stage {
 public:
  virtual ~packet_stage() = default;
  virtual void receive(messages::node_id from, const messages::bucket_packet& packet,
                       messages::time_point now, std::vector<bucket_request>& out) = 0;
  virtual void wake(messages::time_point now, std::vector<bucket_request>& out) = 0;
  [[nodiscard]] virtual std::optional<messages::time_point> next_deadline() const = 0;
  virtual void exchange(archive& a) = 0;
};

/// At a node of a mesh, which announces its group's mean instead of its update.
class peer_mask_stage : public packet_stage {
 public:
  virtual void enter(messages::round_number round) = 0;
  virtual void submit(local_update update) = 0;
  [[nodiscard]] virtual bool summing() const = 0;
  [[nodiscard]] virtual bool finished() const = 0;
  [[nodiscard]] virtual std::optional<messages::contribution> take() = 0;
};

/// At the parent of leaves, whose rule gets one row for each group.
class unmask_stage : public packet_stage {
 public:
  struct outcome {
    std::vector<messages::contribution> rows;  ///< Ascending by sender.
    std::vector<messages::node_id> survivors;  ///< Ascending.
    std::size_t buckets = 0;                   ///< With and without a row.
  };
  virtual void open(messages::round_number round, std::span<const messages::node_id> called,
                    const messages::tensor& base, messages::time_point now) = 0;
  [[nodiscard]] virtual bool complete() const = 0;
  [[nodiscard]] virtual outcome take() = 0;
  /// The members whose answer an open sum lacks.
  [[nodiscard]] virtual std::vector<messages::node_id> missing() const { return {}; }
};

}  // namespace starling::actors

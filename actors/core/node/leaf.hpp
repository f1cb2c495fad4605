#pragma once

#include <memory>

#include "actors/core/node/participant.hpp"
#include "actors/core/plan/mask_stages.hpp"

namespace starling::actors {

/// A member that learns at the edge of a tree: works when its parent, an aggregator, calls it, and
/// adopts what comes down.
class leaf final : public participant {
 public:
  /// `incarnation` 0 may go on from a checkpoint; a later one has lost its state.
  leaf(messages::node_id id, std::shared_ptr<const plan> shared, std::size_t incarnation);

  void start(messages::time_point now, effects& out);
  void hear(const messages::letter& what, messages::time_point now, effects& out);
  /// What the conspiracy has this adversary tell.
  void hear(const forgery& what, messages::time_point now, effects& out);
  /// Whenever `next_deadline` has passed.
  void wake(messages::time_point now, effects& out);
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;
  /// Its parent, unless it is working.
  [[nodiscard]] std::vector<messages::node_id> awaited() const {
    return unsent() ? std::vector<messages::node_id>() : std::vector{parent_};
  }
  /// For a snapshot.
  void exchange(archive& a);

 private:
  void hear_start(const messages::start_round& s, messages::time_point now, effects& out);
  void begin_round(messages::round_number r, messages::time_point now, effects& out);
  void adopt(const messages::tensor& model, messages::round_number r, effects& out);
  /// The model after round `r`, which may have come as changes. None: it has been requested again.
  [[nodiscard]] std::optional<messages::tensor> unpack_model(const messages::tensor& sent,
                                                             messages::round_number r,
                                                             effects& out) const;
  void send_update(effects& out) const;
  void answer_bucket(const messages::bucket_packet& asked, effects& out) const;
  void send_ranges(const messages::range_request& request, effects& out) const;
  void save_if_resting(effects& out);
  void tell(effects& out) override;
  void write_down(effects& out);
  void rest(messages::round_number r);
  void forget_round();

  messages::node_id parent_;
  std::unique_ptr<leaf_mask_stage> bucket_;  ///< Null without secure aggregation.
  /// The latest call and the latest model that came while a trainer actor was working ahead.
  std::vector<messages::letter> deferred_;
  /// It begins this round once its report of the last one has left.
  std::optional<messages::round_number> called_;
};

}  // namespace starling::actors

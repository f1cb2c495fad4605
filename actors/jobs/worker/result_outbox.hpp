#pragma once

#include <map>
#include <memory>
#include <vector>

#include "actors/jobs/worker/worker_events.hpp"
#include "messages/protocols/job_messages.hpp"

namespace starling::actors {

/// A shard that has ended, well or badly.
struct computed_shard {
  messages::shard_id id;
  std::string task_hash;
  messages::shard_data input;
  shard_outcome outcome;
};

/// Signs results and keeps them until the server releases them. For as long, a large output and the
/// files of a command are pinned in the peer's cache, where the server fetches them.
class result_outbox {
 public:
  explicit result_outbox(std::shared_ptr<const messages::identity> identity)
      : identity_(std::move(identity)) {}

  /// `time` goes into the receipt.
  void add(computed_shard shard, messages::wall_time time, worker_effects& out);
  void release(const messages::shard_id& id, worker_effects& out);
  /// Has the result sent again, if it is held.
  void repeat(const messages::shard_id& id);
  /// The results that were added or asked for since the last call, in that order.
  [[nodiscard]] messages::shard_results take_unsent();

  [[nodiscard]] bool has_unsent() const { return !unsent_.empty(); }
  [[nodiscard]] bool holds(const messages::shard_id& id) const { return kept_.contains(id); }
  [[nodiscard]] std::size_t size() const { return kept_.size(); }
  void list(std::vector<messages::held_shard>& into) const;

 private:
  struct kept_result {
    messages::job_shard_result result;
    std::vector<messages::content_id> pinned{};
  };

  std::shared_ptr<const messages::identity> identity_;
  std::map<messages::shard_id, kept_result> kept_;
  std::vector<messages::shard_id> unsent_;  // each is in kept_
};

}  // namespace starling::actors

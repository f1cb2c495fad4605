#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <tuple>
#include <vector>

#include "actors/exchange/buckets/survivor_log.hpp"
#include "messages/security/hkdf.hpp"
#include "messages/security/keys.hpp"
#include "messages/types/strong.hpp"

namespace starling::actors {

/// The secrets with which the nodes of one process take part in secure sums. None is ever saved.
///
/// Thread safety: after `use_host_identity` any thread may call it, each node for itself alone.
class bucket_keys {
 public:
  /// Fills its argument with secret random bytes, on any thread.
  using entropy_source = std::function<void(std::span<std::byte>)>;

  /// Draws an identity that all nodes share, which is right where one process holds them all.
  bucket_keys(std::size_t nodes, entropy_source entropy);

  /// From now on the nodes sign as this host, and expect the peer ids of the swarm file.
  /// Must be called before any node starts.
  void use_host_identity(std::shared_ptr<const messages::identity> host);
  [[nodiscard]] bool on_host() const { return on_host_; }
  [[nodiscard]] const messages::identity& identity() const { return *identity_; }

  /// Replaces the secrets by public ones, which a snapshot need not hold. Only for virtual time in
  /// one process, where no packet leaves the process that holds all updates.
  void simulate();
  [[nodiscard]] bool simulated() const { return simulated_; }
  /// Numbers the sums of a simulation.
  std::uint64_t next_sum() { return simulated_ ? ++sums_begun_ : 0; }
  /// Fresh and secret; in a simulation, a function of `sum`.
  [[nodiscard]] messages::key_material entropy_for(std::uint64_t sum) const;
  static auto saved_fields(auto& self) { return std::tie(self.sums_begun_, self.last_rounds_); }
  /// The last round in which `node` began a sum. It outlives a restart of the node's actor.
  [[nodiscard]] messages::round_number& last_round(messages::node_id node) {
    return last_rounds_[node.value];
  }

  /// Replaces the log in memory by one that outlives the process. Call before any node starts.
  void keep_survivors_in(std::shared_ptr<survivor_log> log) { survivors_ = std::move(log); }
  survivor_log& survivors() { return *survivors_; }

 private:
  std::shared_ptr<survivor_log> survivors_ = std::make_shared<survivor_log>();
  entropy_source entropy_;
  std::shared_ptr<const messages::identity> identity_;
  bool on_host_ = false;
  bool simulated_ = false;
  std::uint64_t sums_begun_ = 0;
  std::vector<messages::round_number> last_rounds_;
};

}  // namespace starling::actors

#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>

#include "messages/types/strong.hpp"
#include "messages/types/tensor.hpp"
#include "optimizers/core/server/options.hpp"
#include "optimizers/options.hpp"
#include "optimizers/state.hpp"

namespace starling::optimizers {

/// What a server step remembers at one member. Copies share their storage.
struct server_memory {
  messages::tensor first;   ///< Shape: d, or empty: momentum.
  messages::tensor second;  ///< Shape: d, or empty: of squares.
  std::uint64_t steps = 0;  ///< Counted by whoever calls the step, this one included.

  bool operator==(const server_memory&) const = default;
  void exchange(state& s);
};

/// Makes the next model of the present one and what was believed. Pure and thread-safe.
/// The built-in steps run on a device, with the same bits, if either tensor is on one.
class server_step {
 public:
  struct inputs {
    messages::tensor present;   ///< Shape: d.
    messages::tensor combined;  ///< Shape: d.
    double weight = 1;          ///< How much their difference counts, in (0, 1].
    messages::round_number round{};
    /// Set if the tensors are one shard: the position of its first coordinate in the fragment.
    std::optional<std::size_t> shard_begin{};

    bool operator==(const inputs&) const = default;
  };
  virtual ~server_step() = default;
  /// Shape: d.
  [[nodiscard]] virtual messages::tensor next(const inputs& in, server_memory& memory) const = 0;
};

std::shared_ptr<const server_step> make_server_step(const starling::server::options& options);

/// AdamW for members who propose model − gradient: what one learner does on all their batches, with
/// one copy of the moments.
std::shared_ptr<const server_step> make_sharded_step(const starling::strategy::adamw& options);

}  // namespace starling::optimizers

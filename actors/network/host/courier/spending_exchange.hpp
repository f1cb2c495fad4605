#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "actors/network/host/courier/courier_context.hpp"

namespace starling::actors {

class spending_account;
struct signed_spending;

/// Tells one other host what privacy this one has spent, keeps what that one says of itself, and
/// returns it on each connection. It does nothing in a federation, or in a training without
/// privacy.
class spending_exchange {
 public:
  explicit spending_exchange(const courier_context& peer);

  /// To be sent first on a connection; empty: nothing.
  [[nodiscard]] std::string greeting();
  /// To be sent before any further message; empty: nothing.
  [[nodiscard]] std::string news();
  /// Any bytes are accepted.
  void hear(std::string_view bytes);

 private:
  [[nodiscard]] std::string notice(bool returns_kept);
  /// Whether this host has that peer id, or had it in an earlier list.
  [[nodiscard]] bool is_own_key(const std::string& peer_id) const;

  const courier_context& peer_;
  spending_account* account_;  ///< Belongs to the plan; null: nothing is exchanged.
  std::shared_ptr<const signed_spending> told_;
};

}  // namespace starling::actors

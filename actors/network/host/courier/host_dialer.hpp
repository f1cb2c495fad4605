#pragma once

#include <array>
#include <optional>
#include <string>

#include "actors/network/host/courier/courier_context.hpp"
#include "actors/network/host/wire/connection_failure.hpp"

namespace starling::actors {

/// When to try to reach the other host, and what to tell the user while that fails.
class host_dialer {
 public:
  explicit host_dialer(const courier_context& peer) : peer_(peer) {}

  void try_later();
  /// No attempt is made for the longest delay between two.
  void postpone();
  /// Ends a postponement, once between two connections.
  void try_again_now();
  [[nodiscard]] bool is_postponed() const { return peer_.io->now() < retry_after_; }
  [[nodiscard]] std::uint64_t attempts() const { return attempts_; }
  void connected();

  /// Counts it, and tells the user of the first of its kind since the last connection.
  void note_failure(const connection_failure& what);
  void note_unreached(const std::string& error);
  /// The other host is the one that dials, so only its absence shows here.
  void await_connection();

 private:
  const courier_context& peer_;
  std::uint64_t attempts_ = 0;
  bool has_hurried_ = false;
  messages::time_point retry_after_{};
  std::optional<messages::time_point> unreached_since_;
  std::array<bool, connection_failure::names.size()> told_failure_{};
};

}  // namespace starling::actors

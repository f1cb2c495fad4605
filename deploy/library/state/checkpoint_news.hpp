#pragma once

#include <cstdint>
#include <string>

#include "messages/types/strong.hpp"

namespace starling::deploy {

/// What people are told of checkpoints that cannot be written: a line when it begins, one when it
/// is over, and how many were lost; not a line for each.
class checkpoint_news {
 public:
  /// `problem`: empty where it was written. Returns the line to show, or nothing.
  std::string tried(messages::round_number round, const std::string& problem);
  /// What is left to say in the end, or nothing.
  [[nodiscard]] std::string at_the_end() const;

 private:
  static constexpr std::uint64_t lines_max = 20;  ///< For a disk that is full now and then.

  std::uint64_t failed_ = 0;
  std::uint64_t lines_ = 0;
  messages::round_number last_{};  ///< The last that was written.
  bool failing_ = false;
};

}  // namespace starling::deploy

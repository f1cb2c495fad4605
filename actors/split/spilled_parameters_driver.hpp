#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <span>

#include "actors/system/descriptor_driver.hpp"
#include "messages/types/strong.hpp"
#include "messages/types/tensor.hpp"

namespace starling::actors {

/// Versions of a stage's parameters, each in a file without a name in $TMPDIR or /var/tmp. A tensor
/// of one number, its *handle*, stands for a version.
///
/// A version is kept while it is the newest, the last one that a pass began with, or that of an
/// evaluated round which the result may still be of. Thread-safe. Throws: std::runtime_error.
class spilled_parameters {
 public:
  /// Null where no such file can be made.
  static std::unique_ptr<spilled_parameters> open();

  /// Stores the pieces that `piece(0)` … `piece(count - 1)` return. If any value is not finite,
  /// neither is the handle.
  messages::tensor add(std::size_t count,
                       const std::function<messages::tensor(std::size_t)>& piece);
  void read(const messages::tensor& handle, std::size_t first, std::span<float> into) const;

  void begin_pass(const messages::tensor& handle, messages::round_number round, bool evaluates);
  void forget_before(messages::round_number round);
  [[nodiscard]] std::size_t versions() const;

 private:
  struct version {
    descriptor file;
    std::uint64_t evaluated_in = 0;
  };
  void drop_unused();

  mutable std::mutex mutex_;  // guards what follows
  std::map<long, version> versions_;
  long newest_ = 0, in_use_ = 0;
  std::uint64_t first_round_ = 1;
};

}  // namespace starling::actors

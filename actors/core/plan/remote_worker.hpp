#pragma once

#include <optional>

#include "messages/types/strong.hpp"
#include "messages/types/tensor.hpp"
#include "messages/types/time.hpp"

namespace starling::actors {

/// Does a leaf's work elsewhere, without blocking. Times count from the start of the run.
class remote_worker {
 public:
  virtual ~remote_worker() = default;
  virtual void call(messages::round_number round, const messages::tensor& model,
                    messages::duration now) = 0;
  /// True, once after a call: it is time to propose.
  virtual bool step(messages::duration now) = 0;
  [[nodiscard]] virtual std::optional<messages::duration> next_deadline() const = 0;
};

}  // namespace starling::actors

#pragma once

#include <cstdint>
#include <tuple>
#include <vector>

#include "messages/types/strong.hpp"
#include "messages/types/tensor.hpp"
#include "messages/vocabulary/fields.hpp"

// What the stages of one pipeline send each other: docs/protocols/split.md.

namespace starling::messages {

/// Gradients go to the stage before, and all other kinds to the next one.
struct stage_packet {
  enum kind : std::uint8_t { activations, gradients, norm, apply, end };

  round_number round;
  bool evaluates = false;
  std::uint64_t attempt = 0;
  std::uint64_t sequence = 0;  ///< From 0, in each pass and direction.
  std::uint8_t what = activations;
  std::uint64_t step = 0;
  std::uint64_t micro_batch = 0;
  std::uint64_t examples = 0;
  /// The scale of compressed values, the squared norm so far, the clipping factor, or the loss.
  real number{};
  real accuracy{};
  std::uint64_t packed = 0;  ///< Not 0: `values` hold so many bytes of a compressed tensor.
  tensor values{};

  static constexpr auto name = "stage_packet";
  static constexpr auto fields(auto& self) {
    return std::tie(self.round, self.evaluates, self.attempt, self.sequence, self.what, self.step,
                    self.micro_batch, self.examples, self.number, self.accuracy, self.packed,
                    self.values);
  }
};

/// A checkpoint that a stage has. Stages that trained the round together have the same tag.
struct stage_checkpoint {
  round_number round;
  std::uint64_t tag = 0;

  bool operator==(const stage_checkpoint&) const = default;
  static constexpr auto name = "stage_checkpoint";
  static constexpr auto fields(auto& self) { return std::tie(self.round, self.tag); }
};

/// Where a stage is.
struct stage_status {
  round_number round;  ///< With `evaluates`: the first pass that it has not left.
  bool evaluates = false;
  std::uint64_t attempt = 0;
  std::uint64_t start = 0;   ///< Rises with each restart of the stage.
  std::uint64_t serial = 0;  ///< Rises with each status.
  bool ready = false;
  bool asks = false;            ///< For the receiver's status, and for the packets that it lacks.
  std::uint64_t completed = 0;  ///< The last pass that it has run to its end.
  std::uint64_t lacks_forward = 0;
  std::uint64_t lacks_backward = 0;
  std::vector<stage_checkpoint> checkpoints{};  ///< Those that it had when the attempt began.

  static constexpr auto name = "stage_status";
  static constexpr auto fields(auto& self) {
    return std::tie(self.round, self.evaluates, self.attempt, self.start, self.serial, self.ready,
                    self.asks, self.completed, self.lacks_forward, self.lacks_backward,
                    self.checkpoints);
  }
};

}  // namespace starling::messages

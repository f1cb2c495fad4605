#pragma once

#include <string>
#include <string_view>

#include "transports/channel/frame_reader.hpp"
#include "transports/channel/send_queue.hpp"

// A polling channel carries the byte stream of `frame_reader` in HTTP bodies, called batches. A
// frame may span several of them.

namespace starling::transports {

/// A quarter of the body that nginx accepts by default.
inline constexpr std::size_t batch_bytes_max = 256 << 10;

class batch_writer {
 public:
  /// Returns the next batch, which is empty if there is nothing to send. With `closing`, a goodbye
  /// follows the last frame.
  std::string next(send_queue& queue, bool closing);
  /// Whether a batch has contained the goodbye.
  [[nodiscard]] bool finished() const { return finished_; }

 private:
  std::vector<std::byte> frame_;  ///< Its header is written, and `written_` of its bytes.
  std::size_t written_ = 0;
  bool finished_ = false;
};

/// Unlike `frame_reader`, it holds no memory between frames.
class batch_reader {
 public:
  using found = frame_reader::found;

  explicit batch_reader(messages::byte_count frame_max) : frame_max_(frame_max.value) {}

  void append(std::string_view batch) { pending_ += batch; }
  /// See `frame_reader::next`.
  [[nodiscard]] found next(std::vector<std::byte>& frame);

 private:
  std::uint64_t frame_max_;
  std::string pending_;
  std::size_t consumed_ = 0;
};

}  // namespace starling::transports

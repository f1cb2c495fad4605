#include "transports/http/channel/batches.hpp"

#include <algorithm>
#include <utility>

#include "messages/types/text_bytes.hpp"

namespace starling::transports {

namespace {

void append_to_batch(std::string& batch, std::span<const std::byte> bytes) {
  batch.append(reinterpret_cast<const char*>(bytes.data()), bytes.size());
}

}  // namespace

std::string batch_writer::next(send_queue& queue, bool closing) {
  std::string batch;
  while (!finished_) {
    const auto count = std::min(frame_.size() - written_, batch_bytes_max - batch.size());
    append_to_batch(batch, std::span(frame_).subspan(written_, count));
    written_ += count;
    if (written_ < frame_.size()) break;
    frame_ = std::vector<std::byte>();
    written_ = 0;
    if (batch.size() + frame_header_size > batch_bytes_max || (queue.empty() && !closing)) break;
    finished_ = queue.empty();
    if (!finished_) frame_ = queue.pop();
    const auto length = finished_ ? frame_goodbye : static_cast<std::uint32_t>(frame_.size());
    append_to_batch(batch, encode_frame_header(length));
  }
  return batch;
}

batch_reader::found batch_reader::next(std::vector<std::byte>& frame) {
  const auto rest = messages::bytes_of(pending_).subspan(consumed_);
  if (rest.size() >= frame_header_size) {
    const auto length = decode_frame_header(rest.first<frame_header_size>());
    if (length == frame_goodbye) return found::goodbye;
    if (length > frame_max_) return found::too_long;
    if (rest.size() - frame_header_size >= length) {
      const auto body = rest.subspan(frame_header_size, length);
      frame.assign(body.begin(), body.end());
      consumed_ += frame_header_size + length;
      return found::frame;
    }
  }
  if (consumed_ > 0) pending_.substr(std::exchange(consumed_, 0)).swap(pending_);
  return found::nothing;
}

}  // namespace starling::transports

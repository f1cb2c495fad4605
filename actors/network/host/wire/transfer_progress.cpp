#include "actors/network/host/wire/transfer_progress.hpp"

#include <algorithm>
#include <utility>

namespace starling::actors {

transfer_progress::verdict transfer_progress::note(std::uint64_t bytes, std::uint64_t round,
                                                   allowance limit, messages::time_point now) {
  if (const auto before = std::exchange(round_, round); before != round) {
    const auto earned = carried_over_ + (round - before.value_or(0)) * limit.round_bytes;
    carried_over_ = std::min(earned - std::min(earned, bytes_), limit.backlog_bytes);
    bytes_ = 0;
    stalled_ = {};
    began_ = last_ = reported_ = now;
  }
  const auto bytes_max = limit.round_bytes + carried_over_;
  if (bytes_ > bytes_max) return {};
  bytes_ += std::min(bytes, bytes_max);
  const auto gap = now - std::exchange(last_, now);
  if (gap > wait_max) reported_ = now;  // the time went into something else
  verdict out{std::clamp<messages::duration>(2 * gap, wait_min, wait_max),
              now - began_ >= wait_min};
  if (now - reported_ >= std::chrono::seconds(10)) {
    reported_ = now;
    out.news = "still transferring: " + std::to_string(bytes_ >> 10U) +
               " KiB sent and received in " +
               std::to_string((now - began_) / std::chrono::seconds(1)) + " s of this round";
  }
  return out;
}

bool transfer_progress::excuses_stall(messages::time_point now) {
  if (now - last_ < wait_min || stalled_ >= stall_max) return false;
  stalled_ += std::min(now - last_, wait_max);
  return true;
}

}  // namespace starling::actors

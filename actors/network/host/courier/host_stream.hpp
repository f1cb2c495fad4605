#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "actors/network/host/bulk/bulk_receiver.hpp"
#include "actors/network/host/bulk/bulk_sender.hpp"
#include "actors/network/host/bulk/dispatch_queue.hpp"
#include "actors/network/host/courier/courier_context.hpp"
#include "actors/network/host/wire/frame_queue.hpp"
#include "actors/network/host/wire/letter_filter.hpp"
#include "actors/network/host/wire/link_meter.hpp"
#include "actors/network/host/wire/sealed_line.hpp"
#include "actors/network/host/wire/transfer_progress.hpp"

namespace starling::actors {

/// The data between two hosts: chunks, envelopes, parcels and credit. What it knows of tensors
/// outlasts a connection, so a transfer continues on the next one.
class host_stream {
 public:
  host_stream(const courier_context& peer, std::function<void(messages::host_frame)> transmit);

  /// A connection begins. `line` must last until `close`.
  void open(sealed_line& line);
  void close();
  void note_round_trip(messages::duration took) { meter_.note_round_trip(took); }
  /// The connection has proved to be private, so chunks need no envelope.
  void allow_bare_chunks() { is_private_ = true; }

  void post(messages::letter what);
  void tell(messages::dispatch what);
  void request_missing();
  /// About once a second.
  void tick();

  void take(messages::credit more);
  /// Returns the frame that this completes. It is `bare` only where that is allowed.
  std::optional<frame> take(messages::parcel piece);
  /// Returns the letters that this completes; none if it is no part of a bulk transfer.
  std::optional<std::vector<messages::letter>> gather(messages::dispatch& what);

 private:
  void show(const messages::dispatch& what) const;
  void put_out(messages::dispatch what);
  void pump();
  /// False: no message waits.
  bool seal_next();
  [[nodiscard]] const messages::chunk* bare_chunk(const messages::dispatch& what) const {
    return is_private_ ? std::get_if<messages::chunk>(&what) : nullptr;
  }
  [[nodiscard]] bool is_near() const;
  void count_sent(std::size_t bytes) const;
  void show_transfer() const;
  void fit_to_model();
  /// Whether more than the link holds and `allowed` bytes wait for credit.
  [[nodiscard]] bool has_backlog(std::size_t allowed = 0) const;
  /// Keeps the default deadline from passing while a tensor moves, in either direction.
  void note_transfer(std::uint64_t bytes);

  const courier_context& peer_;
  std::function<void(messages::host_frame)> transmit_;
  sealed_line* line_ = nullptr;  ///< Null: there is no connection.
  dispatch_queue outbox_{0};
  frame_queue queue_{frame_limits{}};  ///< The frame that is being sent.
  frame_assembly assembly_{frame_limits{}};
  link_meter meter_;
  letter_filter filter_;
  transfer_progress progress_;
  bulk_sender cutter_;
  bulk_receiver gatherer_{0};
  messages::time_point receiving_until_{};
  std::optional<messages::time_point> announced_at_;  ///< Of the large parcel that comes next.
  std::size_t taken_ = 0;  ///< Bytes that the other host has no credit for yet.
  bool local_address_;
  bool is_private_ = false;
  bool told_dropped_ = false;
  bool told_too_large_ = false;
};

}  // namespace starling::actors

#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <span>
#include <vector>

#include "actors/network/host/bulk/cache_limits.hpp"
#include "actors/network/host/bulk/packer.hpp"
#include "messages/vocabulary/host_messages.hpp"

namespace starling::actors {

/// Cuts what goes to one other host, and remembers what that one has had.
///
/// Memory: the tensors sent last, within the `cache_limits`; they are shared with whoever else has
/// them.
class bulk_sender {
 public:
  /// Of more chunks that are asked for at once, the first count.
  static constexpr std::size_t request_max = 8192;

  explicit bulk_sender(std::size_t bytes_max, packing how = {})
      : limits_{bytes_max}, packer_(how) {}

  /// Changes the limit, from the next tensor on.
  void resize(std::size_t bytes_max) { limits_.bytes_max = bytes_max; }
  void limit_cache(cache_limits limits) { limits_ = limits; }
  /// What carries a letter, in order: itself where its tensor is small, else the chunks that the
  /// other host has not had and an outline.
  std::vector<messages::dispatch> cut(messages::letter what);
  /// The caller sends this chunk of the next tensor of several chunks now, unless this is false.
  bool send_ahead(const messages::tensor& chunk);
  /// Those chunks that were asked for and are still here. Where none is, what was told before is
  /// not built upon.
  std::vector<messages::dispatch> answer(const messages::chunk_request& wanted);
  /// The other host may have missed something: nothing is told as a difference to it.
  void forget_bases() { packer_.forget(); }
  /// Chunks that were not sent because the other host has had them.
  [[nodiscard]] std::uint64_t spared() const { return spared_; }
  /// Bytes by which compression has made tensors shorter.
  [[nodiscard]] std::uint64_t bytes_saved() const { return bytes_saved_; }

 private:
  struct sent {
    messages::tensor what;
    tensor_stream stream;
    packer::packed packed;
    std::vector<messages::chunk_name> names;

    [[nodiscard]] std::span<const std::byte> bytes() const {
      return packed.bytes.empty() ? what.bytes() : std::span<const std::byte>(packed.bytes);
    }
    [[nodiscard]] messages::shared_bytes chunk(std::size_t i) const;
  };
  const sent& remember(const tensor_stream& stream, const messages::tensor& what,
                       std::vector<messages::dispatch>& out);
  [[nodiscard]] bool repeats(const sent& before, const tensor_stream& stream,
                             const messages::tensor& what) const;
  void add_new_chunks(const sent& now, std::vector<messages::dispatch>& out);
  void forget(const std::deque<sent>::iterator& which);

  cache_limits limits_;
  std::size_t bytes_ = 0;
  std::deque<sent> recent_;                          // the least recently sent first
  std::map<messages::chunk_name, std::size_t> had_;  // how many of the recent tensors have it
  std::set<messages::chunk_name> ahead_;
  std::uint64_t spared_ = 0;
  std::uint64_t bytes_saved_ = 0;
  packer packer_;
};

}  // namespace starling::actors

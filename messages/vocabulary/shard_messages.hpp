#pragma once

#include <cstddef>
#include <cstdint>

#include "messages/types/octets.hpp"
#include "messages/types/shared_bytes.hpp"
#include "messages/vocabulary/fields.hpp"

// How the nodes of a mesh aggregate shard by shard: docs/protocols/shards.md.

namespace starling::messages {

/// `tensor::digest` of one shard.
using shard_hash = octets<struct shard_hash_tag, 32>;

/// A `model_update` with the hashes of its shards in place of its parameters. All recipients get
/// the same list.
struct shard_list {
  round_number round;
  round_number base;
  sample_count samples;
  real score;
  std::uint64_t elements = 0;  ///< Of the whole update; float32.
  shared_bytes hashes;         ///< One `shard_hash` for each shard, in order.

  static constexpr auto name = "shard_list";
  static constexpr auto fields(auto& self) {
    return std::tie(self.round, self.base, self.samples, self.score, self.elements, self.hashes);
  }
};

/// One shard of the sender's update, for an owner of that shard.
struct update_shard {
  round_number round;
  std::uint32_t index = 0;
  tensor values;

  static constexpr auto name = "update_shard";
  static constexpr auto fields(auto& self) { return std::tie(self.round, self.index, self.values); }
};

/// An owner's aggregate of one shard.
struct shard_result {
  round_number round;
  std::uint32_t index = 0;
  tensor values;  ///< Empty: the sender will have no result in this round.

  static constexpr auto name = "shard_result";
  static constexpr auto fields(auto& self) { return std::tie(self.round, self.index, self.values); }
};

/// The hash of an owner's aggregate of one shard.
struct shard_result_hash {
  round_number round;
  std::uint32_t index = 0;
  shard_hash hash;

  static constexpr auto name = "shard_result_hash";
  static constexpr auto fields(auto& self) { return std::tie(self.round, self.index, self.hash); }
};

/// The message that a `shard_request` asks for.
enum class shard_part : std::uint8_t { list, update, result_hash, result };
constexpr std::size_t enumerators(shard_part /*part*/) {
  return static_cast<std::size_t>(shard_part::result) + 1;
}

/// Asks for a message that is missing, or that the recipient does not send unasked.
struct shard_request {
  round_number round;
  std::uint32_t index = 0;  ///< Ignored for `shard_part::list`.
  shard_part part = shard_part::list;

  static constexpr auto name = "shard_request";
  static constexpr auto fields(auto& self) { return std::tie(self.round, self.index, self.part); }
};

}  // namespace starling::messages

#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "messages/types/octets.hpp"
#include "messages/vocabulary/call_messages.hpp"
#include "messages/vocabulary/round_messages.hpp"

namespace starling::messages {

/// Where a host is in the life of a run.
enum class host_phase : std::uint8_t {
  ready,     ///< It waits for the others to begin.
  running,   ///< Its nodes work.
  finished,  ///< Its nodes are done; it still answers.
  leaving,   ///< It goes, and says goodbye.
};
inline constexpr std::array<std::string_view, 4> host_phase_names = {"ready", "running", "finished",
                                                                     "leaving"};
constexpr std::size_t enumerators(host_phase) {
  return host_phase_names.size();
}

/// What a host tells another of itself.
struct host_status {
  host_phase phase = host_phase::ready;
  bool without_you = false;  ///< The run began before the receiver was ready.
  round_number round;        ///< The last that has closed there.

  static constexpr auto name = "host_status";
  static constexpr auto fields(auto& self) {
    return std::tie(self.phase, self.without_you, self.round);
  }
};

/// `blake3` of its bytes.
using chunk_name = octets<struct chunk_tag, 32>;
inline constexpr std::size_t chunk_max = tensor::chunk_bytes;  ///< Bytes of one chunk.

/// A letter whose tensor goes beside it, as it is or compressed, in chunks of `chunk_max` but for
/// the last. Signed where the letter would be: the names stand for the numbers.
struct outline {
  letter what;        ///< Its tensor is empty.
  bool wide = false;  ///< float64; else float32.
  std::uint64_t elements = 0;
  std::uint64_t packed = 0;  ///< Bytes that it was compressed to; 0: it was not.
  std::vector<chunk_name> chunks;

  static constexpr auto name = "outline";
  static constexpr auto fields(auto& self) {
    return std::tie(self.what, self.wide, self.elements, self.packed, self.chunks);
  }
};

/// Precedes the chunks of an uncompressed tensor, so that the receiver can write them into place.
/// It is only a hint: the `outline` after the chunks says what they mean.
struct tensor_announcement {
  bool wide = false;  ///< float64; else float32.
  std::uint64_t elements = 0;
  std::vector<chunk_name> chunks;

  static constexpr auto name = "tensor_announcement";
  static constexpr auto fields(auto& self) {
    return std::tie(self.wide, self.elements, self.chunks);
  }
};

/// A `shard_list` as a third host has signed it, for the receiver to compare with its own copy.
struct forwarded_list {
  std::vector<std::uint8_t> header;  ///< Of the envelope.
  octets<struct forwarded_signature_tag, 64> signature;
  std::vector<std::uint8_t> payload;  ///< The `dispatch` in the envelope.

  static constexpr auto name = "forwarded_list";
  static constexpr auto fields(auto& self) {
    return std::tie(self.header, self.signature, self.payload);
  }
};

/// A piece of a tensor, as its machine has it: little endian.
struct chunk {
  shared_bytes bytes;

  static constexpr auto name = "chunk";
  static constexpr auto fields(auto& self) { return std::tie(self.bytes); }
};

/// "I have an outline, and these of its chunks are missing." None: "I have missed a tensor against
/// which you compress."
struct chunk_request {
  std::vector<chunk_name> chunks;

  static constexpr auto name = "chunk_request";
  static constexpr auto fields(auto& self) { return std::tie(self.chunks); }
};

/// What a host says to all others before the first round: what its data look like. Signed by the
/// key that is here, so that others can pass it on.
struct notice {
  std::uint32_t host = 0;  ///< Its number in the swarm file.
  std::int64_t time = 0;   ///< When it was signed, in microseconds since 1970.
  octets<struct notice_key_tag, 32> key;
  std::vector<std::uint8_t> content;  ///< msgpack; at most `notice_max`.
  octets<struct notice_signature_tag, 64> signature;

  static constexpr auto name = "notice";
  static constexpr auto fields(auto& self) {
    return std::tie(self.host, self.time, self.key, self.content, self.signature);
  }
};
inline constexpr std::size_t notice_max = std::size_t{1} << 20U;  ///< Bytes of its content.

/// All that a host knows of what hosts have said.
struct notices {
  bool settled = false;  ///< A run goes by these: whoever comes late does so, too.
  std::vector<notice> all;

  static constexpr auto name = "notices";
  static constexpr auto fields(auto& self) { return std::tie(self.settled, self.all); }
};

/// What a program on one host publishes to those on all others. Signed by the key that is here, so
/// that hosts can pass it on to those that have no connection with its own.
struct posting {
  std::uint32_t host = 0;    ///< Its number in the swarm file.
  std::uint64_t number = 0;  ///< Ascends; microseconds since 1970, or one more than the last.
  std::uint8_t hops = 0;     ///< How often it may still be passed on; not signed.
  std::string topic;         ///< At most `posting_topic_max` bytes.
  std::vector<std::uint8_t> content;  ///< At most `posting_max` bytes.
  octets<struct posting_key_tag, 32> key;
  octets<struct posting_signature_tag, 64> signature;

  static constexpr auto name = "posting";
  static constexpr auto fields(auto& self) {
    return std::tie(self.host, self.number, self.hops, self.topic, self.content, self.key,
                    self.signature);
  }
};
inline constexpr std::size_t posting_topic_max = 64;
inline constexpr std::size_t posting_max = std::size_t{1} << 20U;

/// An X25519 key that was made for one connection.
using session_key = octets<struct session_key_tag, 32>;

/// The first thing on a connection: who speaks, and to whom. In the clear; signed by the key that
/// the registration names.
struct greeting {
  std::string host;                        ///< Its name in the swarm file.
  std::vector<std::uint8_t> registration;  ///< As `encode` of a registration makes it.
  session_key session;                     ///< The sender's, for this connection.
  octets<struct greeted_tag, 32> to;       ///< The peer id of who is greeted.
  std::int64_t time = 0;                   ///< When it was signed, in microseconds since 1970.
  octets<struct greeting_signature_tag, 64> signature;

  static constexpr auto name = "greeting";
  static constexpr auto fields(auto& self) {
    return std::tie(self.host, self.registration, self.session, self.to, self.time, self.signature);
  }
};

/// Who is there, and where: what a host says on a datagram to those who may not have its keys yet.
/// In the clear; signed by the key that the registration names.
struct introduction {
  std::vector<std::uint8_t> registration;
  std::string listens_at;      ///< Where its members' letters are taken; at most 255 bytes.
  std::int64_t time = 0;       ///< When it was signed, in microseconds since 1970.
  bool answer_wanted = false;  ///< Whoever is addressed is asked to introduce itself, too.
  octets<struct introduction_signature_tag, 64> signature;

  static constexpr auto name = "introduction";
  static constexpr auto fields(auto& self) {
    return std::tie(self.registration, self.listens_at, self.time, self.answer_wanted,
                    self.signature);
  }
};

/// A piece of a frame; the pieces of one come in order, none of another in between.
struct parcel {
  std::uint32_t frame_size;  ///< Bytes of the whole.
  std::uint32_t offset;      ///< Where this piece begins.
  shared_bytes bytes;        ///< At most `parcel_max`.
  bool bare = false;         ///< The frame is a chunk's bytes; else it is an envelope.

  static constexpr auto name = "parcel";
  static constexpr auto fields(auto& self) {
    return std::tie(self.frame_size, self.offset, self.bytes, self.bare);
  }
};
inline constexpr std::size_t parcel_max = std::size_t{1} << 20U;

/// So many bytes of parcels were taken in: the sender may send as many more.
struct credit {
  byte_count bytes;

  static constexpr auto name = "credit";
  static constexpr auto fields(auto& self) { return std::tie(self.bytes); }
};

/// All that passes on a channel between two hosts.
using host_frame = std::variant<greeting, parcel, credit>;

/// What one guest says to another, by way of a member: they have no channel between them. Sealed
/// for the other, as all that hosts say is.
struct errand {
  std::uint32_t from = 0;  ///< Numbers in the swarm file.
  std::uint32_t to = 0;
  host_frame what;

  static constexpr auto name = "errand";
  static constexpr auto fields(auto& self) { return std::tie(self.from, self.to, self.what); }
};

/// All that hosts say to each other under seal.
using dispatch = std::variant<letter, host_status, outline, chunk, chunk_request, notices, posting,
                              errand, call_frame, tensor_announcement, forwarded_list>;

}  // namespace starling::messages

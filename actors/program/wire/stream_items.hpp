#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "actors/program/wire/masked_sums.hpp"
#include "messages/types/reader_version.hpp"
#include "messages/types/shared_bytes.hpp"

// What the members of a program's run send each other: docs/protocols/programs.md.

namespace starling::programs {

using program_digest = messages::octets<struct program_digest_tag, 32>;

inline constexpr std::uint32_t program_protocol_version = 1;
inline constexpr std::size_t program_sites_max = 1024;
inline constexpr std::size_t stop_reason_bytes_max = 1000;

/// Names one consistent set of snapshots.
struct cut_id {
  run_digest run;
  std::uint64_t round = 0;

  bool operator==(const cut_id&) const = default;
  static constexpr auto name = "cut";
  static constexpr auto fields(auto& self) { return std::tie(self.run, self.round); }
};

/// From the centre, first.
struct offer_item {
  std::uint32_t version = program_protocol_version;
  run_digest run{};  ///< Random.
  program_digest program{};
  messages::octets<struct program_terms_tag, 32> terms{};  ///< Of the settings that must be equal.

  static constexpr auto name = "offer";
  static constexpr auto fields(auto& self) {
    return std::tie(self.version, self.run, self.program, self.terms);
  }
};

/// From a site that has installed its part.
struct ready_item {
  std::vector<cut_id> cuts{};           ///< From which it can resume; none: it starts afresh.
  std::vector<signed_mask_key> keys{};  ///< One with secure aggregation, else none.
  reader_version reader{};              ///< Of its table. An optional field.
  /// The data slots that have no row, without those that are read with noise. Optional too.
  std::vector<std::string> empty_slots{};

  static constexpr auto name = "ready";
  static constexpr auto fields(auto& self) { return std::tie(self.cuts, self.keys); }
};

/// From the centre, once all are ready.
struct begin_item {
  std::vector<cut_id> cuts{};           ///< The one to resume from, or none.
  std::vector<signed_mask_key> keys{};  ///< Of all sites, or none.
  reader_version reader{};  ///< The one that all sites have reported, if any. Optional too.

  static constexpr auto name = "begin";
  static constexpr auto fields(auto& self) { return std::tie(self.cuts, self.keys); }
};

/// From the centre, the program's file. From a site, without bytes, the request for it.
struct file_item {
  messages::shared_bytes bytes{};

  static constexpr auto name = "file";
  static constexpr auto fields(auto& self) { return std::tie(self.bytes); }
};

/// A `part_message`.
struct values_item {
  messages::shared_bytes message{};

  static constexpr auto name = "values";
  static constexpr auto fields(auto& self) { return std::tie(self.message); }
};

struct masked_value {
  std::string label{};
  std::uint8_t element = 0;
  std::vector<std::int64_t> shape{};

  static constexpr auto name = "masked_value";
  static constexpr auto fields(auto& self) {
    return std::tie(self.label, self.element, self.shape);
  }
};

/// A site's summands under secure aggregation.
struct masked_item {
  std::uint64_t exchange = 0;
  std::uint64_t iteration = 0;
  std::vector<masked_value> values{};
  std::vector<std::uint8_t> numbers{};  ///< Of all values, `masked_number_bytes` each.

  static constexpr auto name = "masked";
  static constexpr auto fields(auto& self) {
    return std::tie(self.exchange, self.iteration, self.values, self.numbers);
  }
};

/// From the centre, the end of a round. With `cut`, from any member: what it has sent before this
/// belongs to the checkpoint of that round.
struct round_item {
  std::uint64_t round = 0;
  bool cut = false;

  static constexpr auto name = "round";
  static constexpr auto fields(auto& self) { return std::tie(self.round, self.cut); }
};

/// From a site: its part has finished. From the centre: all parts have.
struct done_item {
  std::uint64_t round = 0;

  static constexpr auto name = "done";
  static constexpr auto fields(auto& self) { return std::tie(self.round); }
};

using stream_item = std::variant<offer_item, ready_item, begin_item, file_item, values_item,
                                 masked_item, round_item, done_item>;

/// Travels outside the stream, so that it also works for a member that has lost its state.
struct stop_notice {
  std::string reason{};
  bool reply = false;  ///< It only confirms the receiver's notice.

  static constexpr auto name = "stop";
  static constexpr auto fields(auto& self) { return std::tie(self.reason, self.reply); }
};

/// What a member puts into a checkpoint. Hosts write theirs independently and may be one apart, so
/// it holds two cuts.
struct saved_part {
  std::uint32_t version = program_protocol_version;
  program_digest program{};
  std::vector<std::pair<cut_id, messages::shared_bytes>> cuts{};  ///< The latest first.

  static constexpr auto name = "saved_part";
  static constexpr auto fields(auto& self) {
    return std::tie(self.version, self.program, self.cuts);
  }
};

/// Empty if it is too large for msgpack.
[[nodiscard]] std::vector<std::byte> encode_item(const stream_item& item);
[[nodiscard]] std::vector<std::byte> encode_item(const stop_notice& notice);
[[nodiscard]] std::vector<std::byte> encode_item(const saved_part& saved);
/// Any bytes give a value or none.
[[nodiscard]] std::optional<stream_item> decode_item(std::span<const std::byte> bytes);
[[nodiscard]] std::optional<stop_notice> decode_stop(std::span<const std::byte> bytes);
[[nodiscard]] std::optional<saved_part> decode_saved_part(std::span<const std::byte> bytes);

}  // namespace starling::programs

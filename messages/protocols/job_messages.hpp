#pragma once

#include <chrono>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "messages/codec/codec_refusal.hpp"
#include "messages/security/keys.hpp"
#include "messages/types/result.hpp"
#include "messages/types/shared_bytes.hpp"
#include "messages/vocabulary/fields.hpp"

// What a dispatcher and a worker send each other. Any message may be lost, repeated or overtaken:
// the worker's status repairs all three. See docs/protocols/jobs.md.

namespace starling::messages {

inline constexpr std::size_t job_message_bytes_max = 512 << 10;  ///< Of one encoded message.
inline constexpr std::size_t job_inline_bytes_max = 64 << 10;    ///< Larger data is content.
inline constexpr std::size_t job_task_bytes_max = 68 << 10;      ///< 64 KiB, hashes and defaults.
inline constexpr std::size_t job_input_bytes_max = 32 << 20;
inline constexpr std::size_t job_output_bytes_max = 4 << 20;
inline constexpr std::size_t job_id_bytes_max = 64;  ///< Also of a worker's instance.
inline constexpr std::size_t job_receipt_bytes_max = 2048;
inline constexpr std::size_t job_telemetry_bytes_max = 4096;  ///< Name and capabilities together.
inline constexpr std::size_t job_credit_max = 16;
inline constexpr std::size_t job_list_max = 256;  ///< Elements of any list of shards.

/// A worker sends its status once a shard has run, or has been fetching its content, for this long.
inline constexpr std::chrono::milliseconds job_start_report_delay{100};
/// Time between two statuses of a worker that holds a shard, and of one that holds none.
inline constexpr std::chrono::seconds job_busy_status_interval{1};
inline constexpr std::chrono::seconds job_idle_status_interval{10};

/// Names a shard. The range is part of the name, because a server that was killed before it stored
/// a job's shards may split the job differently.
struct shard_id {
  std::string job{};
  std::uint32_t shard = 0;
  std::uint64_t first = 0;  ///< Index of its first item in the job's input.
  std::uint64_t items = 0;

  auto operator<=>(const shard_id&) const = default;
  static constexpr auto name = "shard_id";
  static constexpr auto fields(auto& self) {
    return std::tie(self.job, self.shard, self.first, self.items);
  }
};

/// The input or output of a shard: the bytes themselves, or the hash to fetch them by.
struct shard_data {
  std::uint64_t size = 0;
  shared_bytes bytes{};  ///< All `size` bytes if `hash` is empty, else none.
  std::string hash{};    ///< SHA-256 in lowercase hexadecimal; empty for inline data.

  [[nodiscard]] bool is_inline() const { return hash.empty(); }
  bool operator==(const shard_data&) const = default;
  static constexpr auto name = "shard_data";
  static constexpr auto fields(auto& self) { return std::tie(self.size, self.bytes, self.hash); }
};

/// A shard to compute. A worker ignores it if it already holds the shard.
struct shard_assignment {
  shard_id id{};
  std::string task{};  ///< The job's JSON text; its SHA-256 is the receipt's `task_hash`.
  shard_data input{};

  bool operator==(const shard_assignment&) const = default;
  static constexpr auto name = "shard_assignment";
  static constexpr auto fields(auto& self) { return std::tie(self.id, self.task, self.input); }
};

/// All that a dispatcher sends. A worker applies the fields in this order.
struct dispatcher_message {
  std::uint64_t sequence = 0;                   ///< Rises with each message to one worker process.
  std::vector<shard_id> released{};             ///< Forget these: queued, running or finished.
  std::vector<shard_assignment> assignments{};  ///< Queue these, and run them in order.
  std::vector<shard_id> results_wanted{};       ///< Send these results again.
  bool status_wanted = false;                   ///< Send a status now.

  bool operator==(const dispatcher_message&) const = default;
  static constexpr auto name = "dispatcher_message";
  static constexpr auto fields(auto& self) {
    return std::tie(self.sequence, self.released, self.assignments, self.results_wanted,
                    self.status_wanted);
  }
};

struct worker_telemetry {
  std::string worker_name{};
  real cpu_percent{};  ///< 0 to 100.
  real free_mb{};      ///< 0 to 1e8.
  real load{};         ///< Finite.
  std::vector<std::string> capabilities{};

  bool operator==(const worker_telemetry&) const = default;
  static constexpr auto name = "worker_telemetry";
  static constexpr auto fields(auto& self) {
    return std::tie(self.worker_name, self.cpu_percent, self.free_mb, self.load, self.capabilities);
  }
};

enum class shard_progress : std::uint8_t {
  queued,    ///< It waits behind another shard.
  started,   ///< It is first in line: the worker fetches its content or runs it.
  finished,  ///< The worker has sent its result, and keeps it until the shard is released.
};
constexpr std::size_t enumerators(shard_progress) {
  return 3;
}

struct held_shard {
  shard_id id{};
  shard_progress progress = shard_progress::queued;

  bool operator==(const held_shard&) const = default;
  static constexpr auto name = "held_shard";
  static constexpr auto fields(auto& self) { return std::tie(self.id, self.progress); }
};

/// The whole state of a worker process, and its first message on every connection.
struct worker_status {
  std::string instance{};    ///< Random for each process, and the same on all its connections.
  std::uint64_t seen = 0;    ///< The highest `sequence` received on this connection.
  std::uint32_t credit = 0;  ///< Unfinished shards that it holds at most; 0: it is stopping.
  worker_telemetry telemetry{};
  std::vector<held_shard> held{};

  bool operator==(const worker_status&) const = default;
  static constexpr auto name = "worker_status";
  static constexpr auto fields(auto& self) {
    return std::tie(self.instance, self.seen, self.credit, self.telemetry, self.held);
  }
};

/// An output, with the three parts of its signed receipt.
struct job_shard_result {
  shard_id id{};
  std::string statement{};  ///< JSON text, of type `starling receipt`.
  verification_key key{};
  signature signed_as{};
  shard_data output{};

  bool operator==(const job_shard_result&) const = default;
  static constexpr auto name = "shard_result";
  static constexpr auto fields(auto& self) {
    return std::tie(self.id, self.statement, self.key, self.signed_as, self.output);
  }
};

struct shard_results {
  std::vector<job_shard_result> results{};

  bool operator==(const shard_results&) const = default;
  static constexpr auto name = "shard_results";
  static constexpr auto fields(auto& self) { return std::tie(self.results); }
};

/// All that a worker sends.
using worker_message = std::variant<worker_status, shard_results>;

/// Whether its numbers are in range and its texts within `job_telemetry_bytes_max`.
[[nodiscard]] bool is_valid(const worker_telemetry& telemetry);

/// Encodes a message as one or more payloads of at most `job_message_bytes_max`, to send in order.
[[nodiscard]] std::vector<std::vector<std::byte>> encode_job_message(dispatcher_message message);
[[nodiscard]] std::vector<std::vector<std::byte>> encode_job_message(worker_message message);

/// Errors: any codec_refusal; too_long or out_of_range where a limit above is exceeded.
result<dispatcher_message, codec_refusal> decode_dispatcher_message(
    std::span<const std::byte> bytes);
result<worker_message, codec_refusal> decode_worker_message(std::span<const std::byte> bytes);

}  // namespace starling::messages

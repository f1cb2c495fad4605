#include "messages/protocols/job_messages.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "messages/codec/decode.hpp"
#include "messages/codec/encode.hpp"
#include "messages/codec/encoded_size.hpp"
#include "messages/text/hexadecimal.hpp"

namespace starling::messages {

namespace {

constexpr codec_limits job_codec_limits{job_message_bytes_max, job_task_bytes_max};
/// Left for assignments or results, beside two full lists of shard ids.
constexpr std::size_t job_batch_bytes_max = job_message_bytes_max - (64 << 10);

bool fits_job_limits(const shard_id& id) {
  return id.job.size() <= job_id_bytes_max;
}

bool fits_job_limits(const shard_data& data, std::size_t bytes_max) {
  if (data.is_inline()) return data.size == data.bytes.size() && data.size <= job_inline_bytes_max;
  return data.bytes.empty() && data.size <= bytes_max && is_lowercase_hex(data.hash, 64);
}

bool fits_job_limits(const shard_assignment& assignment) {
  return fits_job_limits(assignment.id) && fits_job_limits(assignment.input, job_input_bytes_max);
}

bool fits_job_limits(const held_shard& held) {
  return fits_job_limits(held.id);
}

bool fits_job_limits(const job_shard_result& one) {
  return fits_job_limits(one.id) && one.statement.size() <= job_receipt_bytes_max &&
         fits_job_limits(one.output, job_output_bytes_max);
}

template <class T>
bool fits_job_limits(const std::vector<T>& list) {
  return list.size() <= job_list_max &&
         std::ranges::all_of(list, [](const T& one) { return fits_job_limits(one); });
}

bool fits_job_limits(const worker_status& status) {
  return !status.instance.empty() && status.instance.size() <= job_id_bytes_max &&
         status.credit <= job_credit_max && is_valid(status.telemetry) &&
         fits_job_limits(status.held);
}

bool fits_job_limits(const shard_results& batch) {
  return fits_job_limits(batch.results);
}

/// Removes and returns as many of the first elements as one message holds.
template <class T>
std::vector<T> take_job_batch(std::vector<T>& list) {
  std::size_t count = 0;
  for (std::size_t bytes = 0; count < std::min(list.size(), job_list_max); ++count) {
    bytes += encoded_size(list[count]);
    if (count > 0 && bytes > job_batch_bytes_max) break;
  }
  if (count == list.size()) return std::exchange(list, {});
  const auto end = list.begin() + static_cast<std::ptrdiff_t>(count);
  std::vector<T> batch(std::make_move_iterator(list.begin()), std::make_move_iterator(end));
  list.erase(list.begin(), end);
  return batch;
}

}  // namespace

bool is_valid(const worker_telemetry& telemetry) {
  constexpr double free_mb_max = 1e8;
  std::size_t bytes = telemetry.worker_name.size();
  for (const auto& capability : telemetry.capabilities) bytes += capability.size() + 1;
  const double cpu = telemetry.cpu_percent.value();
  const double free_mb = telemetry.free_mb.value();
  return bytes <= job_telemetry_bytes_max && cpu >= 0 && cpu <= 100 && free_mb >= 0 &&
         free_mb <= free_mb_max && std::isfinite(telemetry.load.value());
}

/// Only the last part has the sequence number, so that a status between two parts does not report
/// the later assignments as missing. Assignments follow all releases.
std::vector<std::vector<std::byte>> encode_job_message(dispatcher_message message) {
  std::vector<std::vector<std::byte>> payloads;
  for (bool last = false; !last;) {
    dispatcher_message part{.released = take_job_batch(message.released)};
    if (message.released.empty()) {
      part.assignments = take_job_batch(message.assignments);
      part.results_wanted = take_job_batch(message.results_wanted);
    }
    last =
        message.released.empty() && message.assignments.empty() && message.results_wanted.empty();
    part.sequence = last ? message.sequence : 0;
    part.status_wanted = last && message.status_wanted;
    payloads.push_back(*encode(part));
  }
  return payloads;
}

std::vector<std::vector<std::byte>> encode_job_message(worker_message message) {
  std::vector<std::vector<std::byte>> payloads;
  auto* batch = std::get_if<shard_results>(&message);
  if (batch == nullptr) payloads.push_back(*encode(message));
  while (batch != nullptr && !batch->results.empty()) {
    payloads.push_back(*encode(worker_message{shard_results{take_job_batch(batch->results)}}));
  }
  return payloads;
}

result<dispatcher_message, codec_refusal> decode_dispatcher_message(
    std::span<const std::byte> bytes) {
  auto message = decode<dispatcher_message>(bytes, job_codec_limits);
  if (message && !(fits_job_limits(message->released) && fits_job_limits(message->assignments) &&
                   fits_job_limits(message->results_wanted))) {
    return failure{codec_refusal::out_of_range};
  }
  return message;
}

result<worker_message, codec_refusal> decode_worker_message(std::span<const std::byte> bytes) {
  auto message = decode<worker_message>(bytes, job_codec_limits);
  if (message && !std::visit([](const auto& one) { return fits_job_limits(one); }, *message)) {
    return failure{codec_refusal::out_of_range};
  }
  return message;
}

}  // namespace starling::messages

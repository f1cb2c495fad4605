#include "actors/exchange/buckets/bucket_session.hpp"

#include <bit>
#include <cstdint>
#include <span>

#include "actors/core/plan/bucket_layout.hpp"
#include "actors/exchange/buckets/bucket_keys.hpp"
#include "actors/exchange/buckets/bucket_words.hpp"
#include "messages/types/content_hash.hpp"

namespace starling::actors {

namespace {

/// An id that cannot be read becomes zeros, for which nobody can sign.
messages::peer_id signer_of(const plan& run, messages::node_id node) {
  if (!run.secure_keys->on_host()) return run.secure_keys->identity().id();
  const auto& host = run.options.hosts.list[run.home->host_of(node)];
  return messages::octets_from_hex<messages::peer_id>(host.peer).value_or(messages::peer_id{});
}

}  // namespace

aggregation::secure_session bucket_session(const plan& run, std::size_t bucket,
                                           messages::round_number round,
                                           const messages::tensor& base) {
  messages::content_hash settings;
  settings.add(run.options.seed);
  settings.add(std::bit_cast<std::uint64_t>(word_unit(run, round)));
  settings.add(std::as_bytes(std::span(run.options.name)));
  aggregation::secure_session session;
  session.run = {settings.digest()};
  session.round = round;
  session.bucket = static_cast<std::uint32_t>(bucket);
  session.base_model = {base.digest()};
  session.terms = run.buckets->terms(bucket);
  session.dimension = word_count(run, base, round);
  for (const auto node : run.buckets->members(bucket)) {
    session.members.push_back(signer_of(run, node));
  }
  return session;
}

messages::bucket_packet to_bucket_packet(messages::round_number round,
                                         aggregation::secure_step step,
                                         const aggregation::secure_packet& packet) {
  const auto control = packet.control.bytes();
  const auto* first = reinterpret_cast<const std::uint8_t*>(control.data());
  messages::bucket_packet out{
      round, static_cast<std::uint8_t>(step), {first, first + control.size()}, {}};
  if (!packet.words.empty()) out.words = packet.words.numbers(messages::precision::float32);
  return out;
}

aggregation::secure_packet to_secure_packet(const messages::bucket_packet& packet) {
  aggregation::secure_packet out;
  out.control = messages::shared_bytes(std::as_bytes(std::span(packet.control)));
  if (!packet.words.empty()) out.words = {packet.words, 0, packet.words.bytes().size()};
  return out;
}

void count_rejection(const plan& run, aggregation::secure_rejection why) {
  using aggregation::secure_rejection;
  if (why == secure_rejection::repeated || why == secure_rejection::early ||
      why == secure_rejection::excluded) {
    return;
  }
  run.counters->bucket_packets_rejected.fetch_add(1, std::memory_order_relaxed);
}

}  // namespace starling::actors

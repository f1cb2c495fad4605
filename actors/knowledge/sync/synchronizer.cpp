#include "actors/knowledge/sync/synchronizer.hpp"

#include <algorithm>
#include <bit>
#include <chrono>
#include <utility>

#include "actors/knowledge/replica/record_list.hpp"
#include "actors/knowledge/sync/sync_messages.hpp"

namespace starling::knowledge {

namespace {

constexpr std::size_t pushed_bytes_max = std::size_t{512} << 10U;
/// Holds the largest evidence, and leaves room for 4,096 ranges that did not fit.
constexpr std::size_t replied_bytes_max = std::size_t{768} << 10U;
constexpr std::size_t wanted_ranges_max = 65'536;
constexpr std::uint64_t summary_backoff_max = 64;
constexpr std::chrono::seconds sync_request_timeout{10};

/// Removes and returns as many of the last elements as one list of a message holds.
template <class T>
std::vector<T> take_sync_list(std::vector<T>& all) {
  const auto count = static_cast<std::ptrdiff_t>(std::min(all.size(), sync_list_max));
  std::vector<T> part(all.end() - count, all.end());
  all.erase(all.end() - count, all.end());
  return part;
}

}  // namespace

bool is_sync_message(std::span<const std::byte> payload) {
  return payload.size() >= 2 && payload[0] == std::byte{0x92} && payload[1] < std::byte{16};
}

synchronizer::synchronizer(replica& local) : local_(&local) {
  local_->take_new_records();
}

const batch_hash& synchronizer::digest() {
  if (digest_revision_ != local_->revision()) {
    digest_ = digest_of({local_->heads(), local_->shared_bans()});
    digest_revision_ = local_->revision();
  }
  return digest_;
}

void synchronizer::connect(neighbour_id neighbour) {
  neighbours_[neighbour] = {};
  outbox_.push_back({neighbour, encode_sync_message(summary_message{digest()})});
}

void synchronizer::disconnect(neighbour_id neighbour) {
  neighbours_.erase(neighbour);
  std::erase_if(outbox_, [&](const outgoing_message& one) { return one.to == neighbour; });
}

bool synchronizer::in_sync(neighbour_id neighbour) {
  const auto found = neighbours_.find(neighbour);
  return found != neighbours_.end() && found->second.digest == digest();
}

std::uint64_t synchronizer::missing_batches() const {
  std::uint64_t most = 0;
  for (const auto& [id, neighbour] : neighbours_) {
    std::uint64_t count = 0;
    const auto add = [&](const log_range& range) {
      count = std::min(count + (range.last - range.first + 1), integer_max);
    };
    std::ranges::for_each(neighbour.wanted, add);
    std::ranges::for_each(neighbour.requested_ranges, add);
    most = std::max(most, count);
  }
  return most;
}

status synchronizer::receive(neighbour_id from, std::span<const std::byte> message, wall_time now) {
  const auto found = neighbours_.find(from);
  if (found == neighbours_.end()) {
    return error{fault::invalid, "a message arrived on a link that is not connected"};
  }
  const auto decoded = decode_sync_message(message);
  if (!decoded) return decoded.error();
  neighbour_state& neighbour = found->second;
  status wrong;
  if (const auto* summary = std::get_if<summary_message>(&*decoded)) {
    on_summary(from, summary->digest);
  } else if (const auto* heads = std::get_if<heads_message>(&*decoded)) {
    on_heads(from, heads->heads, heads->bans);
  } else if (const auto* request = std::get_if<request_message>(&*decoded)) {
    send_reply(from, request->ranges, request->bans);
  } else if (const auto* push = std::get_if<push_message>(&*decoded)) {
    wrong = on_records(from, push->records, now);
  } else if (const auto* reply = std::get_if<reply_message>(&*decoded)) {
    wrong = on_records(from, reply->records, now);
    if (neighbour.requested && neighbour.wanted.size() < wanted_ranges_max) {
      neighbour.wanted.insert(neighbour.wanted.begin(), reply->rest.begin(), reply->rest.end());
    }
    neighbour.requested.reset();
    neighbour.requested_ranges.clear();
  }
  send_request(from, now);
  return wrong;
}

void synchronizer::on_summary(neighbour_id from, const batch_hash& theirs) {
  neighbour_state& neighbour = neighbours_.at(from);
  if (neighbour.digest != theirs || neighbour.compared_with != digest()) neighbour.repeats = 0;
  neighbour.digest = theirs;
  neighbour.compared_with = digest();
  if (theirs == digest() || neighbour.answers_left == 0) return;
  // A difference can last: one side may reject what the other holds.
  ++neighbour.repeats;
  if (!std::has_single_bit(neighbour.repeats) && neighbour.repeats % summary_backoff_max != 0) {
    return;
  }
  --neighbour.answers_left;
  send_heads(from);
}

void synchronizer::send_heads(neighbour_id to) {
  heads_message all{local_->heads(), local_->shared_bans()};
  while (!all.heads.empty() || !all.bans.empty()) {
    const heads_message part{take_sync_list(all.heads), take_sync_list(all.bans)};
    outbox_.push_back({to, encode_sync_message(part)});
  }
}

void synchronizer::on_heads(neighbour_id from, std::span<const log_head> heads,
                            std::span<const author_id> bans) {
  neighbour_state& neighbour = neighbours_.at(from);
  std::vector<log_range> missing;
  for (const log_head& head : heads) {
    if (neighbour.wanted.size() + missing.size() >= wanted_ranges_max) break;
    local_->find_missing(head.range, missing);
    if (local_->contradicts(head) && neighbour.disputed.size() < sync_list_max) {
      neighbour.disputed.push_back(head.range);
      neighbour.disputed.back().first = head.range.last;
    }
  }
  neighbour.wanted.insert(neighbour.wanted.end(), missing.begin(), missing.end());
  const std::vector<author_id> held =
      bans.empty() ? std::vector<author_id>() : local_->shared_bans();
  for (const author_id& banned : bans) {
    if (neighbour.wanted_bans.size() >= wanted_ranges_max) break;
    if (!std::ranges::binary_search(held, banned)) neighbour.wanted_bans.push_back(banned);
  }
}

void synchronizer::send_request(neighbour_id to, wall_time now) {
  neighbour_state& neighbour = neighbours_.at(to);
  if (neighbour.requested) return;
  request_message request{std::exchange(neighbour.disputed, {}),
                          take_sync_list(neighbour.wanted_bans)};
  // Other neighbours may have sent some of the wanted batches meanwhile.
  while (!neighbour.wanted.empty() && request.ranges.size() < sync_list_max) {
    local_->find_missing(neighbour.wanted.front(), request.ranges);
    neighbour.wanted.pop_front();
  }
  for (; request.ranges.size() > sync_list_max; request.ranges.pop_back()) {
    neighbour.wanted.push_front(request.ranges.back());
  }
  if (request.ranges.empty() && request.bans.empty()) return;
  neighbour.requested = now;
  neighbour.requested_ranges = request.ranges;
  outbox_.push_back({to, encode_sync_message(request)});
}

void synchronizer::send_reply(neighbour_id to, std::span<const log_range> ranges,
                              std::span<const author_id> bans) {
  reply_message reply;
  std::size_t bytes = 0;
  bool full = false;
  const auto add = [&](std::optional<record> one) {
    if (!one) return;
    bytes += size_of(*one);
    full = bytes > replied_bytes_max || reply.records.size() == sync_list_max;
    if (!full) reply.records.push_back(std::move(*one));
  };
  // Bans that do not fit are requested again after the next comparison.
  for (const author_id& banned : bans) {
    if (!full) add(local_->record_of(banned, std::nullopt));
  }
  for (log_range range : ranges) {
    while (const auto sequence = local_->first_held(range)) {
      range.first = *sequence;
      if (!full) add(local_->record_of(range.author, log_position{range.incarnation, *sequence}));
      if (full) {
        reply.rest.push_back(range);
        break;
      }
      ++range.first;
    }
  }
  outbox_.push_back({to, encode_sync_message(sync_message(std::move(reply)))});
}

status synchronizer::on_records(neighbour_id from, std::span<const record> records, wall_time now) {
  merge_counts counts;
  for (const record& one : records) {
    status wrong = local_->accept(one.kind, one.bytes, from, now, counts);
    // No honest neighbour sends these, so the rest of the message is not worth verifying.
    if (wrong && (wrong->kind == fault::malformed || wrong->kind == fault::bad_signature)) {
      return wrong;
    }
  }
  const auto revision = local_->revision();
  if (auto wrong = local_->purge()) return wrong;
  // The answer brings the redacted versions of the batches that were removed.
  if (revision != local_->revision())
    outbox_.push_back({from, encode_sync_message(summary_message{digest()})});
  return counts.first_rejection;
}

status synchronizer::tick(wall_time now) {
  status wrong = local_->seal(now);
  push_new_records();
  for (auto& [id, neighbour] : neighbours_) {
    neighbour.answers_left = 2;
    if (neighbour.requested) {
      if (std::chrono::abs(now - *neighbour.requested) < sync_request_timeout) continue;
      neighbour = {};
    }
    outbox_.push_back({id, encode_sync_message(summary_message{digest()})});
  }
  return wrong;
}

void synchronizer::push_new_records() {
  const std::vector<new_record> fresh = local_->take_new_records();
  if (fresh.empty()) return;
  for (const auto& neighbour : neighbours_) {
    const neighbour_id to = neighbour.first;
    push_message push;
    std::size_t bytes = 0;
    const auto fits = [&] {
      return bytes <= pushed_bytes_max && push.records.size() <= sync_list_max;
    };
    for (const new_record& one : fresh) {
      if (one.source == to) continue;
      auto held = local_->record_of(one.author, one.position);
      if (!held) continue;
      bytes += size_of(*held);
      push.records.push_back(std::move(*held));
      if (!fits()) break;
    }
    if (!fits()) {
      send_heads(to);
    } else if (!push.records.empty()) {
      outbox_.push_back({to, encode_sync_message(sync_message(std::move(push)))});
    }
  }
}

std::vector<outgoing_message> synchronizer::take_messages() {
  push_new_records();
  return std::exchange(outbox_, {});
}

}  // namespace starling::knowledge

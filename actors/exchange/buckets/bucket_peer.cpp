#include "actors/exchange/buckets/bucket_peer.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/plan/bucket_layout.hpp"
#include "actors/exchange/buckets/bucket_rows.hpp"
#include "messages/assertion.hpp"

namespace starling::actors {

bucket_peer::bucket_peer(messages::node_id id, std::shared_ptr<const plan> shared)
    : id_(id), plan_(shared), member_(id, std::move(shared)) {}

void bucket_peer::enter(messages::round_number round) {
  round_ = round;
  if (sum_) sum_->give_up();
  sum_.reset();
  update_.reset();
  member_.end();
}

void bucket_peer::receive(messages::node_id from, const messages::bucket_packet& packet,
                          messages::time_point now, std::vector<bucket_request>& out) {
  const auto& layout = *plan_->buckets;
  if (from == id_ || !layout.contains(id_) || !layout.contains(from)) return;
  if (layout.bucket_of(from) != layout.bucket_of(id_)) return;
  if (packet.control.empty()) {
    if (auto again = member_.answer(packet)) out.push_back({from, *std::move(again)});
  } else if (sum_ && packet.round == round_) {
    std::vector<bucket_request> requests;
    sum_->receive(from, packet, now, requests);
    serve(std::move(requests), now, out);
  } else if (packet.round >= round_ && packet.step == 0 && packet.words.empty() &&
             packet.control.size() <= aggregation::control_bytes_max(1)) {
    auto& kept = early_[from];
    if (packet.round >= kept.round) kept = packet;
  }
}

void bucket_peer::wake(messages::time_point now, std::vector<bucket_request>& out) {
  if (update_) begin(now, out);
  if (!sum_) return;
  std::vector<bucket_request> requests;
  sum_->wake(now, requests);
  serve(std::move(requests), now, out);
}

void bucket_peer::begin(messages::time_point now, std::vector<bucket_request>& out) {
  const auto update = *std::exchange(update_, std::nullopt);
  if (!member_.begin(update)) return;
  sum_.emplace(plan_, plan_->buckets->bucket_of(id_), round_, update.base, now);
  serve({{id_, keys_request(round_)}}, now, out);
  for (const auto& [mate, packet] : std::exchange(early_, {})) receive(mate, packet, now, out);
}

void bucket_peer::serve(std::vector<bucket_request> requests, messages::time_point now,
                        std::vector<bucket_request>& out) {
  for (std::size_t i = 0; i < requests.size(); ++i) {
    const auto request = std::move(requests[i]);  // the list grows below
    if (request.to != id_) {
      // A mate follows its own combiner, so it is only asked for what it has already sent.
      if (request.repeated) out.push_back({request.to, {round_, request.packet.step, {}, {}}});
      continue;
    }
    const auto own = request.repeated ? std::nullopt : member_.answer(request.packet);
    if (!own) continue;
    for (const auto mate : plan_->buckets->mates_of(id_)) {
      if (mate != id_) out.push_back({mate, *own});
    }
    sum_->receive(id_, *own, now, requests);
  }
}

std::optional<messages::time_point> bucket_peer::next_deadline() const {
  return sum_ ? sum_->next_deadline() : std::nullopt;
}

std::optional<messages::contribution> bucket_peer::take() {
  STARLING_ASSERT(sum_.has_value(), "a bucket's row is taken before its sum has begun");
  auto row = sum_->row();
  if (row) row->samples = announced_samples(row->samples.value, sum_->survivors().size());
  sum_.reset();
  return row;
}

void bucket_peer::exchange(archive& a) {
  bool has_sum = sum_.has_value();
  a(round_, member_, update_, early_, has_sum);
  if (update_ && plan_->weighted_sums) a(update_->samples);
  if (!has_sum) return;
  if (!plan_->buckets->contains(id_)) return a.reject();
  if (a.reading())
    sum_.emplace(plan_, plan_->buckets->bucket_of(id_), round_, plan_->initial,
                 messages::time_point{});
  a(*sum_);
}

}  // namespace starling::actors

#include "actors/exchange/buckets/bucket_member.hpp"

#include <utility>

#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/plan/bucket_layout.hpp"
#include "actors/exchange/buckets/bucket_keys.hpp"
#include "actors/exchange/buckets/bucket_session.hpp"

namespace starling::actors {

bucket_member::bucket_member(messages::node_id id, std::shared_ptr<const plan> shared)
    : id_(id), plan_(std::move(shared)) {}

bool bucket_member::begin(const local_update& update) {
  sum_.reset();
  if (!plan_->buckets->contains(id_)) return false;
  auto& keys = *plan_->secure_keys;
  sum_inputs inputs{update.round, update.base, update_words(*plan_, id_, update), keys.next_sum()};
  if (inputs.words.empty() || !start(inputs, keys.last_round(id_))) return false;
  keys.last_round(id_) = update.round;
  if (keys.simulated()) inputs_ = std::move(inputs);
  return true;
}

bool bucket_member::start(const sum_inputs& inputs, messages::round_number last_round) {
  const auto& layout = *plan_->buckets;
  const auto& keys = *plan_->secure_keys;
  auto session = bucket_session(*plan_, layout.bucket_of(id_), inputs.round, inputs.base);
  if (session.dimension != inputs.words.size()) return false;  // the sums have lost their weights
  auto begun = aggregation::secure_member::begin(std::move(session), layout.position_of(id_),
                                                 keys.identity().signing(),
                                                 keys.entropy_for(inputs.number), last_round);
  if (!begun) return false;
  sum_.emplace(*std::move(begun));
  static_cast<void>(sum_->contribute(inputs.words));  // nothing is due before the shares arrive
  for (const auto& packet : inputs.received)
    static_cast<void>(sum_->receive(to_secure_packet(packet)));
  return true;
}

void bucket_member::exchange(archive& a) {
  bool summing = sum_.has_value();
  a(summing);
  if (!summing) return;
  a(inputs_.round, inputs_.base, inputs_.words, inputs_.number, inputs_.received);
  if (a.reading() && (a.failed() || !plan_->buckets->contains(id_) || !start(inputs_, {})))
    a.reject();
}

std::optional<messages::bucket_packet> bucket_member::answer(const messages::bucket_packet& asked) {
  if (!sum_ || asked.round != sum_->session().round) return std::nullopt;
  if (asked.step >= sum_->sent().size() && !asked.control.empty()) {
    if (plan_->secure_keys->simulated()) inputs_.received.push_back(asked);
    const auto taken = sum_->receive(to_secure_packet(asked));
    if (!taken) count_rejection(*plan_, taken.error());
  }
  if (asked.step >= sum_->sent().size()) return std::nullopt;
  const auto& sent = sum_->sent()[asked.step];
  if (!may_send(sent)) {
    ++plan_->counters->bucket_repeats_refused;
    sum_.reset();
    return std::nullopt;
  }
  return to_bucket_packet(asked.round, sent.step, sent.packet);
}

bool bucket_member::may_send(const aggregation::member_packet& packet) const {
  if (packet.step != aggregation::secure_step::reveal || !plan_->home) return true;
  const auto body = aggregation::inspect_packet(packet.packet);
  std::string survivors;
  for (const auto member : std::get<aggregation::revealed_shares>(body.value()).survivors) {
    survivors += std::to_string(member) + ',';
  }
  const auto& session = sum_->session();
  return plan_->secure_keys->survivors().allows(session.round.value, session.bucket, survivors);
}

void bucket_member::rewind() {
  sum_.reset();
  plan_->secure_keys->last_round(id_) = {};
}

}  // namespace starling::actors

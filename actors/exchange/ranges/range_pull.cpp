#include "actors/exchange/ranges/range_pull.hpp"

#include <algorithm>

#include "actors/exchange/ranges/range_source.hpp"

namespace starling::actors {

namespace {

/// A missing range is requested so often before its member is stalled.
constexpr int requests_per_wait = 4;

}  // namespace

/// At least two, so that one range travels while another is combined.
std::size_t range_pull::window_for(std::size_t members) {
  return std::max<std::size_t>(2, ranges_in_flight / std::max<std::size_t>(1, members));
}

range_pull::range_pull(const options& how, std::vector<member> members, messages::time_point now)
    : how_(how), members_(std::move(members)) {
  begin_head(now);
}

void range_pull::begin_head(messages::time_point now) {
  head_since_ = now;
  repeat_at_ = now + how_.wait_max / requests_per_wait;
  half_since_.reset();
  note_half(now);
}

void range_pull::note_half(messages::time_point now) {
  const auto present =
      std::ranges::count_if(members_, [this](const member& one) { return has_head(one); });
  if (!half_since_ && 2 * static_cast<std::size_t>(present) >= members_.size()) half_since_ = now;
}

bool range_pull::has_head(const member& one) const {
  return one.hashes.empty() || one.received.contains(head_);
}

std::vector<range_pull::request> range_pull::requests(messages::time_point now) {
  const bool repeats = how_.wait_max.count() > 0 && now >= repeat_at_;
  if (repeats) repeat_at_ = now + how_.wait_max / requests_per_wait;
  const auto first = repeats ? head_ : requested_;
  requested_ = std::min(head_ + how_.window, how_.layout.count());
  std::vector<request> all;
  for (const auto& one : members_) {
    if (one.hashes.empty()) continue;
    const auto to = one.update.sender;
    for (auto index = static_cast<std::uint32_t>(first); index < requested_; ++index) {
      if (one.received.contains(index)) continue;
      if (!all.empty() && all.back().to == to && all.back().first + all.back().count == index &&
          all.back().count < ranges_per_request_max) {
        ++all.back().count;
      } else {
        all.push_back({to, index, 1});
      }
    }
  }
  return all;
}

std::optional<messages::refusal> range_pull::accept(messages::node_id from, std::size_t index,
                                                    messages::tensor values,
                                                    messages::time_point now) {
  const auto one =
      std::ranges::lower_bound(members_, from, {}, [](const member& m) { return m.update.sender; });
  const bool awaited = one != members_.end() && one->update.sender == from && index >= head_ &&
                       index < std::min(requested_, one->hashes.size()) &&
                       !one->received.contains(index);
  if (!awaited) return std::nullopt;
  if (values.precision() != messages::precision::float32 ||
      values.size() != how_.layout.size(index)) {
    return messages::refusal::wrong_shape;
  }
  if (values.digest() != one->hashes[index].value) return messages::refusal::wrong_model;
  if (!values.all_finite()) return messages::refusal::non_finite;
  one->received.emplace(index, std::move(values));
  if (index != head_) return std::nullopt;
  if (half_since_) one->lag += now - *half_since_;
  note_half(now);
  return std::nullopt;
}

std::optional<std::vector<messages::contribution>> range_pull::take(messages::time_point now) {
  const auto ready = [this](const member& one) { return has_head(one); };
  if (complete() || !std::ranges::all_of(members_, ready)) return std::nullopt;
  std::vector<messages::contribution> ranges;
  ranges.reserve(members_.size());
  for (auto& one : members_) {
    ranges.push_back(one.update);
    ranges.back().parameters = one.hashes.empty() ? how_.layout.of(one.update.parameters, head_)
                                                  : std::move(one.received.extract(head_).mapped());
  }
  ++head_;
  begin_head(now);
  return ranges;
}

std::vector<messages::node_id> range_pull::senders() const {
  std::vector<messages::node_id> all;
  all.reserve(members_.size());
  for (const auto& one : members_) all.push_back(one.update.sender);
  return all;
}

std::vector<messages::node_id> range_pull::unfinished() const {
  std::vector<messages::node_id> all;
  for (const auto& one : members_) {
    if (head_ + one.received.size() < one.hashes.size()) all.push_back(one.update.sender);
  }
  return all;
}

messages::time_point range_pull::stalls_at(const member& one) const {
  if (complete() || how_.wait_max.count() == 0 || has_head(one)) return messages::time_point::max();
  const auto silent = head_since_ + how_.wait_max;
  return half_since_ ? std::min(silent, *half_since_ + (how_.lag_max - one.lag)) : silent;
}

std::vector<messages::node_id> range_pull::stalled(messages::time_point now) const {
  std::vector<messages::node_id> all;
  for (const auto& one : members_) {
    if (stalls_at(one) <= now) all.push_back(one.update.sender);
  }
  return all;
}

std::optional<messages::time_point> range_pull::next_deadline() const {
  if (complete() || how_.wait_max.count() == 0) return std::nullopt;
  auto next = repeat_at_;
  for (const auto& one : members_) next = std::min(next, stalls_at(one));
  return next;
}

}  // namespace starling::actors

#include "actors/knowledge/log/author_log.hpp"

#include <algorithm>

namespace starling::knowledge {

const batch* author_log::find(const log_position& position) const {
  const auto found = batches_.find(position);
  return found == batches_.end() ? nullptr : found->second.get();
}

std::uint64_t author_log::replaced_up_to(std::uint64_t incarnation) const {
  if (!snapshots_) return 0;
  const auto found = snapshots_->replaced.find(incarnation);
  return found == snapshots_->replaced.end() ? 0 : found->second;
}

const batch* author_log::conflicting(const batch& arrived) const {
  const auto [incarnation, sequence] = arrived.position;
  for (const std::uint64_t near : {sequence, sequence - 1, sequence + 1}) {
    const batch* held = find({incarnation, near});
    if (held != nullptr && conflict(*held, arrived)) return held;
  }
  return nullptr;
}

bool author_log::holds_log(std::uint64_t incarnation) const {
  const auto first = batches_.lower_bound({incarnation, 0});
  return first != batches_.end() && first->first.incarnation == incarnation;
}

bool author_log::has_room_for(const batch& arrived, std::size_t bytes_max) const {
  const std::size_t snapshots = snapshots_ ? snapshots_->ends.size() : 0;
  return batches_.size() < author_batches_max && bytes_ + arrived.size <= bytes_max &&
         (logs_ < author_logs_max || holds_log(arrived.position.incarnation)) &&
         (snapshots < author_logs_max || arrived.replaces.empty());
}

bool author_log::is_complete(const batch& end) const {
  const std::uint64_t incarnation = end.position.incarnation;
  const auto own = std::ranges::find(end.replaces, incarnation, &log_position::incarnation);
  const std::uint64_t before = std::max(own->sequence, replaced_up_to(incarnation));
  for (std::uint64_t sequence = end.position.sequence - 1; sequence > before; --sequence) {
    if (!batches_.contains({incarnation, sequence})) return false;
  }
  return true;
}

void author_log::derive_replaced() {
  snapshots_->replaced.clear();
  for (const auto& [position, complete] : snapshots_->ends) {
    if (!complete) continue;
    for (const log_position& cut : batches_.at(position)->replaces) {
      std::uint64_t& last = snapshots_->replaced[cut.incarnation];
      last = std::max(last, cut.sequence);
    }
  }
}

void author_log::remove_replaced(std::vector<shared_batch>& removed) {
  derive_replaced();
  for (const auto& [incarnation, last] : snapshots_->replaced) {
    const auto begin = batches_.lower_bound({incarnation, 0});
    const auto end = batches_.upper_bound({incarnation, last});
    if (begin == end) continue;
    for (auto one = begin; one != end; ++one) {
      bytes_ -= one->second->size;
      snapshots_->ends.erase(one->first);
      removed.push_back(one->second);
    }
    batches_.erase(begin, end);
    if (!holds_log(incarnation)) --logs_;
  }
  derive_replaced();
}

std::vector<shared_batch> author_log::insert(const shared_batch& arrived) {
  if (!holds_log(arrived->position.incarnation)) ++logs_;
  batches_.emplace(arrived->position, arrived);
  bytes_ += arrived->size;
  if (!arrived->replaces.empty()) {
    if (!snapshots_) snapshots_ = std::make_unique<snapshot_table>();
    snapshots_->ends.emplace(arrived->position, false);
  }
  std::vector<shared_batch> removed;
  while (snapshots_) {
    const auto ready = std::ranges::find_if(snapshots_->ends, [&](const auto& end) {
      return !end.second && is_complete(*batches_.at(end.first));
    });
    if (ready == snapshots_->ends.end()) break;
    ready->second = true;
    remove_replaced(removed);
  }
  return removed;
}

void author_log::erase(const log_position& position) {
  const auto removed = batches_.extract(position);
  bytes_ -= removed.mapped()->size;
  if (!holds_log(position.incarnation)) --logs_;
  if (snapshots_ && snapshots_->ends.erase(position) > 0) derive_replaced();
}

void author_log::append_heads(std::vector<log_head>& heads) const {
  log_position expected;  // No batch has the sequence number 0.
  for (const auto& [position, held] : batches_) {
    if (position != expected) {
      heads.push_back({{held->author, position.incarnation, position.sequence, 0}, {}});
    }
    heads.back().range.last = position.sequence;
    heads.back().hash = held->hash;
    expected = {position.incarnation, position.sequence + 1};
  }
}

void author_log::append_missing(log_range range, std::vector<log_range>& missing) const {
  range.first = std::max(range.first, replaced_up_to(range.incarnation) + 1);
  if (range.first > range.last) return;
  const auto end = batches_.upper_bound({range.incarnation, range.last});
  for (auto held = batches_.lower_bound({range.incarnation, range.first}); held != end; ++held) {
    const std::uint64_t sequence = held->first.sequence;
    if (sequence > range.first) {
      missing.push_back({range.author, range.incarnation, range.first, sequence - 1});
    }
    range.first = sequence + 1;
  }
  if (range.first <= range.last) missing.push_back(range);
}

replaceable_logs author_log::replaceable(const log_position& own) const {
  replaceable_logs out{.cuts = {own}};
  std::map<std::uint64_t, std::uint64_t> reached;
  for (const auto& [position, held] : batches_) {
    const std::uint64_t incarnation = position.incarnation;
    std::uint64_t& last =
        reached.try_emplace(incarnation, replaced_up_to(incarnation)).first->second;
    if (position.sequence != last + 1 && incarnation != own.incarnation) continue;
    last = position.sequence;
    ++out.batches;
    out.bytes += held->size;
  }
  const auto add = [&](const log_position& cut) {
    if (out.cuts.size() < replaced_logs_max && cut.sequence > 0 &&
        std::ranges::count(out.cuts, cut.incarnation, &log_position::incarnation) == 0) {
      out.cuts.push_back(cut);
    }
  };
  for (const auto& [incarnation, last] : reached) {
    if (last > replaced_up_to(incarnation)) ++out.logs;
    add({incarnation, last});
  }
  if (!snapshots_) return out;
  // Each list has the more recent logs first, so a full list forgets the oldest.
  for (const auto& [position, complete] : snapshots_->ends) {
    if (!complete) continue;
    for (const log_position& cut : batches_.at(position)->replaces) {
      add({cut.incarnation, replaced_up_to(cut.incarnation)});
    }
  }
  return out;
}

}  // namespace starling::knowledge

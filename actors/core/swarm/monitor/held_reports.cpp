#include "actors/core/swarm/monitor/held_reports.hpp"

#include "messages/types/timer_table.hpp"

namespace starling::actors {

bool held_reports::hold(const member_report& report, std::shared_ptr<evaluation_batch> figures) {
  if (!figures && !held_.contains(report.member)) return false;
  held_[report.member].push_back({report, std::move(figures)});
  return true;
}

std::vector<held_reports::entry> held_reports::release(messages::time_point now) {
  std::vector<entry> released;
  for (auto& [member, queue] : held_) {
    std::size_t ready = 0;
    for (std::size_t i = 0; i < queue.size(); ++i) {
      // All are asked, so that their deadlines run side by side.
      const bool is_complete = !queue[i].figures || queue[i].figures->is_complete(now);
      if ((is_complete && ready == i) || queue[i].report.what == member_report::kind::quorum_lost)
        ready = i + 1;
    }
    for (; ready > 0; --ready, queue.pop_front()) released.push_back(std::move(queue.front()));
  }
  std::erase_if(held_, [](const auto& one) { return one.second.empty(); });
  return released;
}

std::optional<messages::time_point> held_reports::next_deadline(messages::time_point now) const {
  std::optional<messages::time_point> first;
  for (const auto& [member, queue] : held_) {
    const auto due = queue.front().figures ? queue.front().figures->next_deadline() : std::nullopt;
    if (due && *due > now) first = messages::earlier(first, due);
  }
  return first;
}

}  // namespace starling::actors

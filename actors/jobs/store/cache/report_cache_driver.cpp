#include "actors/jobs/store/cache/report_cache_driver.hpp"

#include <utility>

namespace starling::actors {

void report_cache::add(job_report report) {
  auto bytes = report.job.task.size() + report.output_bytes();
  for (const auto& result : report.results) bytes += result.receipt.size();
  if (bytes > report_bytes_max) return;
  const std::scoped_lock lock(mutex_);
  const auto [entry, is_new] = by_id_.try_emplace(report.job.id);
  if (!is_new) return;
  entry->second = reports_.insert(reports_.end(), std::move(report));
  if (reports_.size() <= reports_max) return;
  by_id_.erase(reports_.front().job.id);
  reports_.pop_front();
}

std::optional<job_report> report_cache::take(const std::string& id) {
  const std::scoped_lock lock(mutex_);
  const auto entry = by_id_.extract(id);
  if (!entry) return std::nullopt;
  auto report = std::move(*entry.mapped());
  reports_.erase(entry.mapped());
  return report;
}

void report_cache::remove_created_by(std::int64_t time) {
  const std::scoped_lock lock(mutex_);
  std::erase_if(by_id_, [time](const auto& entry) { return entry.second->job.created <= time; });
  reports_.remove_if([time](const job_report& report) { return report.job.created <= time; });
}

}  // namespace starling::actors

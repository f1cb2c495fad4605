#include "actors/jobs/dispatcher/open_jobs.hpp"

#include <algorithm>
#include <span>

#include "actors/jobs/format/job_json.hpp"

namespace starling::actors {

namespace {

job_output output_kind(const job& what) {
  if (!what.command.empty()) return job_output::files;
  return what.sums ? job_output::sum : job_output::bytes;
}

}  // namespace

job_record open_jobs::add(const job_row& row, const job& what) {
  entry added{job_number{row.number}, what.input_hash, row.items * row.item_bytes};
  const auto bytes = row.task.size() + what.input.size();
  if (what.input.size() == added.input_bytes && bytes <= messages::job_inline_bytes_max &&
      cached_bytes_ + bytes <= cached_bytes_max) {
    added.cached = {row.task, what.input};
    cached_bytes_ += bytes;
  }
  jobs_.emplace(row.id, std::move(added));
  return {.number = {row.number},
          .id = row.id,
          .task_hash = sha256(row.task),
          .items = row.items,
          .item_bytes = row.item_bytes,
          .output = output_kind(what),
          .redundancy = static_cast<std::uint32_t>(what.redundancy),
          .needs = what.needs,
          .waited = std::chrono::milliseconds(row.waited_ms)};
}

scheduler_snapshot open_jobs::restore() {
  const auto queries = store_.queries();
  scheduler_snapshot snapshot{.workers = queries.workers()};
  for (const auto& row : queries.unfinished())
    snapshot.jobs.push_back(queries.progress(add(row, job_from(parse_object(row.task)))));
  return snapshot;
}

void open_jobs::erase(const std::string& id) {
  const auto job = jobs_.extract(id);
  if (!job) return;
  if (const auto& cached = job.mapped().cached)
    cached_bytes_ -= cached->task.size() + cached->input.size();
  for (const auto& slice : job.mapped().slice_hashes) slices_.erase({slice.second, id});
}

std::optional<job_number> open_jobs::find(const std::string& id) const {
  const auto job = jobs_.find(id);
  if (job == jobs_.end()) return std::nullopt;
  return job->second.number;
}

messages::shard_assignment open_jobs::assignment(const shard_order& order) {
  const auto& cached = jobs_.at(order.id.job).cached;
  messages::shard_assignment made{.id = order.id,
                                  .task = cached ? cached->task : store_.queries().task(order.job),
                                  .input = {order.input_bytes}};
  if (order.input_bytes > messages::job_inline_bytes_max) {
    made.input.hash = slice_hash(order);
  } else if (order.input_bytes > 0) {
    const auto bytes = input(order);
    made.input.bytes = messages::shared_bytes(std::as_bytes(std::span(bytes)));
  }
  return made;
}

std::string open_jobs::input(const shard_order& order) const {
  const auto& job = jobs_.at(order.id.job);
  if (job.cached) return job.cached->input.substr(order.input_offset, order.input_bytes);
  return store_.content().read(job.input_hash, order.input_offset, order.input_bytes);
}

std::string open_jobs::slice_hash(const shard_order& order) {
  auto& job = jobs_.at(order.id.job);
  if (order.input_bytes == job.input_bytes) return job.input_hash;
  const byte_range range{order.input_offset, order.input_bytes};
  if (const auto known = job.slice_hashes.find(range); known != job.slice_hashes.end())
    return known->second;
  auto hash = sha256(input(order));
  job.slice_hashes.emplace(range, hash);
  slices_.emplace(std::pair(hash, order.id.job), range);
  return hash;
}

std::optional<std::string> open_jobs::content(const std::string& hash) const {
  const auto slice = slices_.lower_bound({hash, {}});
  if (slice != slices_.end() && slice->first.first == hash) {
    const auto [offset, size] = slice->second;
    return store_.content().read(jobs_.at(slice->first.second).input_hash, offset, size);
  }
  if (!store_.content().contains(hash)) return std::nullopt;
  return store_.read_content(hash);
}

void open_jobs::set_output_files(const std::string& id, std::vector<std::string> hashes) {
  if (const auto job = jobs_.find(id); job != jobs_.end())
    job->second.output_files = std::move(hashes);
}

void open_jobs::keep_output_files(const std::string& id) {
  const auto job = jobs_.find(id);
  if (job == jobs_.end()) return;
  for (const auto& hash : job->second.output_files)
    store_.content().use(hash, job->second.number.value);
}

}  // namespace starling::actors

#include "actors/jobs/worker/shard_queue.hpp"

#include <algorithm>

namespace starling::actors {

void shard_queue::add(messages::shard_assignment assignment) {
  queued_shard shard{std::move(assignment.id), tasks_.parse(assignment.task),
                     std::move(assignment.input)};
  shard.missing.insert(shard.task->content.begin(), shard.task->content.end());
  if (!shard.input.is_inline()) shard.missing.insert(shard.input.hash);
  const auto problem = shard.task->problem;
  shards_.push_back(std::move(shard));
  if (!problem.empty()) finish(shards_.end() - 1, {{task_status::invalid, problem}});
}

void shard_queue::remove(const messages::shard_id& id, worker_effects& out) {
  const auto shard = std::ranges::find(shards_, id, &queued_shard::id);
  if (shard == shards_.end()) return;
  if (const auto run = shard->run) out.emplace_back(cancel_run{*run});
  if (shard == shards_.begin()) cancel_fetches(out);
  shards_.erase(shard);
}

void shard_queue::clear(worker_effects& out) {
  // From the back, or the sandbox could begin the next shard when the first is cancelled.
  while (!shards_.empty()) remove(shards_.back().id, out);
}

void shard_queue::fetch_from(std::optional<session_id> server, worker_effects& out) {
  server_ = server;
  if (!server) return;
  // The peer merges these with the fetches that it resumes, and keeps the chunks that it has.
  for (const auto& item : fetching_) out.emplace_back(fetch_content{item.second, server});
}

void shard_queue::on_content(const content_arrived& arrived) {
  const auto hash = messages::to_hex(arrived.id.bytes());
  if (fetching_.erase(hash) == 0) return;
  auto& shard = shards_.front();
  shard.missing.erase(hash);
  shard.content[hash] = arrived.bytes;
  if (hash != shard.task->what.wasm_hash) return;
  modules_.emplace_front(hash, arrived.bytes);
  if (modules_.size() > modules_max) modules_.pop_back();
}

void shard_queue::on_content(const content_failed& failed, worker_effects& out) {
  const auto hash = messages::to_hex(failed.id.bytes());
  if (fetching_.erase(hash) == 0 || !server_) return;  // it is fetched again after reconnecting
  if (failed.error == content_error::stalled && ++shards_.front().stalls < stalls_max) return;
  cancel_fetches(out);
  finish(shards_.begin(),
         {{task_status::failed, "the worker cannot fetch " + hash + ": " + failed.detail}});
}

void shard_queue::on_run_finished(run_finished finished) {
  const auto shard = std::ranges::find_if(
      shards_, [&](const queued_shard& queued) { return queued.run == finished.run; });
  if (shard != shards_.end()) finish(shard, std::move(finished.outcome));
}

void shard_queue::on_sandbox_restarted() {
  for (auto& shard : shards_) shard.run.reset();
}

std::vector<computed_shard> shard_queue::advance(worker_effects& out) {
  for (auto& shard : shards_) {
    if (shard.run) continue;
    take_cached_module(shard);
    if (!shard.missing.empty()) break;
    start(shard, out);
  }
  if (!shards_.empty()) fetch(shards_.front(), out);
  return std::exchange(ended_, {});
}

bool shard_queue::holds(const messages::shard_id& id) const {
  return std::ranges::find(shards_, id, &queued_shard::id) != shards_.end();
}

const messages::shard_id* shard_queue::first() const {
  return shards_.empty() ? nullptr : &shards_.front().id;
}

void shard_queue::list(std::vector<messages::held_shard>& into) const {
  using enum messages::shard_progress;
  for (const auto& shard : shards_)
    into.push_back({shard.id, &shard == &shards_.front() ? started : queued});
}

void shard_queue::finish(const position& shard, shard_outcome outcome) {
  ended_.push_back(
      {std::move(shard->id), shard->task->hash, std::move(shard->input), std::move(outcome)});
  shards_.erase(shard);
}

void shard_queue::take_cached_module(queued_shard& shard) {
  const auto& hash = shard.task->what.wasm_hash;
  const auto cached =
      std::ranges::find_if(modules_, [&](const auto& module) { return module.first == hash; });
  if (cached == modules_.end() || shard.missing.erase(hash) == 0) return;
  shard.content[hash] = cached->second;
  modules_.splice(modules_.begin(), modules_, cached);
}

void shard_queue::start(queued_shard& shard, worker_effects& out) {
  ++last_run_.value;
  shard.run = last_run_;
  auto input = shard.input.is_inline() ? shard.input.bytes : shard.content.at(shard.input.hash);
  out.emplace_back(
      start_run{last_run_, {{shard.task, &shard.task->what}, std::move(input), shard.content}});
}

void shard_queue::fetch(const queued_shard& shard, worker_effects& out) {
  if (!server_) return;
  for (const auto& hash : shard.missing) {
    if (fetching_.size() >= fetches_max) return;
    // The task's and the message's readers have checked the digits.
    const auto id = messages::octets_from_hex<messages::content_id>(hash);
    if (id && fetching_.emplace(hash, *id).second) out.emplace_back(fetch_content{*id, server_});
  }
}

void shard_queue::cancel_fetches(worker_effects& out) {
  for (const auto& item : fetching_) out.emplace_back(cancel_fetch{item.second});
  fetching_.clear();
}

}  // namespace starling::actors

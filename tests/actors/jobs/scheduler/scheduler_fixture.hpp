#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <cstring>
#include <map>
#include <string>
#include <vector>

#include "actors/jobs/scheduler/scheduler.hpp"

namespace starling::scheduler_tests {

using namespace std::chrono_literals;
using namespace actors;
using messages::shard_id;
using messages::shard_progress;

/// A store in memory. It follows the comments in effects.hpp, and rejects changes out of order.
struct model_store {
  std::map<job_number, stored_job> open;
  std::map<std::string, job_change::finished> finished;
  std::map<std::string, std::vector<shard_record>> finished_shards;
  std::map<messages::peer_id, worker_record> workers;

  void apply(const job_change::split& change) {
    REQUIRE(open.at(change.job).shards.empty());
    open.at(change.job).shards = change.shards;
  }
  void apply(const job_change::assignment_changed& change) {
    auto& job = open.at(change.job);
    const auto& row = change.assignment;
    REQUIRE(job.shards.at(row.shard).verdict.empty());
    std::erase_if(job.assignments, [&](const assignment_record& old) {
      const bool same = old.shard == row.shard && old.worker == row.worker;
      REQUIRE_FALSE((same && old.state == assignment_state::answered));
      return same;
    });
    if (row.state != assignment_state::revoked) job.assignments.push_back(row);
  }
  void apply(const job_change::shard_widened& change) {
    REQUIRE(++open.at(change.job).shards.at(change.shard).wanted == change.wanted);
  }
  void apply(const job_change::shard_decided& change) {
    auto& job = open.at(change.job);
    auto& shard = job.shards.at(change.shard);
    REQUIRE(shard.verdict.empty());
    shard.verdict = change.verdict;
    const auto removed = std::erase_if(job.assignments, [&](const assignment_record& row) {
      if (row.shard != change.shard) return false;
      if (row.verdict == change.verdict) shard.output_bytes = row.output_bytes;
      return row.verdict != change.verdict;
    });
    REQUIRE((removed > 0) == change.has_other_rows);
  }
  void apply(const job_change::waited& change) { open.at(change.job).job.waited = change.total; }
  void apply(const job_change::finished& change) {
    REQUIRE(finished.emplace(change.id, change).second);
    finished_shards[change.id] = open.at(change.job).shards;
    open.erase(change.job);
  }
  void apply(const job_change::worker_changed& change) {
    workers[change.worker.id] = change.worker;
  }
  void apply(const job_change::worker_forgotten& change) { workers.erase(change.worker); }

  [[nodiscard]] scheduler_snapshot snapshot() const {
    scheduler_snapshot all;
    for (const auto& [number, job] : open) all.jobs.push_back(job);
    for (const auto& [id, worker] : workers) all.workers.push_back(worker);
    return all;
  }
};

/// A worker's name is its key, or its key and a process after a slash: "a", "a/2".
inline worker_session session_of(const std::string& name) {
  worker_session session{{}, name};
  std::memcpy(session.worker.value.data(), name.data(), std::min(name.find('/'), name.size()));
  return session;
}

/// A worker that does what the protocol says, when the test tells it to.
struct model_worker {
  worker_link link{};
  messages::worker_status status{};
  std::vector<shard_id> results_wanted{};
  std::size_t received = 0;  ///< Assignments, with repeated ones.
  bool status_wanted = false;
  bool deaf = false;  ///< Messages to it are lost.

  void receive(const worker_orders& orders) {
    status.seen = std::max(status.seen, orders.sequence);
    for (const auto& id : orders.released) {
      std::erase_if(status.held, [&](const auto& held) { return held.id == id; });
    }
    for (const auto& order : orders.assignments) {
      ++received;
      if (find(order.id) == nullptr) status.held.push_back({order.id});
    }
    results_wanted.insert(results_wanted.end(), orders.results_wanted.begin(),
                          orders.results_wanted.end());
    status_wanted = status_wanted || orders.status_wanted;
  }
  messages::held_shard* find(const shard_id& id) {
    const auto found = std::ranges::find(status.held, id, &messages::held_shard::id);
    return found == status.held.end() ? nullptr : &*found;
  }
  [[nodiscard]] std::vector<shard_id> unfinished() const {
    std::vector<shard_id> ids;
    for (const auto& held : status.held) {
      if (held.progress != shard_progress::finished) ids.push_back(held.id);
    }
    return ids;
  }
};

inline shard_answer answer_for(const shard_id& id, const std::string& output = "good",
                               const std::string& status = "ok") {
  return {id, status, "task", "#" + output.substr(0, 4), "receipt", output};
}

/// A scheduler on virtual time, with its store and its workers.
struct scheduler_fixture {
  scheduler_options options{};
  messages::time_point now{};
  model_store store{};
  job_scheduler scheduler{options, {}, now};
  std::map<std::string, model_worker> workers{};
  std::map<worker_link, std::string> names{};
  std::uint64_t changes = 0;
  bool commits = true;
  job_number last_job{};
  worker_link last_link{};

  void carry_out_effects() {
    const auto effects = scheduler.take_effects();
    for (const auto& change : effects.changes) {
      std::visit([&](const auto& one) { store.apply(one); }, change);
    }
    for (const auto& orders : effects.orders) {
      auto& worker = workers.at(names.at(orders.link));
      REQUIRE(worker.link == orders.link);
      if (!worker.deaf) worker.receive(orders);
    }
    changes += effects.changes.size();
    if (commits && !effects.changes.empty()) step(job_event::changes_stored{changes});
  }
  event_outcome step(scheduler_event event) {
    const auto outcome = scheduler.step(std::move(event), now);
    carry_out_effects();
    return outcome;
  }
  void pass(messages::duration time) {
    const auto end = now + time;
    while (scheduler.next_deadline().value_or(messages::time_point::max()) <= end) {
      now = std::max(now, *scheduler.next_deadline());
      step(job_event::deadline_passed{});
    }
    now = end;
  }
  /// Also applies changed `options`.
  void restart() {
    scheduler = job_scheduler(options, store.snapshot(), now);
    changes = 0;
    carry_out_effects();
  }

  void submit(const std::string& id, job_record job = {.items = 1, .output = job_output::sum}) {
    job.number = ++last_job;
    job.id = id;
    job.task_hash = "task";
    store.open[job.number] = {job};
    step(job_event::submitted{job});
  }
  void submit_redundant(const std::string& id, std::uint32_t redundancy) {
    submit(id, {.items = 1, .redundancy = redundancy});
  }

  event_outcome report(const std::string& name) {
    auto& worker = workers.at(name);
    worker.status_wanted = false;
    return step(job_event::status_received{worker.link, session_of(name).worker, worker.status});
  }
  event_outcome reconnect(const std::string& name) {
    workers.at(name).link = ++last_link;
    workers.at(name).status.seen = 0;
    names[last_link] = name;
    return report(name);
  }
  event_outcome join(const std::string& name, std::vector<std::string> capabilities = {},
                     double free_mb = 10, std::uint32_t credit = 2) {
    workers[name] = {.status = {name, 0, credit, {name, 0, free_mb, 0, std::move(capabilities)}}};
    return reconnect(name);
  }
  void close(const std::string& name) { step(job_event::link_closed{workers.at(name).link}); }

  [[nodiscard]] std::size_t holds(const std::string& name) const {
    return workers.at(name).unfinished().size();
  }
  [[nodiscard]] shard_id head(const std::string& name) const {
    return workers.at(name).unfinished().at(0);
  }
  shard_id start(const std::string& name) {
    auto id = head(name);
    workers.at(name).find(id)->progress = shard_progress::started;
    report(name);
    return id;
  }
  event_outcome send_result(const std::string& name, shard_answer answer) {
    const auto link = workers.at(name).link;
    return step(job_event::result_received{link, session_of(name).worker, std::move(answer)});
  }
  event_outcome finish(const std::string& name, const std::string& output = "good",
                       const std::string& status = "ok") {
    const auto id = head(name);
    workers.at(name).find(id)->progress = shard_progress::finished;
    return send_result(name, answer_for(id, output, status));
  }

  /// The name of its phase if it has completed or is cancelled, of its failure, or "open".
  [[nodiscard]] std::string outcome(const std::string& id) const {
    if (!store.finished.contains(id)) return "open";
    const auto& end = store.finished.at(id);
    return std::string(end.failure ? to_string(end.failure->kind) : to_string(end.phase));
  }
  [[nodiscard]] std::string waits_for(const std::string& id) const {
    const auto wait = scheduler.why_waiting(id);
    return wait ? std::string(to_string(wait->kind)) : "nothing";
  }
  [[nodiscard]] double reputation(const std::string& name) const {
    return store.workers.at(session_of(name).worker).reputation;
  }
  [[nodiscard]] std::ptrdiff_t stored(assignment_state state) const {
    std::ptrdiff_t count = 0;
    for (const auto& [number, job] : store.open) {
      count += std::ranges::count(job.assignments, state, &assignment_record::state);
    }
    return count;
  }
};

}  // namespace starling::scheduler_tests

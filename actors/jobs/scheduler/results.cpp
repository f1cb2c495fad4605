#include "actors/jobs/scheduler/results.hpp"

#include <algorithm>

#include "actors/jobs/scheduler/jobs.hpp"
#include "actors/jobs/scheduler/sessions.hpp"

namespace starling::actors::scheduling {

namespace {

constexpr std::string_view success_status = "ok";
constexpr double reputation_gain = 0.01;

using answer_list = std::vector<const assignment*>;

bool is_sound(const shard_answer& answer, const job_record& job) {
  if (answer.task_hash != job.task_hash ||
      answer.receipt.size() > messages::job_receipt_bytes_max ||
      answer.output.size() > messages::job_output_bytes_max) {
    return false;
  }
  if (answer.status == success_status) {
    return job.output != job_output::sum || answer.output.size() == sizeof(std::int32_t);
  }
  const auto failure = job_failure_named(answer.status);
  return failure && *failure <= job_failure_kind::failed;
}

const assignment* majority_of(const answer_list& answers) {
  for (const auto* one : answers) {
    const auto agrees = [&](const auto* other) {
      return other->record.verdict == one->record.verdict;
    };
    if (2 * std::ranges::count_if(answers, agrees) > std::ssize(answers)) return one;
  }
  return nullptr;
}

/// Machines differ in speed, so a difference about `out_of_time` costs nothing.
std::map<peer_id, double> new_reputations(const state& all, const answer_list& answers,
                                          const std::string& agreed) {
  std::map<peer_id, double> changed;
  if (answers.size() == 1 || job_failure_named(agreed) == job_failure_kind::out_of_time) return {};
  for (const auto* one : answers) {
    const auto known = all.workers.find(one->record.worker);
    const double before = known == all.workers.end() ? 1 : known->second.record.reputation;
    if (one->record.verdict == agreed) {
      if (before < 1) changed[one->record.worker] = std::min(1.0, before + reputation_gain);
    } else if (job_failure_named(one->record.verdict) != job_failure_kind::out_of_time) {
      changed[one->record.worker] = before / 2;
    }
  }
  return changed;
}

void decide(state& all, open_job& job, shard& part, const std::string& verdict) {
  const bool has_other_rows = std::ranges::any_of(part.assignments, [&](const assignment& one) {
    const bool is_stored = one.record.state == assignment_state::started ||
                           one.record.state == assignment_state::answered ||
                           one.record.state == assignment_state::lost;
    return is_stored && one.record.verdict != verdict;
  });
  all.emit(
      job_change::shard_decided{job.record.number, part.record.shard, verdict, has_other_rows});
  part.record.verdict = verdict;
  clear_assignments(all, job, part);
  if (const auto failure = job_failure_named(verdict)) {
    finish_job(all, job, job_phase::failed, shard_failure(*failure, part.record.shard));
  } else if (--job.undecided == 0) {
    finish_job(all, job, job_phase::completed);
  }
}

/// Once all who were asked have answered, more than half of them decide; else one more is asked.
void count_votes(state& all, open_job& job, shard& part) {
  answer_list answers;
  for (const auto& copy : part.assignments) {
    if (copy.record.state == assignment_state::answered) answers.push_back(&copy);
  }
  if (answers.size() < part.record.wanted) return;
  const auto* agreed = majority_of(answers);
  if (agreed == nullptr && answers.size() <= std::size_t{2} * job.record.redundancy) {
    all.emit(job_change::shard_widened{job.record.number, part.record.shard, ++part.record.wanted});
    return;
  }
  if (agreed == nullptr) {
    fail_shard(all, job, part, job_failure_kind::no_agreement);
    return;
  }
  const auto verdict = agreed->record.verdict;
  const auto reputations = new_reputations(all, answers, verdict);
  if (!job_failure_named(verdict)) job.output_bytes += agreed->record.output_bytes;
  if (job.output_bytes > job_outputs_bytes_max) {
    fail_shard(all, job, part, job_failure_kind::outputs_too_large);
  } else {
    decide(all, job, part, verdict);
  }
  for (const auto& [id, reputation] : reputations) set_reputation(all, id, reputation);
}

}  // namespace

/// Only a worker that was sent a shard may answer it, or liars could choose where to vote.
std::optional<assignment_ref> unanswered_assignment(const state& all, const peer_id& worker,
                                                    const messages::shard_id& id) {
  auto found = find_assignment(all, worker, id);
  if (!found || found->state() == assignment_state::waiting ||
      found->state() == assignment_state::answered || all.banned.contains(worker)) {
    return std::nullopt;
  }
  return found;
}

event_outcome handle(state& all, job_event::result_received event) {
  if (all.banned.contains(event.worker)) return event_outcome::banned;
  auto* sender = session_on(all, event.link);
  if (sender != nullptr) note_sign_of_life(all, *sender);
  auto& answer = event.answer;
  const auto found = unanswered_assignment(all, event.worker, answer.id);
  if (!found) return event_outcome::unused;
  if (!is_sound(answer, found->job.record)) {
    handle(all, job_event::result_rejected{event.link, answer.id});
    return event_outcome::invalid_result;
  }
  auto& copy = found->copy;
  if (copy.holder != sender) send_release(all, *found);
  close_assignment(all, *found, assignment_state::answered);
  copy.record.verdict = answer.status;
  if (answer.status == success_status) copy.record.verdict += ' ' + answer.output_hash;
  copy.record.output_bytes = answer.output.size();
  all.emit(job_change::assignment_changed{found->job.record.number, copy.record,
                                          std::move(answer.receipt), std::move(answer.output)});
  count_votes(all, found->job, found->part);
  if (sender != nullptr) sender->releases.push_back({std::move(answer.id), all.changes_emitted});
  return event_outcome::accepted;
}

event_outcome handle(state& all, const job_event::result_rejected& event) {
  auto* sender = session_on(all, event.link);
  if (sender == nullptr) return event_outcome::unused;
  const auto found = unanswered_assignment(all, sender->name.worker, event.id);
  if (found && found->copy.holder == sender) {
    lose(all, *found);
  } else {
    orders_for(all, *sender).released.push_back(event.id);
  }
  return found ? event_outcome::accepted : event_outcome::unused;
}

void fail_shard(state& all, open_job& job, shard& part, job_failure_kind kind) {
  decide(all, job, part, std::string(to_string(kind)));
}

}  // namespace starling::actors::scheduling

#include "actors/jobs/dispatcher/result_intake.hpp"

#include <memory>

namespace starling::actors {

namespace {

std::string_view text_of_content(const messages::shared_bytes& content) {
  return {reinterpret_cast<const char*>(content.bytes().data()), content.size()};
}

}  // namespace

void result_intake::receive(session_id session, const messages::peer_id& worker,
                            checked_result result) {
  const result_key key{result.id, worker};
  if (const auto known = pending_.find(key); known != pending_.end()) {
    known->second.session = session;
    return;
  }
  if (state_.commits.bytes() > uncommitted_bytes_max) return;
  if (!result.verified) {
    // The session proves who sent it. Whose key the receipt names does not matter.
    if (result.verified.error() == job_fault::bad_signature)
      state_.commands.emplace_back(ban_peer{worker, "it sent a receipt with a bad signature"});
    return reject(session, result.id, to_string(result.verified.error()));
  }
  if (result.verified->signer != worker) return reject(session, result.id, "wrong_signer");
  pending_.emplace(key, pending_result{session, std::move(result.verified->answer),
                                       result.output.size, result.output.is_inline()});
  advance(key);
}

void result_intake::advance(const result_key& key) {
  const auto found = pending_.find(key);
  if (found == pending_.end()) return;
  auto& one = found->second;
  if (!state_.scheduler.wants_result(key.second, key.first)) return hand_over(key);
  if (!one.has_output) return fetch(key, one.answer.output_hash);
  if (state_.scheduler.find_job(key.first.job)->output != job_output::files ||
      one.answer.status != "ok")
    return hand_over(key);
  try {
    if (!one.files) one.files = files_in_output(one.answer.output);
  } catch (const job_error& error) {
    reject(one.session, key.first, to_string(error.fault));
    pending_.erase(found);
    return;
  }
  if (one.files_stored == one.files->size()) return hand_over(key);
  fetch(key, (*one.files)[one.files_stored]);
}

void result_intake::fetch(const result_key& key, const std::string& hash) {
  // The message's decoder and `files_in_output` have checked the digits.
  const auto id =
      messages::octets_from_hex<messages::content_id>(hash).value_or(messages::content_id{});
  pending_.at(key).fetching = id;
  auto& queue = waiters_[id];
  queue.push_back(key);
  if (queue.size() == 1) ask_first_waiter(id);
}

void result_intake::ask_first_waiter(const messages::content_id& id) {
  const auto& queue = waiters_.at(id);
  if (queue.empty()) {
    waiters_.erase(id);
    return;
  }
  const auto& one = pending_.at(queue.front());
  const messages::byte_count size_max{one.has_output ? job_file_bytes_max : one.output_bytes};
  state_.commands.emplace_back(fetch_content{id, one.session, size_max});
}

void result_intake::handle(const content_arrived& arrived) {
  const auto waiting = waiters_.extract(arrived.id);
  if (!waiting) return;
  for (const auto& key : waiting.mapped()) {
    auto& one = pending_.at(key);
    one.fetching.reset();
    if (one.has_output) {
      store_file(key, arrived);
      continue;
    }
    one.answer.output = text_of_content(arrived.bytes);
    one.has_output = true;
    advance(key);
  }
}

void result_intake::handle(const content_failed& failed) {
  const auto waiting = waiters_.find(failed.id);
  if (waiting == waiters_.end()) return;
  const auto given_up = pending_.extract(waiting->second.front());
  waiting->second.pop_front();
  ask_first_waiter(failed.id);
  const auto& one = given_up.mapped();
  if (failed.error == content_error::too_large && one.has_output) {
    fail_job(one.answer.id.job, "a file that the command has written has more than 51 MiB");
  } else if (failed.error != content_error::too_many && failed.error != content_error::stalled) {
    reject(one.session, one.answer.id, "missing_output");
  }  // Else the worker is not to blame. It sends the result again, or is lost with its connection.
}

void result_intake::store_file(const result_key& key, const content_arrived& file) {
  const auto job = state_.open.find(key.first.job);
  if (!job) return;
  const auto fits = std::make_shared<bool>(true);
  const auto put = [this, file, fits, job = *job] {
    auto& content = state_.store.content();
    const auto hash = messages::to_hex(file.id.bytes());
    *fits = content.contains(hash) || content.has_room_for(file.bytes.size());
    if (!*fits || !state_.store.queries().is_open(job)) return;
    content.put(hash, text_of_content(file.bytes), content_lifetime::cached, state_.wall_ms());
    content.use(hash, job.value);
  };
  const auto go_on = [this, key, fits] {
    const auto one = pending_.find(key);
    if (one == pending_.end()) return;
    if (!*fits) return fail_job(key.first.job, "the command's files do not fit into --store-mb");
    ++one->second.files_stored;
    advance(key);
  };
  state_.commits.push(
      {.bytes = file.bytes.size(), .order_key = job->value, .apply = put, .committed = go_on},
      state_.now);
}

void result_intake::hand_over(const result_key& key) {
  auto taken = pending_.extract(key);
  auto& one = taken.mapped();
  const auto& [id, worker] = taken.key();
  const auto outcome = state_.step(
      job_event::result_received{worker_link{one.session.value}, worker, std::move(one.answer)});
  if (outcome == event_outcome::invalid_result) return reject(one.session, id, "wrong_receipt");
  if (outcome != event_outcome::accepted) {
    ++state_.counters.results_unused;
    return;
  }
  ++state_.counters.results_accepted;
  if (one.files) state_.open.set_output_files(id.job, *std::move(one.files));
}

void result_intake::reject(session_id session, const messages::shard_id& id,
                           std::string_view reason) {
  ++state_.counters.frames_rejected[std::string(reason)];
  state_.step(job_event::result_rejected{worker_link{session.value}, id});
}

void result_intake::fail_job(const std::string& id, const std::string& why) {
  const auto job = state_.open.find(id);
  if (!job) return;
  const auto finish = [this, why, job = *job] {
    if (!state_.store.queries().is_open(job)) return;
    state_.store.jobs().finish(job, job_phase::failed,
                               job_failure{job_failure_kind::outputs_too_large, why},
                               state_.wall_ms());
  };
  state_.commits.push({.kind = write_kind::deletion,
                       .order_key = job->value,
                       .apply = finish,
                       .committed = [this, id] { state_.close_job(id); }},
                      state_.now);
}

void result_intake::job_closed(const std::string& id) {
  std::map<messages::content_id, bool> was_being_asked;
  auto one = pending_.lower_bound({messages::shard_id{id}, {}});
  while (one != pending_.end() && one->first.first.job == id) {
    if (const auto content = one->second.fetching) {
      auto& queue = waiters_.at(*content);
      was_being_asked[*content] |= queue.front() == one->first;
      std::erase(queue, one->first);
    }
    one = pending_.erase(one);
  }
  for (const auto& [content, asked] : was_being_asked) {
    if (!asked) continue;
    state_.commands.emplace_back(cancel_fetch{content});
    ask_first_waiter(content);
  }
}

}  // namespace starling::actors

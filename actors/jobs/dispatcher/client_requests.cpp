#include "actors/jobs/dispatcher/client_requests.hpp"

#include <algorithm>
#include <memory>
#include <utility>

namespace starling::actors {

namespace {

constexpr std::size_t job_id_digits = 24;
/// A rough size of a job's row, or a pointer's, with its index entries.
constexpr std::uint64_t admitted_row_bytes = 2048;

template <class T>
std::function<void(const job_error&)> reply_with_error(job_reply<T> reply) {
  return [reply = std::move(reply)](const job_error& error) { reply(messages::failure{error}); };
}

}  // namespace

std::string client_requests::next_id() {
  // The time tells two starts apart, even if they were given the same entropy.
  const auto secret = messages::to_hex(state_.options.entropy) + std::to_string(state_.wall_ms());
  return sha256(secret + ' ' + std::to_string(++serial_)).substr(0, job_id_digits);
}

void client_requests::handle(job_request::submit request) {
  struct submission {
    job what;
    job_row row;
  };
  const auto bytes = admitted_row_bytes + request.what.wasm.size() + request.what.input.size();
  const auto one =
      std::make_shared<submission>(submission{std::move(request.what), {.id = next_id()}});
  const auto insert = [this, one] {
    one->row = state_.store.jobs().insert(one->row.id, one->what, state_.wall_ms());
  };
  const auto accept = [this, one, reply = request.reply] {
    if (!is_finished(one->row.phase)) accepted_.push_back(state_.open.add(one->row, one->what));
    schedule_due();
    reply(one->row.id);
  };
  state_.commits.push({.kind = write_kind::admission,
                       .bytes = bytes,
                       .apply = insert,
                       .committed = accept,
                       .failed = reply_with_error(std::move(request.reply))},
                      state_.now);
}

void client_requests::schedule_accepted() {
  for (auto& job : std::exchange(accepted_, {})) state_.step(job_event::submitted{std::move(job)});
}

void client_requests::schedule_due() {
  if (accepted_.empty() || state_.now < next_batch_) return;
  next_batch_ = state_.now + state_.options.batch_interval;
  schedule_accepted();
}

void client_requests::handle(job_request::status request) {
  if (!state_.open.find(request.id)) {
    auto row = state_.store.queries().find(request.id);
    if (is_finished(row.phase)) {
      request.reply(state_.store.queries().report(std::move(row)));
      return;
    }
    request.id = row.id;
  }
  schedule_accepted();
  // The scheduler may have finished the job already.
  if (state_.scheduler.find_job(request.id) == nullptr) state_.commits.hurry(state_.now);
  // Even without a wait it is answered after the next commit, so that it sees all before it.
  const waiter_key key{std::move(request.id), ++serial_};
  const auto deadline = state_.now + request.wait;
  waiters_.emplace(key, waiter{deadline, std::move(request.reply)});
  deadlines_.emplace(deadline, key);
}

void client_requests::handle(job_request::cancel request) {
  // The prefix is resolved now: a job that is submitted meanwhile must not be hit.
  const auto id = state_.store.queries().find(request.id).id;
  schedule_accepted();
  const auto report = std::make_shared<job_report>();
  const auto end_job = [this, id, report] {
    const auto queries = state_.store.queries();
    auto row = queries.find(id);
    const job_number number{row.number};
    const bool deletes = is_finished(row.phase);
    if (!deletes) {
      row.phase = job_phase::cancelled;
      state_.store.jobs().finish(number, row.phase, std::nullopt, state_.wall_ms());
    }
    *report = queries.report(std::move(row));
    if (deletes) state_.store.jobs().erase(number);
  };
  const auto confirm = [this, id, report, reply = request.reply] {
    if (state_.options.reports) state_.options.reports->take(id);
    state_.close_job(id);
    reply(std::move(*report));
  };
  state_.commits.push({.kind = write_kind::deletion,
                       .apply = end_job,
                       .committed = confirm,
                       .failed = reply_with_error(std::move(request.reply))},
                      state_.now);
}

void client_requests::handle(const job_request::list& request) {
  auto jobs = state_.store.queries().newest(request.count_max, request.phase, state_.wall_ms());
  for (auto& one : jobs) {
    if (!is_finished(one.phase)) one.reason = wait_reason(one.id);
  }
  request.reply(std::move(jobs));
}

void client_requests::handle(job_request::put_content request) {
  const bool is_new = !state_.store.content().contains(request.hash);
  const auto one = std::make_shared<const job_request::put_content>(std::move(request));
  const auto put = [this, one] {
    state_.store.content().put(one->hash, one->bytes, content_lifetime::cached, state_.wall_ms());
  };
  state_.commits.push({.kind = write_kind::admission,
                       .bytes = is_new ? one->bytes.size() : 0,
                       .apply = put,
                       .committed = [one] { one->reply(one->hash); },
                       .failed = reply_with_error(one->reply)},
                      state_.now);
}  // NOLINT(clang-analyzer-cplusplus.NewDeleteLeaks): it loses track inside std::function

void client_requests::handle(const job_request::read_content& request) {
  request.reply(state_.store.read_content(request.hash));
}

void client_requests::handle(job_request::put_pointer request) {
  const auto one = std::make_shared<const job_request::put_pointer>(std::move(request));
  state_.commits.push({.kind = write_kind::admission,
                       .bytes = admitted_row_bytes,
                       .apply = [this, one] { state_.store.pointers().put(one->pointer); },
                       .committed = [one] { one->reply(one->pointer.name); },
                       .failed = reply_with_error(one->reply)},
                      state_.now);
}

void client_requests::handle(const job_request::read_pointer& request) {
  request.reply(state_.store.pointers().document(request.name));
}

job_reason client_requests::wait_reason(const std::string& id) const {
  if (const auto wait = state_.scheduler.why_waiting(id))
    return {std::string(to_string(wait->kind)), wait_sentence(*wait)};
  const auto number = state_.open.find(id);
  const auto& problem = state_.commits.problem();
  if (!number || !problem || !state_.commits.is_held_up(number->value)) return {};
  return {problem->fault == job_fault::store_full ? "store_full" : "store_unavailable",
          std::string("its results cannot be stored yet: ") + problem->what()};
}

job_result<job_report> client_requests::report_of(const std::string& id) const {
  try {
    auto row = state_.store.queries().find(id);
    if (!is_finished(row.phase)) row.reason = wait_reason(id);
    return state_.store.queries().report(std::move(row));
  } catch (const job_error& error) {
    return messages::failure{error};
  }
}

void client_requests::answer(const waiter_key& key) {
  const auto one = waiters_.extract(key);
  deadlines_.erase({one.mapped().deadline, one.key()});
  one.mapped().reply(report_of(one.key().first));
}

bool client_requests::is_awaited(const std::string& id) const {
  const auto first = waiters_.lower_bound({id, 0});
  return first != waiters_.end() && first->first.first == id;
}

void client_requests::cache_report(const std::string& id) const {
  if (!state_.options.reports) return;
  try {
    const auto queries = state_.store.queries();
    auto row = queries.find(id);
    // Reading large outputs that nobody has asked for would hold up other requests.
    if (queries.output_bytes(job_number{row.number}) > report_cache::report_bytes_max) return;
    state_.options.reports->add(queries.report(std::move(row)));
  } catch (const job_error&) {
    // It was deleted, or cannot be read. A request for it gets this error from the store.
  }
}

void client_requests::job_closed(const std::string& id) {
  if (!is_awaited(id)) return cache_report(id);
  for (auto one = waiters_.lower_bound({id, 0}); one != waiters_.end() && one->first.first == id;)
    answer((one++)->first);
}

void client_requests::answer_until(messages::time_point time) {
  while (!deadlines_.empty() && deadlines_.begin()->first <= time)
    answer(deadlines_.begin()->second);
}

std::optional<messages::time_point> client_requests::next_deadline() const {
  std::optional<messages::time_point> earliest;
  if (!deadlines_.empty()) earliest = deadlines_.begin()->first;
  if (!accepted_.empty()) earliest = std::min(earliest.value_or(next_batch_), next_batch_);
  return earliest;
}

}  // namespace starling::actors

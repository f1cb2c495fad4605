#include "actors/network/peer/host/host_inbox_driver.hpp"

#include "transports/channel/now_driver.hpp"

namespace starling::actors {

void peer_inbox::record(peer_event event) {
  const std::scoped_lock lock(mutex_);
  changed_.notify_all();
  if (auto* arrived = std::get_if<content_arrived>(&event))
    return finish_fetch(arrived->id, std::move(arrived->bytes));
  if (const auto* failed = std::get_if<content_failed>(&event)) {
    const auto why =
        failed->detail.empty() ? std::string(to_string(failed->error)) : failed->detail;
    return finish_fetch(failed->id, messages::failure{why});
  }
  if (const auto* joined = std::get_if<peer_joined>(&event)) sessions_[joined->session] = *joined;
  const auto* left = std::get_if<peer_left>(&event);
  if (left == nullptr) return events_.push(std::move(event));
  const auto session = left->session;
  sessions_.erase(session);
  events_.push(std::move(event));
  if (auto held = warnings_after_leaving_.extract(session)) events_.push(std::move(held.mapped()));
}

void peer_inbox::record(connect_progress& progress, const connect_report& report) {
  using enum connect_report::kind;
  const std::scoped_lock lock(mutex_);
  changed_.notify_all();
  if (report.what == polling) return events_.push(peer_warning{report.text});
  const auto ended = progress.session;
  progress.session = report.what == joined ? std::optional(report.session) : std::nullopt;
  progress.gave_up = report.what == gave_up;
  const bool is_new = std::exchange(progress.failure, report.text) != report.text;
  if (!progress.returned || report.what == joined) return;
  if (progress.gave_up) {
    peer_warning warning{report.text + "; not trying again"};
    if (!ended || !sessions_.contains(*ended)) return events_.push(std::move(warning));
    warnings_after_leaving_.emplace(*ended, std::move(warning));
    return;
  }
  // The end of a link is an event of its own.
  if (is_new && !report.cause) events_.push(peer_warning{report.text + "; trying again"});
}

void peer_inbox::close() {
  const std::scoped_lock lock(mutex_);
  closed_ = true;
  sessions_.clear();
  changed_.notify_all();
}

std::vector<peer_joined> peer_inbox::sessions() const {
  const std::scoped_lock lock(mutex_);
  std::vector<peer_joined> all;
  for (const auto& [id, session] : sessions_) all.push_back(session);
  return all;
}

bool peer_inbox::has_session(session_id session) const {
  const std::scoped_lock lock(mutex_);
  return sessions_.contains(session);
}

std::optional<session_id> peer_inbox::newest_session(const messages::peer_id& peer) const {
  const std::scoped_lock lock(mutex_);
  return find_newest(peer);
}

std::optional<session_id> peer_inbox::find_newest(const messages::peer_id& peer) const {
  for (auto at = sessions_.rbegin(); at != sessions_.rend(); ++at) {
    if (at->second.peer == peer) return at->first;
  }
  return std::nullopt;
}

std::optional<peer_event> peer_inbox::next_event(timeout limit) {
  std::unique_lock lock(mutex_);
  wait(lock, limit, [this] { return !events_.empty(); });
  return events_.pop();
}

std::optional<peer_joined> peer_inbox::await_session(connect_progress& progress, timeout limit) {
  std::unique_lock lock(mutex_);
  const auto has_joined = [&] { return progress.session && sessions_.contains(*progress.session); };
  wait(lock, limit, [&] { return progress.gave_up || has_joined(); });
  if (!has_joined()) return std::nullopt;
  progress.returned = true;
  return sessions_.at(*progress.session);
}

peer_inbox::connect_progress peer_inbox::read(const connect_progress& progress) const {
  const std::scoped_lock lock(mutex_);
  return progress;
}

void peer_inbox::await_departure(const messages::peer_id& peer, timeout limit) {
  std::unique_lock lock(mutex_);
  wait(lock, limit, [&] { return !find_newest(peer); });
}

peer_inbox::pending_fetch peer_inbox::begin_fetch(const messages::content_id& id,
                                                  const std::function<void()>& start) {
  const std::scoped_lock lock(mutex_);
  auto& fetch = fetches_[id];
  if (fetch) return fetch;
  fetch = std::make_shared<std::optional<fetch_outcome>>();
  start();
  return fetch;
}

std::optional<peer_inbox::fetch_outcome> peer_inbox::await_fetch(const pending_fetch& fetch,
                                                                 timeout limit) {
  std::unique_lock lock(mutex_);
  wait(lock, limit, [&] { return fetch->has_value(); });
  return *fetch;
}

void peer_inbox::end_fetch(const messages::content_id& id, pending_fetch fetch,
                           const std::function<void()>& cancel) {
  const std::scoped_lock lock(mutex_);
  const bool is_finished = fetch->has_value();
  fetch.reset();
  if (is_finished || fetches_.at(id).use_count() > 1) return;
  fetches_.erase(id);
  cancel();
}

void peer_inbox::finish_fetch(const messages::content_id& id, fetch_outcome outcome) {
  if (const auto found = fetches_.extract(id)) *found.mapped() = std::move(outcome);
}

void peer_inbox::wait(std::unique_lock<std::mutex>& lock, timeout limit,
                      const std::function<bool()>& done) {
  constexpr messages::duration interval = std::chrono::milliseconds(100);
  const auto start = transports::now();
  while (true) {
    const auto left = limit ? *limit - (transports::now() - start) : messages::duration::max();
    const auto is_over = [&] { return closed_ || done(); };
    if (changed_.wait_for(lock, std::min(left, interval), is_over) || left <= interval) return;
    if (!while_waiting_) continue;
    lock.unlock();
    while_waiting_();
    lock.lock();
  }
}

}  // namespace starling::actors

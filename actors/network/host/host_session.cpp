#include "actors/network/host/host_session.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "actors/audit/audit_log_driver.hpp"
#include "actors/core/external/topics_driver.hpp"
#include "actors/core/external/work_signal_driver.hpp"
#include "actors/core/external/work_tracker.hpp"
#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/identity/host_defaults.hpp"
#include "actors/core/reports/program_run.hpp"
#include "actors/network/host/settings/host_counters.hpp"
#include "actors/network/host/wire/announcement.hpp"

namespace starling::actors {

namespace {

/// The first rounds that close after a return are those that were missed.
constexpr unsigned announcements = 3;

posting_terms posting_terms_of(const swarm_options& options) {
  posting_terms terms{options.name, {}};
  for (const auto& host : options.hosts.list) terms.peers.push_back(host.peer);
  return terms;
}

}  // namespace

host_session::host_session(muster_options options, std::shared_ptr<const plan> shared,
                           host_settings settings, session_environment& io)
    : options_(std::move(options)),
      plan_(std::move(shared)),
      settings_(std::move(settings)),
      io_(&io),
      muster_(options_, io.now()),
      others_(attendance_of(options_, *plan_)),
      board_(posting_terms_of(plan_->options)),
      healing_(plan_, settings_, io, others_, board_),
      last_closed_(plan_->rounds_before()) {
  if (healing_.follows_earlier_list()) muster_.follow_earlier_list();
  if (plan_->has_backup_roots()) failover_.emplace(plan_, io, settings_.on_news);
  arm(muster_.next_deadline());
}

void host_session::hear(const host_line& line) {
  follow_rule();
  const auto now = io_->now();
  io_->to_monitor(
      {line.host, line.connected ? host_event::kind::connected : host_event::kind::lost});
  if (settings_.audit) settings_.audit->lost(line.host);
  if (line.connected && cosigns_with(line.host))
    send_cosign(line.host, settings_.audit->connected(line.host));
  if (failover_) line.connected ? failover_->connected(line.host) : failover_->lost(line.host);
  follow_root();
  if (muster_.now() != muster::state::gathering) begin_repair(line.host);
  if (line.new_guest) others_.replace_guest(line.host);
  if (line.other_settings) muster_.reject(line.host);
  if (!line.list.empty()) others_.runs_list(line.host, line.list);
  if (line.connected) healing_.connected(line.host);
  if (line.connected && muster_.now() == muster::state::running)
    announcements_left_ = announcements;
  if (line.rejected) note(others_.rejected(line.host, now));
  note(line.connected ? others_.connected(line.host, now) : others_.lost(line.host, now));
  carry_out(line.connected ? muster_.connected(line.host, now) : muster_.lost(line.host, now));
}

void host_session::hear(const host_said& said) {
  follow_rule();
  if (plan_->program && said.what.phase == messages::host_phase::leaving)
    plan_->program->host_left(said.host);
  if (failover_) failover_->hear_round(said.host, said.what.round);
  hear_status(said);
  note(others_.heard(said.host, said.what, io_->now()));
  carry_out(muster_.heard(said.host, said.what, io_->now()));
}

void host_session::hear_status(const host_said& said) {
  if (!plan_->agreement || plan_->program) return;
  const auto& name = options_.hosts[said.host];
  if (muster_.now() != muster::state::gathering || said.what.round.value <= last_closed_ + 1 ||
      plan_->presence->is_late.exchange(true))
    return;
  if (settings_.on_news)
    settings_.on_news(name, "has closed round " + std::to_string(said.what.round.value) +
                                "; this host joins that run");
}

void host_session::hear(host_proposed what) {
  note(others_.proposed(what.host, what.round, io_->now()));
}

void host_session::hear(const host_called& /*what*/) {
  count(plan_->between_hosts->misaddressed);
}

void host_session::closed(messages::round_number round) {
  others_.closed(round);
  last_closed_ = round.value;
  if (announcements_left_ > 0 && !announce_at_ && plan_->heals())
    arm(announce_at_ = io_->now() + std::chrono::milliseconds(100));
  report_work_at_.clear();
  claimed_.clear();
  carry_out(muster_.closed(round));
}

void host_session::finish(swarm_done how) {
  if (how.leaving && others_.given_up().empty() && plan_->agreement && !plan_->program &&
      muster_.now() != muster::state::failed && plan_->presence->will_return())
    healing_.say_stopping();
  others_.finish();
  tell_result(std::move(how.result));
  carry_out(muster_.finish(how.leaving, io_->now()));
}

void host_session::begin_repair(std::size_t host) {
  repair_until_[host] = io_->now() + plan_->options.hosts.silence_max;
  for (std::uint32_t i = 0; plan_->work && i < plan_->graph->nodes(); ++i) {
    if (plan_->home->host_of({i}) == host) plan_->work->forget({i});
  }
}

void host_session::follow_rule() {
  if (!options_.rule.needs_majority() || needs_majority(*plan_)) return;
  options_.rule = start_quorum_of(*plan_);
  muster_.drop_majority(io_->now());
  arm(muster_.next_deadline());
  note(others_.change_rule(attendance_of(options_, *plan_), io_->now()));
}

void host_session::follow_root() {
  if (!failover_ || departed_) return;
  auto news = failover_->step(muster_.now() == muster::state::running);
  if (news.new_term) note(others_.follow_root(attendance_of(options_, *plan_), io_->now()));
  if (news.new_term || news.agreed) {
    io_->to_monitor({plan_->home->root(), host_event::kind::root});
    io_->wake_members(false, news.new_term);
  }
  if (!news.given_up.empty() && others_.given_up().empty()) {
    others_.give_up(std::move(news.given_up));
    io_->interrupt();
  }
  arm(failover_->next_deadline());
}

/// Before a run a host passes on what all have said of their data; by that it goes. After it, it
/// says what came of it.
void host_session::hear(host_told_notices said) {
  if (!said.what.settled) {
    if (said.what.all.size() != 1 || said.what.all[0].host != said.host) return;
    if (!departed_) results_[said.host] = std::move(said.what.all[0].content);
    return;
  }
  const auto content = [](const messages::notice& n) { return std::tie(n.host, n.content); };
  const bool same = settings_.notices &&
                    std::ranges::equal(settings_.notices->all, said.what.all, {}, content, content);
  if (same || said.what.all.empty() || !settings_.on_news) return;
  settings_.on_news(options_.hosts[said.host],
                    "it has another description of the hosts' data than this one");
}

void host_session::publish(posting_wanted what) {
  if (what.state) {
    failover_->replicate(std::move(what.state));
    return follow_root();
  }
  const auto now = io_->wall_clock();
  auto posting = board_.publish(options_.here, std::move(what.topic), std::move(what.content),
                                settings_.self->keys, now);
  if (!what.only_to) return pass_on(posting, options_.here, options_.here);
  posting.hops = 0;
  io_->to_courier(*what.only_to, std::move(posting));
}

/// Guests cannot sign postings.
bool host_session::cosigns_with(std::size_t host) const {
  const auto& list = plan_->options.hosts.list;
  return settings_.audit && !list[host].is_seat() && !list[options_.here].is_seat();
}

void host_session::send_cosign(std::size_t host, std::vector<std::uint8_t> message) {
  if (!message.empty()) publish({std::string(cosign_topic), std::move(message), host});
}

void host_session::hear(host_posted said) {
  auto& what = said.what;
  if (what.topic == root_topic || !said.root_part.empty()) {
    if (failover_) failover_->hear(said);
    return follow_root();
  }
  if (what.topic == healing_topic) {
    if (healing_.is_known(what)) return;
    note(healing_.hear(said));
    if (healing_.follows_earlier_list()) muster_.follow_earlier_list();
    return carry_out({});
  }
  if (const auto activity = activity_in(what)) {
    if (activity == host_activity::run) return;
    return io_->to_courier(said.host, announcement_of(host_activity::run));
  }
  if (what.topic == agreement_topic && plan_->lists && plan_->graph->aggregators() > 0 &&
      said.host == plan_->home->root() && what.host == said.host) {
    const auto message = decode_agreement(what.content, options_.hosts.size());
    if (message && message->what == agreement_message::report) ended_root_ = said.host;
  }
  // The connection vouches for a direct message, also for a guest's.
  if (what.topic == agreement_topic && what.host == said.host && what.hops == 0) {
    return io_->to_monitor(
        host_event{said.host, host_event::kind::message, std::move(what.content)});
  }
  if (const auto why = board_.hear(what)) {
    // The runtime's own postings arrive once from each host that passes them on.
    if (*why == posting_refusal::repeated && what.topic.starts_with("starling/")) return;
    return count(plan_->between_hosts->postings_refused[static_cast<std::size_t>(*why)]);
  }
  if (what.topic == cosign_topic) {
    if (what.host != said.host || !cosigns_with(said.host)) return;
    const auto key = std::bit_cast<messages::verification_key>(what.key);
    return send_cosign(said.host, settings_.audit->receive(said.host, key, what.content));
  }
  const bool is_activity = what.topic == working_topic || what.topic == transferring_topic;
  if (is_activity && !accept_activity(what.host)) return;
  if (what.topic == agreement_topic) {
    io_->to_monitor(host_event{what.host, host_event::kind::message, what.content});
  } else if (settings_.said) {
    // As a transfer, a report still postpones deadlines, but no request.
    const bool repairs = what.topic == working_topic && io_->now() < repair_until_[what.host];
    settings_.said->hear(options_.hosts[what.host], repairs ? transferring_topic : what.topic,
                         std::as_bytes(std::span(what.content)));
  }
  if (what.topic == working_topic) note_working(what.host);
  // Hosts hear each other's activity directly, or by way of the hosts above them. If all passed it
  // on, the messages would grow with the cube of the hosts.
  const auto& hosts = plan_->options.hosts;
  const bool is_hub = hosts.peers_max > 0 ||
                      (plan_->graph->aggregators() > 0 && !options_.parent) ||
                      plan_->home->root() == options_.here;
  if (what.hops == 0 || (is_activity && !(options_.sparse ? relays_activity() : is_hub))) return;
  --what.hops;
  pass_on(what, said.host, what.host);
}

/// During the run each host waits for its neighbours. At its end, all wait for the slowest.
bool host_session::relays_activity() {
  const auto now = io_->now();
  if (last_closed_ != plan_->last_round() ||
      now < relayed_at_ + plan_->options.hosts.silence_max / 2)
    return false;
  relayed_at_ = now;
  return true;
}

void host_session::pass_on(const messages::posting& what, std::size_t from, std::size_t author) {
  for (std::size_t i = 0; i < options_.hosts.size(); ++i) {
    if (!options_.speaks_with[i] || i == from || i == author) continue;
    io_->to_courier(i, what);
  }
}

/// The line vouches for who says it: nobody passes it on.
void host_session::tell_result(std::vector<std::uint8_t> result) {
  if (result.empty()) return;
  messages::notices what;
  what.all.emplace_back().host = static_cast<std::uint32_t>(options_.here);
  what.all.back().content = std::move(result);
  for (std::size_t i = 0; i < options_.hosts.size(); ++i) {
    if (options_.speaks_with[i]) io_->to_courier(i, what);
  }
}

void host_session::wake() {
  follow_rule();
  const auto now = io_->now();
  if (armed_ && now >= *armed_) armed_.reset();
  note(others_.wake(now));
  if (muster_.now() <= muster::state::running) note(healing_.wake());
  if (announce_at_ && now >= *announce_at_) {
    announce_at_.reset();
    --announcements_left_;
    if (muster_.now() == muster::state::running) carry_out(muster_.announce());
  }
  arm(announce_at_);
  // A host that is done keeps answering while a member of another is still working.
  const bool due = muster_.now() == muster::state::finishing && now >= *muster_.next_deadline();
  if (due && any_working(*plan_)) carry_out(muster_.finish(false, now));
  carry_out(muster_.wake(now));
}

void host_session::carry_out(const muster::effects& todo) {
  for (const auto& [host, what] : todo.tell) io_->to_courier(host, tell_host{what});
  if (todo.waits && settings_.on_news) {
    settings_.on_news(muster_.missing(), "needed to start; waiting for up to hosts.return_within",
                      run_cause::hosts_missing);
  }
  if (todo.begin) {
    for (std::size_t host = 0; (todo.late || plan_->resumed) && host < options_.hosts.size();
         ++host)
      begin_repair(host);
    if (todo.late) plan_->presence->is_late = true;
    if (todo.late) announcements_left_ = announcements;
    const auto news = others_.begin(io_->now());
    share_presence();
    io_->wake_members(todo.late, false);
    note(news);
  }
  follow_root();
  heal();
  if (options_.sparse && muster_.now() == muster::state::gathering) {
    if (const auto next = muster_.see(others_.reachable()); next.begin) return carry_out(next);
  }
  using state = muster::state;
  const auto now = muster_.now();
  if ((now == state::over || now == state::failed) && !std::exchange(departed_, true)) {
    io_->depart(
        {now == state::over ? others_.given_up() : "the others did not come: " + muster_.missing(),
         std::move(results_), others_.finished_elsewhere()});

    if (now == state::failed) io_->interrupt();
  }
  arm(muster_.next_deadline());
}

/// Returns whether anything has changed. An aggregator moves before its host counts as gone, or a
/// round could close without its branch.
bool host_session::share_presence() {
  auto& presence = *plan_->presence;
  bool changed = healing_.place_aggregators() || presence.held() != others_.held();
  if (others_.held()) presence.hold(true, lookout::connections);
  for (std::size_t i = 0; i < options_.hosts.size(); ++i) {
    changed = changed || presence.gone(i) != others_.gone(i);
    presence.set_gone(i, others_.gone(i), lookout::connections);
  }
  presence.hold(others_.held(), lookout::connections);
  return changed;
}

/// Those who wait for somebody look again at once where nobody has to be waited for any more.
void host_session::note(const attendance::notices& news) {
  const bool changed = share_presence();
  for (const auto& [hosts, what, cause] : news) {
    if (settings_.on_news) settings_.on_news(hosts, what, cause);
  }
  if (!others_.given_up().empty()) return io_->interrupt();
  // With sparse links, reports change what is known long before the run begins.
  if (changed && (muster_.now() != muster::state::gathering || plan_->graph->aggregators() > 0))
    io_->wake_members(false, false);  // wakes those who have begun
  if (changed) explain_healing();
  heal();
  arm(others_.next_deadline());
}

void host_session::heal() {
  if (muster_.now() > muster::state::running) return;
  healing_.publish(muster_.has_met_neighbours());
  // After the last round the hosts agree on the result under the list that they have, if they can.
  if (!others_.held()) enough_at_ = io_->now();
  const bool has_root_ended = ended_root_ && !others_.gone(*ended_root_);
  const bool is_ending = (last_closed_ == plan_->last_round() || has_root_ended) &&
                         io_->now() < enough_at_ + plan_->options.hosts.finish_within;
  if ((!is_ending && healing_.take_list_change()) || healing_.take_stale_checkpoint())
    return io_->interrupt();
  const bool waits = others_.held() || others_.waits_above();
  if (!std::exchange(was_waiting_, waits) && waits)
    io_->to_monitor({options_.here, host_event::kind::waiting});
  arm(healing_.next_deadline());
}

void host_session::explain_healing() {
  const auto& run = *plan_;
  if (has_explained_ || !run.heals() || !run.presence->any_gone() || others_.held() ||
      !settings_.on_news || run.graph->aggregators() > 0 ||
      run.graph->links({0}) + 1 >= run.graph->nodes())
    return;
  has_explained_ = true;
  const bool defends = run.liars_tolerated({run.rounds_before() + 1}) > 0;
  settings_.on_news(options_.hosts[options_.here],
                    std::string("its nodes take substitutes for the neighbours that are gone") +
                        (defends ? "; aggregation.byzantine now bounds the liars in the whole "
                                   "swarm, and not in each neighbourhood"
                                 : ""));
}

void host_session::arm(std::optional<messages::time_point> next) {
  if (!next || (armed_ && *armed_ <= *next)) return;
  armed_ = next;
  io_->wake_at(*next);
}

bool host_session::accept_activity(std::size_t host) {
  if (!plan_->work || plan_->program) return true;  // a program has its policy's duration_max
  const auto now = io_->now();
  const auto limit = plan_->options.rounds.work_max;
  auto& claimed = claimed_.try_emplace(host, claimed_work{now}).first->second;
  // A leaf that awaits its turn sees no round close.
  const auto rounds = static_cast<std::int64_t>(
      options_.parent && plan_->leaves_take_turns() ? plan_->options.rounds.max : 1);
  const auto is_used_up = [&] { return claimed.total / rounds >= limit; };
  if (is_used_up()) return false;
  claimed.total += std::min<messages::duration>(now - std::exchange(claimed.reported_at, now),
                                                activity_report_lifetime(plan_->options.hosts));
  if (is_used_up() && settings_.on_news)
    settings_.on_news(options_.hosts[host],
                      "has worked on this round for rounds.work_max, and now counts as silent; "
                      "raise that key if rounds take so long");
  return !is_used_up();
}

void host_session::note_working(std::size_t host) {
  const auto now = io_->now();
  // Two short steps with a long transfer between them are no long step.
  const auto pause =
      std::chrono::milliseconds(static_cast<std::int64_t>(5000 + 100 * options_.hosts.size()));
  if (now - std::exchange(worked_at_[host], now) > pause) report_work_at_.erase(host);
  auto& due = report_work_at_.try_emplace(host, now + std::chrono::seconds(10)).first->second;
  if (now < due || !settings_.on_news || !plan_->work || plan_->split) return;
  due = now + std::chrono::minutes(1);
  settings_.on_news(options_.hosts[host],
                    "is still working on this round; rounds.work_max limits the wait");
}

}  // namespace starling::actors

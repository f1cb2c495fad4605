#include "actors/network/host/muster_actor.hpp"

#include <algorithm>
#include <bit>
#include <chrono>
#include <span>
#include <tuple>
#include <utility>

#include <caf/send.hpp>

#include "actors/audit/audit_log_driver.hpp"
#include "actors/core/external/topics_driver.hpp"
#include "actors/core/external/work_tracker.hpp"
#include "actors/core/reports/program_run.hpp"
#include "actors/network/host/settings/host_counters.hpp"
#include "actors/network/host/wire/announcement.hpp"

namespace starling::actors {

namespace {

posting_terms posting_terms_of(const swarm_options& options) {
  posting_terms terms{options.name, {}};
  for (const auto& host : options.hosts.list) terms.peers.push_back(host.peer);
  return terms;
}

}  // namespace

muster_actor::muster_actor(caf::actor_config& config, muster_options options,
                           std::shared_ptr<const wiring> wires, supervisor_handle supervisor,
                           std::shared_ptr<std::promise<farewell>> over,
                           const host_settings& settings)
    : muster_handle::base(config),
      options_(std::move(options)),
      others_(attendance_of(options_, *wires->shared)),
      on_news_(settings.on_news),
      notices_(settings.notices),
      self_(settings.self),
      said_(settings.said),
      audit_(settings.audit),
      board_(posting_terms_of(wires->shared->options)),
      wires_(std::move(wires)),
      supervisor_(std::move(supervisor)),
      over_(std::move(over)) {}

muster_actor::behavior_type muster_actor::make_behavior() {
  core_.emplace(options_, clock().now());
  carry_out({});
  return {
      [this](const host_line& line) {
        const auto now = clock().now();
        send(wires_->monitor, host_event{line.host, line.connected ? host_event::kind::connected
                                                                   : host_event::kind::lost});
        if (audit_) audit_->lost(line.host);
        if (line.connected && cosigns_with(line.host)) {
          send_cosign(line.host, audit_->connected(line.host));
        }
        if (line.new_guest) others_.replace_guest(line.host);
        if (line.other_settings) core_->reject(line.host);
        if (line.rejected) note(others_.rejected(line.host, now));
        note(line.connected ? others_.connected(line.host, now) : others_.lost(line.host, now));
        carry_out(line.connected ? core_->connected(line.host, now) : core_->lost(line.host, now));
      },
      [this](const host_said& said) {
        const auto now = clock().now();
        if (const auto& program = wires_->shared->program;
            program && said.what.phase == messages::host_phase::leaving) {
          program->host_left(said.host);
        }
        note(others_.heard(said.host, said.what, now));
        carry_out(core_->heard(said.host, said.what, now));
      },
      [this](host_proposed what) { note(others_.proposed(what.host, what.round, clock().now())); },
      [this](round_passed r) {
        others_.closed(r.round);
        report_work_at_.clear();
        carry_out(core_->closed(r.round));
      },
      [this](swarm_done& how) {
        others_.finish();
        tell_result(std::move(how.result));
        carry_out(core_->finish(how.leaving, clock().now()));
      },
      [this](host_told_notices& said) { hear(std::move(said)); },
      [this](host_posted& said) { hear(std::move(said)); },
      [this](posting_wanted& what) { publish(std::move(what)); },
      [this](const host_called&) { count(wires_->shared->between_hosts->misaddressed); },
      [this](wake_up) { wake(); },
  };
}

/// Before a run a host passes on what all have said of their data; by that it goes. After it, it
/// says what came of it.
void muster_actor::hear(host_told_notices said) {
  if (!said.what.settled) {
    if (said.what.all.size() != 1 || said.what.all[0].host != said.host) return;
    if (over_) results_[said.host] = std::move(said.what.all[0].content);
    return;
  }
  const auto content = [](const messages::notice& n) { return std::tie(n.host, n.content); };
  const bool same =
      notices_ && std::ranges::equal(notices_->all, said.what.all, {}, content, content);
  if (same || !on_news_) return;
  on_news_(options_.hosts[said.host],
           "it has another description of the hosts' data than this one");
}

void muster_actor::publish(posting_wanted what) {
  const auto now =
      std::chrono::time_point_cast<std::chrono::microseconds>(std::chrono::system_clock::now());
  auto posting = board_.publish(options_.here, std::move(what.topic), std::move(what.content),
                                self_->keys, now);
  if (!what.only_to) return pass_on(posting, options_.here, options_.here);
  posting.hops = 0;
  send(caf::actor_cast<courier_handle>(wires_->hosts[*what.only_to]), std::move(posting));
}

/// Guests cannot sign postings, and hosts of the first protocol version may not know them.
bool muster_actor::cosigns_with(std::size_t host) const {
  const auto& shared = *wires_->shared;
  const auto& list = shared.options.hosts.list;
  return audit_ && !list[host].is_seat() && !list[options_.here].is_seat() &&
         shared.presence->protocol(host) >= host_protocol::v2;
}

void muster_actor::send_cosign(std::size_t host, std::vector<std::uint8_t> message) {
  if (!message.empty()) publish({std::string(cosign_topic), std::move(message), host});
}

void muster_actor::hear(host_posted said) {
  auto& what = said.what;
  if (const auto activity = activity_in(what)) {
    if (activity == host_activity::run) return;
    return send(caf::actor_cast<courier_handle>(wires_->hosts[said.host]),
                announcement_of(host_activity::run));
  }
  // The connection vouches for a direct message, also for a guest's.
  if (what.topic == agreement_topic && what.host == said.host && what.hops == 0) {
    return send(wires_->monitor,
                host_event{said.host, host_event::kind::message, std::move(what.content)});
  }
  if (const auto why = board_.hear(what)) {
    // The runtime's own postings arrive once from each host that passes them on.
    if (*why == posting_refusal::repeated && what.topic.starts_with("starling/")) return;
    return count(wires_->shared->between_hosts->postings_refused[static_cast<std::size_t>(*why)]);
  }
  if (what.topic == cosign_topic) {
    if (what.host != said.host || !cosigns_with(said.host)) return;
    const auto key = std::bit_cast<messages::verification_key>(what.key);
    return send_cosign(said.host, audit_->receive(said.host, key, what.content));
  }
  if (what.topic == agreement_topic) {
    send(wires_->monitor, host_event{what.host, host_event::kind::message, what.content});
  } else if (said_) {
    said_->hear(options_.hosts[what.host], what.topic, std::as_bytes(std::span(what.content)));
  }
  if (what.topic == working_topic) note_working(what.host);
  if (what.hops == 0) return;
  --what.hops;
  pass_on(what, said.host, what.host);
}

void muster_actor::pass_on(const messages::posting& what, std::size_t from, std::size_t author) {
  for (std::size_t i = 0; i < options_.hosts.size(); ++i) {
    if (!options_.speaks_with[i] || i == from || i == author) continue;
    send(caf::actor_cast<courier_handle>(wires_->hosts[i]), what);
  }
}

/// The line vouches for who says it: nobody passes it on.
void muster_actor::tell_result(std::vector<std::uint8_t> result) {
  if (result.empty()) return;
  messages::notices what;
  what.all.emplace_back().host = static_cast<std::uint32_t>(options_.here);
  what.all.back().content = std::move(result);
  for (std::size_t i = 0; i < options_.hosts.size(); ++i) {
    if (options_.speaks_with[i]) send(caf::actor_cast<courier_handle>(wires_->hosts[i]), what);
  }
}

void muster_actor::wake() {
  const auto now = clock().now();
  if (armed_ && now >= *armed_) armed_.reset();
  note(others_.wake(now));
  // A host that is done keeps answering while a member of another is still working.
  const bool due = core_->now() == muster::state::finishing && now >= *core_->next_deadline();
  if (due && any_working(*wires_->shared)) carry_out(core_->finish(false, now));
  carry_out(core_->wake(now));
}

void muster_actor::carry_out(const muster::effects& todo) {
  for (const auto& [host, what] : todo.tell) {
    send(caf::actor_cast<courier_handle>(wires_->hosts[host]), tell_host{what});
  }
  if (todo.begin) {
    send(supervisor_, start_swarm{todo.late});
    note(others_.begin(clock().now()));
  }
  using state = muster::state;
  const auto now = core_->now();
  if (over_ && (now == state::over || now == state::failed)) {
    over_->set_value(
        {now == state::over ? others_.given_up() : "the others did not come: " + core_->missing(),
         std::move(results_)});
    over_.reset();
    if (now == state::failed) send(wires_->monitor, interrupt_run{});
  }
  arm(core_->next_deadline());
}

/// Those who wait for somebody look again at once where nobody has to be waited for any more.
void muster_actor::note(const attendance::notices& news) {
  auto& presence = *wires_->shared->presence;
  bool changed = presence.held() != others_.held();
  presence.hold(others_.held(), lookout::connections);
  for (std::size_t i = 0; i < options_.hosts.size(); ++i) {
    changed = changed || presence.gone(i) != others_.gone(i);
    presence.set_gone(i, others_.gone(i), lookout::connections);
  }
  for (const auto& [hosts, what] : news) {
    if (on_news_) on_news_(hosts, what);
  }
  if (!others_.given_up().empty()) return send(wires_->monitor, interrupt_run{});
  if (changed) send(supervisor_, start_swarm{});  // wakes those who have begun
  arm(others_.next_deadline());
}

void muster_actor::arm(std::optional<messages::time_point> next) {
  if (!next || (armed_ && *armed_ <= *next)) return;
  armed_ = next;
  delayed_send(muster_handle(this), std::max(*next - clock().now(), messages::duration{}),
               wake_up{});
}

void muster_actor::note_working(std::size_t host) {
  const auto now = clock().now();
  auto& due = report_work_at_.try_emplace(host, now + std::chrono::seconds(10)).first->second;
  if (now < due || !on_news_ || !wires_->shared->work) return;
  due = now + std::chrono::minutes(1);
  on_news_(options_.hosts[host],
           "is still working on this round; set rounds.deadline to limit the wait");
}

}  // namespace starling::actors

// Whom a courier speaks with: who may take a seat; not the banned, nor more than may be connected.

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <variant>

#include "actors/network/host/bans/guest_log_driver.hpp"
#include "actors/network/host/courier_actor.hpp"
#include "actors/network/host/guests/seat.hpp"
#include "actors/network/host/wire/retry_delay.hpp"

namespace starling::actors {

namespace {

constexpr auto ban_poll_interval = std::chrono::seconds(1);
/// How long a connection stays open after a rejection was sent on it.
constexpr auto rejection_linger = std::chrono::seconds(1);

messages::wall_time admission_time() {
  return std::chrono::time_point_cast<std::chrono::microseconds>(std::chrono::system_clock::now());
}

}  // namespace

/// Whether this is the other host: then what it says here is heard from now on. `answer`: it has
/// greeted first, and is greeted in return.
bool courier_actor::welcome(const caf::strong_actor_ptr& from, const messages::greeting& said,
                            const messages::agreement_pair& own, bool answer) {
  auto& counters = *wires_->shared->between_hosts;
  const auto& other = wires_->shared->options.hosts.list[host_];
  const bool known = said.host == other.name && (!other.is_seat() || seat(said));
  connection_failure failure{connection_failure::key,
                             "is rejected: it has another name, or no ticket for a free seat"};
  if (!from || !known || !line_->meet(said, own, admission_time(), &failure)) {
    note_failure(failure);
    if (answer && !remote_ && failure.why == connection_failure::clock) {
      send(caf::actor_cast<remote_courier_handle>(from),
           line_->clock_notice(here().name, own, admission_time()));
      close_later(from);
    } else {
      dismiss(from);
    }
    count(counters.strangers);
    return false;
  }
  if (answer) send(caf::actor_cast<remote_courier_handle>(from), greeting(own));
  if (const auto why = judge(said)) {
    reject(from, *why);
    if (remote_) lose();
    return false;
  }
  rejected_here_.reset();

  if (remote_) lose();
  remote_ = caf::actor_cast<remote_courier_handle>(from);
  monitor(remote_);
  count(counters.connections);
  assembly_.restart();
  taken_ = 0;
  return true;
}

std::optional<rejection> courier_actor::judge(const messages::greeting& said) {
  auto& counters = *wires_->shared->between_hosts;
  if (keep_out()) {
    count(counters.banned);
    return rejected_here_;
  }
  std::optional<rejection> why;
  const auto who = messages::decode_registration(std::as_bytes(std::span(said.registration)));
  if (auto veto = attest_ && who ? attest_(*who) : std::nullopt) {
    count(counters.strangers);
    why = rejection{rejection::kind::not_attested, *std::move(veto)};
    if (why != rejected_here_) report("is rejected, its attestation failed: " + why->detail);
  } else if (!remote_ && is_full()) {
    count(counters.turned_away);
    why = rejection{rejection::kind::too_many_peers};
    if (why != rejected_here_) report("is rejected: hosts.peers_max hosts are connected");
  }
  if (why && !remote_) send(muster_, host_line{host_, false, true});
  rejected_here_ = why;
  return why;
}

void courier_actor::reject(const caf::strong_actor_ptr& who, const rejection& why) {
  if (auto sealed = line_->seal(to_posting(why), admission_time())) {
    const messages::parcel whole{static_cast<std::uint32_t>(sealed->size()), 0, *std::move(sealed)};
    // Where a frame is under way, the first copy only makes the other host drop that.
    for (int copy = 0; copy < 2; ++copy) send(caf::actor_cast<remote_courier_handle>(who), whole);
  }
  gone_ = lingering_ = who->address();
  postpone_connecting();
  close_later(who);
}

void courier_actor::close_later(const caf::strong_actor_ptr& who) {
  if (!is_here(who)) return;
  auto end = caf::make_mailbox_element(nullptr, caf::make_message_id(), {},
                                       caf::exit_msg{address(), caf::exit_reason::user_shutdown});
  clock().schedule_message(clock().now() + rejection_linger, who, std::move(end));
}

bool courier_actor::take_rejection(const messages::dispatch& what) {
  const auto* posted = std::get_if<messages::posting>(&what);
  const auto why = posted == nullptr ? std::nullopt : rejection_in(*posted);
  if (!why && !rejected_there_) return false;
  if (auto* own = counted()) {
    own->connected = why ? 0 : 1;
    own->bans_this_host = why && why->why == rejection::kind::banned ? 1 : 0;
  }
  if (!why) report("admits this host now");
  if (why && (!rejected_there_ || rejected_there_->why != why->why)) report(to_string(*why));
  rejected_there_ = why;
  if (!why) return false;
  postpone_connecting();
  lose();
  return true;
}

void courier_actor::postpone_connecting() {
  if (!connector_) return;
  retry_after_ = clock().now() + retry_max;
  delayed_send(courier_handle(this), retry_max, wake_up{});
}

void courier_actor::report(std::string_view news) const {
  if (on_news_) on_news_(wires_->shared->options.hosts.list[host_].name, news);
}

bool courier_actor::record_guest() {
  const auto& other = wires_->shared->options.hosts.list[host_];
  if (!other.is_seat() || std::exchange(last_guest_, terms_.peer) == terms_.peer) return false;
  const auto id = messages::octets_from_hex<messages::peer_id>(terms_.peer);
  if (id && bans_ && !bans_->file().empty() &&
      !guest_log(bans_->file()).add(guest_log::event::joined, other.name, *id)) {
    report("its peer id, for starling ban: " + terms_.peer);
  }
  return true;
}

/// Whether who greets may take the seat that is the other host. Nobody is put out of it.
bool courier_actor::seat(const messages::greeting& said) {
  const auto& o = wires_->shared->options;
  const auto who = messages::decode_registration(std::as_bytes(std::span(said.registration)));
  if (!who) return false;
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(
      std::chrono::system_clock::now().time_since_epoch());
  auto guest = guest_for(o, o.hosts.list[host_], *who, seconds.count());
  if (!guest || (remote_ && *guest != terms_.peer)) return false;
  if (*guest == terms_.peer) return true;
  terms_.peer = *std::move(guest);
  line_.emplace(self_, terms_);
  rejected_here_.reset();
  rejected_there_.reset();
  return true;
}

void courier_actor::poll_bans() {
  keep_out();
  delayed_send(courier_handle(this), ban_poll_interval, check_ban{});
}

bool courier_actor::keep_out() {
  const auto id = messages::octets_from_hex<messages::peer_id>(terms_.peer);
  const bool banned = bans_ && id && bans_->holds(*id);
  if (auto* own = counted()) own->banned = banned ? 1 : 0;
  if (banned == (rejected_here_ && rejected_here_->why == rejection::kind::banned)) return banned;
  if (!banned) {
    rejected_here_.reset();
    report("is no longer banned");
    return false;
  }
  auto reason = bans_->reason(*id);
  const auto prefix = wires_->shared->options.hosts.list[host_].name + ": ";
  if (reason.starts_with(prefix)) reason.erase(0, prefix.size());
  report(reason.empty() ? "is banned" : "is banned: " + reason);
  rejected_here_ = rejection{rejection::kind::banned};  // the reason stays on this host
  if (!remote_) {
    send(muster_, host_line{host_, false, true});
    return true;
  }
  count(wires_->shared->between_hosts->banned);
  reject(caf::actor_cast<caf::strong_actor_ptr>(remote_), *rejected_here_);
  lose();
  return true;
}

void courier_actor::offend(std::string_view how) {
  const auto most = wires_->shared->options.hosts.ban_after;
  if (most == 0 || ++offences_ < most) return;
  const auto id = messages::octets_from_hex<messages::peer_id>(terms_.peer);
  if (!bans_ || !id || bans_->holds(*id)) return;
  const auto why = std::string(how) + ", " + std::to_string(offences_) + " times";
  const auto problem = bans_->add(*id, wires_->shared->options.hosts.list[host_].name + ": " + why);
  keep_out();
  if (!problem.empty()) report("its ban ends with this run: " + problem);
}

void courier_actor::forward_list(const list_disputed& which) {
  const auto list = lists_.forward(which.from, which.round);
  for (std::size_t i = 0; list && i < wires_->hosts.size(); ++i) {
    if (i == host_ || !wires_->hosts[i]) continue;
    send(caf::actor_cast<courier_handle>(wires_->hosts[i]), list_in_transit{host_, *list});
  }
}

void courier_actor::route_list(messages::forwarded_list what) {
  const auto& shared = *wires_->shared;
  const auto message = list_in(what);
  if (!message || message->from.value >= shared.graph->members()) {
    return count(shared.between_hosts->misaddressed);
  }
  const auto signer = shared.home->host_of(message->from);
  if (const auto& courier = wires_->hosts[signer]) {
    send(caf::actor_cast<courier_handle>(courier), list_in_transit{signer, std::move(what)});
  }
}

void courier_actor::take_list(list_in_transit what) {
  if (what.signer == host_) return report_conflict(lists_.compare(what.what));
  if (!remote_ || !speaks_v2_) return;
  tell(std::move(what.what));
  pump();
}

/// This does not count towards a ban: an honest node that crashes may repeat its round.
void courier_actor::report_conflict(const std::optional<list_witness::conflict>& found) {
  if (!found) return;
  report("has signed two different shard lists for node " + std::to_string(found->from.value) +
         " in round " + std::to_string(found->round.value));
  for (const auto* proof : {&found->first, &found->second}) {
    const auto list = examine_list(*proof);
    if (!list || !on_evidence_) continue;
    on_evidence_({found->from, list->to, found->round, two_lists_offence}, *proof);
  }
}

bool courier_actor::is_full() const {
  const auto most = wires_->shared->options.hosts.peers_max;
  if (most == 0) return false;
  const auto& each = wires_->shared->between_hosts->each;
  return std::ranges::count_if(each, [](const auto& h) { return h.connected != 0; }) >=
         static_cast<std::ptrdiff_t>(most);
}

void courier_actor::report_once(bool& told, std::string_view news) const {
  if (std::exchange(told, true) || !on_news_) return;
  on_news_(wires_->shared->options.hosts.list[host_].name, news);
}

}  // namespace starling::actors

#include "actors/network/host/courier/courier.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "actors/network/host/postings/posting_board.hpp"
#include "actors/network/host/wire/admission.hpp"
#include "actors/network/host/wire/announcement.hpp"
#include "actors/network/host/wire/proposed_round.hpp"
#include "actors/network/host/wire/retry_delay.hpp"
#include "actors/privacy/signed_spending.hpp"
#include "messages/assertion.hpp"

namespace starling::actors {

namespace {

bool may_move(messages::node_id member, const plan& run) {
  return member.value >= run.graph->nodes() && run.agreement &&
         run.home->has_movable_aggregators(run.home->first_host_of(member));
}

/// While the root moves, honest hosts disagree about which candidate has it.
bool is_sound_for_another_root(const messages::letter& what, const plan& run, std::size_t sender) {
  const auto& home = *run.home;
  const auto candidates = home.root_candidates(run.options.hosts);
  const auto may_live = [&](messages::node_id member, std::size_t host) {
    if (member.value >= run.graph->members()) return false;
    if (may_move(member, run))
      return home.first_host_of(member) == host || std::ranges::count(candidates, host) > 0;
    return home.moves_with_root(member) ? std::ranges::count(candidates, host) > 0
                                        : home.host_of(member) == host;
  };
  return may_live(what.from, sender) && may_live(what.to, home.here());
}

constexpr std::string_view channel_topic = "starling/channel/1";
constexpr auto rejection_linger = std::chrono::seconds(1);

std::string content_of(const messages::posting& posted) {
  return {posted.content.begin(), posted.content.end()};
}

}  // namespace

courier::courier(courier_context peer, bool dials)
    : peer_(std::move(peer)),
      stream_(peer_, [this](messages::host_frame what) { transmit(remote_, std::move(what)); }),
      dials_(dials) {}

void courier::wake(courier_environment::timer which) {
  which == courier_environment::timer::connect ? connect() : tick();
}

void courier::carry_out(courier_order order) {
  announce_news();
  const auto tell = [this](messages::dispatch what) {
    admitted_ ? stream_.tell(std::move(what)) : count(peer_.totals().frames_dropped);
  };
  if (auto* letter = std::get_if<messages::letter>(&order)) {
    admitted_ ? stream_.post(std::move(*letter)) : count(peer_.totals().frames_dropped);
  } else if (auto* posted = std::get_if<messages::posting>(&order)) {
    tell(std::move(*posted));
  } else if (const auto* status = std::get_if<tell_host>(&order)) {
    tell(status->what);
  } else if (auto* notices = std::get_if<messages::notices>(&order)) {
    tell(std::move(*notices));
  } else if (auto* call = std::get_if<messages::call_frame>(&order)) {
    tell(std::move(*call));
  } else if (auto* errand = std::get_if<errand_under_way>(&order)) {
    errand->what.from == peer_.host ? relay(std::move(*errand)) : tell(std::move(errand->what));
  } else if (auto* found = std::get_if<host_found>(&order)) {
    found_ = std::move(found->address);
    connect();
  } else if (const auto* refused = std::get_if<update_refused>(&order)) {
    evidence_.refuse(*refused);
    const bool forgotten = refused->proof == to_string(messages::refusal::double_vote) &&
                           peer_.totals().rounds_closed < votes_unproven_until_;
    if (!refused->proof.empty() && !forgotten) offend(refused->proof);
  } else if (const auto* disputed = std::get_if<list_disputed>(&order)) {
    evidence_.forward_list(*disputed);
  } else if (auto& list = std::get<list_in_transit>(order); list.signer == peer_.host) {
    evidence_.compare_list(list.what);
  } else if (admitted_) {
    tell(std::move(list.what));
  }
}

void courier::transmit(connection_id on, messages::host_frame what) {
  on == relay_.id ? relay_.send(peer_, std::move(what)) : peer_.io->transmit(on, std::move(what));
}

void courier::close(connection_id which, messages::duration after) {
  if (which == relay_.id) relay_.closing = true;
  if (which != 0 && which < guest_relay::first_id && which != lingering_)
    peer_.io->close(which, after);
}

void courier::closed(connection_id which) {
  if (which == lingering_) lingering_ = 0;
  if (which == pending_) {
    pending_ = 0;
    dialer_.try_later();
  }
  if (which == remote_) lose();
  // If two hosts dial each other at the same moment, each closes one connection as redundant.
  if (which == greeted_on_ && dials_ && unanswered_ && peer_.run->options.hosts.needs_majority())
    dialer_.try_again_now();
}

void courier::tick() {
  const bool relayed = peer_.listed().is_seat() && peer_.here().is_seat();
  stream_.tick();
  announce_news();
  keep_out();
  if (!dials_ && remote_ == 0 && (gone_ == 0 || has_dialled_back_)) connect();
  relay_.closing = relay_.closing || peer_.io->now() >= relay_.expires;
  if (relay_.closing) closed(relay_.id);
  if (!relay_.closing && relay_.was_greeted) relay_.send(peer_, messages::credit{});  // a heartbeat
  peer_.io->wake_after(relayed ? peer_.run->options.hosts.heartbeat : std::chrono::seconds(1),
                       courier_environment::timer::tick);
}

void courier::connect() {
  const auto& other = peer_.listed();
  if (!dials_ && remote_ == 0 && gone_ == 0 && !other.is_seat()) dialer_.await_connection();
  if (remote_ != 0 || pending_ != 0 || connecting_ || dialer_.is_postponed()) return;
  if (!dials_ && !may_dial_back()) return;
  const auto at = parse_address(other.address.empty() ? found_ : other.address);
  if (!at && !other.is_seat()) return;  // it has not said yet where it is
  if (gate_.is_full() || (at && keep_out())) return dialer_.try_later();
  connecting_ = static_cast<bool>(at);
  if (at) return peer_.io->dial(toward(*at, other.peer));
  // Who sits there, if anybody does, is not known: a greeting to nobody asks for one.
  if (const auto by = relaying_host(peer_, dialer_.attempts())) {
    auto said = greeting(messages::agreement_pair(peer_.io->fresh_seed()));
    said.to = {};
    guest_relay{.by = *by}.send(peer_, std::move(said));
  }
  dialer_.try_later();
}

bool courier::may_dial_back() {
  const auto& hosts = peer_.run->options.hosts;
  const auto now = peer_.io->now();
  if (peer_.listed().address.empty() || peer_.listed().is_seat() || peer_.here().is_seat() ||
      (!peer_.listed().gateway.empty() && !hosts.through_root) || hosts.peers_max > 0 ||
      (gone_ != 0 && !has_dialled_back_))
    return false;
  // A rendezvous finds a host that has moved.
  const auto at = parse_address(peer_.listed().address);
  if (at && at->channel && at->channel->kind == transports::channel_kind::nat) return false;
  // The other host needs up to `retry_max` to find this one at its listed address.
  if (dials_back_at_ == messages::time_point{})
    dials_back_at_ = now + (hosts.needs_majority() ? messages::duration{} : 2 * retry_max);
  if (now < dials_back_at_) return false;
  dials_back_at_ = now + 2 * retry_max;
  return true;
}

void courier::dialled(connection_id to, bool is_channel, const std::string& why) {
  connecting_ = false;
  if (remote_ != 0) return close(to);
  if (to == 0 && !dials_) return;
  if (to == 0) {
    dialer_.note_unreached(why);
    return dialer_.try_later();
  }
  has_dialled_back_ = !dials_;
  if (std::exchange(unanswered_, true) && dials_ && !gate_.rejected_here() &&
      !gate_.rejected_there())
    dialer_.note_unreached(
        "it does not answer the handshake; its log has the reason, unless its hosts.list lacks "
        "this host");
  greeting_sent_ = peer_.io->now();
  transmit(to, greeting(offered_.emplace(peer_.io->fresh_seed())));
  // A second greeting would replace the key that the answer to this one needs.
  greeted_on_ = to;
  if (!is_channel) return dialer_.postpone();
  pending_ = to;
}

/// Of two guests the later one asks for a greeting, and answers it.
void courier::relay(errand_under_way what) {
  const auto expires = peer_.io->now() + peer_.run->options.hosts.silence_max;
  const auto* said = std::get_if<messages::greeting>(&what.what.what);
  const bool asks = said != nullptr && said->to == decltype(said->to){};
  if (asks && (remote_ != 0 || pending_ != 0 || said->host != peer_.listed().name ||
               !gate_.seat(*said, false)))
    return;
  if (asks || (said != nullptr && dials_)) {
    closed(relay_.id);
    relay_ = {.id = relay_.id + 1, .by = what.by, .expires = expires, .was_greeted = !asks};
    return asks ? dialled(relay_.id, true, {}) : visited(relay_.id, *said);
  }
  if (relay_.closing || relay_.was_greeted == (said != nullptr)) return;
  relay_.was_greeted = true;
  relay_.expires = expires;
  receive(relay_.id, std::move(what.what.what));
}

void courier::visited(connection_id from, const messages::greeting& said) {
  // If both have greeted at once, the greeting of the host that usually connects counts.
  const bool has_greeted =
      unanswered_ && remote_ == 0 && peer_.io->now() < greeting_sent_ + retry_max;
  if (dials_ && has_greeted && from < guest_relay::first_id) return close(from);
  if (!dials_ && std::exchange(unanswered_, false)) {
    offered_.reset();
    close(std::exchange(pending_, 0));
  }
  welcome(from, said, messages::agreement_pair(peer_.io->fresh_seed()), true);
}

void courier::welcome(connection_id from, const messages::greeting& said,
                      const messages::agreement_pair& own, bool answer) {
  const auto now = peer_.io->wall_clock();
  const bool known = from != 0 && said.host == peer_.listed().name &&
                     (!peer_.listed().is_seat() || gate_.seat(said, remote_ != 0));
  connection_failure failure{
      connection_failure::key,
      "is rejected: it has another name, or no ticket for a free guest slot"};
  // When both hosts dial, a greeting can arrive after the next one of the same host.
  const messages::wall_time sent{std::chrono::microseconds(said.time)};
  const auto latest = gate_.line().greeted_at();
  if (known && sent < latest &&
      sent > latest - std::chrono::ceil<std::chrono::microseconds>(retry_max))
    return close(from);
  if (!known || !gate_.line().meet(said, own, now, &failure, remote_ != 0)) {
    dialer_.note_failure(failure);
    count(peer_.totals().strangers);
    if (!answer || remote_ != 0 || failure.why != connection_failure::clock) return close(from);
    transmit(from, gate_.line().clock_notice(peer_.here().name, own, now));
    return close(from, rejection_linger);
  }
  if (answer) {
    greeting_sent_ = peer_.io->now();
    transmit(from, greeting(own));
  }
  if (keep_out()) count(peer_.totals().banned);
  if (gate_.is_banned() || gate_.judge(said, remote_ != 0)) return reject(from);
  if (remote_ != 0) lose();
  remote_ = from;
  begin();
}

void courier::begin() {
  STARLING_ASSERT(remote_ != 0 && !admitted_, "a courier begins on no connection, or twice on one");
  count(peer_.totals().connections);
  if (gone_ != 0) votes_unproven_until_ = peer_.totals().rounds_closed + 3;
  stream_.open(gate_.line());
  evidence_.restart(gate_.line().greeted_at());
  dialer_.connected();
  unanswered_ = false;
  const auto& settings = peer_.settings.binding;
  if (settings) announce(settings_topic, gate_.announcement());
  binding_ = remote_ != relay_.id ? peer_.io->channel_binding(remote_) : std::string();
  if (!binding_.empty()) announce(channel_topic, binding_);
  has_compared_ = false;
  if (!settings) admit();
}

void courier::announce_news() {
  if (!admitted_) return;
  if (gate_.has_new_rule()) announce(settings_topic, gate_.announcement());
  if (const auto spent = spending_.news(); !spent.empty()) announce(spending_topic, spent);
}

void courier::announce(std::string_view topic, const std::string& content) {
  const auto& home = *peer_.run->home;
  posting_board board({peer_.run->options.name, std::vector<std::string>(home.hosts())});
  auto posting = board.publish(home.here(), std::string(topic), {content.begin(), content.end()},
                               peer_.settings.self->keys, peer_.io->wall_clock());
  posting.hops = 0;
  stream_.tell(std::move(posting));
}

bool courier::negotiate(const messages::dispatch& what) {
  if (gate_.take_rejection(what)) {
    dialer_.postpone();
    lose();
    return true;
  }
  const auto* posted = std::get_if<messages::posting>(&what);
  const auto is_about = [&](std::string_view topic) {
    return posted != nullptr && posted->topic == topic && posted->host == peer_.host;
  };
  if (is_about(channel_topic)) {
    if (!binding_.empty() && binding_ == content_of(*posted)) stream_.allow_bare_chunks();
    return true;
  }
  // A host with another list of hosts may have another number in it.
  const bool has_settings = posted != nullptr && posted->topic == settings_topic;
  const bool is_first = !std::exchange(has_compared_, true);
  const bool exchanges_calls = posted != nullptr && activity_in(*posted);
  if (has_settings ? !gate_.accept_settings(content_of(*posted))
                   : is_first && !exchanges_calls && !gate_.accept_without_settings()) {
    reject(remote_);
    return true;
  }
  if (is_first) {
    const auto found = gate_.inputs().hear_offers(has_settings ? content_of(*posted) : "");
    if (const auto answers = gate_.inputs().answers(); !answers.empty())
      announce(answers_topic, answers);
    if (!conclude_comparison(found)) return true;
  }
  if (is_about(answers_topic)) {
    conclude_comparison(gate_.inputs().hear_answers(content_of(*posted)));
    return true;
  }
  // On a very slow link a host of release 0.5.0 speaks before it answers, and is rejected later.
  if (!has_settings && !admitted_) admit();
  return has_settings;
}

bool courier::conclude_comparison(const input_comparison::findings& found) {
  if (!found.is_complete()) return true;
  if (!gate_.accept_inputs(found)) {
    reject(remote_);
    return false;
  }
  if (!admitted_) admit();
  if (found.data == input_comparison::finding::different)
    peer_.io->to_muster(host_line{.host = peer_.host, .connected = true, .other_data = true});
  return true;
}

void courier::admit() {
  STARLING_ASSERT(remote_ != 0, "a courier admits a host without a connection");
  admitted_ = true;
  // First, so that a host which has lost its ledger knows that before it trains.
  if (const auto spent = spending_.greeting(); !spent.empty()) announce(spending_topic, spent);
  if (const auto sections = gate_.line().differing_sections(); !sections.empty())
    peer_.report("its swarm file differs in " + sections, run_cause::settings_differ);
  if (auto* own = peer_.counted()) own->connected = gate_.rejected_there() ? 0 : 1;
  peer_.io->to_muster(host_line{peer_.host, true, false, gate_.record_guest()});
  if (peer_.settings.notices) stream_.tell(*peer_.settings.notices);
  stream_.request_missing();
}

void courier::reject(connection_id who) {
  if (auto sealed = gate_.line().seal(to_posting(*gate_.rejected_here()), peer_.io->wall_clock())) {
    const messages::parcel whole{static_cast<std::uint32_t>(sealed->size()), 0, *std::move(sealed)};
    // Where a frame is under way, the first copy only makes the other host drop that.
    for (int copy = 0; copy < 2; ++copy) transmit(who, whole);
  }
  close(who, rejection_linger);
  gone_ = lingering_ = who;
  dialer_.postpone();
  if (remote_ != 0) lose();
}

void courier::lose() {
  if (auto* own = peer_.counted()) own->connected = 0;
  gone_ = std::exchange(remote_, 0);
  if (pending_ == gone_) pending_ = 0;
  close(gone_);
  admitted_ = false;
  stream_.close();
  count(peer_.totals().connections_lost);
  peer_.io->to_muster(host_line{peer_.host, false, gate_.rejected_here() || gate_.rejected_there(),
                                false, gate_.has_other_settings(), gate_.other_list()});
  connect();
}

bool courier::keep_out() {
  if (!gate_.refresh_ban()) return gate_.is_banned();
  if (remote_ == 0) {
    peer_.io->to_muster(host_line{peer_.host, false, true});
  } else {
    count(peer_.totals().banned);
    reject(remote_);
  }
  return true;
}

void courier::offend(std::string_view how) {
  gate_.offend(how);
  keep_out();
}

void courier::receive(connection_id from, messages::host_frame what) {
  if (const auto* said = std::get_if<messages::greeting>(&what)) {
    if (offered_) welcome(from, *said, *offered_, false);
    return;
  }
  auto* piece = std::get_if<messages::parcel>(&what);
  if (remote_ == 0 || from != remote_) {
    // That a host has gone is heard sooner, now and then, than the last of what it said.
    if (piece != nullptr && (from == 0 || from != gone_)) count(peer_.totals().strangers);
    return;
  }
  if (piece == nullptr) return stream_.take(std::get<messages::credit>(what));
  if (keep_out()) return;
  stream_.note_round_trip(peer_.io->now() - greeting_sent_);  // no parcel precedes the greeting
  if (auto whole = stream_.take(std::move(*piece))) open(*std::move(whole));
}

void courier::open(frame came) {
  auto& counters = peer_.totals();
  if (came.bare) {
    count(counters.frames_received);
    return route(messages::chunk{std::move(came.bytes)});
  }
  signed_update proof;
  signed_update list_proof;
  auto what = gate_.line().open(std::move(came.bytes), peer_.io->wall_clock(),
                                peer_.settings.on_evidence ? &proof : nullptr, &list_proof);
  if (!what) {
    if (what.error() == frame_refusal(messages::envelope_refusal::out_of_time)) {
      dialer_.note_failure({connection_failure::clock, "is not heard: a clock has been changed"});
      lose();  // only a new connection makes up for a lost frame
    }
    if (const auto* sealed = std::get_if<messages::envelope_refusal>(&what.error()))
      return count(counters.envelopes_refused[static_cast<std::size_t>(*sealed)]);
    const auto inside = std::get<messages::codec_refusal>(what.error());
    count(counters.payloads_refused[static_cast<std::size_t>(inside)]);
    return offend("its signed content is not a message");
  }
  count(counters.frames_received);
  evidence_.note_alive(gate_.line().heard_at());
  if (negotiate(*what)) return;
  const auto* outline = std::get_if<messages::outline>(&*what);
  const auto* letter = outline != nullptr ? &outline->what : std::get_if<messages::letter>(&*what);
  if (letter != nullptr && is_sound(*letter))
    evidence_.hear(*what, std::move(proof), std::move(list_proof));
  route(*std::move(what));
}

void courier::route(messages::dispatch what) {
  auto& io = *peer_.io;
  if (auto* letter = std::get_if<messages::letter>(&what)) {
    deliver(std::move(*letter));
  } else if (auto completed = stream_.gather(what)) {
    for (auto& one : *completed) {
      evidence_.complete(one);
      deliver(std::move(one));
    }
  } else if (auto* notices = std::get_if<messages::notices>(&what)) {
    io.to_muster(host_told_notices{peer_.host, std::move(*notices)});
  } else if (auto* posted = std::get_if<messages::posting>(&what)) {
    if (posted->topic == spending_topic) return spending_.hear(content_of(*posted));
    io.to_muster(host_posted{peer_.host, std::move(*posted)});
  } else if (auto* called = std::get_if<messages::call_frame>(&what)) {
    io.to_muster(host_called{peer_.host, std::move(*called)});
  } else if (auto* list = std::get_if<messages::forwarded_list>(&what)) {
    evidence_.route_list(std::move(*list));
  } else if (auto* errand = std::get_if<messages::errand>(&what)) {
    pass_errand(peer_, std::move(*errand));
  } else {
    io.to_muster(host_said{peer_.host, std::get<messages::host_status>(what)});
  }
}

/// A host speaks for its own members, to those that live here. The root's host may have taken over
/// an aggregator, which this one has not heard yet.
bool courier::is_sound(const messages::letter& what) const {
  const auto& shared = *peer_.run;
  const auto members = shared.graph->members();
  if (what.from.value >= members || what.to.value >= members) return false;
  const bool has_moved = may_move(what.from, shared) && shared.home->root() == peer_.host;
  return (has_moved || shared.home->host_of(what.from) == peer_.host) && shared.lives_here(what.to);
}

void courier::deliver(messages::letter what) {
  const auto& run = *peer_.run;
  if (!is_sound(what)) {
    if (is_sound_for_another_root(what, run, peer_.host)) {
      const auto* part = std::get_if<messages::model_snapshot>(&what.what);
      if (part != nullptr && what.from == what.to)
        peer_.io->to_muster(host_posted{peer_.host, {}, part->model});
      return;
    }
    count(peer_.totals().misaddressed);
    return offend("it sends messages for another host's nodes");
  }
  if (const auto round = proposed_round(what.what)) {
    if (auto* own = peer_.counted();
        own != nullptr && own->round.exchange(round->value) != round->value)
      own->update_arrived = static_cast<std::uint64_t>(peer_.io->now().time_since_epoch().count());
    if (run.presence->gone(peer_.host)) peer_.io->to_muster(host_proposed{peer_.host, *round});
  }
  peer_.io->deliver(std::move(what));
}

}  // namespace starling::actors

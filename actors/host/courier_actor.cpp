#include "actors/host/courier_actor.hpp"

#include <algorithm>
#include <chrono>

#include "actors/host/connector_driver.hpp"
#include "actors/host/guests/seat.hpp"
#include "actors/host/settings/host_counters.hpp"
#include "actors/host/settings/queue_sizes.hpp"
#include "actors/host/wire/address.hpp"
#include "messages/codec/encode.hpp"

namespace starling::actors {

namespace {

constexpr auto network_latency = std::chrono::milliseconds(1);  // nobody says how far it is
/// So many bytes are taken in before the other host hears of it: far less than it may have under
/// way, and no small letter causes a second one.
constexpr std::size_t credit_step = 2 * messages::parcel_max;

messages::wall_time wall_clock() {
  return std::chrono::time_point_cast<std::chrono::microseconds>(std::chrono::system_clock::now());
}

/// `listener`: the earlier of two hosts, to whom the other connects.
bool meet_within_machine(const hosts_options& options, std::size_t listener) {
  const auto at = parse_address(options.list[listener].address);
  return at && within_machine(*at);
}

/// The link's traits, or the network's where that is slower; none within a machine, where the same
/// cores would have to make fewer bytes of them.
std::optional<messages::link_speed> speed_to(const hosts_options& options, std::size_t host) {
  const auto at = parse_address(options.list[host].address);
  if (at && within_machine(*at)) return std::nullopt;
  const auto link = traits_of(at ? *at : address{});
  const auto network = static_cast<double>(options.bandwidth_bits_per_second) / 8;
  return messages::link_speed{std::min(link.bytes_per_second, network),
                              link.latency + network_latency};
}

/// Refused before anything is started, where it cannot be read.
packing packing_to(const hosts_options& options, std::size_t host) {
  const auto how = parse_packing(options.compression, speed_to(options, host));
  return how ? *how : packing{};
}

}  // namespace

courier_actor::courier_actor(caf::actor_config& config, std::size_t host,
                             std::shared_ptr<const wiring> wires, const host_settings& settings,
                             muster_handle muster, connector_handle connector)
    : courier_handle::base(config),
      host_(host),
      wires_(std::move(wires)),
      muster_(std::move(muster)),
      connector_(std::move(connector)),
      attest_(settings.attest),
      on_news_(settings.on_news),
      on_evidence_(settings.on_evidence),
      on_outgoing_(settings.on_outgoing),
      notices_(settings.notices),
      bans_(settings.bans),
      self_(settings.self),
      terms_({wires_->shared->options.hosts.list[host].peer,
              roles_of(wires_->shared->options.hosts.list[host]),
              {},
              limits_.frame_max}),
      queue_(limits_),
      assembly_(limits_),
      within_machine_(meet_within_machine(wires_->shared->options.hosts,
                                          std::min(host, wires_->shared->home->here()))),
      cutter_(0, packing_to(wires_->shared->options.hosts, host)),
      gatherer_(0) {
  fit_to_model();
  line_.emplace(self_, terms_);
  set_down_handler([this](const caf::down_msg& what) {
    if (pending_ && what.source == pending_->address()) {
      pending_ = nullptr;
      try_later();
    }
    if (remote_ && what.source == remote_.address()) lose();
  });
}

courier_actor::behavior_type courier_actor::make_behavior() {
  if (bans_) send(courier_handle(this), check_ban{});
  return {
      [this](const messages::greeting& said) {
        if (offered_ && welcome(current_sender(), said, *offered_, false)) begin();
      },
      [this](messages::parcel& piece) { take(piece); },
      [this](messages::credit more) {
        queue_.give_credit(more.bytes);
        pump();
      },
      [this](messages::letter& what) { post(std::move(what)); },
      [this](const tell_host& what) {
        tell(what.what);
        pump();
      },
      [this](messages::notices& what) {
        tell(std::move(what));
        pump();
      },
      [this](messages::posting& what) {
        tell(std::move(what));
        pump();
      },
      [this](messages::call_frame& what) {
        tell(std::move(what));
        pump();
      },
      [this](errand_under_way& what) { carry(what); },
      [this](const visitor& guest) {
        const messages::agreement_pair own(fresh_agreement_seed());
        if (welcome(guest.from, guest.said, own, true)) begin();
      },
      [this](host_found& at) {
        found_ = std::move(at.address);
        connect();
      },
      [this](const reception_found& found) {
        connecting_ = false;
        if (remote_) return dismiss(found.reception);
        if (found.reception) {
          if (is_here(found.reception)) {
            pending_ = found.reception;
            monitor(pending_->address());
          }
          offered_.emplace(fresh_agreement_seed());
          send(caf::actor_cast<reception_handle>(found.reception), greeting(*offered_));
          // A second greeting would replace the key that the answer to this one needs.
          if (!pending_) return postpone_connecting();
        }
        try_later();
      },
      [this](const update_refused& what) {
        if (on_evidence_) {
          if (const auto shown = witness_.refuse(what.from, what.to, what.round)) {
            on_evidence_(what, *shown);
          }
        }
        if (!what.proof.empty()) offend(what.proof);
      },
      [this](check_ban) { poll_bans(); },
      [this](wake_up) { connect(); },
  };
}

void courier_actor::on_exit() {
  dismiss(pending_);
  dismiss(caf::actor_cast<caf::strong_actor_ptr>(remote_));
  pending_ = nullptr;
  wires_.reset();
  muster_ = nullptr;
  connector_ = nullptr;
  remote_ = nullptr;
  way_ = nullptr;
}

/// Whether this is an actor that stands for another host: its channel ends here.
bool courier_actor::is_here(const caf::strong_actor_ptr& who) const {
  return who && who->node() == node();
}

void courier_actor::dismiss(const caf::strong_actor_ptr& who) {
  if (who && who->address() == lingering_) return;
  if (is_here(who)) send_exit(caf::actor_cast<caf::actor>(who), caf::exit_reason::user_shutdown);
}

void courier_actor::begin() {
  attempts_ = 0;
  retry_after_ = {};
  if (auto* own = counted()) own->connected = rejected_there_ ? 0 : 1;
  send(muster_, host_line{host_, true, false, record_guest()});
  if (notices_) tell(*notices_);
  if (auto missing = gatherer_.missing(); !missing.chunks.empty()) tell(std::move(missing));
  pump();
}

host_counters::one_host* courier_actor::counted() const {
  auto& each = wires_->shared->between_hosts->each;
  return host_ < each.size() ? &each[host_] : nullptr;
}

void courier_actor::lose() {
  if (auto* own = counted()) own->connected = 0;
  demonitor(remote_.address());
  gone_ = remote_.address();
  if (pending_ && pending_->address() == gone_) pending_ = nullptr;
  dismiss(caf::actor_cast<caf::strong_actor_ptr>(remote_));
  remote_ = nullptr;
  cutter_.forget_bases();
  // Sealed for this connection: on the next one nobody could open it.
  count(wires_->shared->between_hosts->frames_dropped, queue_.clear());
  count(wires_->shared->between_hosts->connections_lost);
  send(muster_, host_line{host_, false, rejected_here_ || rejected_there_});
  connect();
}

void courier_actor::post(messages::letter what) {
  if (!remote_) return count(wires_->shared->between_hosts->frames_dropped);
  show(what);
  fit_to_model();
  const auto spared = cutter_.spared();
  const auto saved = cutter_.bytes_saved();
  for (auto& part : cutter_.cut(std::move(what))) put_out(std::move(part));
  auto& counters = *wires_->shared->between_hosts;
  count(counters.chunks_spared, cutter_.spared() - spared);
  count(counters.bytes_saved, cutter_.bytes_saved() - saved);
  pump();
}

void courier_actor::show(const messages::dispatch& what) const {
  if (!on_outgoing_ || std::holds_alternative<messages::errand>(what)) return;  // shown before
  if (const auto bytes = messages::encode(what)) {
    on_outgoing_(wires_->shared->options.hosts.list[host_].name, *bytes);
  }
}

void courier_actor::tell(messages::dispatch what) {
  if (remote_) show(what);
  put_out(std::move(what));
}

/// Within a machine a chunk goes as it is: its name, in what is signed, vouches for it.
void courier_actor::put_out(messages::dispatch what) {
  auto& counters = *wires_->shared->between_hosts;
  // Nobody is known there before the first greeting, and what was said then is stale.
  if (!remote_) return count(counters.frames_dropped);
  frame next;
  if (auto* chunk = std::get_if<messages::chunk>(&what); chunk != nullptr && within_machine_) {
    next = {std::move(chunk->bytes), true};
  } else {
    auto sealed = line_->seal(what, wall_clock());
    if (!sealed) return count(counters.frames_dropped);
    next.bytes = *std::move(sealed);
  }
  count(counters.bytes_sent, next.bytes.size());
  if (auto* own = counted()) count(own->bytes_sent, next.bytes.size());
  count(counters.frames_sent);
  const auto dropped = queue_.push(std::move(next));
  if (dropped == 0) return;
  cutter_.forget_bases();
  count(counters.frames_dropped, dropped);
  report_once(told_dropped_, "messages to it are dropped: its queue is full (hosts.queue_max)");
}

void courier_actor::fit_to_model() {
  const auto sizes = queue_sizes_to(*wires_->shared, host_);
  queue_.resize(sizes.queue);
  cutter_.resize(sizes.cache);
  gatherer_.resize(sizes.cache);
}

void courier_actor::report_once(bool& told, std::string_view news) const {
  if (std::exchange(told, true) || !on_news_) return;
  on_news_(wires_->shared->options.hosts.list[host_].name, news);
}

void courier_actor::pump() {
  if (!remote_) return;
  while (auto piece = queue_.next()) send(remote_, std::move(*piece));
}

void courier_actor::take(messages::parcel& piece) {
  auto& counters = *wires_->shared->between_hosts;
  const auto& from = current_sender();
  if (!remote_ || caf::actor_cast<caf::strong_actor_ptr>(remote_) != from) {
    // That a host has gone is heard sooner, now and then, than the last of what it said.
    return from && from->address() == gone_ ? void() : count(counters.strangers);
  }
  if (keep_out()) return;
  fit_to_model();
  taken_ += piece.bytes.size();
  if (auto* own = counted()) count(own->bytes_received, piece.bytes.size());
  if (taken_ >= credit_step) send(remote_, messages::credit{{std::exchange(taken_, 0)}});
  auto whole = assembly_.add(std::move(piece));
  if (!whole) return count(counters.parcels_refused[static_cast<std::size_t>(whole.error())]);
  if (*whole) open(**std::move(whole));
}

void courier_actor::open(frame came) {
  auto& counters = *wires_->shared->between_hosts;
  if (came.bare && within_machine_) {
    count(counters.frames_received);
    return take(gatherer_.take(messages::chunk{std::move(came.bytes)}));
  }
  signed_update proof;
  auto what = line_->open(std::move(came.bytes), wall_clock(), on_evidence_ ? &proof : nullptr);
  if (!what) {
    if (const auto* sealed = std::get_if<messages::envelope_refusal>(&what.error())) {
      return count(counters.envelopes_refused[static_cast<std::size_t>(*sealed)]);
    }
    const auto inside = std::get<messages::codec_refusal>(what.error());
    count(counters.payloads_refused[static_cast<std::size_t>(inside)]);
    return offend("what it signs is no message");
  }
  count(counters.frames_received);
  if (take_rejection(*what)) return;
  if (auto* letter = std::get_if<messages::letter>(&*what)) {
    if (!proof.payload.empty() && sound(*letter)) witness_.hear(*letter, std::move(proof));
    return deliver(*letter);
  }
  if (auto* outline = std::get_if<messages::outline>(&*what)) {
    if (!proof.payload.empty() && sound(outline->what)) witness_.hear(*outline, std::move(proof));
    return take(gatherer_.take(std::move(*outline)));
  }
  if (auto* chunk = std::get_if<messages::chunk>(&*what)) {
    return take(gatherer_.take(std::move(*chunk)));
  }
  if (const auto* wanted = std::get_if<messages::chunk_request>(&*what)) {
    for (auto& part : cutter_.answer(*wanted)) put_out(std::move(part));
    return pump();
  }
  if (auto* said = std::get_if<messages::notices>(&*what)) {
    return send(muster_, host_told_notices{host_, std::move(*said)});
  }
  if (auto* said = std::get_if<messages::posting>(&*what)) {
    return send(muster_, host_posted{host_, std::move(*said)});
  }
  if (auto* called = std::get_if<messages::call_frame>(&*what)) {
    return send(muster_, host_called{host_, std::move(*called)});
  }
  if (auto* errand = std::get_if<messages::errand>(&*what)) return pass_on(std::move(*errand));
  send(muster_, host_said{host_, std::get<messages::host_status>(*what)});
}

void courier_actor::take(bulk_receiver::outcome put_together) {
  auto& counters = *wires_->shared->between_hosts;
  if (const auto why = put_together.refused) {
    count(counters.bulk_refused[static_cast<std::size_t>(*why)]);
    if (*why == bulk_refusal::base_missing) tell(messages::chunk_request{});
    if (*why == bulk_refusal::outline_too_large) {
      report_once(told_too_large_, "its update is rejected: larger than hosts.queue_max allows");
    }
  }
  for (auto& letter : put_together.letters) {
    if (on_evidence_) witness_.complete(letter);
    deliver(letter);
  }
  if (!put_together.missing.chunks.empty()) tell(std::move(put_together.missing));
  pump();
}

/// A host speaks for its own members, to those that live here.
bool courier_actor::sound(const messages::letter& what) const {
  const auto& shared = *wires_->shared;
  const auto members = shared.graph->members();
  return what.from.value < members && what.to.value < members &&
         shared.home->host_of(what.from) == host_ && shared.lives_here(what.to);
}

void courier_actor::deliver(messages::letter& what) {
  if (!sound(what)) {
    count(wires_->shared->between_hosts->misaddressed);
    return offend("it speaks for members of others");
  }
  if (const auto* told = std::get_if<messages::model_update>(&what.what)) {
    if (auto* own = counted()) own->round = told->round.value;
    const bool gone = wires_->shared->presence->gone(host_);
    if (gone) send(muster_, host_proposed{host_, told->round});
  }
  if (const auto to = wires_->members->find(what.to)) send(to, std::move(what));
}

messages::greeting courier_actor::greeting(const messages::agreement_pair& own) const {
  return line_->greeting(here().name, own, wall_clock());
}

const host_options& courier_actor::here() const {
  return wires_->shared->options.hosts.list[wires_->shared->home->here()];
}

}  // namespace starling::actors

#include "actors/network/host/courier_actor.hpp"

#include <algorithm>
#include <chrono>

#include "actors/audit/cosigning/cosign_message.hpp"
#include "actors/core/external/work_tracker.hpp"
#include "actors/network/host/bulk/bulk_tensor.hpp"
#include "actors/network/host/bulk/protocol_version.hpp"
#include "actors/network/host/connector_driver.hpp"
#include "actors/network/host/guests/seat.hpp"
#include "actors/network/host/muster.hpp"
#include "actors/network/host/settings/host_counters.hpp"
#include "actors/network/host/settings/memory_budget.hpp"
#include "actors/network/host/settings/queue_sizes.hpp"
#include "actors/network/host/wire/address.hpp"
#include "messages/codec/encode.hpp"
#include "messages/types/storage/block_pool.hpp"

namespace starling::actors {

namespace {

constexpr auto network_latency = std::chrono::milliseconds(1);  // nobody says how far it is
/// So many bytes are taken in before the other host hears of it: no small letter causes a second
/// one. A window must hold a step and a parcel.
constexpr std::size_t credit_step = link_meter::parcel_min;
constexpr std::size_t v1_credit_step = 2 * messages::parcel_max;
static_assert(credit_step + messages::parcel_max <= memory_budget::window_min);

messages::wall_time wall_clock() {
  return std::chrono::time_point_cast<std::chrono::microseconds>(std::chrono::system_clock::now());
}

/// What has its own timeouts, and does not depend on the updates before it.
bool is_urgent(const messages::dispatch& what) {
  const auto* posted = std::get_if<messages::posting>(&what);
  return posted != nullptr && (posted->topic == cosign_topic || posted->topic == working_topic ||
                               posted->topic == transferring_topic);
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
packing packing_to(const plan& shared, std::size_t host) {
  const auto& options = shared.options.hosts;
  auto how = parse_packing(options.compression, speed_to(options, host));
  if (!how) return {};
  how->wide_is_packed = shared.codec.has_value();
  return *std::move(how);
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
      cutter_(0, packing_to(*wires_->shared, host)),
      gatherer_(0),
      binding_(settings.binding),
      on_mismatch_(settings.on_mismatch) {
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
        if (current_sender() != caf::actor_cast<caf::strong_actor_ptr>(remote_)) return;
        queue_.give_credit(more.bytes);
        if (meter_.credited(more.bytes.value, clock().now())) note_transfer(more.bytes.value);
        fit_to_model();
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
        if (what.topic == agreement_topic && !speaks_v2_) return;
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
      [this](const reception_found& found) { greet(found); },
      [this](const update_refused& what) {
        if (on_evidence_) {
          if (const auto shown = witness_.refuse(what.from, what.to, what.round)) {
            on_evidence_(what, *shown);
          }
        }
        if (!what.proof.empty()) offend(what.proof);
      },
      [this](const list_disputed& which) { forward_list(which); },
      [this](list_in_transit& what) { take_list(std::move(what)); },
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

void courier_actor::post(messages::letter what) {
  if (!admitted_ || (needs_v2(what.what) && !speaks_v2_)) {
    return count(wires_->shared->between_hosts->frames_dropped);
  }
  // A peer whose deadline has passed asks again for what is merely slow.
  if (needs_v2(what.what) && outbox_.holds(what)) return;
  show(what);
  note_model_size(*wires_->shared, what.what);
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
  if (!admitted_) return count(wires_->shared->between_hosts->frames_dropped);
  show(what);
  put_out(std::move(what));
}

void courier_actor::put_out(messages::dispatch what) {
  auto& counters = *wires_->shared->between_hosts;
  // Nobody is known there before the first greeting, and what was said then is stale.
  if (!remote_) return count(counters.frames_dropped);
  const auto* bare = bare_chunk(what);
  count(counters.frames_sent);
  count_sent(bare != nullptr ? bare->bytes.size() : messages::encoded_size(what));
  const bool urgent = is_urgent(what);
  const auto dropped = outbox_.push(std::move(what), urgent);
  if (dropped == 0) return;
  cutter_.forget_bases();
  count(counters.frames_dropped, dropped);
  report_once(told_dropped_, "messages to it are dropped: its queue is full (hosts.queue_max)");
}

/// Within a machine a chunk goes as it is: its name, in what is signed, vouches for it.
const messages::chunk* courier_actor::bare_chunk(const messages::dispatch& what) const {
  return within_machine_ ? std::get_if<messages::chunk>(&what) : nullptr;
}

bool courier_actor::seal_next() {
  const auto what = outbox_.pop();
  if (!what) return false;
  frame next;  // stays empty, and is dropped, if it cannot be sealed
  if (const auto* bare = bare_chunk(*what)) {
    next = {bare->bytes, true};
  } else if (auto sealed = line_->seal(*what, wall_clock())) {
    count_sent(sealed->size() - messages::encoded_size(*what));  // the envelope
    next.bytes = *std::move(sealed);
  }
  count(wires_->shared->between_hosts->frames_dropped, queue_.push(std::move(next)));
  return true;
}

void courier_actor::fit_to_model() {
  const auto& shared = *wires_->shared;
  const auto sizes = queue_sizes_to(shared, host_);
  const auto cache = cache_limits_to(shared, host_);
  const auto budget = budget_of(shared);
  outbox_.resize(sizes.queue);
  gatherer_.resize(sizes.cache);
  gatherer_.limit_cache(cache);
  cutter_.limit_cache(cache);
  messages::tensor_pool().resize(budget.pool);
  // Within a machine there is no latency to bridge, and a short window stays in the CPU's cache.
  const auto limit = within_machine_                           ? memory_budget::window_min
                     : meter_.in_transit() > budget.window / 3 ? budget.long_window
                                                               : budget.window;
  // Credit queues behind what the other host sends, and a short window would leave the link idle.
  const auto window = clock().now() < receiving_until_ ? limit : std::min(meter_.window(), limit);
  if (auto* own = counted()) {
    own->in_transit = std::min(window, 3 * meter_.in_transit());
    own->rate = static_cast<std::uint64_t>(meter_.rate());
  }
  queue_.set_window(speaks_v2_ ? window : std::max(window, v1_credit_step + messages::parcel_max));
}

void courier_actor::pump() {
  if (!remote_) return;
  do {
    while (auto piece = queue_.next(speaks_v2_ ? meter_.parcel_size() : messages::parcel_max)) {
      meter_.sent(piece->bytes.size(), clock().now());
      send(remote_, std::move(*piece));
    }
  } while (queue_.empty() && seal_next());
}

void courier_actor::take(messages::parcel& piece) {
  auto& counters = *wires_->shared->between_hosts;
  const auto& from = current_sender();
  if (!remote_ || caf::actor_cast<caf::strong_actor_ptr>(remote_) != from) {
    // That a host has gone is heard sooner, now and then, than the last of what it said.
    return from && from->address() == gone_ ? void() : count(counters.strangers);
  }
  if (keep_out()) return;
  if (piece.bytes.size() >= link_meter::parcel_min) {
    note_transfer(piece.bytes.size());
    receiving_until_ = clock().now() + std::chrono::milliseconds(300);
  }
  fit_to_model();
  taken_ += piece.bytes.size();
  if (auto* own = counted()) count(own->bytes_received, piece.bytes.size());
  if (taken_ >= credit_step) send(remote_, messages::credit{{std::exchange(taken_, 0)}});
  pump();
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
  signed_update list_proof;
  auto what = line_->open(std::move(came.bytes), wall_clock(), on_evidence_ ? &proof : nullptr,
                          &list_proof);
  if (!what) {
    if (const auto* sealed = std::get_if<messages::envelope_refusal>(&what.error())) {
      return count(counters.envelopes_refused[static_cast<std::size_t>(*sealed)]);
    }
    const auto inside = std::get<messages::codec_refusal>(what.error());
    count(counters.payloads_refused[static_cast<std::size_t>(inside)]);
    return offend("its signed content is not a message");
  }
  count(counters.frames_received);
  if (take_rejection(*what) || compare_settings(*what)) return;
  if (auto* letter = std::get_if<messages::letter>(&*what); letter != nullptr && sound(*letter)) {
    if (!proof.payload.empty()) witness_.hear(*letter, std::move(proof));
    if (!list_proof.payload.empty())
      report_conflict(lists_.receive(*letter, std::move(list_proof)));
  } else if (auto* outline = std::get_if<messages::outline>(&*what)) {
    if (!proof.payload.empty() && sound(outline->what)) witness_.hear(*outline, std::move(proof));
  }
  route(*std::move(what));
}

void courier_actor::route(messages::dispatch what) {
  if (auto* letter = std::get_if<messages::letter>(&what)) return deliver(*letter);
  if (auto* next = std::get_if<messages::tensor_announcement>(&what)) {
    gatherer_.expect(std::move(*next));  // what is wrong with it is reported with its outline
    return;
  }
  if (auto* chunk = std::get_if<messages::chunk>(&what)) {
    return take(gatherer_.take(std::move(*chunk)));
  }
  if (auto* outline = std::get_if<messages::outline>(&what)) {
    return take(gatherer_.take(std::move(*outline)));
  }
  if (const auto* wanted = std::get_if<messages::chunk_request>(&what)) {
    for (auto& part : cutter_.answer(*wanted)) put_out(std::move(part));
    return pump();
  }
  if (auto* said = std::get_if<messages::notices>(&what)) {
    return send(muster_, host_told_notices{host_, std::move(*said)});
  }
  if (auto* said = std::get_if<messages::posting>(&what)) {
    return send(muster_, host_posted{host_, std::move(*said)});
  }
  if (auto* called = std::get_if<messages::call_frame>(&what)) {
    return send(muster_, host_called{host_, std::move(*called)});
  }
  if (auto* list = std::get_if<messages::forwarded_list>(&what))
    return route_list(std::move(*list));
  if (auto* errand = std::get_if<messages::errand>(&what)) return pass_on(std::move(*errand));
  send(muster_, host_said{host_, std::get<messages::host_status>(what)});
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
    return offend("it sends messages for another host's nodes");
  }
  if (const auto round = proposed_round(what.what)) {
    if (auto* own = counted()) own->round = round->value;
    const bool gone = wires_->shared->presence->gone(host_);
    if (gone) send(muster_, host_proposed{host_, *round});
  }
  if (const auto to = wires_->members->find(what.to)) send(to, std::move(what));
}

messages::greeting courier_actor::greeting(const messages::agreement_pair& own) const {
  return line_->greeting(here().name, own, wall_clock());
}

}  // namespace starling::actors

#include "actors/network/host/courier/host_stream.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "actors/audit/cosigning/cosign_message.hpp"
#include "actors/core/external/work_tracker.hpp"
#include "actors/network/failover/root_message.hpp"
#include "actors/network/host/bulk/bulk_tensor.hpp"
#include "actors/network/host/bulk/protocol_version.hpp"
#include "actors/network/host/settings/memory_budget.hpp"
#include "actors/network/host/settings/queue_sizes.hpp"
#include "actors/network/membership/host_report.hpp"
#include "messages/codec/encode.hpp"
#include "messages/types/storage/block_pool.hpp"

namespace starling::actors {

namespace {

constexpr auto network_latency = std::chrono::milliseconds(1);  // nobody says how far it is
/// So many bytes are taken in before the other host hears of it: no small letter causes a second
/// one. A window must hold a step and a parcel.
constexpr std::size_t credit_step = link_meter::parcel_min;
/// An empty credit precedes such a parcel, which shows no progress until all of it has arrived.
constexpr std::size_t announced_parcel_min = 4 * link_meter::parcel_min;
static_assert(credit_step + messages::parcel_max <= memory_budget::window_min);

/// What has its own timeouts, and does not depend on the updates before it.
bool is_urgent(const messages::dispatch& what) {
  if (const auto* letter = std::get_if<messages::letter>(&what))
    return std::holds_alternative<messages::range_request>(letter->what);
  const auto* posted = std::get_if<messages::posting>(&what);
  if (posted == nullptr) return std::holds_alternative<messages::chunk_request>(what);
  return posted->topic == cosign_topic || posted->topic == working_topic ||
         posted->topic == transferring_topic || posted->topic == root_topic ||
         posted->topic == healing_topic;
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

host_stream::host_stream(const courier_context& peer,
                         std::function<void(messages::host_frame)> transmit)
    : peer_(peer),
      transmit_(std::move(transmit)),
      cutter_(0, packing_to(*peer.run, peer.host)),
      local_address_(meet_within_machine(peer.run->options.hosts,
                                         std::min(peer.host, peer.run->home->here()))) {
  fit_to_model();
}

void host_stream::open(sealed_line& line) {
  line_ = &line;
  assembly_.restart();
  taken_ = 0;
  fit_to_model();
}

void host_stream::close() {
  line_ = nullptr;
  is_private_ = false;
  cutter_.forget_bases();
  meter_ = {};
  announced_at_.reset();
  filter_.close();
  count(peer_.totals().frames_dropped, queue_.clear() + outbox_.clear());
}

/// A local address may be the end of a tunnel.
bool host_stream::is_near() const {
  return local_address_ && meter_.delay() < std::chrono::milliseconds(10);
}

bool host_stream::has_backlog(std::size_t allowed) const {
  return meter_.bytes_under_way() > 2 * credit_step + 3 * meter_.in_transit() + allowed;
}

void host_stream::tell(messages::dispatch what) {
  show(what);
  put_out(std::move(what));
  pump();
}

void host_stream::request_missing() {
  if (auto missing = gatherer_.missing(); !missing.chunks.empty()) tell(std::move(missing));
}

void host_stream::post(messages::letter what) {
  const auto* range = std::get_if<messages::update_range>(&what.what);
  if (range != nullptr && what.from.value >= peer_.run->graph->nodes()) {
    if (is_near() || !cutter_.send_ahead(range->values)) return;
    show(what);
    put_out(messages::chunk{view_of(range->values)});
    return pump();
  }
  // Rounds that do not wait for a host can outrun its link, and it would never catch up.
  const auto& shared = *peer_.run;
  if (has_backlog(2 * model_bytes_of(shared) * senders_to(shared, peer_.host)) && shared.presence &&
      shared.presence->gone(peer_.host))
    return count(peer_.totals().frames_dropped);
  // A peer whose deadline has passed asks again for what is merely slow.
  if (is_about_part(what.what) && outbox_.holds(what)) return;
  if (filter_.contradicts(what) ||
      filter_.repeats(what, meter_.bytes_sent(), meter_.bytes_arrived_max()))
    return;
  show(what);
  note_model_size(*peer_.run, what.what);
  fit_to_model();
  const auto spared = cutter_.spared();
  const auto saved = cutter_.bytes_saved();
  for (auto& part : cutter_.cut(std::move(what))) put_out(std::move(part));
  auto& counters = peer_.totals();
  count(counters.chunks_spared, cutter_.spared() - spared);
  count(counters.bytes_saved, cutter_.bytes_saved() - saved);
  pump();
}

void host_stream::show(const messages::dispatch& what) const {
  if (!peer_.settings.on_outgoing || std::holds_alternative<messages::errand>(what))
    return;  // shown before
  if (const auto bytes = messages::encode(what)) {
    peer_.settings.on_outgoing(peer_.listed().name, *bytes);
  }
}

void host_stream::put_out(messages::dispatch what) {
  auto& counters = peer_.totals();
  // Nobody is known there before the first greeting, and what was said then is stale.
  if (line_ == nullptr) return count(counters.frames_dropped);
  const auto* bare = bare_chunk(what);
  count(counters.frames_sent);
  count_sent(bare != nullptr ? bare->bytes.size() : messages::encoded_size(what));
  const bool urgent = is_urgent(what);
  const auto dropped = outbox_.push(std::move(what), urgent);
  if (dropped == 0) return;
  cutter_.forget_bases();
  count(counters.frames_dropped, dropped);
  if (!std::exchange(told_dropped_, true))
    peer_.report("messages to it are dropped: its queue is full (hosts.queue_max)");
}

bool host_stream::seal_next() {
  const auto what = outbox_.pop();
  if (!what) return false;
  frame next;  // stays empty, and is dropped, if it cannot be sealed
  if (const auto* bare = bare_chunk(*what)) {
    next = {bare->bytes, true};
    count(peer_.totals().chunks_bare);
  } else if (auto sealed = line_->seal(*what, peer_.io->wall_clock())) {
    count_sent(sealed->size() - messages::encoded_size(*what));  // the envelope
    next.bytes = *std::move(sealed);
  }
  count(peer_.totals().frames_dropped, queue_.push(std::move(next)));
  return true;
}

void host_stream::fit_to_model() {
  const auto& shared = *peer_.run;
  const auto sizes = queue_sizes_to(shared, peer_.host);
  const auto cache = cache_limits_to(shared, peer_.host);
  const auto budget = budget_of(shared);
  outbox_.resize(sizes.queue);
  gatherer_.resize(sizes.cache);
  gatherer_.limit_cache(cache);
  cutter_.limit_cache(cache);
  messages::tensor_pool().resize(budget.pool);
  // Within a machine there is no latency to bridge, and a short window stays in the CPU's cache.
  // Hosts that share their cores measure their waits for them as delay.
  const bool shares_cores = local_address_ && meter_.delay() < std::chrono::milliseconds(50);
  const auto limit = shares_cores                              ? memory_budget::window_min
                     : meter_.in_transit() > budget.window / 3 ? budget.long_window
                                                               : budget.window;
  // Credit queues behind what the other host sends, and a short window would leave the link idle.
  const auto window = peer_.io->now() < receiving_until_ ? limit : std::min(meter_.window(), limit);
  if (auto* own = peer_.counted()) {
    own->in_transit = std::min(window, 3 * meter_.in_transit());
    own->rate = static_cast<std::uint64_t>(meter_.rate());
  }
  queue_.set_window(window);
}

void host_stream::pump() {
  if (line_ == nullptr) return;
  do {
    while (auto piece = queue_.next(meter_.parcel_size())) {
      meter_.sent(piece->bytes.size(), peer_.io->now());
      if (piece->bytes.size() >= announced_parcel_min) transmit_(messages::credit{});
      transmit_(std::move(*piece));
    }
  } while (queue_.empty() && seal_next());
  show_transfer();
}

void host_stream::show_transfer() const {
  auto* own = peer_.counted();
  if (own == nullptr) return;
  const bool sends = meter_.awaits_credit_since(messages::time_point::max());
  own->transferring = sends || announced_at_ || assembly_.has_part() ? 1 : 0;
}

void host_stream::count_sent(std::size_t bytes) const {
  count(peer_.totals().bytes_sent, bytes);
  if (auto* own = peer_.counted()) count(own->bytes_sent, bytes);
}

void host_stream::note_transfer(std::uint64_t bytes) {
  constexpr std::size_t models_per_sender = 8;  // both ways, with results and repetitions
  constexpr std::size_t envelope_bytes = 512;
  const auto& shared = *peer_.run;
  const auto sizes = queue_sizes_to(shared, peer_.host);
  const auto model = shared.dimension > 0 ? model_bytes_of(shared) : sizes.cache;
  const transfer_progress::allowance limit{
      .round_bytes = models_per_sender * (model + envelope_bytes) * senders_to(shared, peer_.host),
      .backlog_bytes = 2 * (sizes.queue + budget_of(shared).long_window)};
  const auto seen =
      progress_.note(bytes, shared.between_hosts->rounds_closed, limit, peer_.io->now());
  // Activations flow throughout a round.
  if (!seen.news.empty() && !shared.split) peer_.report(seen.news);
  if (!shared.work) return;
  if (seen.slow) shared.work->note_slow_transfer();
  std::size_t first = 0;
  for (std::size_t before = 0; before < peer_.host; ++before)
    first += shared.home->nodes_of(before);
  shared.work->note_transfer({static_cast<std::uint32_t>(first)}, shared.home->nodes_of(peer_.host),
                             seen.wait);
}

void host_stream::tick() {
  const auto now = peer_.io->now();
  const auto due = now - transfer_progress::wait_min;
  const bool under_way =
      (announced_at_ && *announced_at_ <= due) || meter_.awaits_credit_since(due) || has_backlog();
  if (under_way && progress_.excuses_stall(now)) note_transfer(0);
}

void host_stream::take(messages::credit more) {
  const bool is_heartbeat = peer_.listed().is_seat() && peer_.here().is_seat();
  if (more.bytes.value == 0 && !is_heartbeat) announced_at_ = peer_.io->now();
  queue_.give_credit(more.bytes);
  const bool clears_backlog = more.bytes.value >= credit_step && has_backlog();
  if (meter_.credited(more.bytes.value, peer_.io->now()) || clears_backlog)
    note_transfer(more.bytes.value);
  fit_to_model();
  pump();
}

std::optional<frame> host_stream::take(messages::parcel piece) {
  announced_at_.reset();
  if (piece.bytes.size() >= link_meter::parcel_min) {
    note_transfer(piece.bytes.size());
    receiving_until_ = peer_.io->now() + std::chrono::milliseconds(300);
  }
  fit_to_model();
  taken_ += piece.bytes.size();
  if (auto* own = peer_.counted()) count(own->bytes_received, piece.bytes.size());
  if (taken_ >= credit_step) transmit_(messages::credit{{std::exchange(taken_, 0)}});
  pump();
  piece.bare = piece.bare && is_private_;
  auto whole = assembly_.add(std::move(piece));
  show_transfer();
  if (whole) return *std::move(whole);
  count(peer_.totals().parcels_refused[static_cast<std::size_t>(whole.error())]);
  return std::nullopt;
}

std::optional<std::vector<messages::letter>> host_stream::gather(messages::dispatch& what) {
  bulk_receiver::outcome done;
  if (auto* next = std::get_if<messages::tensor_announcement>(&what)) {
    gatherer_.expect(std::move(*next));  // what is wrong with it is reported with its outline
  } else if (auto* chunk = std::get_if<messages::chunk>(&what)) {
    done = gatherer_.take(std::move(*chunk));
  } else if (auto* outline = std::get_if<messages::outline>(&what)) {
    done = gatherer_.take(std::move(*outline));
  } else if (const auto* wanted = std::get_if<messages::chunk_request>(&what)) {
    for (auto& part : cutter_.answer(*wanted)) put_out(std::move(part));
  } else {
    return std::nullopt;
  }
  if (done.refused) count(peer_.totals().bulk_refused[static_cast<std::size_t>(*done.refused)]);
  if (done.refused == bulk_refusal::base_missing) tell(messages::chunk_request{});
  if (done.refused == bulk_refusal::outline_too_large && !std::exchange(told_too_large_, true))
    peer_.report("its update is rejected: larger than hosts.queue_max allows");
  if (!done.missing.chunks.empty()) tell(std::move(done.missing));
  pump();
  return std::move(done.letters);
}

}  // namespace starling::actors

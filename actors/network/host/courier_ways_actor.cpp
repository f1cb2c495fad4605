// How a courier reaches the other host: at its address, or, of two guests, by way of a member; and
// how a connection begins and ends.

#include <vector>

#include "actors/core/external/work_tracker.hpp"
#include "actors/network/host/bulk/protocol_version.hpp"
#include "actors/network/host/connector_driver.hpp"
#include "actors/network/host/courier_actor.hpp"
#include "actors/network/host/guests/relay_actor.hpp"
#include "actors/network/host/guests/seat.hpp"
#include "actors/network/host/postings/posting_board.hpp"
#include "actors/network/host/settings/queue_sizes.hpp"
#include "actors/network/host/wire/address.hpp"
#include "actors/network/host/wire/admission.hpp"
#include "actors/network/host/wire/retry_delay.hpp"

namespace starling::actors {

void courier_actor::try_later() {
  const auto& shared = *wires_->shared;
  const auto seed = messages::substream(shared.options.seed, "courier", shared.home->here(), host_);
  delayed_send(courier_handle(this), retry_delay(attempts_++, seed), wake_up{});
}

void courier_actor::connect() {
  if (!connector_) return await_connection();
  if (remote_ || pending_ || connecting_) return;
  if (clock().now() < retry_after_) return;  // a timer is set for then
  const auto& other = wires_->shared->options.hosts.list[host_];
  const auto at = parse_address(other.address.empty() ? found_ : other.address);
  if (!at && other.is_seat()) return knock();
  if (!at) return;  // it has not said yet where it is
  if (is_full() || keep_out()) return try_later();
  connecting_ = true;
  send(connector_, connect_to{toward(*at, other.peer)});
}

void courier_actor::greet(const reception_found& found) {
  connecting_ = false;
  if (remote_) return dismiss(found.reception);
  if (!found.reception) note_unreached(found.why);
  if (found.reception) {
    if (is_here(found.reception)) {
      pending_ = found.reception;
      monitor(pending_->address());
    }
    if (std::exchange(unanswered_, true) && !rejected_here_ && !rejected_there_)
      note_unreached("it does not answer the handshake; its log has the reason");
    offered_.emplace(fresh_agreement_seed());
    send(caf::actor_cast<reception_handle>(found.reception), greeting(*offered_));
    // A second greeting would replace the key that the answer to this one needs.
    if (!pending_) return postpone_connecting();
  }
  try_later();
}

/// Who sits there, if anybody does, is not known: a greeting to nobody asks for one.
void courier_actor::knock() {
  const auto& counters = *wires_->shared->between_hosts;
  const auto& hosts = wires_->shared->options.hosts.list;
  std::vector<std::size_t> members;
  for (std::size_t i = 0; i < counters.each.size(); ++i) {
    if (!hosts[i].is_seat() && counters.each[i].connected != 0) members.push_back(i);
  }
  if (!members.empty() && !is_full()) {
    const auto by = members[attempts_ % members.size()];
    const auto from = static_cast<std::uint32_t>(wires_->shared->home->here());
    auto said = greeting(messages::agreement_pair(fresh_agreement_seed()));
    said.to = {};
    send(caf::actor_cast<courier_handle>(wires_->hosts[by]),
         errand_under_way{by, {from, static_cast<std::uint32_t>(host_), std::move(said)}});
  }
  try_later();
}

/// Somebody has knocked. Nothing is proven yet: it is greeted, and then greets.
void courier_actor::answer(const messages::greeting& knock, std::size_t by) {
  const auto& other = wires_->shared->options.hosts.list[host_];
  if (remote_ || pending_ || connecting_ || knock.host != other.name || !seat(knock)) return;
  open_way(by);
  connecting_ = true;
  send(courier_handle(this), reception_found{caf::actor_cast<caf::strong_actor_ptr>(way_), {}});
}

void courier_actor::open_way(std::size_t by) {
  const auto before = caf::actor_cast<caf::strong_actor_ptr>(way_);
  if (before && before != caf::actor_cast<caf::strong_actor_ptr>(remote_)) dismiss(before);
  way_ = spawn<relay_actor>(courier_handle(this), host_, by, wires_);
}

void courier_actor::carry(errand_under_way& what) {
  if (what.what.from != host_) {
    tell(std::move(what.what));
    return pump();
  }
  const auto* said = std::get_if<messages::greeting>(&what.what.what);
  if (said != nullptr && said->to == decltype(said->to){}) return answer(*said, what.by);
  // Of two guests the later one knocks, so that what greets it begins anew.
  if (said != nullptr && connector_) open_way(what.by);
  if (way_) send(way_, std::move(what));
}

/// A member passes on what one guest says to another, and a guest takes what is for it.
void courier_actor::pass_on(messages::errand what) {
  const auto& hosts = wires_->shared->options.hosts.list;
  const auto here = wires_->shared->home->here();
  const bool between_guests = what.from < hosts.size() && what.to < hosts.size() &&
                              what.from != what.to && hosts[what.from].is_seat() &&
                              hosts[what.to].is_seat();
  if (!between_guests || (what.to == here) == (what.from == host_)) {
    return count(wires_->shared->between_hosts->misaddressed);
  }
  const auto next = what.to == here ? what.from : what.to;
  send(caf::actor_cast<courier_handle>(wires_->hosts[next]),
       errand_under_way{host_, std::move(what)});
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
  speaks_v2_ = line_->other_has(protocol_v2_capability);
  if (const auto& presence = wires_->shared->presence) {
    presence->set_protocol(host_, speaks_v2_ ? host_protocol::v2 : host_protocol::v1);
  }
  cutter_.announce(speaks_v2_);
  lists_.restart(line_->greeted_at());
  fit_to_model();
  attempts_ = 0;
  told_failure_ = {};
  unanswered_ = false;
  unreached_since_.reset();
  retry_after_ = {};
  const auto& shared = *wires_->shared;
  if (binding_ && speaks_v2_) {
    const auto lines = to_lines(*binding_);
    posting_board board({shared.options.name, std::vector<std::string>(shared.home->hosts())});
    auto posting = board.publish(
        shared.home->here(), std::string(settings_topic), {lines.begin(), lines.end()}, self_->keys,
        std::chrono::time_point_cast<std::chrono::microseconds>(std::chrono::system_clock::now()));
    posting.hops = 0;
    show(posting);
    put_out(std::move(posting));
    pump();
  }
  // A host of an earlier release may wait for this one to speak, so equal marks admit at once.
  const bool has_marks = !here().is_seat() && !shared.options.hosts.list[host_].is_seat();
  const bool alike = has_marks && mismatch_.empty() && line_->differing_sections().empty() &&
                     !line_->start_models_differ();
  if (!binding_ || alike) admit();
}

bool courier_actor::compare_settings(const messages::dispatch& what) {
  const auto* posted = std::get_if<messages::posting>(&what);
  const bool has_settings =
      posted != nullptr && posted->topic == settings_topic && posted->host == host_;
  if (!binding_ || (admitted_ && !has_settings)) return has_settings;
  const auto keys =
      has_settings
          ? binding_differences(*binding_,
                                std::string(posted->content.begin(), posted->content.end()))
          : binding_sections(*binding_, line_->differing_sections(), line_->start_models_differ());
  if (const auto& presence = wires_->shared->presence; presence && has_settings)
    presence->set_protocol(host_, host_protocol::v3);
  const bool is_news = std::exchange(mismatch_, keys) != keys;
  if (keys.empty()) {
    if (!admitted_) admit();
    return has_settings;
  }
  count(wires_->shared->between_hosts->failures[connection_failure::settings]);
  if (is_news) report("is rejected, its settings differ in " + keys);
  if (is_news && on_mismatch_) on_mismatch_(wires_->shared->options.hosts.list[host_].name, keys);
  // An earlier release knows only the first three kinds.
  rejected_here_ =
      has_settings ? rejection{rejection::kind::other_settings}
                   : rejection{rejection::kind::not_attested, "its swarm file differs in " + keys};
  reject(caf::actor_cast<caf::strong_actor_ptr>(remote_), *rejected_here_);
  lose();
  return true;
}

void courier_actor::admit() {
  admitted_ = true;
  if (const auto sections = line_->differing_sections(); !sections.empty())
    report("its swarm file differs in " + sections);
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

void courier_actor::count_sent(std::size_t bytes) const {
  count(wires_->shared->between_hosts->bytes_sent, bytes);
  if (auto* own = counted()) count(own->bytes_sent, bytes);
}

void courier_actor::lose() {
  if (auto* own = counted()) own->connected = 0;
  demonitor(remote_.address());
  gone_ = remote_.address();
  if (pending_ && pending_->address() == gone_) pending_ = nullptr;
  dismiss(caf::actor_cast<caf::strong_actor_ptr>(remote_));
  remote_ = nullptr;
  admitted_ = false;
  cutter_.forget_bases();
  meter_ = {};
  count(wires_->shared->between_hosts->frames_dropped, queue_.clear() + outbox_.clear());
  count(wires_->shared->between_hosts->connections_lost);
  send(muster_,
       host_line{host_, false, rejected_here_ || rejected_there_, false, !mismatch_.empty()});
  connect();
}

const host_options& courier_actor::here() const {
  return wires_->shared->options.hosts.list[wires_->shared->home->here()];
}

void courier_actor::note_transfer(std::uint64_t bytes) {
  constexpr std::size_t models_per_sender = 8;  // both ways, with results and repetitions
  const auto& shared = *wires_->shared;
  const auto model =
      shared.dimension > 0 ? model_bytes_of(shared) : queue_sizes_to(shared, host_).cache;
  const auto seen =
      progress_.note(bytes, shared.between_hosts->rounds_closed,
                     models_per_sender * model * senders_to(shared, host_), clock().now());
  if (!seen.news.empty()) report(seen.news);
  if (!shared.work) return;
  if (seen.slow) shared.work->note_slow_transfer();
  std::size_t first = 0;
  for (std::size_t before = 0; before < host_; ++before) first += shared.home->nodes_of(before);
  shared.work->note_transfer({static_cast<std::uint32_t>(first)}, shared.home->nodes_of(host_),
                             seen.wait);
}

void courier_actor::note_failure(const connection_failure& what) {
  count(wires_->shared->between_hosts->failures[what.why]);
  if (!std::exchange(told_failure_[what.why], true)) report(what.text);
}

void courier_actor::note_unreached(const std::string& error) {
  constexpr auto starting_for = std::chrono::seconds(3);  // hosts never start at the same moment
  if (!unreached_since_) unreached_since_ = clock().now();
  const auto failure = connection_failure::of_attempt(error);
  if (failure.why != connection_failure::unreachable ||
      clock().now() - *unreached_since_ >= starting_for)
    note_failure(failure);
}

/// The other host is the one that dials, so only its absence shows here.
void courier_actor::await_connection() {
  if (remote_ || gone_ || wires_->shared->options.hosts.list[host_].is_seat()) return;
  constexpr auto patience = std::chrono::seconds(5);
  if (!unreached_since_) {
    unreached_since_ = clock().now();
    delayed_send(courier_handle(this), patience, wake_up{});
  } else if (clock().now() - *unreached_since_ >= patience) {
    note_failure({connection_failure::unreachable, "has not connected yet"});
  }
}

}  // namespace starling::actors

#include "actors/program/member/part_member.hpp"

#include <exception>
#include <variant>

#include "messages/text/printable.hpp"
#include "messages/types/timer_table.hpp"

namespace starling::programs {

using messages::node_id;
using messages::time_point;
using report_kind = actors::member_report::kind;

part_member::part_member(node_id me, std::shared_ptr<const run_terms> terms,
                         std::shared_ptr<member_host> host, start_state state)
    : me_(me),
      terms_(std::move(terms)),
      host_(std::move(host)),
      part_(std::move(state.installed)),
      saved_(std::move(state.saved)),
      restarted_(state.restarted),
      masked_totals_(terms_->sites.size()) {}

std::string part_member::name_of(node_id member) const {
  return member == centre_id() ? "the centre" : "site " + terms_->sites[member.value];
}

std::vector<node_id> part_member::counterparts() const {
  if (!is_centre()) return {centre_id()};
  std::vector<node_id> sites;
  for (std::uint32_t i = 0; i < me_.value; ++i) sites.push_back({i});
  return sites;
}

packet_stream& part_member::stream_to(node_id peer) {
  return streams_.try_emplace(peer, terms_->timeout).first->second;
}

template <class Work>
void part_member::step(time_point now, actors::effects& out, Work work) {
  try {
    if (phase_ == phase::created) join(now);
    work();
    read_items();
    while (is_active() && cut_round_) {
      advance_cut(now);
      if (cut_round_) break;
      read_items();
    }
    watch_others(now);
  } catch (const std::exception& error) {
    fail(stop_cause{error.what(), "it has failed; the reason is shown there"});
  }
  if (phase_ == phase::stopping) repeat_stop(now, out);
  flush(now, out);
  out.again = phase_ == phase::running && has_work_ && !cut_round_;
}

/// The part runs in the next step, so that the acknowledgement does not wait for it.
void part_member::hear(const messages::letter& what, time_point now, actors::effects& out) {
  const auto* packet = std::get_if<messages::program_packet>(&what.what);
  if (packet == nullptr || what.from > centre_id() || what.from == me_) return;
  step(now, out, [&] {
    if (packet->sequence == 0 && !packet->payload.empty()) {
      if (const auto notice = decode_stop(packet->payload.bytes())) {
        hear_stop(what.from, *notice, out);
      }
      return;
    }
    if (!is_active() && phase_ != phase::finished) return;
    const auto fault = stream_to(what.from).receive(*packet, now);
    if (!fault) return;
    fail(*fault == packet_stream::fault::restarted
             ? "it has restarted in the middle of a run; start all hosts again"
             : name_of(what.from) + " has sent a malformed packet");
  });
}

void part_member::wake(time_point now, actors::effects& out) {
  step(now, out, [&] {
    if (phase_ == phase::running && !cut_round_) run_part(now);
  });
}

std::optional<time_point> part_member::next_deadline() const {
  if (phase_ == phase::stopping) return stop_repeat_at_;
  std::optional<time_point> first;
  for (const auto& entry : streams_) first = messages::earlier(first, entry.second.next_deadline());
  if (!is_active()) return first;
  for (const auto& entry : gone_until_) first = messages::earlier(first, entry.second);
  if (phase_ == phase::joining) return messages::earlier(first, begin_by_);
  if (!cut_round_) first = messages::earlier(first, events_due_);
  return messages::earlier(first, cut_round_ ? cut_retry_at_ : part_->next_deadline());
}

void part_member::read_items() {
  // The centre comes first: a site reads other sites only after its `begin`.
  std::vector<node_id> senders;
  senders.reserve(streams_.size());
  for (auto entry = streams_.rbegin(); entry != streams_.rend(); ++entry) {
    senders.push_back(entry->first);
  }
  for (const auto from : senders) {
    while (is_active() && !cut_heard_.contains(from) &&
           (phase_ == phase::running || is_centre() || from == centre_id())) {
      const auto bytes = streams_.at(from).take_item();
      if (!bytes) break;
      auto item = decode_item(*bytes);
      if (!item || !std::visit([&](auto& one) { return on(from, one); }, *item)) {
        fail(name_of(from) + " has sent a message that is malformed or out of turn");
      }
    }
  }
}

void part_member::run_part(time_point now) {
  auto done = part_->poll(now);
  has_work_ = done.more;
  auto& totals = host_->totals(me_);
  totals.values_rejected = part_->counters().values_rejected;
  if (done.failure)
    return fail(stop_cause{done.failure->message, done.failure->public_message, done.failure->why});
  for (const auto& value : done.emitted) host_->emitted(me_, value);
  while (withdrawals_told_ < part_->withdrawals().size())
    host_->withdrawn(me_, part_->withdrawals()[withdrawals_told_++]);
  events_due_.reset();
  if (!part_->awaited_events().empty()) {
    has_work_ = part_->post_from(host_->events(), is_centre() ? centre : terms_->sites[me_.value]);
    events_due_ = now + std::chrono::milliseconds(20);
  }
  bool answered = false;
  for (auto& message : done.messages) {
    answered = answered || message.kind != message_kind::protocol;
    transmit(std::move(message));
  }
  if (phase_ != phase::running) return;
  totals.numbers_sent = part_->counters().numbers_sent;
  const bool finishes = done.finished && !std::exchange(part_finished_, true);
  if (is_centre() && has_answers_ && (answered || finishes)) close_round();
  if (!finishes) return;
  host_->part_finished(me_, *part_);
  if (is_centre()) return finish_if_done();
  send(centre_id(), done_item{round_});
}

void part_member::transmit(part_message message) {
  if (phase_ != phase::running) return;
  const auto to = message.to;
  if (to == me_) return deliver(me_, std::move(message));
  const bool is_sum = message.kind == message_kind::sum && !is_centre();
  if (is_sum && terms_->noise > 0) {
    messages::key_stream entropy(host_->fresh_entropy());
    add_noise(message, terms_->noise, entropy);
  }
  if (!is_sum || !masks_) {
    return send(to, values_item{messages::shared_bytes(encode_message(message))}, &message);
  }
  if (!masks_used_.emplace(message.exchange, message.iteration).second) {
    return fail("a mask would be used twice");
  }
  total_cells_ ? share_cells(std::move(message)) : send_masked(message);
}

void part_member::send_masked(const part_message& sum) {
  auto item = masked(sum, *masks_);
  if (!item) return fail("secure aggregation needs finite summands below 3e35 in magnitude");
  send(sum.to, *std::move(item), &sum);
}

void part_member::share_cells(part_message sum) {
  const part_message logged{
      .exchange = sum.exchange, .iteration = sum.iteration, .values = sum.cells};
  messages::key_stream entropy(host_->fresh_entropy());
  auto counts = total_cells_->hold(std::move(sum), *masks_, entropy);
  for (std::uint32_t site = 0; site < centre_id().value; ++site) {
    if (site != me_.value) send({site}, counts, &logged);
  }
  add_cells(me_, std::move(counts));
}

void part_member::add_cells(node_id from, masked_item counts) {
  const auto passed = total_cells_->add(from.value, std::move(counts));
  if (passed && *passed) send_masked(**passed);
  if (passed) return;
  const auto& [why, is_small] = passed.error();
  fail(stop_cause{why, why, {is_small ? run_cause::small_cell : run_cause::program_stopped}});
}

void part_member::send(node_id to, const stream_item& item, const part_message* content) {
  if (!is_active()) return;
  const auto bytes = encode_item(item);
  if (bytes.empty() || bytes.size() > item_bytes_max) return fail("a message exceeds 256 MiB");
  const bool plain = content != nullptr && std::holds_alternative<values_item>(item);
  const std::string kind(plain ? to_string(content->kind)
                               : std::visit([](const auto& one) { return one.name; }, item));
  if (const auto problem = log(to, kind, content); !problem.empty()) {
    return fail(stop_cause{problem, "its log cannot be written"});
  }
  stream_to(to).send(bytes);
}

void part_member::send_to_sites(const stream_item& item) {
  for (std::uint32_t site = 0; site < centre_id().value; ++site) {
    if (site != me_.value) send({site}, item);
  }
}

std::string part_member::log(node_id to, const std::string& kind, const part_message* content,
                             const std::string& reason) {
  if (is_centre() || !host_->logs()) return {};
  std::map<std::string, std::string> head{
      {"program", messages::to_hex(terms_->program.bytes())},
      {"run", run_ ? messages::to_hex(run_->bytes().first(8)) : ""},
      {"site", terms_->sites[me_.value]},
      {"to", to == centre_id() ? "centre" : terms_->sites[to.value]},
      {"kind", kind}};
  if (!reason.empty()) head["reason"] = reason;
  return host_->log(log_entry(head, content));
}

void part_member::deliver(node_id from, part_message message) {
  message.from = from;
  message.to = me_;
  has_answers_ = has_answers_ || message.kind != message_kind::protocol;
  has_work_ = true;
  part_->receive(std::move(message));
}

bool part_member::on(node_id from, const values_item& values) {
  auto message = decode_message(values.message.bytes());
  if (phase_ != phase::running || !message) return false;
  if (terms_->masked &&
      (message->kind == message_kind::sum || message->kind == message_kind::withdrawal))
    return false;
  deliver(from, *std::move(message));
  return true;
}

bool part_member::on(node_id from, masked_item& summands) {
  if (phase_ == phase::running && total_cells_ && from != centre_id()) {
    add_cells(from, std::move(summands));
    return true;
  }
  if (phase_ != phase::running || !is_centre() || !terms_->masked) return false;
  auto all = masked_totals_.add(from.value, std::move(summands));
  if (!all) {
    fail(name_of(from) + " has sent " + all.error());
    return true;
  }
  for (std::uint32_t site = 0; site < all->size(); ++site) deliver({site}, std::move((*all)[site]));
  return true;
}

bool part_member::on(node_id from, const done_item& /*done*/) {
  if (phase_ != phase::running) return false;
  if (!is_centre() && (from != centre_id() || !part_finished_)) return false;
  done_.insert(from);
  finish_if_done();
  return true;
}

void part_member::finish_if_done() {
  if (!part_finished_ || done_.size() < (is_centre() ? terms_->sites.size() : 1)) return;
  if (is_centre()) send_to_sites(done_item{round_});
  if (phase_ != phase::running) return;
  phase_ = phase::finished;
  host_->run_finished();
  report(report_kind::finished);
}

void part_member::watch_others(time_point now) {
  if (!is_active()) return;
  if (phase_ == phase::joining && begin_by_ && now >= *begin_by_) {
    std::string missing;
    for (const auto other : counterparts()) {
      if (!ready_.contains(other)) missing.append(missing.empty() ? "" : ", ") += name_of(other);
    }
    return fail_for_other(missing + " did not join; every host must run this program");
  }
  for (const auto other : counterparts()) {
    const auto where = host_->where(other);
    if (where == member_host::place::left)
      return fail_for_other(name_of(other) + " has left the run");
    if (where != member_host::place::gone) {
      gone_until_.erase(other);
    } else if (now >= gone_until_.try_emplace(other, now + terms_->patience).first->second) {
      return fail_for_other(name_of(other) + " has been gone for longer than hosts.return_within");
    }
  }
  for (const auto& [other, stream] : streams_) {
    if (!terms_->links_may_fail || stream.silence() <= terms_->patience) continue;
    return fail_for_other(name_of(other) + " has not answered within hosts.return_within");
  }
}

void part_member::flush(time_point now, actors::effects& out) {
  if (phase_ == phase::stopping || phase_ == phase::stopped) streams_.clear();
  for (auto& [to, stream] : streams_) {
    // Nobody waits for the last acknowledgement, so a finished member stops asking for it.
    if (phase_ == phase::finished && stream.silence() > terms_->patience) stream.abandon();
    const auto resent = stream.resent();
    for (auto& packet : stream.flush(now)) {
      packet.round = {round_ + 1};
      out.letters.push_back({to.value, {me_, to, std::move(packet)}});
    }
    host_->totals(me_).packets_resent += stream.resent() - resent;
  }
  for (auto& one : std::exchange(reports_, {})) out.reports.push_back(std::move(one));
}

void part_member::report(report_kind what, std::vector<std::byte> state) {
  auto& one = reports_.emplace_back();
  one.member = me_;
  one.round = {round_};
  one.what = what;
  one.accepted = is_centre() ? terms_->sites.size() : 1;
  one.train_score = std::numeric_limits<double>::quiet_NaN();
  one.state = std::move(state);
}

void part_member::fail(const stop_cause& cause) {
  stop(name_of(me_) + ": " + cause.local, name_of(me_) + ": " + cause.remote, cause.why);
}

void part_member::stop(const std::string& local, std::string remote, const attribution& why) {
  if (!is_active()) return;
  phase_ = phase::stopping;
  remote.resize(std::min(remote.size(), stop_reason_bytes_max));
  stop_reason_ = std::move(remote);
  for (const auto other : counterparts()) stop_unconfirmed_.insert(other);
  host_->run_stopped(local, why);
}

void part_member::hear_stop(node_id from, const stop_notice& notice, actors::effects& out) {
  if (!is_centre() && from != centre_id()) return;
  if (!notice.reply) {
    // A site speaks only for itself.
    auto reason = messages::printable(notice.reason);
    const auto speaker = name_of(from) + ": ";
    if (is_centre() && !reason.starts_with(speaker)) reason.insert(0, speaker);
    stop(reason, reason, {run_cause::stopped_elsewhere});
    send_stop(from, {.reply = true}, out);
  }
  stop_unconfirmed_.erase(from);
}

void part_member::repeat_stop(time_point now, actors::effects& out) {
  constexpr std::size_t attempts_max = 3;
  std::erase_if(stop_unconfirmed_, [this](node_id other) {
    const auto where = host_->where(other);
    return where == member_host::place::gone || where == member_host::place::left;
  });
  if (!stop_unconfirmed_.empty() && stop_repeat_at_ && now < *stop_repeat_at_) return;
  if (stop_unconfirmed_.empty() || stop_attempts_ == attempts_max) {
    phase_ = phase::stopped;
    // The report ends this process, in which the centre may still be telling the other sites.
    const bool centre_reports = !is_centre() && stop_unconfirmed_.empty() &&
                                host_->where(centre_id()) == member_host::place::here;
    if (!centre_reports) report(report_kind::stopped);
    return;
  }
  // A log that cannot be written must not keep the others waiting.
  if (stop_attempts_++ == 0) static_cast<void>(log(centre_id(), "stop", nullptr, stop_reason_));
  stop_repeat_at_ = now + terms_->timeout;
  for (const auto other : stop_unconfirmed_) send_stop(other, {stop_reason_}, out);
}

void part_member::send_stop(node_id to, const stop_notice& notice, actors::effects& out) const {
  messages::program_packet packet{{round_ + 1}, 0, 0, messages::shared_bytes(encode_item(notice))};
  out.letters.push_back({to.value, {me_, to, std::move(packet)}});
}

}  // namespace starling::programs

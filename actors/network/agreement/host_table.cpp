#include "actors/network/agreement/host_table.hpp"

#include <algorithm>
#include <sstream>

#include "actors/core/identity/run_identity.hpp"
#include "actors/privacy/privacy_account_driver.hpp"
#include "messages/text/hexadecimal.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"
#include "optimizers/privacy/ledger/ledger_text.hpp"

namespace starling::actors {

namespace {

constexpr std::size_t flooded_hosts_max = 32;  // passing on costs the square of it

std::string protections_of(const plan& run) {
  const auto& privacy = run.options.privacy;
  auto text = "rule " + rule_text(run, {1});
  for (const auto& change : run.options.aggregation.changes) {
    if (text.size() < 500) text += ", then " + rule_text(run, change.round);
  }
  if (run.buckets) text += "; secure aggregation";
  if (!privacy.enabled() || privacy.danger_seeded_noise) return text;
  return text + "; differential privacy for each " + (privacy.protects_rows() ? "row" : "member") +
         " at delta " + optimizers::exact_text(privacy.delta);
}

}  // namespace

host_table::host_table(std::shared_ptr<const plan> shared)
    : plan_(std::move(shared)),
      here_(plan_->home->here()),
      entries_(plan_->home->hosts()),
      nonce_(plan_->agreement->nonce) {
  if (!plan_->resumed) return;
  established_ = messages::is_lowercase_hex(plan_->resumed->note("nonce"), 32);
  if (established_) nonce_ = plan_->resumed->note("nonce");
  if (plan_->agreement) plan_->counters->run_id = std::make_shared<const std::string>(run_id());
  load(plan_->resumed->notes);
}

void host_table::load(const std::map<std::string, std::string>& notes) {
  for (std::size_t i = 0; i < size(); ++i) {
    const auto found = notes.find("rounds of " + plan_->options.hosts.list[i].name);
    std::uint64_t rounds = 0;
    std::uint64_t last = 0;
    if (found != notes.end()) std::istringstream(found->second) >> rounds >> last;
    if (last < entries_[i].last_round) continue;
    entries_[i].rounds = rounds;
    entries_[i].last_round = last;
  }
}

void host_table::replicate(root_state state) {
  save_into(state.notes);
  outbox_.push_back({{}, {}, std::make_shared<const root_state>(std::move(state))});
}

void host_table::save_into(std::map<std::string, std::string>& notes) const {
  notes["nonce"] = nonce_;
  for (std::size_t i = 0; i < size(); ++i) {
    notes["rounds of " + plan_->options.hosts.list[i].name] =
        std::to_string(entries_[i].rounds) + ' ' + std::to_string(entries_[i].last_round);
  }
}

std::string host_table::run_id() const {
  return run_id_of(plan_->agreement->settings, nonce_);
}

void host_table::count_senders(const member_report& report) {
  // The hosts that start together have compared their nonces by then.
  if (report.round.value > 1) established_ = true;
  if (std::exchange(owes_hello_, false)) introduce(std::nullopt);
  if (!report.failure.empty()) return;
  const auto nodes = plan_->graph->nodes();
  std::vector<std::uint8_t> accepted;  // by host
  for (const auto sender : report.senders) {
    if (sender.value >= nodes) continue;
    const auto host = plan_->home->host_of(sender);
    count_round(host, report.round.value);
    accepted.resize(size());
    accepted[host] = 1;
  }
  // The root counts too, because this host may be gone or have restarted when the run ends.
  if (report.member.value < nodes || plan_->home->root() == here_ || accepted.empty()) return;
  post({.what = agreement_message::senders, .number = report.round.value, .bytes = accepted},
       plan_->home->root());
}

void host_table::count_round(std::size_t host, std::uint64_t round) {
  auto& site = entries_[host];
  if (round <= site.last_round) return;
  site.last_round = round;
  ++site.rounds;
}

/// A host speaks only for the nodes below its own aggregators.
void host_table::count_below(std::size_t host, const agreement_message& message) {
  const auto& home = *plan_->home;
  for (messages::node_id node{0}; node.value < plan_->graph->nodes(); ++node.value) {
    const auto above = plan_->graph->parent(node);
    if (above && home.host_of(*above) == host && message.bytes[home.host_of(node)] != 0)
      count_round(home.host_of(node), message.number);
  }
}

std::optional<agreement_message> host_table::hear(const host_event& event) {
  auto& from = entries_[event.host];
  if (event.what != host_event::kind::message) {
    from.connected = event.what == host_event::kind::connected;
    if (from.connected) {  // it may be a new process; if not, it repeats what it has said
      from.withdrawn = from.overdue = false;
      from.report.reset();
      from.signature.reset();
      introduce(event.host);
    } else if (entries_[here_].report && !from.signature && !from.withdrawn) {
      introduce(std::nullopt);  // others may still reach it
    }
    return std::nullopt;
  }
  auto message = decode_agreement(event.bytes, size());
  if (!message || event.host == here_) return std::nullopt;
  if (std::pair(!message->established, message->nonce) < std::pair(!established_, nonce_) &&
      !plan_->options.hosts.list[event.host].is_seat()) {
    nonce_ = message->nonce;
    if (plan_->agreement) plan_->counters->run_id = std::make_shared<const std::string>(run_id());
    established_ = message->established;
  }
  if (!std::exchange(from.spoke, true) && !from.connected) answer_newcomer();
  if (message->what == agreement_message::progress && message->number <= from.chunks)
    return std::nullopt;
  note(event.host, *message);
  return message;
}

void host_table::note(std::size_t host, const agreement_message& message) {
  auto& from = entries_[host];
  switch (message.what) {
    case agreement_message::hello:
      from.rounds_max = message.number;
      from.withdrawn = false;
      if (from.report) return;
      break;
    case agreement_message::report:
      if (!from.report) from.overdue = false;
      from.report = message;
      break;
    case agreement_message::withdrawal:
      from.withdrawn = true;
      from.signature.reset();
      break;
    case agreement_message::signature:
      if (!from.signature || from.signature->number < message.number) from.signature = message;
      return;
    case agreement_message::senders:
      return count_below(host, message);
    case agreement_message::progress:
      from.chunks = message.number;
      return;
    case agreement_message::figures:
      from.figures = message;
      return;
    default:
      return;
  }
  if (!plan_->privacy || !optimizers::ledger_from_text(message.text)) return;
  // The nodes of a host that gives up may still send an update, which only its forecast covers.
  if (from.withdrawn && host != here_ && message.record.epsilon.value() < from.epsilon) return;
  from.epsilon = message.record.epsilon.value();
  from.history = message.text;
}

/// An answer reaches all hosts, so answers to all by all would cost the cube of their number. The
/// leaves of a large tree answer once, after their next round.
void host_table::answer_newcomer() {
  const bool is_leaf = plan_->graph->aggregators() > 0 && plan_->home->root() != here_ &&
                       !plan_->options.hosts.list[here_].gateway.empty();
  owes_hello_ = is_leaf && size() > flooded_hosts_max && !entries_[here_].report;
  if (!owes_hello_) introduce(std::nullopt);
}

void host_table::introduce(std::optional<std::size_t> to) {
  const auto& own = entries_[here_];
  if (own.withdrawn) return;
  const auto& hosts = plan_->options.hosts.list;
  if (!hosts[here_].gateway.empty()) to.reset();
  agreement_message hello{agreement_message::hello, plan_->options.rounds.max};
  if (plan_->privacy && hosts[here_].nodes > 0) add_privacy(plan_->privacy->forecast(), hello);
  post(hello, to);
  if (own.report) post(*own.report, to);
  if (own.signature) post(*own.signature, to);
  if (own.figures) post(*own.figures, to);
}

void host_table::send(agreement_message message, std::optional<std::size_t> to) {
  note(here_, message);
  post(std::move(message), to);
}

void host_table::post(agreement_message message, std::optional<std::size_t> to) {
  message.nonce = nonce_;
  message.established = established_;
  auto bytes = encode_agreement(message);
  if (to && entries_[*to].connected) return outbox_.push_back({to, std::move(bytes)});
  if (message.what >= agreement_message::request && message.what <= agreement_message::senders)
    return;
  const auto& hosts = plan_->options.hosts.list;
  for (std::size_t i = 0; i < size() && !hosts[here_].is_seat(); ++i) {
    if (i == here_ || entries_[i].connected || entries_[i].withdrawn || hosts[i].is_seat())
      continue;
    if (size() <= flooded_hosts_max || !plan_->home->speaks_with(i))
      return outbox_.push_back({std::nullopt, std::move(bytes)});
  }
  for (std::size_t i = 0; i < size(); ++i) {
    if (entries_[i].connected) outbox_.push_back({i, bytes});
  }
}

std::size_t host_table::weight(std::size_t host) const {
  const auto& listed = plan_->options.hosts.list[host];
  return listed.is_site() ? listed.nodes : 0;
}

bool host_table::is_upgraded(std::size_t host) const {
  return host == here_ || entries_[host].spoke ||
         plan_->presence->protocol(host) >= host_protocol::v3;
}

bool host_table::is_older(std::size_t host) const {
  return !is_upgraded(host) && plan_->presence->protocol(host) != host_protocol::unknown;
}

bool host_table::is_reachable(std::size_t host) const {
  if (host == here_ || !is_upgraded(host) || entries_[host].withdrawn) return false;
  if (plan_->home->speaks_with(host)) return entries_[host].connected;
  const auto& hosts = plan_->options.hosts.list;
  const auto& way = hosts[here_].gateway.empty() ? hosts[host].gateway : hosts[here_].gateway;
  const auto gateway = std::ranges::find(hosts, way, &host_options::name);
  return gateway != hosts.end() &&
         entries_[static_cast<std::size_t>(gateway - hosts.begin())].connected;
}

bool host_table::is_awaited(std::size_t host) const {
  if (host == here_ || entries_[host].withdrawn || entries_[host].overdue) return false;
  if (is_reachable(host) || (entries_[host].expected && !entries_[host].signature)) return true;
  const auto vouches = [host](const entry& other) {
    return other.connected && other.report && other.report->record.sites[host].state == "finished";
  };
  return size() <= flooded_hosts_max && weight(host) > 0 && std::ranges::any_of(entries_, vouches);
}

std::vector<host_statement> host_table::statements(
    std::optional<agreement_message> entry::*which) const {
  std::vector<host_statement> all;
  for (std::size_t i = 0; i < size(); ++i) {
    if (const auto& said = entries_[i].*which) all.push_back({i, weight(i), &said->record});
  }
  return all;
}

/// A ledger may have a delta of its own; the hosts compare at the swarm's.
void host_table::add_privacy(const privacy_summary& spent, agreement_message& into) const {
  const double delta = plan_->options.privacy.delta;
  into.text = spent.history;
  into.record.epsilon = spent.epsilon;
  if (spent.delta == delta) return;
  into.record.epsilon =
      optimizers::epsilon_spent(optimizers::ledger_from_text(spent.history).value().entries, delta);
}

agreement_message host_table::own_report(const run_result& result) const {
  agreement_message report{.what = agreement_message::report, .size = result.model.bytes().size()};
  report.record = {run_id(),
                   {},
                   result.rounds,
                   result.best_round,
                   static_cast<std::uint8_t>(result.stopped_by),
                   protections_of(*plan_)};
  if (plan_->privacy) add_privacy(plan_->privacy->summary(), report);
  if (plan_->privacy && plan_->privacy->refusal()) report.number = 1;
  for (std::size_t i = 0; i < size(); ++i) {
    const auto& host = plan_->options.hosts.list[i];
    const bool there = result.succeeded() && (i == here_ || is_reachable(i));
    report.record.sites.push_back({host.name, host.peer, entries_[i].rounds,
                                   is_older(i) ? "older release"
                                   : there     ? "finished"
                                               : "absent"});
  }
  return report;
}

std::pair<double, std::string> host_table::largest_privacy(std::uint64_t rounds) const {
  std::pair<double, std::string> largest;
  if (!plan_->privacy) return largest;
  bool all_known = true;
  for (std::size_t i = 0; i < size(); ++i) {
    largest = std::max(largest, {entries_[i].epsilon, entries_[i].history});
    if (entries_[i].history.empty() && plan_->options.hosts.list[i].nodes > 0) all_known = false;
  }
  if (all_known) return largest;
  const auto planned = plan_->privacy->planned_history(rounds);
  return std::max(largest,
                  {optimizers::epsilon_spent(planned.entries, plan_->options.privacy.delta),
                   optimizers::ledger_to_text(planned)});
}

}  // namespace starling::actors

#include "actors/network/agreement/host_table.hpp"

#include <algorithm>
#include <sstream>

#include "actors/core/identity/host_defaults.hpp"
#include "actors/core/identity/run_identity.hpp"
#include "actors/privacy/privacy_account_driver.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/types/blake3.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"
#include "optimizers/privacy/ledger/ledger_text.hpp"

namespace starling::actors {

namespace {

constexpr std::size_t flooded_hosts_max = 32;  // passing on costs the square of it
constexpr std::size_t key_prefix_digits = 8;
constexpr auto usage_period = std::chrono::milliseconds(250);
constexpr const char* earlier_defaults_note = "earlier defaults of hosts";
constexpr const char* rested_note = "rested rounds of ";

/// Nobody without this host's secret key can test a guess of the data against it.
std::string data_mark_of(const plan& run) {
  const auto& notes = run.checkpoint_notes;
  if (!run.agreement->key || !notes.contains("labels")) return {};
  const auto text = "starling/data mark/1\n" + notes.at("labels") + notes.at("inputs");
  const auto signature = run.agreement->key->sign(std::as_bytes(std::span(text)));
  return messages::to_hex(run.agreement->key->public_key().bytes().first(key_prefix_digits / 2)) +
         messages::to_hex(messages::blake3(signature.bytes())).substr(0, 32);
}

/// `place`: among the groups of the host.
std::string group_note(const std::string& host, std::size_t place, std::size_t layer) {
  return (place == 0 ? "" : "group " + std::to_string(place + 1) + ' ') + usage_note(host, layer);
}

std::string hash_of_record(const agreed_record& record) {
  const auto bytes = record_bytes(record);
  return messages::to_hex(messages::blake3(std::as_bytes(std::span(bytes))));
}

std::string protections_of(const plan& run) {
  const auto& privacy = run.options.privacy;
  auto text = "rule " + rule_text(run, {1});
  for (const auto& change : run.options.aggregation.changes) {
    if (text.size() < 500) text += ", then " + rule_text(run, change.round);
  }
  if (run.buckets) text += "; secure aggregation";
  if (!run.schema_hash.empty()) text += schema_clause(run.schema_hash);
  if (!privacy.enabled() || privacy.danger_seeded_noise) return text;
  return text + "; differential privacy for each " + (privacy.protects_rows() ? "row" : "member") +
         " at delta " + optimizers::exact_text(privacy.delta);
}

}  // namespace

host_table::host_table(std::shared_ptr<const plan> shared)
    : plan_(std::move(shared)),
      here_(plan_->home->here()),
      entries_(plan_->home->hosts()),
      nonce_(plan_->agreement->nonce),
      usage_(plan_),
      removed_(*plan_),
      data_mark_(data_mark_of(*plan_)) {
  if (plan_->buckets && plan_->agreement->key) totals_.emplace(*plan_);
  if (!plan_->resumed) return;
  if (plan_->resumed->notes.contains(earlier_defaults_note))
    plan_->presence->has_earlier_defaults = true;
  established_ = messages::is_lowercase_hex(plan_->resumed->note("nonce"), 32);
  if (established_) nonce_ = plan_->resumed->note("nonce");
  if (plan_->agreement) plan_->counters->run_id = std::make_shared<const std::string>(run_id());
  load(plan_->resumed->notes);
}

void host_table::load(const std::map<std::string, std::string>& notes) {
  removed_.load(notes);
  if (const auto own = notes.find(rested_note + plan_->options.hosts.list[here_].name);
      own != notes.end())
    rested_.insert(round_set::from_text(own->second));
  for (std::size_t i = 0; i < size(); ++i) {
    const auto found = notes.find("rounds of " + plan_->options.hosts.list[i].name);
    std::uint64_t rounds = 0;
    std::uint64_t last = 0;
    if (found != notes.end()) std::istringstream(found->second) >> rounds >> last;
    const auto& name = plan_->options.hosts.list[i].name;
    const auto used = notes.find(usage_note(name, 0));
    auto known = used == notes.end() ? round_set() : round_set::from_text(used->second);
    // An earlier release has saved only their number and the last.
    if (used == notes.end() && rounds > 0 && rounds <= last) known.insert(last - rounds + 1, last);
    usage_.add(i, known);
    for (std::size_t layer = 1; layer < usage_.layers(); ++layer) {
      const auto above = notes.find(usage_note(name, layer));
      usage_.add(usage_.entry_of(i, layer),
                 above == notes.end() ? known : round_set::from_text(above->second));
    }
    const auto groups = usage_.groups_of(i);
    for (std::size_t place = 1; place < groups.size(); ++place) {
      for (std::size_t layer = 0; layer < usage_.layers(); ++layer) {
        if (const auto note = notes.find(group_note(name, place, layer)); note != notes.end())
          usage_.add(usage_.entry_of(groups[place], layer), round_set::from_text(note->second));
      }
    }
    if (const auto mark = notes.find("data mark of " + name); mark != notes.end())
      entries_[i].data_mark = mark->second;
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
  if (plan_->presence->has_earlier_defaults) notes[earlier_defaults_note] = "";
  removed_.save_into(notes);
  if (const auto rested = rested_.without(trained_); !rested.empty())
    notes[rested_note + plan_->options.hosts.list[here_].name] = rested.to_text();
  for (std::size_t i = 0; i < size(); ++i) {
    notes["rounds of " + plan_->options.hosts.list[i].name] =
        std::to_string(entries_[i].rounds) + ' ' + std::to_string(entries_[i].last_round);
    const auto& name = plan_->options.hosts.list[i].name;
    const auto groups = usage_.groups_of(i);
    const auto counted = usage_.rounds_of(i);
    for (std::size_t place = 0; place < groups.size(); ++place) {
      for (std::size_t layer = 0; layer < usage_.layers(); ++layer) {
        auto rounds = usage_.of(usage_.entry_of(groups[place], layer));
        if (place == 0) rounds.insert(counted);  // under another list, it may be the only group
        notes[group_note(name, place, layer)] = rounds.to_text();
      }
    }
    if (!entries_[i].data_mark.empty()) notes["data mark of " + name] = entries_[i].data_mark;
  }
}

std::string host_table::run_id() const {
  return run_id_of(settings_of_run(*plan_), nonce_);
}

void host_table::count_senders(const member_report& report) {
  // The hosts that start together have compared their nonces by then.
  if (report.round.value > 1) established_ = true;
  if (std::exchange(owes_hello_, false)) introduce(std::nullopt);
  if (report.masked != masked_update::none) {
    auto& rounds = report.masked == masked_update::trained ? trained_ : rested_;
    rounds.insert(report.round.value, report.round.value);
  }
  if (!report.failure.empty()) return;
  count_usage_of(report);
  const auto nodes = plan_->graph->nodes();
  std::vector<std::uint8_t> accepted;  // by host
  for (std::size_t i = 0; i < report.senders.size(); ++i) {
    if (report.senders[i].value >= nodes) continue;
    const auto host = plan_->home->host_of(report.senders[i]);
    count_round(host, report.round.value);
    accepted.resize(size());
    if (i >= report.trained_in.size() || report.trained_in[i].value > 0) accepted[host] = 1;
  }
  // The root counts too, because this host may be gone or have restarted when the run ends.
  if (report.member.value < nodes || plan_->home->root() == here_ || accepted.empty()) return;
  post({.what = agreement_message::senders,
        .number = report.round.value,
        .size = report.member.value,
        .bytes = accepted},
       plan_->home->root());
}

/// A peer's own use of its update shows nothing, unless it is the only site.
void host_table::count_usage_of(const member_report& report) {
  const auto nodes = plan_->graph->nodes();
  const bool is_peer = report.member.value < nodes;
  if (is_peer && plan_->roster().observes(report.member)) return;
  const bool is_alone = plan_->nodes_here() + plan_->roster().observers() == nodes;
  for (std::size_t i = 0; i < report.senders.size(); ++i) {
    auto round = i < report.trained_in.size() ? report.trained_in[i] : report.round;
    if (round.value == 0) {
      if (is_peer && report.senders[i].value < nodes)
        usage_.confirm(plan_->home->host_of(report.senders[i]), report.round.value);
      continue;
    }
    if (!is_peer) round = report.round;
    if (report.senders[i].value >= nodes) {
      if (!is_peer) usage_.add_branch(report.senders[i], round.value);
      continue;
    }
    const auto host = plan_->home->host_of(report.senders[i]);
    if (is_peer && host == here_ && !is_alone) continue;
    round_set used;
    used.insert(round.value, round.value);
    usage_.add(usage_.group_of(report.senders[i]), used);
  }
}

void host_table::share_usage(messages::time_point now) {
  if (!usage_.has_news() || now < share_usage_at_) return;
  share_usage_at_ = now + usage_period;
  send_usage();
}

/// A peer tells each site what it has used of it, and the site tells all its neighbours. In a tree
/// the root hears of all, and keeps copies with a few hosts.
void host_table::send_usage() {
  const auto news = usage_.take_news();
  const bool is_tree = plan_->graph->aggregators() > 0;
  if (is_tree && plan_->home->root() != here_) {
    if (usage_.layers() < 3) return;  // `senders` has told the root of the lowest layer
    agreement_message message{.what = agreement_message::usage};
    for (const auto& [entry, rounds] : news)
      message.used.push_back({static_cast<std::uint32_t>(entry), rounds});
    return post(std::move(message), plan_->home->root());
  }
  auto recipients = is_tree ? 2 * plan_->liars_tolerated({plan_->options.rounds.max}) + 4 : size();
  for (std::size_t step = 1; step < size() && recipients > 0; ++step) {
    const auto host = (here_ + step) % size();
    if (!entries_[host].connected) continue;
    --recipients;
    agreement_message message{.what = agreement_message::usage};
    for (const auto& [site, rounds] : news) {
      if (is_tree || site == here_ || site == host)
        message.used.push_back({static_cast<std::uint32_t>(site), rounds});
    }
    if (!message.used.empty()) post(std::move(message), host);
  }
}

std::optional<messages::time_point> host_table::next_deadline() const {
  return usage_.has_news() ? std::optional(share_usage_at_) : std::nullopt;
}

void host_table::count_usage(std::vector<site_record>& sites, std::uint64_t rounds) const {
  if (!counts_usage()) return;
  std::vector<usage_tally::claim> reports;
  for (std::size_t i = 0; i < size(); ++i) {
    if (entries_[i].report) reports.push_back({weight(i), entries_[i].report->used});
  }
  for (std::size_t i = 0; i < size(); ++i) {
    sites[i].rounds = plan_->graph->aggregators() > 0 && plan_->home->root() == here_
                          ? usage_.rounds_of(i).count(rounds)
                          : usage_.count(i, reports, rounds);
    if (const auto& report = entries_[i].report)
      sites[i].rounds = std::min(sites[i].rounds, rounds - std::min(rounds, report->number / 2));
  }
}

bool host_table::has_budget_ended(std::uint64_t rounds) const {
  if (!plan_->privacy) return false;
  if (plan_->privacy->ends_early() && rounds >= plan_->privacy->last_round()) return true;
  for (std::size_t i = 0; i < size(); ++i) {
    const auto& report = entries_[i].report;
    if (report && weight(i) > 0 && has_spent_budget(*report)) return true;
  }
  return false;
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
    if (!above || (home.host_of(*above) != host && home.first_host_of(*above) != host) ||
        message.bytes[home.host_of(node)] == 0)
      continue;
    count_round(home.host_of(node), message.number);
    if (message.size != above->value) continue;  // of another aggregator there
    round_set used;
    if (message.number <= plan_->options.rounds.max) used.insert(message.number, message.number);
    usage_.add(usage_.group_of(node), used);
  }
}

std::optional<agreement_message> host_table::hear(const host_event& event) {
  auto& from = entries_[event.host];
  if (gives_up_default(*plan_, rule_key) && !std::exchange(has_taken_quorum_, true))
    plan_->counters->run_id = std::make_shared<const std::string>(run_id());
  if (event.what != host_event::kind::message) {
    from.connected = event.what == host_event::kind::connected;
    from.is_stopping = false;
    if (from.connected) {  // it may be a new process; if not, it repeats what it has said
      from.withdrawn = from.stopped = from.overdue = false;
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
  const bool has_result =
      message->what == agreement_message::report || message->what == agreement_message::signature;
  const bool is_of_stop =
      static_cast<stop_reason>(message->record.stopped_by) == stop_reason::interrupted;
  // What others agree on as they stop does not end the run here.
  if (has_result && is_of_stop && !entries_[here_].is_stopping) return std::nullopt;
  const auto nonce_before = nonce_;
  if (std::pair(!message->established, message->nonce) < std::pair(!established_, nonce_) &&
      !plan_->options.hosts.list[event.host].is_seat()) {
    nonce_ = message->nonce;
    if (plan_->agreement) plan_->counters->run_id = std::make_shared<const std::string>(run_id());
    established_ = message->established;
  }
  const bool is_sparse = plan_->home->is_sparse();
  if (!std::exchange(from.spoke, true) && !from.connected && !is_sparse) answer_newcomer();
  for (std::size_t i = 0; is_sparse && nonce_ != nonce_before && i < size(); ++i) {
    if (entries_[i].connected) post({.what = agreement_message::usage}, i);  // it carries the nonce
  }
  // With sparse links, a host keeps the counts of its neighbours only.
  if (from.connected || !is_sparse)
    usage_.hear(event.host, message->used, message->what != agreement_message::usage);
  removed_.hear(message->used_of_removed);
  if (totals_) totals_->hear(event.host, *message);
  if (message->what == agreement_message::hello) hear_hello(event.host, *message);
  if (!expand(event.host, *message)) return std::nullopt;
  if (message->what == agreement_message::progress && message->number <= from.chunks)
    return std::nullopt;
  note(event.host, *message);
  return message;
}

void host_table::hear_hello(std::size_t host, const agreement_message& hello) {
  const auto is_of_same_key = [](const std::string& a, const std::string& b) {
    return !a.empty() && a.substr(0, key_prefix_digits) == b.substr(0, key_prefix_digits);
  };
  if (!is_of_same_key(entries_[host].data_mark, hello.own_data))
    entries_[host].data_mark = hello.own_data;
  if (hello.established && is_of_same_key(data_mark_, hello.your_data) &&
      data_mark_ != hello.your_data)
    has_other_data_ = true;
  // What the sender has kept of this host's spending has come before its hello.
  const auto recoveries = plan_->privacy ? plan_->privacy->recoveries() : 0;
  if (std::exchange(recoveries_told_, recoveries) != recoveries) introduce(std::nullopt);
}

void host_table::protect_figures(agreement_message& message, const std::vector<bool>& present) {
  if (message.size < plan_->agreement->smallest_cell) {
    message.size = 0;
    message.loss = message.accuracy = {};
  }
  if (!totals_) return;
  const bool is_tree = plan_->graph->aggregators() > 0;
  totals_->mask(message, present, is_tree ? std::optional(plan_->home->root()) : std::nullopt);
  totals_->hear(here_, message);
}

bool host_table::expand(std::size_t host, agreement_message& message) {
  if (message.record_hash.empty()) return true;
  if (message.what == agreement_message::signature) {
    auto& waiting = entries_[host].short_signature;
    if (!waiting || waiting->number < message.number) waiting = message;
    match_signatures();
    return false;
  }
  for (const auto& listed : plan_->options.hosts.list)
    message.record.sites.push_back({listed.name, listed.peer, 0, "absent"});
  return true;
}

/// Hosts that have signed different records need them whole, to choose one.
void host_table::match_signatures() {
  const auto& own = entries_[here_].signature;
  if (!own) return;
  const auto& hash = own->record_hash;
  for (std::size_t i = 0; i < size(); ++i) {
    auto& waiting = entries_[i].short_signature;
    if (!waiting) continue;
    if (waiting->record_hash == hash) {
      waiting->record = own->record;
      note(i, *std::exchange(waiting, std::nullopt));
    } else if (std::exchange(sent_whole_, own->number) != own->number) {
      auto whole = *own;
      whole.record_hash.clear();
      post(std::move(whole), std::nullopt);
    }
  }
}

void host_table::note(std::size_t host, const agreement_message& message) {
  auto& from = entries_[host];
  switch (message.what) {
    case agreement_message::hello:
      from.rounds_max = message.number;
      from.withdrawn = from.stopped = false;
      if (from.report) return;
      break;
    case agreement_message::report:
      if (!from.report) from.overdue = false;
      from.report = message;
      break;
    case agreement_message::stopping:
      from.is_stopping = true;
      return;
    case agreement_message::withdrawal:
      from.is_stopping = false;
      // A host that expects to be back is treated like one that has crashed.
      from.stopped = message.returns && host != here_;
      if (from.stopped) return;
      from.withdrawn = true;
      from.signature.reset();
      break;
    case agreement_message::signature:
      if (!from.signature || from.signature->number < message.number) from.signature = message;
      if (from.short_signature && from.short_signature->number <= message.number)
        from.short_signature.reset();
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
  hello.used = usage_.all();
  hello.used_of_removed = removed_.all();
  hello.own_data = data_mark_;
  if (totals_) hello.bytes = totals_->public_key();
  if (to) hello.your_data = entries_[*to].data_mark;
  // With sparse links a hello stays with the neighbour, unless all need its forecast.
  if (plan_->home->is_sparse() && plan_->privacy && !std::exchange(has_flooded_hello_, true))
    owes_hello_ = true;
  post(hello, to);
  if (own.report) post(*own.report, to);
  if (own.signature) post(*own.signature, to);
  if (own.figures) post(*own.figures, to);
}

void host_table::send(agreement_message message, std::optional<std::size_t> to) {
  const bool has_record = message.what == agreement_message::report ||
                          message.what == agreement_message::signature ||
                          message.what == agreement_message::withdrawal;
  if (has_record && usage_.has_news()) send_usage();
  if (has_record && plan_->home->is_sparse()) message.record_hash = hash_of_record(message.record);
  note(here_, message);
  const bool is_signature = message.what == agreement_message::signature;
  post(std::move(message), to);
  if (is_signature) match_signatures();
}

void host_table::post(agreement_message message, std::optional<std::size_t> to) {
  message.nonce = nonce_;
  message.established = established_;
  if (!message.record_hash.empty()) message.record.sites.clear();
  auto bytes = encode_agreement(message);
  if (to && entries_[*to].connected) return outbox_.push_back({to, std::move(bytes)});
  if (message.what >= agreement_message::request && message.what <= agreement_message::senders)
    return;
  if (message.what == agreement_message::usage) return;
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

bool host_table::is_reachable(std::size_t host) const {
  if (host == here_ || entries_[host].withdrawn) return false;
  if (plan_->home->speaks_with(host)) return entries_[host].connected;
  if (plan_->home->is_sparse()) return !plan_->presence->gone(host);
  if (!entries_[host].spoke) return false;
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
    std::optional<agreement_message> entry::* which) const {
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
  auto last = result.rounds;  // others may have closed a round that is still open here
  for (const auto& other : entries_) {
    if (other.report) last = std::max(last, other.report->record.rounds);
  }
  report.number = 2 * rested_.without(trained_).count(last);
  if (plan_->privacy && plan_->privacy->refusal()) ++report.number;
  report.used = usage_.all();
  report.used_of_removed = removed_.all();
  report.counts_use = true;
  for (std::size_t i = 0; i < size(); ++i) {
    const auto& host = plan_->options.hosts.list[i];
    const bool there = result.succeeded() && (i == here_ || is_reachable(i));
    report.record.sites.push_back(
        {host.name, host.peer, counts_usage() ? usage_.rounds_of(i).count() : entries_[i].rounds,
         there ? "finished" : "absent"});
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

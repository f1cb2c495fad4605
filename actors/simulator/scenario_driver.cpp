#include "actors/simulator/scenario_driver.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <exception>
#include <map>
#include <utility>

#include "actors/core/checkpoint/resume.hpp"
#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/identity/run_identity.hpp"
#include "actors/core/spawn/actor_counts_driver.hpp"
#include "actors/core/spawn/owned_actor.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/core/swarm/swarm_driver.hpp"
#include "actors/edge/gateway/gateway_driver.hpp"
#include "actors/edge/gateway/native_agent.hpp"
#include "actors/exchange/buckets/bucket_keys.hpp"
#include "actors/privacy/ledger_store_driver.hpp"
#include "actors/privacy/privacy_account_driver.hpp"
#include "actors/simulator/hosts/simulated_hosts.hpp"
#include "actors/simulator/hosts/simulated_ledger.hpp"
#include "actors/simulator/invariants/healing_invariants.hpp"
#include "actors/simulator/invariants/promise_invariants.hpp"
#include "actors/simulator/invariants/run_invariants.hpp"
#include "actors/simulator/scenario_promises.hpp"
#include "actors/simulator/simulated_organiser.hpp"

namespace starling::actors {

namespace {

/// What a process would find on its disk.
struct saved_run {
  std::shared_ptr<const checkpoint> last{};  ///< Null: it starts afresh.
  optimizers::privacy_ledger ledger{};
};
using checkpoint_list = std::vector<saved_run>;

/// Without a round, on hosts, which never fall silent. The longest waits of a drawn swarm are
/// minutes.
constexpr auto hosts_virtual_time_max = std::chrono::hours(1);

/// The firmware's own sources, with fixed keys.
void attach_boards(const plan& run) {
  gateway_lines lines;
  for (std::uint32_t i = 0; i < run.agents.size(); ++i) {
    if (!run.lives_here({i})) continue;
    const messages::agent_key key{static_cast<unsigned char>(i)};
    lines.agents.push_back(
        {.board = {i}, .pipe = make_native_agent({.wired = 1, .secret = key}), .keys = {key}});
  }
  if (run.boards) gateway_of(run)->attach(std::move(lines));
}

run_history run_in_one_process(const scenario& drawn, const saved_run& from,
                               checkpoint_list& written) {
  const auto ledger = std::make_shared<memory_ledger>(from.ledger);
  plug_ins own;
  own.resumed = from.last;
  own.ledger = ledger;
  if (drawn.plug) drawn.plug(own, std::nullopt);
  auto run = prepare(drawn.options, std::move(own)).run;
  const auto recorder = std::make_shared<history_recorder>(run, drawn.message_crashes);
  auto& history = recorder->history();
  run.observer = recorder;
  recorder->watch_strategies(run);
  attach_boards(run);
  if (drawn.tamper) drawn.tamper(run);
  run_settings settings;
  settings.virtual_time = true;
  settings.threads = 1;
  settings.interrupt = &recorder->exhausted();
  settings.on_round = [&](const round_report& r) { history.rounds.push_back({0, r}); };
  settings.on_checkpoint = [&](const checkpoint& c) {
    written.push_back({std::make_shared<const checkpoint>(c), ledger->read().value()});
  };
  try {
    history.results.push_back(run_in_process(std::move(run), settings));
    // Virtual time also interrupts a run in which no message and no timer is left.
    history.ended = history.results.front().stopped_by != stop_reason::interrupted;
  } catch (const std::exception& e) {
    history.exceptions.emplace_back(e.what());
  }
  return std::move(history);
}

/// A process does not start where its ledger has no room for a round.
bool is_budget_spent(const invalid_swarm& problem) {
  return problem.key() == "privacy.epsilon";
}

/// Returns whether it is a fault that leaves the process and its links alone.
bool switch_condition(simulated_hosts& hosts, const swarm_options& options, const host_fault& fault,
                      bool begins) {
  auto& machine = hosts.machine(fault.host);
  if (fault.what == host_fault::kind::full_disk) machine.disk->full = begins;
  if (fault.what == host_fault::kind::clock_jump)
    machine.move_clock(std::chrono::seconds(begins ? 90 : -90));
  for (std::size_t i = 0; fault.what == host_fault::kind::ban && i < options.hosts.list.size();
       ++i) {
    const auto peer = simulated_identity(options.seed, fault.host).id();
    if (begins) {
      hosts.machine(i).bans->add(peer, "");
    } else {
      hosts.machine(i).bans->remove(peer);
    }
  }
  return fault.what > host_fault::kind::partition && fault.what < host_fault::kind::stop;
}

void begin_host_fault(simulated_hosts& hosts, const host_fault& fault) {
  switch (fault.what) {
    case host_fault::kind::suspend:
      return hosts.suspend(fault.host);
    case host_fault::kind::partition:
      return hosts.cut(fault.host);
    case host_fault::kind::add:
    case host_fault::kind::remove:
      return;
    case host_fault::kind::leave:
    case host_fault::kind::stop:
    case host_fault::kind::replace:
      return hosts.schedule(fault.host, hosts.now(),
                            [&hosts, host = fault.host] { hosts.process(host).stop(); });
    default:
      return hosts.kill(fault.host);
  }
}

void end_host_fault(simulated_hosts& hosts, const host_fault& fault) {
  switch (fault.what) {
    case host_fault::kind::suspend:
      return hosts.wake(fault.host);
    case host_fault::kind::partition:
      return hosts.heal(fault.host);
    case host_fault::kind::kill:
      return;
    default:
      break;
  }
  if (fault.is_polite()) {
    hosts.wake(fault.host);  // or it could not end
    hosts.run_until([&] { return !hosts.running(fault.host); }, std::chrono::seconds(3));
  }
  if (fault.what == host_fault::kind::move) hosts.machine(fault.host).has_moved = true;
  if (hosts.process(fault.host).has_succeeded()) return;  // another start would be another run
  try {
    hosts.restart(fault.host,
                  fault.what == host_fault::kind::resume || fault.what >= host_fault::kind::stop);
  } catch (const invalid_swarm& e) {
    const bool had_finished = e.key() == "rounds.max";  // its checkpoint is of the last round
    if (!had_finished) throw;
  }
}

using fault_schedule = std::multimap<messages::duration, std::function<void()>>;

/// The new machine starts last, when all others have the list.
void begin_list_change(simulated_hosts& hosts, simulated_organiser& organiser,
                       const host_fault& fault, fault_schedule& schedule) {
  const auto before = organiser.lists()->latest().hosts.size();
  const auto changed = organiser.change(fault);
  begin_host_fault(hosts, fault);
  const auto lists = organiser.lists();
  for (std::size_t i = 0; i < before; ++i) {
    if (i == changed && fault.what == host_fault::kind::replace) continue;
    schedule.emplace(fault.list_arrives_at(i, before),
                     [&hosts, lists, i] { hosts.machine(i).lists = lists; });
  }
  if (fault.what == host_fault::kind::remove) return;
  schedule.emplace(fault.at + fault.length, [&hosts, lists, changed] {
    hosts.machine(changed).lists = lists;
    hosts.start_new_machine(changed);
  });
}

/// Returns whether all processes have ended.
bool run_with_faults(simulated_hosts& hosts, simulated_organiser& organiser, const scenario& drawn,
                     history_recorder& recorder) {
  fault_schedule schedule;
  for (std::size_t i = 0; i < drawn.options.hosts.list.size(); ++i)
    hosts.machine(i).says_it_returns = !drawn.stops_are_final;
  for (const auto& fault : drawn.host_faults) {
    if (fault.changes_list()) {
      schedule.emplace(fault.at, [&] { begin_list_change(hosts, organiser, fault, schedule); });
      continue;
    }
    schedule.emplace(fault.at, [&] {
      if (!switch_condition(hosts, drawn.options, fault, true)) begin_host_fault(hosts, fault);
    });
    schedule.emplace(fault.at + fault.length, [&] {
      if (!switch_condition(hosts, drawn.options, fault, false)) end_host_fault(hosts, fault);
    });
  }
  const auto over = [&] { return !hosts.any_running() || recorder.exhausted(); };
  const auto is_history = [&] {
    return recorder.exhausted() ||
           (over() && std::ranges::any_of(recorder.history().results, &run_result::succeeded));
  };
  for (const auto& [when, happen] : schedule) {
    if (hosts.run_until(is_history,
                        std::max(when - hosts.now().time_since_epoch(), messages::duration{})))
      break;
    happen();
  }
  for (bool advances = true; advances;) {
    const auto closed = recorder.history().rounds.size();
    advances =
        !hosts.run_until(over, hosts_virtual_time_max) && recorder.history().rounds.size() > closed;
  }
  return !hosts.any_running();
}

constexpr const char* nodes_note = "simulated nodes";

/// Simulated hosts share their data, which is dealt anew when the number of nodes changes.
std::shared_ptr<const checkpoint> with_other_sites(std::shared_ptr<const checkpoint> saved,
                                                   const swarm_options& options) {
  if (!saved || saved->note(nodes_note) == std::to_string(options.nodes)) return saved;
  auto changed = std::make_shared<checkpoint>(*saved);
  changed->notes[changed_sites_note] = "the sites differ";
  return changed;
}

/// The privacy ledgers of the hosts, which outlive their processes.
class host_ledgers {
 public:
  host_ledgers(const scenario& drawn, run_history& history) : drawn_(drawn), history_(history) {}

  std::shared_ptr<ledger_store> at_start(std::size_t host) {
    auto& ledger = ledgers_[host];
    if (ledger && drawn_.loses_ledger && history_.spending.empty()) {
      history_.spending[host] = {{}, ledger->taken(), history_.events.size()};
      ledger.reset();
    }
    if (!ledger) ledger = std::make_shared<simulated_ledger>();
    return ledger;
  }
  void at_end() {
    if (!drawn_.options.privacy.enabled()) return;
    for (const auto& [host, ledger] : ledgers_) history_.spending[host].steps = ledger->taken();
  }

 private:
  const scenario& drawn_;
  run_history& history_;
  std::map<std::size_t, std::shared_ptr<simulated_ledger>> ledgers_;
};

run_history run_on_simulated_hosts(const scenario& drawn) {
  plug_ins of_all;
  if (drawn.plug) drawn.plug(of_all, std::nullopt);
  const auto layout = prepare(drawn.options, of_all).run;
  history_recorder recorder(layout, drawn.message_crashes);
  host_ledgers ledgers(drawn, recorder.history());
  std::map<std::size_t, std::shared_ptr<survivor_log>> sums;
  std::uint64_t starts = 0;
  simulated_organiser organiser(drawn.options);
  simulated_hosts* world = nullptr;
  const auto plans = [&](std::size_t host, std::shared_ptr<const checkpoint> resumed) {
    plug_ins own;
    const auto& options = world != nullptr && world->machine(host).lists
                              ? organiser.swarm_of(*world->machine(host).lists)
                              : drawn.options;
    own.resumed = with_other_sites(std::move(resumed), options);
    if (drawn.plug) drawn.plug(own, host);
    own.ledger = ledgers.at_start(host);
    auto run = prepare(options, std::move(own)).run;
    run.checkpoint_notes[nodes_note] = std::to_string(options.nodes);
    run.home = std::make_shared<const residence>(options.hosts.list, host, run.graph->nodes(),
                                                 run.graph->aggregators());
    if (run.options.hosts.through_root) run.home = run.home->through_root(run.options.hosts.list);
    if (options.hosts.sparse) run.home = run.home->sparse(*run.graph);
    const auto keys = std::make_shared<const messages::identity>(listed_identity(options, host));
    const auto nonce = run_id_of("", std::to_string(++starts));
    run.agreement = std::make_shared<const agreement_terms>(
        agreement_terms{"", nonce, {keys, &keys->signing()}});
    if (run.secure_keys) {
      run.secure_keys->use_host_identity(keys);
      run.secure_keys->keep_survivors_in(
          sums.try_emplace(host, std::make_shared<survivor_log>()).first->second);
    }
    recorder.watch_strategies(run);
    attach_boards(run);
    if (drawn.tamper) drawn.tamper(run);
    return run;
  };
  try {
    const bool has_lists = std::ranges::any_of(drawn.host_faults, &host_fault::changes_list);
    const auto added =
        std::ranges::count(drawn.host_faults, host_fault::kind::add, &host_fault::what);
    simulated_hosts hosts(
        plans,
        {drawn.sites, drawn.audit_logs, drawn.replay_rate, has_lists ? organiser.lists() : nullptr,
         static_cast<std::size_t>(added)},
        recorder);
    world = &hosts;
    recorder.history().ended = run_with_faults(hosts, organiser, drawn, recorder);
  } catch (const std::exception& e) {
    recorder.history().exceptions.emplace_back(e.what());
  }
  ledgers.at_end();
  return std::move(recorder.history());
}

run_history run_keeping_checkpoints(const scenario& drawn, checkpoint_list& written) {
  if (drawn.on_hosts()) return run_on_simulated_hosts(drawn);
  return run_in_one_process(drawn, {}, written);
}

/// The last round that the privacy budget covers from there.
std::uint64_t last_covered_round(const scenario& drawn, const saved_run& from) {
  plug_ins own;
  own.resumed = from.last;
  own.ledger = std::make_shared<memory_ledger>(from.ledger);
  if (drawn.plug) drawn.plug(own, std::nullopt);
  return prepare(drawn.options, std::move(own)).run.privacy->last_round();
}

void check_resuming(const scenario& drawn, const run_history& whole, checkpoint_list written,
                    invariant_checks& checks) {
  if (whole.results.empty() || !whole.ended) return;
  if (!drawn.options.radio.agents.empty()) return;  // A checkpoint lacks the boards' state.

  const auto last = whole.results.front().rounds;
  std::erase_if(written, [last](const auto& one) { return one.last->round.value >= last; });
  if (written.empty()) return;
  messages::random_source random(messages::substream(drawn.seed, "resume"));
  const auto from = written[random.below(written.size())];
  try {
    auto resumed = run_in_one_process(drawn, from, written);
    const auto failed = [](const run_result& one) { return !one.succeeded(); };
    auto equally_long = drawn;  // steps that are repeated are charged again
    if (drawn.options.privacy.enabled() && std::ranges::any_of(resumed.results, failed))
      equally_long.options.rounds.max = last_covered_round(drawn, from);
    // Its epsilon goes on from that of the checkpoint's round.
    const auto saved = std::ranges::find(whole.rounds, from.last->round.value,
                                         [](const auto& one) { return one.report.round; });
    for (auto& result : resumed.results) {
      if (result.rounds == 0) result.rounds = last;  // it had no further round to report
    }
    if (saved != whole.rounds.end()) resumed.rounds.insert(resumed.rounds.begin(), *saved);
    check_resumed(equally_long.options.rounds.max < last ? run_scenario(equally_long) : whole,
                  resumed, checks);
  } catch (const invalid_swarm& e) {
    checks.check(invariant::resume_is_exact, is_budget_spent(e),
                 [&] { return std::string("the checkpoint is rejected: ") + e.what(); });
  }
}

/// Runs it again, with a kill in place of each stop.
void check_stopping(const scenario& drawn, const run_history& stopped, const run_promises& promised,
                    invariant_checks& checks) {
  auto harsh = drawn;
  bool any = false;
  for (auto& fault : harsh.host_faults) {
    if (!fault.is_polite() || fault.changes_list()) continue;
    fault.what =
        fault.what == host_fault::kind::stop ? host_fault::kind::resume : host_fault::kind::restart;
    any = true;
  }
  if (any && !promised.undisturbed_hosts.empty())
    check_gentle_stop(stopped, run_scenario(harsh), promised.undisturbed_hosts, checks);
}

/// A kind of actor whose failure ends the run.
actor_kind kind_to_fail(const scenario& drawn) {
  constexpr std::array kinds{actor_kind::link, actor_kind::monitor, actor_kind::supervisor};
  return kinds[messages::substream(drawn.seed, "failing kind") % kinds.size()];
}

/// Runs it again, and one of the `handled` messages of that kind throws.
void check_failing(const scenario& drawn, const run_history& whole, actor_kind kind,
                   std::uint64_t handled, invariant_checks& checks) {
  if (handled == 0) return;
  const auto nth = 1 + messages::substream(drawn.seed, "failing message") % handled;
  plant_actor_fault(kind, nth);
  const auto failed = run_scenario(drawn);
  plant_actor_fault(kind, 0);
  check_failure(whole, failed,
                "a " + std::string(traits_of(kind).name) + " throws at message " +
                    std::to_string(nth) + " of " + std::to_string(handled),
                checks);
}

}  // namespace

run_history run_scenario(const scenario& drawn) {
  checkpoint_list written;
  return run_keeping_checkpoints(drawn, written);
}

seed_report simulate_scenario(const scenario& drawn) {
  seed_report report{drawn.seed, drawn.topology, drawn.features, faults_of(drawn), drawn.redraws};
  if (drawn.on_hosts()) report.features.emplace_back("hosts");
  checkpoint_list written;
  const auto history = run_keeping_checkpoints(drawn, written);
  report.outcome = history.results.empty() ? "no_result" : to_string(history.results[0].stopped_by);
  report.trace = trace_of(history);
  check_history(history, report.checks);
  const auto promised = promises_of(drawn);
  check_promises(history, promised, report.checks);
  check_stopping(drawn, history, promised, report.checks);

  const auto kind = kind_to_fail(drawn);
  const auto handled_before = figures_of(kind).messages;
  check_repeated(history, run_scenario(drawn), report.checks);
  check_failing(drawn, history, kind, figures_of(kind).messages - handled_before, report.checks);
  check_resuming(drawn, history, std::move(written), report.checks);
  return report;
}

}  // namespace starling::actors

#include "actors/simulator/searches/search_scenario_driver.hpp"

#include <cmath>

#include "actors/simulator/invariants/run_invariants.hpp"
#include "actors/simulator/scenario_driver.hpp"
#include "actors/workloads/search/running_search_driver.hpp"
#include "messages/text/hexadecimal.hpp"
#include "optimizers/black_box.hpp"

namespace starling::actors {
namespace {

using std::chrono::milliseconds;

constexpr double noise_width = 1e-3;

/// What the objective does besides computing. It follows from the seed.
struct objective_habits {
  explicit objective_habits(std::uint64_t seed)
      : is_noisy(messages::substream(seed, "noisy") % 4 == 0),
        fails(messages::substream(seed, "failing") % 2 == 0) {}

  bool is_noisy;
  bool fails;
};

double true_value(double width, double rate, double ribs, bool is_steel) {
  return std::pow(width - 1, 2) + std::pow(std::log10(rate) + 2, 2) + std::abs(ribs - 3) +
         (is_steel ? 1 : 2);
}

void draw_optimizer(scenario& drawn, messages::random_source& random) {
  auto& o = drawn.options;
  const std::array<std::pair<const char*, strategy::options>, 6> optimizers{
      {{"cma_es", strategy::cma_es{}},
       {"pso", strategy::pso{}},
       {"differential_evolution", strategy::differential_evolution{}},
       {"grey_wolf", strategy::grey_wolf{}},
       {"bee_colony", strategy::bee_colony{}},
       {"firefly", strategy::firefly{}}}};
  const auto& [name, how] = optimizers.at(random.below(optimizers.size()));
  drawn.features.emplace_back(name);
  o.strategy = how;
  if (random.below(3) == 0) {
    drawn.features.emplace_back("async");
    o.rounds.mode = round_mode::asynchronous;
  }
}

void draw_problem(scenario& drawn, messages::random_source& random) {
  auto& o = drawn.options;
  o.seed = drawn.seed;
  o.topology = starling::topology::star{};
  o.nodes = 2 + random.below(5);
  o.rounds.max = 1000;
  o.checkpoint.every = random.below(3);
  o.hosts.finish_within = std::chrono::seconds(20);
  o.faults.work = milliseconds(1 + random.below(10));
  o.search.variables = {objective::real("width", -5, 5), objective::logarithmic("rate", 1e-6, 1),
                        objective::fixed("length", 2), objective::integer("ribs", 0, 8),
                        objective::categorical("material", {"wood", "steel"})};
  o.search.constraints = {"overhang"};
  o.search.evaluations = 60 + random.below(150);
  const objective_habits habits(drawn.seed);
  if (habits.is_noisy) drawn.features.emplace_back("noise");
  if (habits.fails) drawn.features.emplace_back("failing_calls");
  if (o.nodes > 2 && random.below(4) == 0) {
    drawn.features.emplace_back("false_best");
    o.adversaries.count = 1;
    o.adversaries.how = attack::false_best{};
  }
}

void draw_search_faults(scenario& drawn, messages::random_source& random) {
  auto& o = drawn.options;
  const auto any_member = [&](std::size_t members) {
    return messages::node_id{static_cast<std::uint32_t>(random.below(members))};
  };
  while (drawn.message_crashes.size() < 3 && random.below(3) == 0)
    drawn.message_crashes.push_back({any_member(o.nodes + 1), 1 + random.below(60)});
  if (random.below(3) == 0) {
    drawn.features.emplace_back("hosts");
    for (std::size_t i = 0; i < o.nodes; ++i) {
      o.hosts.list.push_back(
          {.name = std::string(1, static_cast<char>('a' + i)),
           .address = "127.0.0.1:" + std::to_string(7600 + i),
           .peer = messages::to_hex(simulated_identity(o.seed, i).id().bytes())});
    }
    using enum host_fault::kind;
    constexpr std::array kinds{restart, resume, kill, leave, suspend, partition, stop};
    if (random.below(5) > 0)
      drawn.host_faults.push_back({kinds.at(random.below(kinds.size())), any_member(o.nodes).value,
                                   milliseconds(20 + random.below(300)),
                                   milliseconds(100 + random.below(9000))});
    return;
  }
  if (random.below(3) == 0) o.emulate.loss = 0.2 * random.uniform();
  if (random.below(3) == 0) o.emulate.duplicate = 0.2;
  if (random.below(3) == 0) o.emulate.reorder = 0.3;
  if (random.below(2) == 0)
    o.emulate.latency = o.emulate.jitter = milliseconds(1 + random.below(20));
  if (random.below(5) > 0) return;
  const milliseconds start(random.below(300));
  o.emulate.partitions.push_back({start, start + milliseconds(1 + random.below(5000)), {{}, {}}});
  for (std::uint32_t i = 0; i < o.nodes; ++i)
    o.emulate.partitions[0].groups[random.below(2)].push_back({i});
}

struct counted_search {
  run_history history;
  std::uint64_t calls = 0;  ///< Of honest nodes: what a liar calls is not known.
};

counted_search run_counted(scenario drawn) {
  const objective_habits habits(drawn.seed);
  const auto calls = std::make_shared<std::uint64_t>(0);
  std::uint64_t processes = 0;
  const auto honest = drawn.options.nodes - drawn.options.adversaries.count;
  const auto noise =
      std::make_shared<messages::random_source>(messages::substream(drawn.seed, "noise"));
  const auto function = [=](const optimizers::trial& at) {
    if (at.worker < honest) ++*calls;
    if (habits.fails && std::fmod(std::abs(at["width"]) * 1000, 1) > 0.9)
      throw std::runtime_error("a planted failure");
    return optimizers::outputs(
        true_value(at["width"], at["rate"], at["ribs"], at.text("material") == "steel") +
            (habits.is_noisy ? noise_width * noise->uniform() : 0),
        {at["width"] - 3});
  };
  drawn.plug = [&](plug_ins& own, std::optional<std::size_t> /*host*/) {
    own.objective = optimizers::black_box_of(function);
  };
  drawn.tamper = [&, planted = drawn.tamper](plan& run) {
    dynamic_cast<running_search&>(*run.search).process_number = ++processes;
    if (planted) planted(run);
  };
  auto history = run_scenario(drawn);
  return {std::move(history), *calls};
}

void check_journal(const scenario& drawn, const counted_search& run,
                   const optimizers::journal& journal, invariant_checks& checks) {
  const auto& o = drawn.options;
  checks.check(invariant::true_counts, journal.size() == o.search.evaluations,
               [&] { return "the journal has " + std::to_string(journal.size()) + " entries"; });
  const bool loses_nothing = drawn.host_faults.empty() && drawn.message_crashes.empty() &&
                             o.emulate.loss == 0 && o.emulate.partitions.empty();
  const auto is_honest = [&](const auto& entry) {
    return entry->node + o.adversaries.count < o.nodes;
  };
  if (loses_nothing)
    checks.check(invariant::true_counts,
                 std::cmp_equal(run.calls, std::ranges::count_if(journal, is_honest)), [&] {
                   return "the objective was called " + std::to_string(run.calls) + " times";
                 });
  for (const auto& entry : journal) {
    if (entry->verdict != optimizers::claim_verdict::disproved) continue;
    const auto& claimed = journal.at(entry->checks - 1);
    checks.check(invariant::no_false_accusation, !is_honest(claimed), [&] {
      return "a value of node " + std::to_string(claimed->node) + " is disproved";
    });
  }
}

void check_best(const run_result& result, invariant_checks& checks) {
  const auto& found = *result.search;
  const double value = true_value(std::get<double>(found["width"]), std::get<double>(found["rate"]),
                                  static_cast<double>(std::get<std::int64_t>(found["ribs"])),
                                  std::get<std::string>(found["material"]) == "steel");
  // A lie within some widths of the noise cannot be told from it.
  const bool is_true =
      std::abs(result.loss - value) <= 10 * noise_width && std::get<double>(found["width"]) <= 3;
  checks.check(invariant::bounded_influence, is_true, [&] {
    return "the best value is " + std::to_string(result.loss) + ", and not " +
           std::to_string(value);
  });
}

void check_undisturbed_points(const scenario& drawn, const optimizers::journal& journal,
                              invariant_checks& checks) {
  scenario calm{drawn.seed, drawn.options};
  calm.options.hosts.list.clear();
  calm.options.nodes = 1;
  calm.options.emulate = {};
  std::map<std::uint64_t, messages::tensor> expected;
  const auto undisturbed = run_counted(calm).history.results.at(0).search;
  for (const auto& entry : undisturbed->journal) expected.emplace(entry->number, entry->point);
  for (const auto& entry : journal) {
    if (entry->checks > 0) continue;
    const auto same = expected.find(entry->number);
    checks.check(invariant::resume_is_exact,
                 same != expected.end() &&
                     std::ranges::equal(same->second.doubles(), entry->point.doubles()),
                 [&] {
                   return "point " + std::to_string(entry->number) +
                          " differs from the undisturbed run's";
                 });
  }
}

}  // namespace

scenario draw_search(std::uint64_t seed) {
  scenario drawn{.seed = seed, .topology = "search"};
  messages::random_source random(messages::substream(seed, "search"));
  draw_optimizer(drawn, random);
  draw_problem(drawn, random);
  draw_search_faults(drawn, random);
  return drawn;
}

seed_report simulate_search(const scenario& drawn) {
  seed_report report{drawn.seed, drawn.topology, drawn.features, faults_of(drawn)};
  auto& checks = report.checks;
  const auto& o = drawn.options;
  const auto run = run_counted(drawn);
  const auto& results = run.history.results;
  report.outcome = results.empty() ? "no_result" : to_string(results[0].stopped_by);
  report.trace = trace_of(run.history);
  check_ending(run.history, checks);
  check_repeated(run.history, run_counted(drawn).history, checks);

  const auto whole = std::ranges::find_if(
      results, [](const auto& one) { return one.succeeded() && !one.search->journal.empty(); });
  const bool has_coordinator = std::ranges::none_of(drawn.host_faults, [](const auto& fault) {
    return fault.host == 0 && fault.what == host_fault::kind::kill;
  });
  std::string details;
  for (const auto& result : results) details += "; " + result.detail;
  if (has_coordinator)
    checks.check(invariant::enough_hosts_finish, whole != results.end(),
                 [&] { return "the search has not finished" + details; });
  if (whole == results.end()) return report;
  check_journal(drawn, run, whole->search->journal, checks);
  for (const auto& result : results) {
    if (!result.succeeded()) continue;
    const bool is_same = result.model == whole->model && !result.search->point.empty();
    checks.check(invariant::one_result, is_same, [&] {
      return "host " + result.host + " has another point after " +
             std::string(to_string(result.stopped_by)) + details;
    });
    if (is_same) check_best(result, checks);
  }
  if (o.rounds.mode == round_mode::synchronous && o.adversaries.count == 0 &&
      !objective_habits(drawn.seed).is_noisy)
    check_undisturbed_points(drawn, whole->search->journal, checks);
  return report;
}

}  // namespace starling::actors

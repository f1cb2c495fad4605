// Each row is the preset `federated` with some keys set, which the row names.

#include <algorithm>
#include <limits>
#include <map>
#include <memory>
#include <sstream>

#include "actors/core/swarm/prepare.hpp"
#include "actors/core/swarm/swarm_driver.hpp"
#include "deploy/config/presets.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/experiments/bench/bench.hpp"
#include "optimizers/core/data/load.hpp"

namespace starling::deploy {

namespace {

struct federated_run {
  swarm_options options;
  run_result result;
  double cpu = 0;  ///< Seconds from the end of the first round to that of the last but one.
};

struct federated_figure {
  const char* unit;
  double (*of)(const federated_run&);
};

double if_reached(const federated_run& run, double value) {
  return run.result.stopped_by == stop_reason::loss_reached
             ? value
             : std::numeric_limits<double>::infinity();
}

constexpr federated_figure rounds_to_goal{
    "rounds to 85 %",
    [](const federated_run& r) { return if_reached(r, static_cast<double>(r.result.rounds)); }};
constexpr federated_figure rounds_to_stay{
    "rounds until it stays above 85 % for ten", [](const federated_run& r) {
      const auto& all = r.result.per_round;
      const auto first =
          std::search_n(all.begin(), all.end(), 10, 0.85,
                        [](const round_report& one, double goal) { return one.accuracy >= goal; });
      return first == all.end() ? std::numeric_limits<double>::infinity()
                                : static_cast<double>(first->round);
    }};
constexpr federated_figure time_to_goal{"virtual seconds to 85 %", [](const federated_run& r) {
                                          return if_reached(r, r.result.virtual_seconds);
                                        }};
constexpr federated_figure final_accuracy{
    "% right", [](const federated_run& r) {
      double own = 0;
      for (const auto& one : r.result.personal)
        own += one.accuracy / static_cast<double>(r.result.personal.size());
      return 100 * (r.result.personal.empty() ? r.result.accuracy : own);
    }};
constexpr federated_figure megabytes_sent{"MB sent", [](const federated_run& r) {
                                            return static_cast<double>(r.result.bytes_sent) / 1e6;
                                          }};
constexpr federated_figure time_computing{
    "% of virtual time computing", [](const federated_run& r) {
      const auto told = static_cast<double>(r.result.rounds - (r.options.exchange.overlap ? 1 : 0));
      return 100 * told * std::chrono::duration<double>(r.options.faults.work).count() /
             r.result.virtual_seconds;
    }};
constexpr federated_figure members_rounds{
    "members' rounds per CPU second", [](const federated_run& r) {
      return static_cast<double>((r.result.rounds - 2) * r.result.per_round.front().accepted) /
             r.cpu;
    }};

/// A setting by itself, and with each method. Both are KEY=VALUE, parted by blanks.
struct comparison_of_methods {
  std::string group;
  std::string setting;
  std::vector<std::string> methods;
  std::vector<federated_figure> figures;
  std::uint64_t examples_max = 0;  ///< Ends a run before it has worked through more; 0: none.
};

struct federated_table {
  const std::string all = " rounds.sample=1 strategy.local_epochs=0 evaluation.every=0 ";
  const std::string eight = "swarm.nodes=8 strategy.local_steps=16 rounds.max=30" + all;
  const std::string outer = "server.kind=nesterov ";
  const std::string streamed =
      outer + "exchange.fragments=4 strategy.local_steps=4 rounds.max=120 ";
  const std::string iid = " data.partition.kind=iid ";
  const std::string rarely = "strategy.local_steps=1000 rounds.max=3";
  const std::string slow =
      "swarm.nodes=20 faults.work=1s faults.slow=4 rounds.staleness_max=50" + all;
  const std::string fedbuff = "rounds.mode=asynchronous rounds.fedbuff=true rounds.buffer=5 ";
  const std::vector<std::string> steps{"server.kind=momentum", outer + "server.learning_rate=0.3",
                                       "server.kind=adagrad", "server.kind=adam server.beta1=0.5",
                                       "server.kind=yogi server.beta1=0.5"};
  const std::vector<std::string> local{"strategy.kind=scaffold", "strategy.kind=feddyn",
                                       "strategy.kind=fedprox"};
  const std::string normed =
      "model.kind=network model.stack=[dense~32,batch_norm,relu,dense~auto] ";

  [[nodiscard]] std::vector<comparison_of_methods> among_honest() const {
    return {
        {"server", "rounds.until_accuracy=0.85", steps, {rounds_to_goal}},
        {"server", "rounds.max=100", steps, {rounds_to_stay}},
        {"local", "rounds.until_accuracy=0.85", local, {rounds_to_goal, megabytes_sent}},
        {"local", "rounds.max=100", local, {rounds_to_stay}},
        {"local",
         "data.partition.kind=dirichlet data.partition.alpha=0.1 rounds.until_accuracy=0.85",
         {"strategy.kind=fednova strategy.local_steps=60"},
         {rounds_to_goal}},
        {"diloco", eight + "rounds.max=15", {outer}, {final_accuracy}},
        {"diloco", eight + "rounds.max=100", {outer}, {final_accuracy}},
        {"diloco",
         eight,
         {outer, outer + "topology.kind=ring", outer + "topology.kind=pairs",
          outer + "exchange.compression=int4", outer + "exchange.compression=top_k:0.05+int4",
          outer + "exchange.compression=top_k:0.05+int4 exchange.compression_down=none", streamed,
          streamed + "exchange.overlap=true"},
         {final_accuracy, megabytes_sent}},
        {"interval",
         eight + iid + "strategy.local_steps=1 rounds.max=3000",
         {rarely},
         {final_accuracy, megabytes_sent}},
        {"interval",
         eight + "data.partition.kind=dirichlet rounds.max=200",
         {"strategy.local_steps_max=64"},
         {final_accuracy, megabytes_sent},
         256'000},
        {"slow-link",
         "swarm.nodes=2 topology.kind=mesh links.emulate.bandwidth=1Mbit/s "
         "links.emulate.latency=50ms strategy.local_steps=1 faults.work=10ms rounds.max=6000" +
             all + iid,
         {"strategy.local_steps=1500 faults.work=15s rounds.max=4",
          "strategy.local_steps=100 faults.work=1s rounds.max=61 exchange.overlap=true"},
         {time_computing, final_accuracy}},
        {"fedbuff",
         slow + "rounds.until_accuracy=0.85 rounds.max=3000 evaluation.every=1",
         {fedbuff + "evaluation.every=20"},
         {time_to_goal}},
        {"personal",
         "swarm.nodes=20 rounds.max=60" + all,
         {normed, normed + "strategy.personal=[layers.1.]", normed + "strategy.ditto=1e-9",
          normed + "strategy.ditto=0.5", "strategy.personal=[layers.1.]", "strategy.ditto=1e-9"},
         {final_accuracy}},
        {"population",
         "data.partition.kind=resampled evaluation.every=0 rounds.max=1000 swarm.nodes=1000 "
         "rounds.sample=0.01",
         {"swarm.nodes=100000 rounds.sample=0.0001"},
         {members_rounds}},
        {"by-loss",
         "swarm.nodes=50 rounds.sample=1 rounds.max=12 evaluation.every=0",
         {"aggregation.by_loss.drop=10"},
         {members_rounds}}};
  }

  void add_liars(std::vector<comparison_of_methods>& out) const {
    const auto beside_liars = [&](const std::string& setting, const std::string& rule,
                                  const char* liars) {
      out.push_back({"liars",
                     setting + " evaluation.every=0 evaluation.samples=5000 aggregation." + rule,
                     {std::string("adversaries.in_every_draw=true adversaries.count=") + liars},
                     {final_accuracy}});
    };
    const std::string by_loss = "by_loss.drop=2",
                      trimmed = "rule=trimmed_mean aggregation.byzantine=2";
    const std::string settled = " strategy.schedule=cosine";
    for (const auto& rule : {std::string("rule=mean"), trimmed, by_loss})
      beside_liars(settled, rule, "20");
    for (const auto& step : steps) beside_liars(step + settled, by_loss, "20");
    beside_liars(local.front() + settled, by_loss, "20");
    for (const char* rule : {"by_loss.drop=2", "by_loss.drop=4",
                             "by_loss.drop=3 aggregation.by_loss.leave_one_out=true",
                             "rule=multi_krum aggregation.byzantine=2"}) {
      beside_liars(eight + outer + "swarm.nodes=10 rounds.max=100", rule, "2");
    }
    beside_liars(eight + iid + rarely + " swarm.nodes=10", by_loss, "2");
    // Liars are among the fast: 17 of them give 2.1 of ten answers, and 20 give 2.4.
    for (const char* liars : {"17", "20"}) {
      beside_liars(slow + fedbuff +
                       "swarm.nodes=100 faults.slow=20 rounds.staleness_max=200 rounds.buffer=10 "
                       "rounds.max=6000" +
                       settled,
                   by_loss, liars);
    }
  }
};

std::vector<comparison_of_methods> comparisons() {
  const federated_table table;
  auto all = table.among_honest();
  table.add_liars(all);
  return all;
}

/// The later of two with one key holds. "~" stands for a blank in a value.
std::map<std::string, std::string> keys_in(const std::string& sets) {
  std::map<std::string, std::string> all;
  std::istringstream words(sets);
  for (std::string word; words >> word;) {
    std::ranges::replace(word, '~', ' ');
    all[word.substr(0, word.find('='))] = word.substr(word.find('=') + 1);
  }
  return all;
}

std::string as_json_text(const std::string& sets) {
  std::string text;
  for (const auto& [key, value] : keys_in(sets))
    text.append(" ").append(key).append("=").append(value);
  return json_text(text.empty() ? text : text.substr(1));
}

/// Twenty members with 100 images each, and 500 held out; each sees them before a background of its
/// own, with each pixel uniform in [0, 1].
optimizers::data_split with_shifted_features(const optimizers::data_split& mnist,
                                             std::uint64_t seed) {
  constexpr std::size_t count = 20, train = 100, test = 500;
  const auto shifted = [seed](const optimizers::dataset& from, std::size_t each) {
    if (from.size() < count * each) throw invalid_swarm("--data", "it is smaller than MNIST");
    auto to = std::make_shared<optimizers::dataset>();
    to->features = from.features;
    to->classes = from.classes;
    for (std::size_t i = 0; i < count * each; ++i) {
      messages::random_source background(messages::substream(seed, "background", i / each));
      for (const float x : from.input(i))
        to->inputs.push_back(x + static_cast<float>(background.uniform()));
      to->targets.push_back(from.targets[i]);
    }
    return to;
  };
  return {.train = shifted(*mnist.train, train),
          .test = shifted(*mnist.test, test),
          .members = std::vector<optimizers::member_examples>(count, {"member", train, test})};
}

federated_run run_federated(swarm_options options, const optimizers::data_split& data,
                            std::uint64_t examples_max) {
  actors::plug_ins own;
  own.data.emplace(data);
  auto ready = actors::prepare(options, own);
  federated_run out{options, {}};
  std::uint64_t within = 0;
  actors::run_settings settings;
  settings.virtual_time = true;
  settings.on_round = [&, counters = ready.run.counters](const round_report& r) {
    if (r.round == 1) out.cpu -= cpu_seconds();
    if (r.round + 1 == options.rounds.max) out.cpu += cpu_seconds();
    if (counters->samples_worked <= examples_max) within = r.round;
  };
  out.result = succeeded(actors::run_in_process(std::move(ready.run), settings));
  if (examples_max == 0 || within == options.rounds.max) return out;
  options.rounds.max = within;
  return run_federated(std::move(options), data, 0);
}

/// A row for each figure.
std::vector<measurement> measure_method(const comparison_of_methods& of, const std::string& method,
                                        const optimizers::data_split& mnist, std::size_t seeds) {
  std::vector<override_value> sets;
  for (const auto& [key, value] : keys_in(of.setting + ' ' + method))
    sets.push_back({key, value, key});
  auto file = read_swarm_text(find_preset("federated")->text, "federated", ".", sets);
  if (!file) throw std::logic_error(to_string(file.error()));
  std::vector<measurement> rows;
  for (const auto& figure : of.figures) {
    rows.push_back({"federated",
                    {{"group", json_text(of.group)},
                     {"setting", as_json_text(of.setting)},
                     {"method", as_json_text(method)}},
                    figure.unit,
                    {},
                    "",
                    0});
  }
  for (auto& seed = file->options.seed = 1; seed <= seeds; ++seed) {
    const auto data = of.group == "personal" ? with_shifted_features(mnist, seed) : mnist;
    const auto run = run_federated(file->options, data, of.examples_max);
    for (std::size_t i = 0; i < rows.size(); ++i) rows[i].values.push_back(of.figures[i].of(run));
  }
  return rows;
}

void set_limits(std::vector<measurement>& rows, const std::vector<measurement>& baseline) {
  for (std::size_t i = 0; i < baseline.size(); ++i) {
    rows[i].limit_what = "the setting without the method";
    rows[i].limit_value = median(baseline[i].values);
  }
}

}  // namespace

std::vector<std::string> bench_federated_groups() {
  std::vector<std::string> names;
  for (const auto& one : comparisons()) {
    if (names.empty() || names.back() != one.group) names.push_back(one.group);
  }
  return names;
}

void bench_federated(const federated_case& c, bench_sink& out) {
  const auto mnist = optimizers::load(dataset::idx{c.path}, 1);
  if (!mnist) throw invalid_swarm("--data", optimizers::to_string(mnist.error()));
  std::vector<bench_step> steps;
  const auto all = comparisons();
  for (const auto& one : all) {
    if (!c.groups.empty() && std::ranges::find(c.groups, one.group) == c.groups.end()) continue;
    // Without its baseline, a method's rows have no limit.
    const auto baseline = std::make_shared<std::vector<measurement>>();
    const auto name = one.group + ' ' + as_json_text(one.setting);
    steps.push_back(
        {name, [&, baseline] { *baseline = measure_method(one, "", *mnist, c.seeds); }});
    for (const auto& method : one.methods) {
      steps.push_back({name + " with " + as_json_text(method), [&, baseline] {
                         auto rows = measure_method(one, method, *mnist, c.seeds);
                         set_limits(rows, *baseline);
                         out.add_all(rows);
                       }});
    }
  }
  out.run(steps);
}

}  // namespace starling::deploy

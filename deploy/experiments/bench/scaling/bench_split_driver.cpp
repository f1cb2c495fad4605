#include <deque>
#include <fstream>
#include <future>
#include <optional>
#include <thread>

#include "actors/split/cut_choice.hpp"
#include "actors/split/split_plan.hpp"
#include "actors/system/child_driver.hpp"
#include "actors/system/passing_folder_driver.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/experiments/bench/link/host_pair.hpp"
#include "deploy/experiments/bench/scaling/bench_scaling.hpp"
#include "deploy/experiments/bench/scaling/simulated_stages.hpp"
#include "deploy/report/run_json.hpp"
#include "optimizers/core/models/zoo.hpp"

namespace starling::deploy {

namespace {

using command_words = std::vector<std::string>;

/// Runs this program once for each command, all at the same time. Returns what each has printed.
std::vector<std::string> run_together(std::vector<command_words> commands) {
  std::vector<std::unique_ptr<actors::child>> children;
  for (auto& words : commands) {
    words.insert(words.begin(), std::filesystem::read_symlink("/proc/self/exe"));
    auto started = actors::child::start(words, actors::child::lifetime::starting_thread);
    if (!started) throw std::runtime_error(started.error());
    children.push_back(*std::move(started));
  }
  std::vector<std::string> printed(children.size()), logs(children.size());
  for (bool is_running = true; std::exchange(is_running, false);) {
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
    for (std::size_t i = 0; i < children.size(); ++i) {
      printed[i] += children[i]->read_out();
      logs[i] += children[i]->read_err();
      const auto status = children[i]->ended();
      if (status > 0)
        throw std::runtime_error("a process has ended with status " + std::to_string(*status) +
                                 ": " + logs[i] + children[i]->read_err());
      is_running = is_running || !status || children[i]->out() >= 0;
    }
  }
  return printed;
}

class split_bench {
 public:
  split_bench(const scaling_case& c, bench_sink& out) : c_(c), out_(out) {}

  void run() {
    const auto has = [this](const char* group) { return std::ranges::count(c_.groups, group) > 0; };
    std::vector<bench_step> steps;
    if (has("cores")) steps.push_back({"cores", [this] { two_cores(); }});
    const auto add_sizes = [&](const std::string& group,
                               void (split_bench::*measure)(std::size_t)) {
      const auto add_size = [&](std::size_t members) {
        steps.push_back({group + ", " + std::to_string(members) + " members",
                         [this, measure, members] { (this->*measure)(members); }});
      };
      add_size(1);
      for (const auto members : c_.members) {
        if (members > 1) add_size(members);
      }
    };
    if (has("speed")) add_sizes("speed", &split_bench::speed);
    if (has("memory")) add_sizes("memory", &split_bench::memory);
    out_.run(steps);
  }

 private:
  static constexpr std::size_t repetitions = 5;

  /// At most ten parts, where the number of members allows that.
  static std::size_t parts_for(std::size_t members) {
    auto parts = std::min<std::size_t>(10, members);
    while (members % parts != 0) --parts;
    return parts > 1 ? parts : members;
  }

  /// `batch`: of each pipeline.
  [[nodiscard]] swarm_options swarm(std::size_t members, std::size_t batch) const {
    swarm_options o;
    o.nodes = members;
    o.topology = topology::mesh{};
    o.split.parts = parts_for(members);
    optimizers::decoder_shape shape{24, c_.width, c_.width / 64, 2'048};
    shape.vocabulary = shape.vocabulary * c_.width / 1'024;
    o.model = model::network{optimizers::decoder_layers(shape)};
    std::ofstream text(path("text.txt"));
    for (std::size_t i = 0; i < 4'096; ++i) text << i * i << ' ';
    o.data = dataset::text{path("text.txt"), c_.tokens, 0.2};
    o.partition = partition::resampled{.examples = batch};  // all batches are full
    o.strategy = strategy::adamw{
        .learning_rate = 1e-4F, .work = {.batch = batch, .local_steps = 1, .micro_batches = batch}};
    o.rounds.max = c_.rounds;
    o.evaluation = {.every = 0, .samples = 1};
    return o;
  }

  [[nodiscard]] std::string path(const std::string& name) const { return folder_.path() / name; }

  /// Each process gets its own words after the swarm file.
  [[nodiscard]] std::vector<run_result> run_swarm(const swarm_options& o,
                                                  std::vector<command_words> processes) const {
    std::ofstream(path("swarm.yaml")) << to_yaml(o);
    for (auto& words : processes) {
      words.insert(words.begin(), {o.hosts.list.empty() ? "run" : "node", path("swarm.yaml"),
                                   "--quiet", "--json=-"});
      if (o.hosts.list.empty()) words.emplace_back("--no-report");
    }
    std::vector<run_result> results;
    for (const auto& printed : run_together(std::move(processes)))
      results.push_back(from_json(printed).value());
    return results;
  }

  void add(std::size_t members, const char* basis, const std::vector<std::size_t>& cut,
           const char* unit, std::vector<double> values, const char* limit_what, double limit) {
    measurement row{"scaling",
                    {{"model", json_text("transformer")},
                     {"width", std::to_string(c_.width)},
                     {"members", std::to_string(members)},
                     {"basis", json_text(basis)}},
                    unit,
                    std::move(values),
                    limit_what,
                    limit};
    if (!cut.empty()) row.parameters.emplace_back("blocks", '[' + actors::cut_text(cut) + ']');
    out_.add(row);
  }

  /// Each repetition is a measurement of its own.
  const measured_stages& times(std::size_t repetition = 0) {
    while (times_.size() <= repetition) times_.push_back(measure_stages(swarm(2, 1)));
    return times_[repetition];
  }

  static std::vector<double> repeated(const std::function<double(std::size_t)>& measure) {
    std::vector<double> values;
    for (std::size_t i = 0; i < repetitions; ++i) values.push_back(measure(i));
    return values;
  }

  void speed(std::size_t members) {
    const auto in_ms = [](const actors::stage_times& of) {
      return std::chrono::duration<double, std::milli>(of.forward + of.backward).count();
    };
    if (members == 1) {
      return add(1, "measured", {}, "ms for one block and micro-batch",
                 repeated([&](auto i) { return in_ms(times(i).block); }),
                 "the same for the embedding and the output layer", in_ms(times().ends));
    }
    const auto pipelines = members / parts_for(members);
    const auto batch = (c_.micro_batches + pipelines - 1) / pipelines;
    auto o = swarm(members, batch);
    o.emulate.bandwidth_bits_per_second = c_.megabits_per_second * 1'000'000;
    o.emulate.latency = std::chrono::microseconds(c_.latency_microseconds);
    const auto n = static_cast<double>(members);
    const auto speed_with = [&](std::optional<std::size_t> slow_part) {
      return repeated([&](auto i) {
        return unsplit_seconds(times(i), batch * pipelines) /
               simulate_round(o, times(i), slow_part).seconds;
      });
    };
    add(members, "simulated", simulate_round(o, times()).cut, "times as fast as one node",
        speed_with({}), "computed: the nodes, each with one thread, as is the one node", n);
    if (pipelines > 1) return;
    simulated_round worst;
    std::size_t worst_part = 0;
    for (std::size_t part = 0; part < members; ++part) {
      if (auto round = simulate_round(o, times(), part); round.seconds > worst.seconds) {
        worst = std::move(round);
        worst_part = part;
      }
    }
    add(members, "simulated", worst.cut, "times as fast with any one node at half speed",
        speed_with(worst_part), "computed: the sum of the speeds", n - 0.5);
  }

  void two_cores() {
    constexpr std::size_t batch = 16;
    auto split = swarm(2, batch);
    auto whole = swarm(1, batch);
    // The first round allocates, and the last one evaluates.
    split.rounds.max = whole.rounds.max = c_.rounds + 2;
    const auto rate_of = [this](const run_result& result) {
      std::vector<double> seconds;
      for (std::size_t i = 1; i <= c_.rounds; ++i)
        seconds.push_back(result.per_round.at(i).seconds);
      return batch / median(seconds);
    };
    std::vector<double> together, apart, predicted;
    for (std::size_t i = 0; i < repetitions; ++i) {
      // Two cores share caches and memory, so both are busy while the stages are timed.
      auto beside = std::async(std::launch::async, measure_stages, split);
      const auto timed = measure_stages(split);
      beside.get();
      const auto simulated = simulate_round(split, timed);
      split.split.blocks = simulated.cut;
      const auto both = run_swarm(whole, {{"--threads=1"}, {"--threads=1"}});
      apart.push_back(rate_of(both[0]) + rate_of(both[1]));
      together.push_back(rate_of(run_swarm(split, {{"--threads=2"}}).front()));
      // The simulation gives a ratio to one node, so a real node calibrates it.
      predicted.push_back(apart.back() / 2 * unsplit_seconds(timed, batch) / simulated.seconds);
    }
    add(2, "measured", *split.split.blocks, "micro-batches per second of two stages", together,
        "two independent runs with one thread each", median(apart));
    add(2, "simulated", *split.split.blocks, "micro-batches per second of two stages", predicted,
        "the measured figure", median(together));
  }

  static double peak_of(const std::vector<run_result>& all) {
    return static_cast<double>(
        std::ranges::max(all, {}, &run_result::peak_rss_bytes).peak_rss_bytes);
  }

  void memory_alone() {
    const auto& model = times().model;
    const auto model_bytes = static_cast<double>(
        sizeof(float) * (model.blocks * model.block.parameters + model.ends.parameters));
    auto whole = swarm(1, 2);
    whole.checkpoint = {1, path("checkpoint")};
    peak_alone_ = peak_of(run_swarm(whole, {{"--threads=2"}}));
    add(1, "measured", {}, "MiB at the peak, with two threads and checkpoints",
        {*peak_alone_ / (1 << 20)}, "computed: one copy of the model", model_bytes / (1 << 20));
  }

  /// A process reaches its peak with far fewer micro-batches than a step may have.
  void memory(std::size_t members) {
    if (members == 1) return memory_alone();
    if (!peak_alone_) throw std::runtime_error("it needs the peak of one node, which has failed");
    const double alone = *peak_alone_;
    auto o = swarm(members, std::min(c_.micro_batches, 2 * parts_for(members)));
    // Hosts that share cores cannot time themselves.
    o.split.blocks = simulate_round(o, times()).cut;
    o.checkpoint.every = 1;
    o.hosts.start_within = o.hosts.finish_within = o.hosts.return_within = o.hosts.silence_max =
        std::chrono::minutes(10);
    std::vector<command_words> hosts;
    for (std::size_t i = 0; i < members; ++i) {
      const auto name = "host-" + std::to_string(members) + '-' + std::to_string(i);
      const auto peer =
          run_together({{"keygen", "--force", "-o", path(name)}}).front().substr(0, 64);
      o.hosts.list.push_back(
          {.name = name, .address = "127.0.0.1:" + std::to_string(free_port()), .peer = peer});
      hosts.push_back({"--as", name, "--key", path(name), "--threads=1", "--set",
                       "checkpoint.path=" + path(name + ".checkpoint")});
    }
    add(members, "measured", *o.split.blocks, "% of one node's peak memory at the largest host",
        {100 * peak_of(run_swarm(o, hosts)) / alone}, "computed: equal parts",
        100 / static_cast<double>(o.split.parts));
  }

  const scaling_case& c_;
  bench_sink& out_;
  actors::passing_folder folder_;
  std::deque<measured_stages> times_;
  std::optional<double> peak_alone_;
};

}  // namespace

void bench_split(const scaling_case& c, bench_sink& out) {
  split_bench(c, out).run();
}

}  // namespace starling::deploy

#include <cblas.h>
#include <malloc.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstring>
#include <fstream>
#include <memory>
#include <numeric>
#include <span>

#include "actors/core/jury/thread_workers_driver.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "aggregation/catalogue/rules.hpp"
#include "aggregation/robust/before/composed.hpp"
#include "deploy/experiments/bench/bench.hpp"
#include "messages/types/random.hpp"

namespace starling::deploy {

namespace {

using aggregation::gathering;
using messages::contribution;

/// Makes every row that pre-steps leave, block by block, and keeps none of them.
class every_row final : public aggregation::rule {
 public:
  [[nodiscard]] std::string_view name() const override { return "every_row"; }
  [[nodiscard]] std::size_t contributions_min(std::size_t) const override { return 1; }
  messages::result<messages::combination, aggregation::rule_error> decide(
      gathering& heard) override {
    constexpr std::size_t columns = 512;
    aggregation::kernels::each_chunk(
        heard.threads(), heard.dimension(), [&](std::size_t begin, std::size_t size) {
          aggregation::kernels::column_reader reader(heard.rows());
          std::vector<float> block(heard.size() * columns);
          for (std::size_t k = 0; k < size; k += columns) {
            reader.load(begin + k, std::min(columns, size - k), block.data(), columns);
          }
        });
    return messages::combination{};
  }
};

std::vector<contribution> proposals(std::size_t n, std::size_t d) {
  std::vector<contribution> all(n);
  for (std::size_t i = 0; i < n; ++i) {
    messages::random_source random(messages::substream(1, "bench", i));
    all[i].sender = messages::node_id{static_cast<std::uint32_t>(i)};
    all[i].samples.value = 1;
    all[i].parameters = messages::tensor::uninitialised(d);
    for (float& v : all[i].parameters.mutate()) v = static_cast<float>(random.normal());
  }
  for (const auto& c : all) static_cast<void>(c.parameters.all_finite());  // looked at on arrival
  return all;
}

double milliseconds(const std::function<void()>& work) {
  const auto start = std::chrono::steady_clock::now();
  work();
  return std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - start)
      .count();
}

/// How long each run takes, after others that are not counted: a new thread gets a core of its own
/// only some 30 ms after the first ask for it.
std::vector<double> times_of(const std::function<void()>& work, std::size_t repetitions) {
  constexpr double uncounted_ms = 100;
  for (double passed = 0; passed < uncounted_ms;) passed += milliseconds(work);
  std::vector<double> times(repetitions);
  for (double& t : times) t = milliseconds(work);
  return times;
}

/// Reads a row in eight places side by side: a core gets more from memory in several streams than
/// in one. Returns a sum of what it read.
std::uint64_t read_all(std::span<const float> row) {
  constexpr std::size_t places = 8;
  const auto words = std::as_bytes(row);
  const std::size_t apart = words.size() / places / sizeof(std::uint64_t) * sizeof(std::uint64_t);
  std::uint64_t sum = 0;
  for (std::size_t at = 0; at < apart; at += sizeof(std::uint64_t)) {
    for (std::size_t place = 0; place < places; ++place) {
      std::uint64_t word = 0;
      std::memcpy(&word, words.data() + place * apart + at, sizeof(word));
      sum += word;
    }
  }
  return sum;
}

/// The least that any rule must do: read its input once, on as many threads as it may use.
double reading(const std::vector<contribution>& all, std::size_t threads) {
  const actors::thread_workers workers(threads);
  std::vector<std::uint64_t> kept(all.size());
  const auto times = times_of(
      [&] {
        workers.each(all.size(),
                     [&](std::size_t row) { kept[row] += read_all(all[row].parameters.values()); });
      },
      5);
  volatile const std::uint64_t used = std::accumulate(kept.begin(), kept.end(), std::uint64_t{0});
  static_cast<void>(used);
  return median(times);
}

/// Resident memory at its highest since `forget`.
std::uint64_t resident_peak_bytes() {
  std::ifstream status("/proc/self/status");
  std::string word;
  while (status >> word) {
    std::uint64_t kilobytes = 0;
    if (word == "VmHWM:" && status >> kilobytes) return kilobytes * 1024;
  }
  return 0;
}
void forget_peak() {
  std::ofstream("/proc/self/clear_refs") << "5";
}

/// What two rounds of a fresh rule take beside their input, with what it carries from one to the
/// other. Freed storage is used again and would not be seen: it is taken away first.
double mebibytes_beside(aggregation::rule& fresh, const std::vector<contribution>& all,
                        const aggregation::round_context& context) {
  constexpr std::size_t kept_bytes = 32U << 20U;  // more than tensors keep of what is freed
  constexpr std::size_t kept_from = 64U << 10U;   // and of what size
  const std::size_t dimension = all.front().parameters.size();
  std::vector<messages::tensor> taken;
  for (std::size_t bytes = 0; bytes < kept_bytes; bytes += std::max(4 * dimension, kept_from)) {
    taken.push_back(messages::tensor::uninitialised(dimension));
  }
  malloc_trim(0);
  const auto before = resident_bytes();
  forget_peak();
  for (int round = 0; round < 2; ++round) static_cast<void>(fresh.combine(all, context));
  const auto peak = resident_peak_bytes();
  return static_cast<double>(peak - std::min(peak, before)) / static_cast<double>(1 << 20);
}

std::unique_ptr<aggregation::rule> made(const aggregation_case& c) {
  aggregation_options o;
  o.bucket = c.bucket;
  for (const std::string& step : c.before) {
    const auto names = aggregation::pre_step_names();
    const auto at = std::find(names.begin(), names.end(), step);
    if (at == names.end()) throw invalid_swarm("--before", "there is no pre-step '" + step + "'");
    o.before.push_back(static_cast<before>(at - names.begin()));
  }
  if (c.rule == "none") {
    std::vector<std::unique_ptr<aggregation::pre_step>> steps;
    for (const auto step : o.before) steps.push_back(aggregation::make_pre_step(step, o));
    return std::make_unique<aggregation::composed>(std::move(steps), std::make_unique<every_row>());
  }
  auto described = aggregation::rule_options_by_name(c.rule, c.byzantine);
  if (!described) throw invalid_swarm("--rule", described.error());
  o.rule = *std::move(described);
  if (auto* median = std::get_if<rule::geometric_median>(&o.rule))
    median->iterations = c.iterations;
  return std::move(*aggregation::make_rule(o));
}

struct case_figures {
  measurement time;
  measurement memory;
};

case_figures measure(const aggregation_case& c, const std::vector<contribution>& all,
                     double read_once) {
  const auto rule = made(c);  // one for all repetitions: it carries on as in a run
  if (const auto why = aggregation::refuse_illegal(*rule, c.nodes, c.byzantine)) {
    throw invalid_swarm("--f", *why);
  }
  const actors::thread_workers threads(c.threads);
  aggregation::round_context context;
  context.byzantine = c.byzantine;
  context.trusted = messages::node_id{0};
  context.threads = &threads;
  case_figures out;
  out.time = {"aggregation",
              {{"rule", '"' + std::string(rule->name()) + '"'},
               {"n", std::to_string(c.nodes)},
               {"f", std::to_string(c.byzantine)},
               {"d", std::to_string(c.dimension)},
               {"threads", std::to_string(c.threads)}},
              "ms",
              {},
              "these threads read the input once",
              read_once};
  out.memory = out.time;
  out.memory.unit = "MiB above the input at peak";
  out.memory.limit_what = "two vectors of d floats";
  out.memory.limit_value = 2.0 * 4 * static_cast<double>(c.dimension) / (1 << 20);
  out.memory.values.push_back(mebibytes_beside(*made(c), all, context));
  out.time.values = times_of(
      [&] {
        if (const auto done = rule->combine(all, context); !done) {
          throw invalid_swarm("--rule", std::string(aggregation::to_string(done.error())));
        }
      },
      c.repetitions);
  return out;
}

/// The cases of the published table.
std::vector<aggregation_case> table() {
  const aggregation_case base{.rule = "mean", .nodes = 50, .byzantine = 10, .dimension = 1'000'000};
  std::vector<aggregation_case> all;
  for (const char* rule : {"mean", "median", "trimmed_mean", "meamed", "phocas", "krum",
                           "multi_krum", "geometric_median", "centered_clipping", "monna",
                           "covariance_filter", "dnc", "sign_guard", "fltrust"}) {
    all.push_back(base);
    all.back().rule = rule;
    if (all.back().rule == "geometric_median") all.back().iterations = 3;
  }
  all.push_back(base);
  all.back().rule = "geometric_median";  // to convergence
  all.push_back(base);
  all.back().rule = "bulyan";
  all.back().byzantine = 11;
  for (const char* rule : {"none", "trimmed_mean", "krum"}) {
    all.push_back(base);
    all.back().rule = rule;
    all.back().before = {"nnm"};
  }
  all.push_back({.rule = "mda", .nodes = 20, .byzantine = 4, .dimension = 100'000});
  return all;
}

/// The cases of the published table of how the cost grows with n and d: f = n / 5.
std::vector<aggregation_case> growth() {
  constexpr std::array<std::pair<std::size_t, std::size_t>, 9> sizes = {{{10, 100'000},
                                                                         {10, 1'000'000},
                                                                         {20, 100'000},
                                                                         {20, 1'000'000},
                                                                         {50, 10'000},
                                                                         {50, 100'000},
                                                                         {50, 1'000'000},
                                                                         {100, 100'000},
                                                                         {200, 100'000}}};
  std::vector<aggregation_case> all;
  for (const auto& [n, d] : sizes) {
    aggregation_case one{.nodes = n, .byzantine = n / 5, .dimension = d, .iterations = 3};
    for (const char* rule :
         {"mean", "median", "trimmed_mean", "krum", "geometric_median", "covariance_filter"}) {
      one.rule = rule;
      all.push_back(one);
    }
    one.before = {"nnm"};
    for (const char* rule : {"krum", "none"}) {
      one.rule = rule;
      all.push_back(one);
    }
  }
  return all;
}

}  // namespace

void bench_aggregation(const aggregation_case& c, bench_sink& out) {
  openblas_set_num_threads(1);  // as in a swarm: its threads are those of the rule
  std::vector<contribution> all;
  double read_once = 0;
  const auto measure_one = [&](const aggregation_case& one) {
    if (all.size() != one.nodes || all.front().parameters.size() != one.dimension) {
      all.clear();
      all = proposals(one.nodes, one.dimension);
      read_once = reading(all, c.threads);
    }
    const auto figures = measure(one, all, read_once);
    out.add_all({figures.time, figures.memory});
  };
  if (c.rule != "all" && c.rule != "growth") return measure_one(c);
  std::vector<bench_step> steps;
  for (aggregation_case& one : c.rule == "all" ? table() : growth()) {
    one.threads = c.threads;
    one.repetitions = c.repetitions;
    steps.push_back({(one.before.empty() ? "" : one.before.front() + '+') + one.rule +
                         " n=" + std::to_string(one.nodes) + " d=" + std::to_string(one.dimension),
                     [&, one] { measure_one(one); }});
  }
  out.run(steps);
}

}  // namespace starling::deploy

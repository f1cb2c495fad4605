#include <algorithm>
#include <chrono>
#include <fstream>
#include <future>
#include <iterator>
#include <memory>
#include <nlohmann/json.hpp>
#include <sstream>
#include <stdexcept>
#include <variant>

#include <malloc.h>
#include <poll.h>
#include <unistd.h>

#include "actors/core/jury/thread_workers_driver.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/core/swarm/swarm_driver.hpp"
#include "actors/system/child_driver.hpp"
#include "deploy/experiments/bench/bench.hpp"
#include "optimizers/core/gradient/stepping_model.hpp"
#include "optimizers/core/kernels/blas.hpp"
#include "optimizers/core/kernels/products/weight_products.hpp"
#include "optimizers/core/machine/cores_driver.hpp"
#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/networks/network.hpp"

namespace starling::deploy {

namespace {

using std::chrono::steady_clock;

constexpr std::size_t members = 10;
constexpr std::size_t text_length = 64;

struct subject {
  const char* name;
  model::options what;
  std::vector<std::size_t> shape;  ///< Of an example.
  std::size_t classes;
};

const std::vector<subject>& subjects() {
  static const std::vector<subject> all{
      {"mlp", model::mlp{{784, 128, 10}}, {28, 28}, 10},
      {"cnn-small", model::cnn_small{}, {28, 28}, 10},
      {"cnn-small:colour", model::cnn_small{}, {32, 32, 3}, 10},
      {"resnet-8", model::resnet_8{}, {28, 28}, 10},
      {"transformer-tiny", model::transformer_tiny{}, {1, text_length, 1}, 256},
      {"gpt-small", model::gpt_small{}, {1, text_length, 1}, 50'257}};
  return all;
}

/// Random examples: what is timed does not depend on what they mean.
std::shared_ptr<const optimizers::dataset> examples_for(const subject& one, std::size_t count) {
  auto data = std::make_shared<optimizers::dataset>();
  data->name = "random";
  data->shape = one.shape;
  data->classes = one.classes;
  data->features = 1;
  for (const std::size_t extent : one.shape) data->features *= extent;
  messages::random_source random(1);
  const bool text = one.shape.size() == 3 && one.shape.front() == 1;
  for (std::size_t i = 0; i < count * data->features; ++i) {
    data->inputs.push_back(static_cast<float>(text ? static_cast<double>(random.below(one.classes))
                                                   : random.uniform()));
  }
  for (std::size_t i = 0; i < count; ++i) {
    data->targets.push_back(static_cast<float>(random.below(one.classes)));
  }
  return data;
}

/// The program that the same steps are asked of, in turn.
class peer {
 public:
  explicit peer(const std::string& command) {
    std::istringstream words(command);
    auto started = actors::child::start({std::istream_iterator<std::string>(words), {}});
    if (!started) throw invalid_swarm("--beside", started.error());
    program_ = *std::move(started);
  }

  /// `what` becomes its name for people.
  double ask(const std::string& name, std::size_t batch, const char* figure, std::string& what) {
    program_->send(name + ' ' + std::to_string(batch) + ' ' + figure + '\n');
    program_->flush();
    std::string line;
    while (line.find('\n') == line.npos) {
      pollfd said{program_->out(), POLLIN, 0};
      ::poll(&said, 1, -1);
      line += program_->read_out();
      if (program_->out() < 0) {
        throw invalid_swarm("--beside", "it has ended: " + program_->read_err());
      }
    }
    line.erase(line.find_last_not_of("\r\n") + 1);
    const auto read = nlohmann::json::parse(line, nullptr, false);
    if (!read.is_object() || !read.contains("value") || !read["value"].is_number()) {
      throw invalid_swarm(
          "--beside", "it says '" + line + "' (accepted: {\"value\": 1.5, \"library\": \"...\"})");
    }
    what = read.value("library", "it");
    return read["value"].get<double>();
  }

 private:
  std::unique_ptr<actors::child> program_;
};

/// Steps of one process until half a second is over: milliseconds of each.
double own_step(const optimizers::model& learned, std::vector<float>& parameters,
                const optimizers::batch& examples) {
  learned.descend(parameters, examples, 0.01F);
  std::vector<double> times;
  const auto begun = steady_clock::now();
  do {
    const auto start = steady_clock::now();
    learned.descend(parameters, examples, 0.01F);
    times.push_back(1000 * seconds_since(start));
  } while (seconds_since(begun) < 0.5);
  return median(times);
}

/// Ten members in a star, whose models are averaged after each step: milliseconds of a round.
double swarm_step(const subject& one, const models_case& c, std::size_t threads, double step_ms) {
  swarm_options o;
  o.nodes = members;
  o.topology = topology::star{};
  o.model = one.what;
  strategy::sgd how;
  how.learning_rate = 0.01F;
  how.work.batch = c.batch;
  how.work.local_steps = 1;
  o.strategy = how;
  const auto in_half_a_second = static_cast<std::size_t>(500 / (members * step_ms));
  o.rounds.max = std::max<std::size_t>(3, c.rounds > 0 ? c.rounds : in_half_a_second);
  o.rounds.deadline = std::chrono::minutes(10);
  o.evaluation.every = 0;
  o.evaluation.samples = 1;
  actors::plug_ins own;
  own.data = optimizers::data_split{examples_for(one, members * c.batch), examples_for(one, 1)};
  auto ready = actors::prepare(o, own);
  actors::run_settings settings;
  settings.threads = threads;
  std::vector<double> times;
  settings.on_round = [&](const round_report& r) { times.push_back(1000 * r.seconds); };
  (void)succeeded(actors::run_in_process(std::move(ready.run), settings));
  times.pop_back();  // with its evaluation
  times.erase(times.begin());
  return median(times);
}

/// Billions of multiplications and additions a second that the cores reach in a large product.
double peak_gflops(const actors::thread_workers& workers, std::size_t threads) {
  constexpr std::size_t side = 1024;
  const std::vector<float> a(side * side, 0.5F);
  std::vector<std::vector<float>> out(threads, std::vector<float>(side * side));
  double best = 0;
  for (int i = 0; i < 5; ++i) {
    const auto start = steady_clock::now();
    workers.each(threads, [&](std::size_t t) {
      optimizers::add_layer_outputs({side, side, side}, a.data(), a.data(), out[t].data());
    });
    const double operations = 2e-9 * side * side * side * static_cast<double>(threads);
    best = std::max(best, operations / seconds_since(start));
  }
  return best;
}

/// A model whose batches are divided among threads of its own, and its parameters.
struct threaded_model {
  threaded_model(std::shared_ptr<const optimizers::model> whole, std::size_t threads)
      : workers(threads),
        learned(std::move(whole),
                {.micro_batches = threads,
                 .threads = [this](std::size_t count,
                                   const auto& part) { workers.each(count, part); }}),
        parameters(learned.dimension()) {
    messages::random_source random(1);
    learned.initialise(parameters, random);
  }
  actors::thread_workers workers;
  optimizers::stepping_model learned;
  std::vector<float> parameters;
};

/// Resident, code not counted.
double data_bytes() {
  double mapped = 0, resident = 0, of_files = 0;
  std::ifstream("/proc/self/statm") >> mapped >> resident >> of_files;
  return (resident - of_files) * static_cast<double>(::sysconf(_SC_PAGESIZE));
}

/// What parameters and steps make resident. Scratch belongs to threads and only grows, so on new
/// ones what is there in the end is the most that there was.
double step_megabytes(const std::shared_ptr<const optimizers::model>& whole, std::size_t threads,
                      const optimizers::batch& examples) {
  return std::async(std::launch::async,
                    [&] {
                      ::malloc_trim(0);
                      const auto before = data_bytes();
                      threaded_model one(whole, threads);
                      own_step(one.learned, one.parameters, examples);
                      return (data_bytes() - before) / 1e6;
                    })
      .get();
}

/// The step with `model.precision: bf16`, in turns with that of `single`, which is in float32.
measurement in_bf16(measurement row, const subject& one, const optimizers::dataset& data,
                    const models_case& c, threaded_model& single, std::size_t threads) {
  auto what = one.what;
  std::visit(
      [](auto& kind) {
        if constexpr (requires { kind.precision; }) kind.precision = model::precision::bf16;
      },
      what);
  threaded_model half(optimizers::make_model(what, data).value(), threads);
  const optimizers::batch examples{data.inputs, data.targets};
  std::vector<double> of_single;
  for (std::size_t i = 0; i < c.repetitions; ++i) {
    row.values.push_back(own_step(half.learned, half.parameters, examples));
    of_single.push_back(own_step(single.learned, single.parameters, examples));
  }
  row.parameters.emplace_back("precision", json_text("bf16"));
  row.parameters.emplace_back("products",
                              json_text(name_of(optimizers::kernels::fastest_bf16_path())));
  row.limit_what = "the same step with precision fp32";
  row.limit_value = median(of_single);
  return row;
}

void measure_model(const subject& one, const models_case& c, std::size_t threads, peer* other,
                   bench_sink& out) {
  const auto data = examples_for(one, c.batch);
  const optimizers::batch examples{data->inputs, data->targets};
  const auto made = optimizers::make_model(one.what, *data);
  if (!made) throw invalid_swarm("model", made.error());
  const auto row = [&](const char* unit) {
    return measurement{"models",
                       {{"model", json_text(one.name)},
                        {"batch", std::to_string(c.batch)},
                        {"threads", std::to_string(threads)}},
                       unit,
                       {},
                       "no other was asked",
                       0};
  };
  const auto ask = [&](std::size_t batch, const char* figure, measurement& beside) {
    return other == nullptr ? 0 : other->ask(one.name, batch, figure, beside.limit_what);
  };
  auto memory = row("MB for a step, parameters included");
  memory.values = {step_megabytes(*made, threads, examples)};
  memory.limit_value = ask(c.batch, "memory", memory);
  threaded_model own(*made, threads);
  auto alone = row("ms a step, one process");
  auto swarm = row("ms a step, ten members");
  auto ddp = swarm;
  std::vector<double> theirs, of_ten, of_ddp;
  for (std::size_t i = 0; i < c.repetitions; ++i) {
    alone.values.push_back(own_step(own.learned, own.parameters, examples));
    theirs.push_back(ask(c.batch, "step", alone));
    if (!c.swarms) continue;
    swarm.values.push_back(swarm_step(one, c, threads, alone.values.back()));
    of_ten.push_back(ask(members * c.batch, "step", swarm));
    of_ddp.push_back(ask(members * c.batch, "ddp", ddp));
  }
  alone.limit_value = median(theirs);
  swarm.limit_value = median(of_ten);
  ddp.values = swarm.values;
  ddp.limit_value = median(of_ddp);
  out.add_all({alone, memory});
  if (c.swarms) out.add(swarm);
  if (c.swarms && other != nullptr) out.add(ddp);
  const auto* network = dynamic_cast<const optimizers::network*>(made->get());
  if (network == nullptr) return;
  auto speed = row("GFLOP/s, one process");
  // Forward, then two products of the same size on the way back.
  const double operations = 3e-9 * network->layers().flops() * static_cast<double>(c.batch);
  speed.values = {1000 * operations / median(alone.values)};
  speed.limit_what = "a product of 1024 × 1024 matrices on as many threads";
  speed.limit_value = peak_gflops(own.workers, threads);
  out.add(speed);
  if (!network->reads_text()) return;
  out.add(in_bf16(row("ms a step, one process"), one, *data, c, own, threads));
}

}  // namespace

std::vector<std::string> bench_model_names() {
  std::vector<std::string> names;
  for (const auto& one : subjects()) names.emplace_back(one.name);
  return names;
}

void bench_models(const models_case& c, bench_sink& out) {
  optimizers::use_one_blas_thread();
  const std::size_t threads = c.threads > 0 ? c.threads : optimizers::usable_cores();
  std::unique_ptr<peer> other;
  if (!c.beside.empty()) other = std::make_unique<peer>(c.beside);
  std::vector<bench_step> steps;
  for (const auto& one : subjects()) {
    if (!c.models.empty() && std::ranges::find(c.models, one.name) == c.models.end()) continue;
    steps.push_back({one.name, [&] { measure_model(one, c, threads, other.get(), out); }});
  }
  out.run(steps);
}

}  // namespace starling::deploy

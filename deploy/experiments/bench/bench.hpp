#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/reports/run_result.hpp"

namespace starling::deploy {

/// One measured case, as `starling bench NAME --json` prints it: a line of JSON.
struct measurement {
  std::string bench;
  std::vector<std::pair<std::string, std::string>> parameters;  ///< Values are JSON.
  std::string unit;
  std::vector<double> values;  ///< One per repetition; the median is the figure.
  std::string limit_what;      ///< What bounds it here.
  double limit_value = 0;      ///< Measured in the same run unless `limit_what` says computed.
};

/// What a benchmark measures in one go, and what can fail alone.
struct bench_step {
  std::string name;
  std::function<void()> measure;
};

/// Where a benchmark of several cases puts its rows.
class bench_sink {
 public:
  virtual ~bench_sink() = default;
  /// Prints the row at once.
  virtual void add(const measurement& row) = 0;
  /// Runs the steps in order. One that throws is named, and the others still run.
  virtual void run(const std::vector<bench_step>& steps) = 0;

  void add_all(const std::vector<measurement>& rows) {
    for (const auto& row : rows) add(row);
  }
};

/// `text` as a parameter's value.
std::string json_text(const std::string& text);
/// A value that is infinite (never reached) becomes null.
std::string to_json(const measurement& m);
/// For people: "train: 10 nodes star …  212 k samples/s (203–220 k), limit …".
std::string to_text(const measurement& m);

double median(std::vector<double> values);

inline double seconds_since(std::chrono::steady_clock::time_point t) {
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - t).count();
}
/// CPU time of this process so far, all threads.
double cpu_seconds();
double thread_cpu_seconds();
/// Passes a run on that went to its end. Throws: std::runtime_error, with what stopped it.
run_result succeeded(run_result result);
std::uint64_t resident_bytes();

struct train_case {
  std::size_t nodes = 10;
  std::string topology = "star";
  std::size_t local_steps = 1;
  std::size_t batch = 32;
  std::size_t rounds = 300;
  std::size_t repetitions = 5;
  std::size_t threads = 0;
};
std::vector<measurement> bench_train(const train_case& c);

struct firmware_case {
  std::string images{};  ///< As `radio.images`.
};
/// Per board: the sizes of its images, and instructions as QEMU counts them.
void bench_firmware(const firmware_case& c, bench_sink& out);

struct models_case {
  std::vector<std::string> models{};  ///< None: all of `bench_model_names`.
  std::size_t batch = 32;
  std::size_t threads = 0;
  std::size_t repetitions = 7;
  std::size_t rounds = 0;  ///< Of each swarm; 0: half a second's, and 3 at least.
  bool swarms = false;     ///< Also of ten members.
  /// A program that is asked for the same steps in turn: "MODEL BATCH WHAT" on its standard input,
  /// and {"value": 1.5, "library": "…"} for each. WHAT: `step` or `ddp`, in milliseconds, or
  /// `memory`, in MB. None: nobody is.
  std::string beside{};
};
std::vector<std::string> bench_model_names();
/// Per model: forward, backward and a step of SGD on random examples.
void bench_models(const models_case& c, bench_sink& out);

struct actors_case {
  std::size_t nodes = 1'000'000;
  std::size_t rounds = 10;
  std::size_t fanout = 1;
  std::size_t threads = 0;
  std::string metrics{};  ///< HOST:PORT, where they are served meanwhile.
};
std::vector<measurement> bench_actors(const actors_case& c);

struct trainers_case {
  std::size_t nodes = 1000;
  std::size_t rounds = 15;
  std::size_t delay_ms = 200;
  std::size_t threads = 2;
};
std::vector<measurement> bench_trainers(const trainers_case& c);

struct virtual_time_case {
  std::size_t nodes = 32;
  double hours = 1;
  std::size_t repetitions = 3;
};
std::vector<measurement> bench_virtual_time(const virtual_time_case& c);

struct gossip_case {
  std::size_t nodes = 10'000;
  std::size_t fanout = 1;
  bool pull = false;
  std::size_t seeds = 9;
};
std::vector<measurement> bench_gossip(const gossip_case& c);

struct fedavg_case {
  std::string path;  ///< Folder with the MNIST files.
  std::string partition = "iid";
  double learning_rate = 0.1;
  std::size_t rounds_max = 100;
  std::size_t seeds = 3;
};
std::vector<measurement> bench_fedavg(const fedavg_case& c);

struct federated_case {
  std::string path = "mnist";         ///< Folder with the MNIST files.
  std::vector<std::string> groups{};  ///< None: all of `bench_federated_groups`.
  std::size_t seeds = 5;
};
std::vector<std::string> bench_federated_groups();
/// Each method beside what it is to improve on, with the same seeds.
void bench_federated(const federated_case& c, bench_sink& out);

struct aggregation_case {
  /// "all", "growth": the published tables; "none": the pre-steps alone.
  std::string rule = "all";
  std::vector<std::string> before{};
  std::size_t nodes = 50;             ///< n.
  std::size_t byzantine = 10;         ///< f.
  std::size_t dimension = 1'000'000;  ///< d.
  std::size_t iterations = 0;         ///< Of the geometric median; 0: to convergence.
  std::size_t bucket = 2;
  std::size_t threads = 1;
  std::size_t repetitions = 5;
};
/// Per case: milliseconds, and memory beside the input, once.
void bench_aggregation(const aggregation_case& c, bench_sink& out);

struct optimize_case {
  std::string algorithm = "pso";
  std::string variant{};  ///< Empty: the algorithm's default.
  std::string function = "sphere";
  std::size_t dimension = 10;
  std::string tsp{};  ///< A TSPLIB file instead of a function.
  std::string topology = "mesh";
  std::size_t nodes = 0;                   ///< 0: as many as make `particles_in_all`.
  std::size_t particles_in_all = 40;       ///< Of all nodes together, where `nodes` is 0.
  std::optional<std::size_t> particles{};  ///< Per node; none: as the swarm file has it.
  std::size_t local_steps = 1;
  std::size_t evaluations = 0;  ///< 0: 40,000, or a thousand for each city.
  double milliseconds = 0;      ///< That one evaluation takes, busily; 0: what it takes.
  std::size_t seeds = 5;
  std::size_t threads = 1;
  std::vector<std::string> set{};  ///< KEY=VALUE of the swarm file.
};
/// The best value over the seeds, evaluations per second, memory.
std::vector<measurement> bench_optimize(const optimize_case& c);

struct compress_case {
  std::vector<std::string> chains{
      "none",       "lz4",           "zstd:1",     "zstd",
      "fp16",       "int8",          "int4",       "int8:stochastic",
      "top_k:0.01", "random_k:0.01", "delta+int8", "top_k:0.01+int8+zstd"};
  std::size_t elements = 1'048'576;
  std::size_t repetitions = 15;
};
/// Per chain and kind of data: speed there, speed back, how many times smaller.
void bench_compress(const compress_case& c, bench_sink& out);

struct envelope_case {
  std::size_t bytes = 1024;  ///< Of the payload.
  std::size_t envelopes = 2000;
  std::size_t repetitions = 9;
};
/// Per suite: CPU time to make and open a signed envelope, and one that its session vouches for.
void bench_envelope(const envelope_case& c, bench_sink& out);

struct membership_case {
  std::size_t nodes = 128;  ///< Message rates also at a quarter and at eight times as many.
  double loss = 0.05;
  double hours = 1;          ///< In which nobody may be taken for dead.
  std::size_t crashes = 16;  ///< Per seed.
  std::size_t seeds = 5;
};
/// On a virtual clock: suspicion, death, false deaths, messages, healing.
void bench_membership(const membership_case& c, bench_sink& out);

struct link_case {
  std::string kind = "tcp";
  std::size_t round_trips = 2000;  ///< Per repetition.
  std::size_t frames = 200;
  std::size_t repetitions = 5;
};
/// Round trips and throughput between two processes. To be called before there are threads.
std::vector<measurement> bench_link(const link_case& c);

}  // namespace starling::deploy

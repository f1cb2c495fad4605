#include <memory>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "aggregation/secure/secure_session.hpp"
#include "deploy/cli/bench_output.hpp"
#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/config/key.hpp"
#include "deploy/experiments/bench/bench.hpp"
#include "deploy/experiments/bench/knowledge/bench_knowledge.hpp"
#include "deploy/experiments/bench/masking/bench_masking.hpp"
#include "deploy/experiments/bench/reinforcement/bench_reinforcement.hpp"
#include "deploy/experiments/bench/scaling/bench_scaling.hpp"

namespace starling::deploy {

namespace {

constexpr std::uint64_t nodes_max = 10'000'000;
constexpr std::uint64_t steps_max = 1'000'000;
constexpr std::uint64_t runs_max = 1000;
constexpr std::uint64_t frames_max = 100'000;

void threads(CLI::App& command, std::size_t& into) {
  add_count(command, "--threads", into, "Number of scheduler threads, or 0 for one per core", 0,
            1024);
}

void train_options(CLI::App& command, train_case& c) {
  add_count(command, "--nodes", c.nodes, "Number of nodes", 1, nodes_max);
  command.add_option("--topology", c.topology, "Topology of the swarm")
      ->capture_default_str()
      ->type_name("KIND")
      ->check(one_word_of({"star", "mesh", "ring", "gossip"}));
  add_count(command, "--local-steps", c.local_steps, "Local training steps per round", 1,
            steps_max);
  add_count(command, "--batch", c.batch, "Batch size", 1, steps_max);
  add_count(command, "--rounds", c.rounds, "Number of rounds per run", 1, steps_max);
  add_count(command, "--repetitions", c.repetitions, "Number of runs. The median is reported", 1,
            runs_max);
  threads(command, c.threads);
}

void models_options(CLI::App& command, models_case& c) {
  command
      .add_option("--model", c.models,
                  "Model to measure. All models are measured if this option is omitted")
      ->type_name("NAME")
      ->check(one_word_of(bench_model_names()));
  add_count(command, "--batch", c.batch, "Batch size", 1, steps_max);
  add_count(command, "--repetitions", c.repetitions,
            "Number of repetitions. The median is reported", 1, runs_max);
  add_count(command, "--rounds", c.rounds,
            "Number of rounds per swarm, or 0 for as many as take half a second", 0, steps_max);
  command.add_flag("--swarms", c.swarms,
                   "Also measure a swarm of ten nodes that average after every step");
  command
      .add_option("--beside", c.beside,
                  "Program to compare with, which runs the same steps in alternation, for example "
                  "`'tests/benchmarks/models/pytorch.py --serve'`")
      ->type_name("COMMAND");
  threads(command, c.threads);
}

void actors_options(CLI::App& command, actors_case& c) {
  add_count(command, "--nodes", c.nodes, "Number of node actors", 2, nodes_max);
  add_count(command, "--rounds", c.rounds, "Number of rounds. The median is reported", 1,
            steps_max);
  add_count(command, "--fanout", c.fanout, "Number of peers that each node sends to per round", 1,
            nodes_max);
  threads(command, c.threads);
  command
      .add_option("--metrics", c.metrics,
                  "Serve the metrics of the actors at this address meanwhile")
      ->type_name("HOST:PORT");
}

void trainers_options(CLI::App& command, trainers_case& c) {
  add_count(command, "--nodes", c.nodes, "Number of nodes, each with a trainer", 1, 100'000);
  add_count(command, "--rounds", c.rounds, "Number of rounds", 1, 10'000);
  add_count(command, "--delay", c.delay_ms, "Milliseconds until a trainer answers", 0, 60'000);
  add_count(command, "--threads", c.threads, "Threads of the swarm, and of the trainers", 1, 1024);
}

void virtual_time_options(CLI::App& command, virtual_time_case& c) {
  add_count(command, "--nodes", c.nodes, "Number of nodes", 3, nodes_max);
  command.add_option("--hours", c.hours, "Simulated duration, in hours")
      ->capture_default_str()
      ->type_name("HOURS")
      ->check(CLI::Range(0.001, 8760.0).description(""));
  add_count(command, "--repetitions", c.repetitions, "Number of runs. The median is reported", 1,
            runs_max);
}

void gossip_options(CLI::App& command, gossip_case& c) {
  add_count(command, "--nodes", c.nodes, "Number of nodes", 2, nodes_max);
  add_count(command, "--fanout", c.fanout, "Number of peers that each node sends to per round", 1,
            nodes_max);
  command.add_flag("--pull", c.pull, "Use push-pull gossip, in which receivers reply");
  add_count(command, "--seeds", c.seeds,
            "Number of runs, each with a different seed. The median is reported", 1, runs_max);
}

void fedavg_options(CLI::App& command, fedavg_case& c) {
  command.add_option("--data", c.path, "Folder with the four MNIST files")
      ->required()
      ->type_name("DIR");
  command
      .add_option("--partition", c.partition,
                  "Data partition. `shards` is non-IID, with two labels per node")
      ->capture_default_str()
      ->type_name("KIND")
      ->check(one_word_of({"iid", "shards"}));
  command.add_option("--learning-rate", c.learning_rate, "Learning rate of SGD")
      ->capture_default_str()
      ->type_name("RATE")
      ->check(CLI::Range(1e-6, 1e3).description(""));
  add_count(command, "--rounds-max", c.rounds_max, "Maximum number of rounds", 1, steps_max);
  add_count(command, "--seeds", c.seeds,
            "Number of runs, each with a different seed. The median is reported", 1, runs_max);
}

void federated_options(CLI::App& command, federated_case& c) {
  command.add_option("--data", c.path, "Folder with the four MNIST files")
      ->capture_default_str()
      ->type_name("DIR");
  command
      .add_option("--group", c.groups,
                  "Group of experiments to run. If this option is omitted, all groups run, which "
                  "takes minutes")
      ->type_name("NAME")
      ->check(one_word_of(bench_federated_groups()));
  add_count(command, "--seeds", c.seeds,
            "Number of runs, each with a different seed. The median is reported", 1, runs_max);
}

void aggregation_options_of(CLI::App& command, aggregation_case& c) {
  command
      .add_option("--rule", c.rule,
                  "Aggregation rule to measure. `all` and `growth` reproduce the published tables, "
                  "and `none` measures only the `--before` steps")
      ->capture_default_str()
      ->type_name("RULE")
      ->check(offered(kinds_of("aggregation.rule")));
  command.add_option("--before", c.before, "Comma-separated pre-aggregation steps")
      ->delimiter(',')
      ->type_name("STEPS");
  add_count(command, "--n", c.nodes, "Number of updates", 1, 10'000);
  add_count(command, "--f", c.byzantine, "Number of Byzantine nodes to tolerate", 0, 10'000);
  add_count(command, "--d", c.dimension, "Number of parameters per update", 1, 1'000'000'000);
  add_count(command, "--iterations", c.iterations,
            "Iterations of the geometric median, or 0 to iterate until convergence", 0, steps_max);
  add_count(command, "--bucket", c.bucket, "Bucket size for the `bucketing` step", 1, 10'000);
  add_count(command, "--threads", c.threads, "Number of threads for the aggregation kernels", 1,
            1024);
  add_count(command, "--repetitions", c.repetitions, "Number of runs. The median is reported", 1,
            runs_max);
  command.parse_complete_callback([&command, &c] {
    for (const char* flag : {"--before", "--n", "--f", "--d", "--iterations", "--bucket"}) {
      if (command.count(flag) == 0 || (c.rule != "all" && c.rule != "growth")) continue;
      std::cerr << "starling: warning: " << flag << " has no effect with --rule " << c.rule
                << ", which has cases of its own; name one rule\n";
    }
  });
}

void link_options(CLI::App& command, link_case& c) {
  command.add_option("--kind", c.kind, "Transport to measure")
      ->capture_default_str()
      ->type_name("KIND")
      ->check(one_word_of({"caf", "caf_tls", "tcp", "udp", "ws", "wss", "shm", "multi"}));
  add_count(command, "--round-trips", c.round_trips, "Number of 64-byte round trips per run", 1,
            steps_max);
  add_count(command, "--frames", c.frames, "Number of 400 KB frames per run", 1, frames_max);
  add_count(command, "--repetitions", c.repetitions, "Number of runs. The median is reported", 1,
            runs_max);
}

void optimize_options(CLI::App& command, optimize_case& c) {
  const auto word = [&command](const char* name, std::string& into, const char* what,
                               const char* type, std::string_view key = {}) {
    command.add_option(name, into, what)
        ->capture_default_str()
        ->type_name(type)
        ->check(offered(kinds_of(key)));
  };
  word("--algorithm", c.algorithm, "Swarm optimizer, named as in the key `strategy.kind`", "KIND",
       "strategy.kind");
  word("--variant", c.variant, "Variant of the optimizer, as in the key `strategy.variant`",
       "WORD");
  word("--function", c.function, "Objective function, as in the key `objective.name`", "NAME");
  add_count(command, "--dimension", c.dimension, "Dimension of the search space", 1, 1'000'000);
  word("--tsp", c.tsp,
       "Solve the travelling salesman problem in this TSPLIB file instead of minimising a function",
       "FILE");
  word("--topology", c.topology,
       "Topology, as in the key `topology.kind`. `mesh` corresponds to gbest and `ring` to lbest",
       "KIND", "topology.kind");
  add_count(command, "--nodes", c.nodes,
            "Number of nodes, or 0 to derive it from `--particles-in-all`", 0, nodes_max);
  add_count(command, "--particles-in-all", c.particles_in_all,
            "Total number of particles, used when `--nodes` is 0", 1, nodes_max);
  command
      .add_option("--particles", c.particles,
                  "Number of particles per node, or 0 for the algorithm's usual number. Default: "
                  "the value of `strategy.particles`")
      ->type_name("N")
      ->check(whole_number(0, nodes_max));
  add_count(command, "--local-steps", c.local_steps, "Generations per round", 1, steps_max);
  add_count(command, "--evaluations", c.evaluations,
            "Total budget of objective evaluations. With 0, the budget is 40,000 for a function "
            "and 1,000 per city for a tour",
            0, 1'000'000'000);
  command
      .add_option("--milliseconds", c.milliseconds,
                  "Make each evaluation take this many milliseconds of busy CPU time")
      ->type_name("MS")
      ->check(CLI::Range(0.0, 60'000.0).description(""));
  add_count(command, "--seeds", c.seeds,
            "Number of runs, each with a different seed. The median is reported", 1, runs_max);
  threads(command, c.threads);
  command.add_option("--set", c.set, "Set any key of the swarm file")->type_name("KEY=VALUE");
}

void compress_options(CLI::App& command, compress_case& c) {
  command
      .add_option("--chain", c.chains,
                  "Comma-separated compression chains. Default: the chains of the published table")
      ->delimiter(',')
      ->type_name("CHAINS");
  add_count(command, "--elements", c.elements, "Number of float32 elements in the tensor", 1,
            1'000'000'000);
  add_count(command, "--repetitions", c.repetitions, "Number of runs. The median is reported", 1,
            runs_max);
}

void firmware_options(CLI::App& command, firmware_case& c) {
  command
      .add_option("--images", c.images,
                  "Folder with the firmware images. Default: the output folder of "
                  "`deploy/firmware/build.sh`")
      ->type_name("DIR");
}

void envelope_options(CLI::App& command, envelope_case& c) {
  add_count(command, "--bytes", c.bytes, "Payload size, in bytes", 0, 1U << 24U);
  add_count(command, "--envelopes", c.envelopes, "Number of envelopes per run", 1, 1'000'000);
  add_count(command, "--repetitions", c.repetitions, "Number of runs. The median is reported", 1,
            runs_max);
}

void masking_options(CLI::App& command, masking_case& c) {
  add_count(command, "--elements", c.elements, "Number of parameters in the update", 1,
            aggregation::secure_dimension_max);
  add_count(command, "--neighbours", c.neighbours, "Number of other members in the bucket", 1,
            aggregation::bucket_size_max - 1);
  add_count(command, "--repetitions", c.repetitions, "Number of runs. The median is reported", 1,
            runs_max);
}

void membership_options(CLI::App& command, membership_case& c) {
  add_count(command, "--nodes", c.nodes,
            "Number of nodes. Message rates are also measured with a quarter and with eight times "
            "as many",
            8, 10'000);
  command.add_option("--loss", c.loss, "Fraction of messages that are lost")
      ->capture_default_str()
      ->type_name("SHARE")
      ->check(CLI::Range(0.0, 0.9).description(""));
  command
      .add_option("--hours", c.hours,
                  "Simulated hours without crashes, during which no node should be declared dead")
      ->capture_default_str()
      ->type_name("HOURS")
      ->check(CLI::Range(0.001, 8760.0).description(""));
  add_count(command, "--crashes", c.crashes, "Number of node crashes per seed", 1, 10'000);
  add_count(command, "--seeds", c.seeds,
            "Number of runs, each with a different seed. The median is reported", 1, runs_max);
}

void scaling_options(CLI::App& command, scaling_case& c) {
  command.add_option("--members", c.members, "Comma-separated swarm sizes. Default: 1,5,20")
      ->delimiter(',')
      ->type_name("N")
      ->check(whole_number(1, 256));
  add_count(command, "--hidden", c.hidden, "Hidden units of the MLP", 1, 100'000);
  add_count(command, "--batch", c.batch, "Batch size of all members together", 1, 100'000);
  add_count(command, "--local-steps", c.local_steps, "Local training steps per round", 1,
            steps_max);
  add_count(command, "--rounds", c.rounds, "Number of rounds. The mean is reported", 1, runs_max);
  add_count(command, "--megabits", c.megabits_per_second,
            "Simulated bandwidth of each member, in Mbit/s", 1, 1'000'000);
  add_count(command, "--latency-us", c.latency_microseconds,
            "Simulated one-way latency, in microseconds", 0, 10'000'000);
  const std::vector<std::string> groups{"speed", "cores", "memory"};
  command
      .add_option("--group", c.groups,
                  "Measure only this, of the transformer. Default: all, unless an option of the "
                  "MLP is given")
      ->type_name("NAME")
      ->delimiter(',')
      ->check(one_word_of(groups));
  add_count(command, "--width", c.width,
            "Width of the transformer, a multiple of 64. 1024 is gpt-large", 64, 4'096);
  add_count(command, "--tokens", c.tokens, "Tokens in an example of the transformer", 2, 2'048);
  add_count(command, "--micro-batches", c.micro_batches,
            "Examples in a step of the transformer, each a micro-batch", 1, 1'024);
  command.parse_complete_callback([&command, &c, groups] {
    c.perceptron = c.groups.empty();
    if (c.perceptron &&
        command.count("--hidden") + command.count("--batch") + command.count("--local-steps") == 0)
      c.groups = groups;
  });
}

void knowledge_bench_options(CLI::App& command, knowledge_case& c) {
  command.add_option("--group", c.groups, "Group to run. Default: all whose inputs are given")
      ->type_name("NAME")
      ->check(one_word_of(bench_knowledge_groups()));
  command.add_option("--data", c.data, "Directory with the four MNIST files")->type_name("DIR");
  command.add_option("--model", c.model, "ONNX sentence model, or its folder")->type_name("PATH");
  command.add_option("--beside", c.beside, "Program that measures other libraries in alternation")
      ->type_name("COMMAND");
  add_count(command, "--vectors", c.vectors, "Number of stored images", 10, nodes_max);
  add_count(command, "--queries", c.queries, "Number of queries", 1, steps_max);
  add_count(command, "--agents", c.agents, "Number of agents that converge", 2, 1000);
  add_count(command, "--writes", c.writes, "Number of writes whose sync is timed", 1, 10'000);
  add_count(command, "--repetitions", c.repetitions, "Number of runs. The median is reported", 1,
            runs_max);
}

void reinforcement_bench_options(CLI::App& command, reinforcement_case& c) {
  command.add_option("--group", c.groups, "Group to run. Default: all, which takes minutes")
      ->type_name("NAME")
      ->check(one_word_of({"speed", "solve", "fleet", "grid"}));
  command.add_option("--beside", c.beside, "Program that measures another library in alternation")
      ->type_name("COMMAND");
  add_count(command, "--seeds", c.seeds,
            "Number of runs, each with a different seed. The median is reported", 1, runs_max);
}

}  // namespace

void add_bench(CLI::App& program, int& status) {
  auto* bench = program.add_subcommand("bench", "Run a benchmark on this machine");
  bench->require_subcommand(1);
  auto out = std::make_shared<bench_output>();
  out->status = &status;
  add<train_case>(*bench, out, "train",
                  "Measure training throughput of a 784-128-10 MLP on random data", bench_train,
                  train_options);
  add<models_case>(*bench, out, "models",
                   "Time a training step of each network, optionally against another library",
                   bench_models, models_options);
  add<actors_case>(*bench, out, "actors",
                   "Measure gossip averaging of one value across many node actors", bench_actors,
                   actors_options);
  add<trainers_case>(*bench, out, "trainers",
                     "Time the rounds of a star whose trainer actors answer after a delay",
                     bench_trainers, trainers_options);
  add<virtual_time_case>(*bench, out, "virtual-time",
                         "Measure the speed of heartbeats and rounds in virtual time",
                         bench_virtual_time, virtual_time_options);
  add<gossip_case>(*bench, out, "gossip",
                   "Count the gossip rounds until a message has reached all nodes", bench_gossip,
                   gossip_options);
  add<fedavg_case>(
      *bench, out, "fedavg",
      "Count the rounds that FedAvg needs for 97 % accuracy on MNIST, as in the original paper",
      bench_fedavg, fedavg_options);
  add<federated_case>(*bench, out, "federated",
                      "Compare federated methods with plain averaging on MNIST", bench_federated,
                      federated_options);
  add<aggregation_case>(*bench, out, "aggregation",
                        "Time robust aggregation rules on random updates", bench_aggregation,
                        aggregation_options_of);
  add<optimize_case>(
      *bench, out, "optimize",
      "Measure the best value, speed and memory use of swarm optimizers on functions and tours",
      bench_optimize, optimize_options);
  add<compress_case>(*bench, out, "compress",
                     "Measure the throughput and ratio of tensor compression", bench_compress,
                     compress_options);
  add<envelope_case>(*bench, out, "envelope",
                     "Time signing, encrypting, decrypting and verifying a message", bench_envelope,
                     envelope_options);
  add<masking_case>(*bench, out, "masking",
                    "Time quantising and masking an update for secure aggregation", bench_masking,
                    masking_options);
  add<firmware_case>(
      *bench, out, "firmware",
      "Measure the size and instruction counts of the firmware agent on emulated boards",
      bench_firmware, firmware_options);
  add<link_case>(*bench, out, "link",
                 "Measure round-trip time and throughput between two processes", bench_link,
                 link_options);
  add<membership_case>(*bench, out, "membership",
                       "Measure the delay, false positives and message rate of failure detection "
                       "on a simulated network",
                       bench_membership, membership_options);
  add<scaling_case>(*bench, out, "scaling",
                    "Measure and simulate speed-up and memory per member as a swarm grows",
                    bench_scaling, scaling_options);
  add<knowledge_case>(
      *bench, out, "knowledge", "Measure vector search, embeddings, and how agents merge and sync",
      +[](const knowledge_case& c, bench_sink& to) { module_commands().bench_knowledge(c, to); },
      knowledge_bench_options);
  add<reinforcement_case>(*bench, out, "reinforcement",
                          "Measure the speed and the results of reinforcement learning",
                          bench_reinforcement, reinforcement_bench_options);
}

void register_benchmarks(command_registry& into) {
  into.commands.add([](CLI::App& app, const auto&, int& status) { add_bench(app, status); });
}

}  // namespace starling::deploy

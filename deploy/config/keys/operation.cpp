#include "actors/audit/retention/retention_record.hpp"
#include "deploy/config/key.hpp"
#include "deploy/config/keys/bounds.hpp"

// What happens while it runs: faults on purpose, evaluation, supervision, heartbeats.

namespace starling::deploy {
namespace {

value<std::vector<fault_options::absence>> absences() {
  using absence = fault_options::absence;
  const auto round = whole<messages::round_number>(1, count_max);
  return list(record<absence>(
                  {part("node", whole<messages::node_id>(0, nodes_max), &absence::node,
                        "The node that is absent."),
                   part("from", round, &absence::from, "The first round in which it is absent."),
                   part("until", round, &absence::until, "The first round in which it is back.")},
                  [](const absence& a) -> std::string {
                    return a.until > a.from ? "" : "until does not come after from";
                  }),
              0, 10'000);
}

value<std::vector<fault_options::crash>> crashes() {
  using crash = fault_options::crash;
  return list(
      record<crash>({part("node", whole<messages::node_id>(0, nodes_max), &crash::node,
                          "The node that crashes."),
                     part("round", whole<messages::round_number>(1, count_max), &crash::round,
                          "The round in which its actor throws an exception.")},
                    [](const crash&) { return std::string(); }),
      0, 10'000);
}

value<std::vector<population_options::event>> events(const char* sentence) {
  using event = population_options::event;
  return list(record<event>({part("node", whole<messages::node_id>(0, nodes_max), &event::node,
                                  "The node of the particle."),
                             part("round", whole<messages::round_number>(1, count_max),
                                  &event::round, sentence)},
                            [](const event&) { return std::string(); }),
              0, 100'000);
}

value<std::vector<population_options::relocation>> moves() {
  using move = population_options::relocation;
  const auto node = whole<messages::node_id>(0, nodes_max);
  return list(record<move>({part("from", node, &move::from, "The node that the particle leaves."),
                            part("to", node, &move::to,
                                 "The node that it moves to, which is idle until then."),
                            part("round", whole<messages::round_number>(2, count_max), &move::round,
                                 "The first round in which it runs on the new node.")},
                           [](const move& m) -> std::string {
                             return m.from != m.to ? "" : "from and to are the same node";
                           }),
              0, 100'000);
}

void add_population(std::vector<key>& all) {
  all.push_back(make_key({"population.spawn", set_by::request, hold::on_resume, scope::training},
                         events("The first round in which it runs."),
                         "Particles that start during the run. Their nodes are idle until then.",
                         [](auto& o) { return &o.population.spawn; }));
  all.push_back(make_key({"population.retire", set_by::request, hold::on_resume, scope::training},
                         events("The first round in which it no longer runs."),
                         "Particles that stop during the run.",
                         [](auto& o) { return &o.population.retire; }));
  all.push_back(make_key({"population.move", set_by::request, hold::on_resume, scope::training},
                         moves(), "Particles that migrate to another node, with all their state.",
                         [](auto& o) { return &o.population.move; }));
  all.push_back(
      make_key({"checkpoint.every", set_by::anybody, hold::free, scope::programs_too},
               whole<std::uint64_t>(0, count_max),
               "The number of rounds between checkpoints, besides those of `automatic`. 0: none.",
               [](auto& o) { return &o.checkpoint.every; }));
  all.push_back(make_key({"checkpoint.path", set_by::file, hold::free, scope::programs_too},
                         path(true),
                         "The file that holds the latest checkpoint. Without it and `every`, "
                         "`starling run` and `starling node` save in their run folder.",
                         [](auto& o) { return &o.checkpoint.path; }));
  all.push_back(
      make_key({"checkpoint.automatic", set_by::file, hold::free, scope::training}, flag(),
               "Write a checkpoint by time, when the run is stopped, and when it has to wait for "
               "other hosts. Continue an unfinished run from it without `--resume`.",
               [](auto& o) { return value_in(o.checkpoint.automatic); }));
  all.push_back(
      make_key({"checkpoint.interval", set_by::request, hold::free, scope::training},
               duration(std::chrono::microseconds(0)),
               "The time between the checkpoints of `automatic`. It grows where saving would take "
               "more than 2 % of the time. A private run saves as often as 10 % allows.",
               [](auto& o) { return &o.checkpoint.interval; }));
  all.push_back(make_key({"checkpoint.key", set_by::file, hold::free, scope::programs_too},
                         path(true),
                         "The key file that encrypts the checkpoint, created by `starling keygen "
                         "--checkpoint`. If empty, a run with member-level privacy creates "
                         "`PATH.key`, and others use no key.",
                         [](auto& o) { return &o.checkpoint.key; }));
  all.push_back(make_key({"checkpoint.passphrase", set_by::file, hold::free, scope::programs_too},
                         path(true),
                         "An alternative to `key`: a file whose first line is the passphrase that "
                         "encrypts the checkpoint. Only its owner may have access to it.",
                         [](auto& o) { return &o.checkpoint.passphrase; }));
}

void add_compliance(std::vector<key>& all) {
  all.push_back(make_key({"compliance.encrypt", set_by::file, hold::free, scope::programs_too},
                         flag(),
                         "Encrypt the report folder, checkpoints, `--json`, `--evidence` and "
                         "`--outgoing`. It needs `key` or `passphrase`.",
                         [](auto& o) { return &o.compliance.encrypt; }));
  all.push_back(make_key({"compliance.key", set_by::file, hold::free, scope::programs_too},
                         path(true),
                         "The key file for `encrypt`, created by `starling keygen --checkpoint`. "
                         "Each host has its own.",
                         [](auto& o) { return &o.compliance.key; }));
  all.push_back(make_key({"compliance.passphrase", set_by::file, hold::free, scope::programs_too},
                         path(true),
                         "An alternative to `key`: a file whose first line is the passphrase. Only "
                         "its owner may have access to it.",
                         [](auto& o) { return &o.compliance.passphrase; }));
  all.push_back(make_key({"compliance.log_access", set_by::file, hold::free, scope::programs_too},
                         flag(),
                         "Record each use of the data in the audit log. It needs `--report`.",
                         [](auto& o) { return &o.compliance.log_access; }));
  all.push_back(
      make_key({"compliance.retention_days", set_by::file, hold::free, scope::programs_too},
               whole<std::size_t>(0, actors::retention_days_max),
               "The days after the end of a run from which `starling expire` deletes "
               "the files in its `--report` folder. With 0, they never expire.",
               [](auto& o) { return &o.compliance.retention_days; }));
}

void add_faults(std::vector<key>& all) {
  all.push_back(make_key({"faults.absent", set_by::request, hold::on_resume, scope::training},
                         fraction<double>(),
                         "The fraction of the nodes that drops out, sampled in each round.",
                         [](auto& o) { return &o.faults.absent; }));
  all.push_back(make_key({"faults.work", set_by::request, hold::on_resume, scope::training},
                         duration(std::chrono::microseconds(0)),
                         "The simulated duration of a round's local training. On virtual time, "
                         "asynchronous peers and adversaries that race a quorum need a positive "
                         "duration; for them, `0s` means 10ms or the link latency.",
                         [](auto& o) { return &o.faults.work; }));
  all.push_back(make_key({"faults.slow", set_by::request, hold::on_resume, scope::training},
                         whole<std::size_t>(0, nodes_max),
                         "The number of slow nodes (stragglers), counted from node 0.",
                         [](auto& o) { return &o.faults.slow; }));
  all.push_back(make_key({"faults.slow_factor", set_by::request, hold::on_resume, scope::training},
                         real<double>({1, 1e6}),
                         "How many times longer a slow node takes to train.",
                         [](auto& o) { return &o.faults.slow_factor; }));
  all.push_back(make_key({"faults.absences", set_by::request, hold::on_resume, scope::training},
                         absences(), "Scheduled absences of individual nodes.",
                         [](auto& o) { return &o.faults.absences; }));
  all.push_back(make_key({"faults.crashes", set_by::request, hold::on_resume, scope::training},
                         crashes(), "Scheduled crashes of individual nodes.",
                         [](auto& o) { return &o.faults.crashes; }));
}

}  // namespace

std::vector<key> operation_keys() {
  std::vector<key> all;
  add_population(all);
  add_compliance(all);
  add_faults(all);
  all.push_back(
      make_key({"evaluation.every", set_by::anybody, hold::free, scope::training},
               whole<std::uint64_t>(0, count_max),
               "The number of rounds between evaluations. 0 evaluates only after the last round.",
               [](auto& o) { return &o.evaluation.every; }));
  all.push_back(make_key({"evaluation.keep_every", set_by::file, hold::free, scope::training},
                         whole<std::uint64_t>(0, count_max),
                         "The run folder keeps the model of every Nth round as "
                         "`round-R.safetensors`. N must be a multiple of `every`. 0 keeps only "
                         "the final model.",
                         [](auto& o) { return &o.evaluation.keep_every; }));
  all.push_back(make_key({"evaluation.samples", set_by::anybody, hold::free, scope::training},
                         whole<std::size_t>(0, count_max),
                         "Evaluate on so many held-out examples, in which each site and class has "
                         "its share. 0 uses all.",
                         [](auto& o) { return &o.evaluation.samples; }));
  all.push_back(
      make_key({"evaluation.validate", set_by::request, hold::free, scope::training},
               or_word(flag(), "auto", "auto, true, false"),
               "Where there are no validation rows, half of the held-out examples judge the "
               "rounds, and the others give the final figures. `auto` does so with patience or a "
               "goal, if Starling has held out the arrays, images or texts.",
               [](auto& o) { return &o.evaluation.validate; }));
  all.push_back(make_key({"evaluation.alone", set_by::anybody, hold::free, scope::training}, flag(),
                         "After the run, each node trains for as many rounds on its own data "
                         "alone. The report shows both models' figures at each node.",
                         [](auto& o) { return &o.evaluation.alone; }));
  all.push_back(make_key({"evaluation.threshold", set_by::anybody, hold::free, scope::training},
                         real<float>({0, 1, false, true}),
                         "The decision threshold: the positive class is predicted if its "
                         "probability is at least this. It applies to the run's accuracy and to "
                         "the saved model. 0 predicts the most probable class.",
                         [](auto& o) { return &o.evaluation.threshold; }));
  all.push_back(make_key({"evaluation.positive", set_by::anybody, hold::free, scope::training},
                         text(256, true),
                         "The positive class for the threshold and the precision-recall curve. If "
                         "empty, the threshold applies to the class `1`, `true` or `yes`.",
                         [](auto& o) { return &o.evaluation.positive; }));
  all.push_back(
      make_key({"supervision.restarts_max", set_by::request, hold::free, scope::training},
               whole<std::size_t>(0, count_max),
               "The maximum number of restarts of one node within `window`. One more ends the run.",
               [](auto& o) { return &o.supervision.restarts_max; }));
  all.push_back(make_key({"supervision.window", set_by::request, hold::free, scope::training},
                         duration(std::chrono::microseconds(1)),
                         "The period over which restarts are counted.",
                         [](auto& o) { return &o.supervision.window; }));
  all.push_back(make_key({"heartbeat.interval", set_by::request, hold::on_resume, scope::training},
                         duration(std::chrono::microseconds(0)),
                         "The interval between heartbeats, which keep a slow node from being "
                         "treated as failed. `0s` disables them.",
                         [](auto& o) { return &o.heartbeat.interval; }));
  return all;
}

}  // namespace starling::deploy

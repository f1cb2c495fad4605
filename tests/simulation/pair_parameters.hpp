#pragma once

#include <string_view>
#include <vector>

#include "tests/simulation/pair_features.hpp"

// The keys of the swarm file that are no feature of their own.

namespace pair_matrix {

/// A key that tunes something else, which it `needs`; in a mesh unless that says otherwise. With
/// that it must change the result. Without, it must do so too, or be rejected or warned of.
struct parameters {
  std::string_view needs;
  std::string_view each;  ///< Settings, tried one at a time.
  effect changes = effect::model;
};

inline const std::vector<parameters> all_parameters{
    {"", "swarm.seed=8; swarm.nodes=5; rounds.max=7"},
    {"topology.kind=gossip", "topology.pull=true"},
    {"topology.kind=gossip; topology.fanout=2; swarm.nodes=6", "topology.neighbours=2"},
    {"aggregation.rule=centered_clipping", "aggregation.derive_radius=false"},
    {"aggregation.rule=auto; aggregation.byzantine=1", "aggregation.threat=backdoor"},
    {"topology.kind=hierarchical; swarm.nodes=9", "topology.layers=3", effect::report},
    {"topology.kind=torus; swarm.nodes=12", "topology.rows=2; topology.columns=2"},
    {"topology.kind=regular", "topology.degree=2"},
    {"", "rounds.until_loss_below=100; rounds.until_accuracy=0.01"},
    {"rounds.patience=2", "rounds.min_delta=1e9"},
    {"rounds.patience=2; rounds.monitor_mode=min", "rounds.monitor=accuracy", effect::report},
    {"topology.kind=star; rounds.mode=asynchronous",
     "rounds.staleness_max=1; rounds.staleness_exponent=2; rounds.mixing=0.3; "
     "aggregation.weights.staleness=false"},
    {"rounds.mode=semi_synchronous; rounds.quorum=0.5; links.emulate.latency=9ms; "
     "links.emulate.jitter=8ms",
     "rounds.deadline_deviations=0", effect::report},
    {"coordination.mode=vote; links.emulate.latency=9ms; links.emulate.jitter=8ms",
     "coordination.byzantine=0; coordination.wait=5ms", effect::report},
    {"faults.work=1s", "heartbeat.interval=300ms; faults.slow=1", effect::report},
    {"faults.work=1s; faults.slow=1", "faults.slow_factor=2", effect::report},
    {"rounds.quorum=0.5", "faults.absent=0.2"},
    {"",
     "links.emulate.duplicate=0.3; links.emulate.reorder=0.3; links.emulate.latency=5ms; "
     "links.emulate.jitter=5ms; links.emulate.bandwidth=1Mbit/s; faults.work=5ms; "
     "links.emulate.partitions=[{start: 0s, end: 1s, groups: [[0], [1]]}]; evaluation.samples=5; "
     "population.spawn=[{node: 1, round: 3}]",
     effect::report},
    {"privacy.epsilon=3; privacy.danger_seeded_noise=true", "privacy.delta=1e-3; privacy.rows=14"},
    {"topology.kind=star; privacy.epsilon=30; privacy.danger_seeded_noise=true; "
     "privacy.unit=member",
     "privacy.clip_quantile=0.9"},
    // Reinforcement learning.
    {"environment.kind=grid; strategy.kind=td_lambda; strategy.local_steps=30",
     "environment.side=4; environment.slip=0.5; environment.max_steps=7; strategy.discount=0.5; "
     "strategy.lambda=0.2; strategy.exploration=0.9; strategy.learning_rate=0.3; "
     "rounds.until_return=-100"},
    {"environment.kind=robots; environment.max_steps=9; environment.evaluation_steps=9; "
     "strategy.kind=ppo; strategy.local_steps=16",
     "environment.count=30; environment.arena=6; strategy.entropy=0.5; strategy.value_weight=2; "
     "strategy.clip_range=0.001; strategy.epochs=2; strategy.hidden_layers=[3]; "
     "strategy.discount=0.5; strategy.lambda=0.2; strategy.batch=8; strategy.clip=0.01"},
    {"environment.kind=cart_pole; strategy.kind=dqn; strategy.local_steps=16; "
     "strategy.hidden_layers=[4]",
     "strategy.exploration_steps=5; strategy.replay_size=5; strategy.target_interval=5; "
     "strategy.gradient_steps=5; strategy.discount=0.5; strategy.batch=8; strategy.clip=0.01"},
    {"environment.kind=cart_pole; strategy.kind=decision_transformer; strategy.local_steps=16; "
     "strategy.gradient_steps=1",
     "strategy.target_return=20; strategy.context=2; strategy.width=8; strategy.heads=1; "
     "strategy.blocks=2; strategy.replay_size=5"},
    // Models, data and training.
    {"",
     "model.layers=[16, 5, 10]; model.hidden=relu; data.samples=150; data.test_fraction=0.3; "
     "strategy.learning_rate=0.2; strategy.momentum=0.5; strategy.weight_decay=0.1; "
     "strategy.batch=3; strategy.local_steps=3; strategy.warmup_rounds=2"},
    {"model.kind=softmax", "data.side=5"},
    {"strategy.kind=adamw", "strategy.scale_decay=true"},
    {"data.kind=csv; data.path=tests/conformance/tables/visits.csv; data.reader=3",
     "data.group=came"},
    {"model.kind=network; model.stack=[dense 4, relu, dense auto]", "model.precision=bf16"},
    {"model.kind=pretrained; model.folder=tests/conformance/gpt2/model; data.kind=text; "
     "data.path=tests/conformance/gpt2/text.txt; data.length=2",
     "model.lora=2; strategy.personal=[bias]; strategy.trainable=[bias]"},
    {"split.parts=2; swarm.nodes=2; model.kind=pretrained; "
     "model.folder=tests/conformance/gpt2/model; data.kind=text; "
     "data.path=tests/conformance/gpt2/text.txt; data.length=2",
     "split.compression=fp16"},
    {"data.partition.kind=labels_per_node", "data.partition.labels=3"},
    {"data.partition.kind=resampled", "data.partition.examples=9; data.partition.classes=2"},
    {"strategy.kind=adam", "strategy.beta1=0.5; strategy.beta2=0.5; strategy.epsilon=0.1"},
    {"strategy.schedule=step", "strategy.step_size=2"},
    {"strategy.schedule=step; strategy.step_size=2", "strategy.gamma=0.5"},
    {"strategy.schedule=cosine", "strategy.t_max=3; strategy.eta_min=0.05"},
    {"server.kind=momentum", "server.learning_rate=0.5; server.momentum=0.9"},
    {"server.kind=adam", "server.beta1=0.5; server.beta2=0.5; server.epsilon=0.1"},
    {"server.kind=momentum; topology.kind=hierarchical", "server.every_level=true"},
    // Swarm optimizers.
    {"objective.kind=function; strategy.kind=pso; strategy.particles=6",
     "objective.name=rastrigin; objective.dimension=3; objective.low=-1; objective.high=1; "
     "objective.bounds=reflect; strategy.variant=standard_2011; strategy.neighbourhood=ring; "
     "strategy.inertia=0.2; strategy.attraction=0.5; strategy.velocity_max=0.01"},
    {"objective.kind=function; strategy.kind=pso; adversaries.count=1; "
     "adversaries.attack=false_best",
     "aggregation.verify.best=false; aggregation.verify.share=1", effect::report},
    {"objective.kind=function; strategy.kind=pso; strategy.particles=6; "
     "strategy.neighbourhood=ring",
     "strategy.informants=4"},
    {"objective.kind=function; strategy.kind=pso; strategy.variant=inertia",
     "strategy.inertia_end=0.1"},
    {"objective.kind=function; strategy.kind=pso; strategy.variant=inertia; "
     "strategy.inertia_end=0.1",
     "strategy.inertia_steps=3"},
    {"objective.kind=training_loss; strategy.kind=pso", "objective.width=2; objective.examples=9"},
    {"objective.kind=function; strategy.kind=firefly",
     "strategy.randomness=1; strategy.randomness_decay=0.5; strategy.attractiveness=0.5; "
     "strategy.absorption=0.01; strategy.distance_unit=9"},
    {"objective.kind=function; strategy.kind=differential_evolution",
     "strategy.weight=0.3; strategy.crossover=0.3"},
    {"objective.kind=function; strategy.kind=cma_es", "strategy.step=0.1"},
    {"objective.kind=function; strategy.kind=cma_es; topology.kind=star",
     "objective.evaluations=25; objective.target=1e9"},
    {"objective.kind=function; strategy.kind=bee_colony", "strategy.limit=1"},
    {"objective.kind=function; strategy.kind=grey_wolf", "strategy.generations=6"},
    {"objective.kind=tsp; objective.path=examples/tours/ring30.tsp; strategy.kind=ant_colony; "
     "strategy.particles=2; strategy.variant=colony_system; strategy.exploitation=0.1",
     "strategy.local_search=two_opt; strategy.pheromone_weight=5; strategy.distance_weight=1; "
     "strategy.evaporation=0.9; strategy.local_evaporation=0.9; strategy.candidates=2"},
    {"objective.kind=tsp; objective.path=examples/tours/ring30.tsp; strategy.kind=ant_colony; "
     "strategy.particles=3; strategy.variant=elitist; strategy.distance_weight=1",
     "strategy.elitists=1"},
    {"objective.kind=tsp; objective.path=examples/tours/ring30.tsp; strategy.kind=ant_colony; "
     "strategy.particles=3; strategy.variant=rank_based; strategy.distance_weight=1",
     "strategy.ranks=2"},
    // Secure aggregation.
    {"topology.kind=star; swarm.nodes=8; secure_aggregation.enabled=true",
     "secure_aggregation.bucket_size=8; secure_aggregation.threshold=4; "
     "secure_aggregation.colluders=2; secure_aggregation.range=0.001",
     effect::report},
    {"topology.kind=star; secure_aggregation.enabled=true; adversaries.count=1",
     "adversaries.in_bucket=whole_sum; adversaries.in_bucket=random_words"},
    // Defences and attacks.
    {"aggregation.rule=multi_krum", "aggregation.chosen=2"},
    {"aggregation.rule=median; aggregation.before=[bucketing]", "aggregation.bucket=3"},
    {"aggregation.before=[clipping]", "aggregation.norm_max=0.01"},
    {"aggregation.rule=geometric_median", "aggregation.iterations=1"},
    {"aggregation.rule=geometric_median; aggregation.iterations=2", "aggregation.smoothing=9"},
    {"aggregation.rule=dnc; aggregation.byzantine=1",
     "aggregation.coordinates=2; aggregation.filter=2"},
    {"data.partition.kind=quantity_skew; data.partition.alpha=3",
     "aggregation.weights.samples=false"},
    {"topology.kind=ring", "aggregation.weights.topology=true"},
    {"", "aggregation.reputation.enabled=true", effect::report},
    {"aggregation.detect=distance; adversaries.count=1; adversaries.scale=8",
     "aggregation.reputation.quarantine_below=0; aggregation.reputation.forgetting=0.1",
     effect::report},
    {"aggregation.by_loss.drop=2",
     "aggregation.by_loss.examples=2; aggregation.by_loss.step=1; "
     "aggregation.by_loss.penalty=1000; aggregation.by_loss.leave_one_out=true"},
    {"adversaries.count=1",
     "adversaries.nodes=[0]; adversaries.from_round=3; adversaries.claims=[examples]"},
    {"adversaries.count=2; rounds.sample=0.5", "adversaries.in_every_draw=true"},
    {"adversaries.count=1; adversaries.attack=gaussian", "adversaries.pure=true"},
    {"adversaries.count=1; adversaries.attack=optimal_a_little_is_enough",
     "adversaries.population=true; adversaries.evaluations=2; adversaries.step=0.3"},
    {"adversaries.count=1; adversaries.attack=mimic", "adversaries.target=2; adversaries.warmup=1"},
    {"adversaries.count=1; adversaries.attack=min_max", "adversaries.direction=sign"},
    {"adversaries.count=1; adversaries.attack=backdoor",
     "adversaries.trigger=2; adversaries.label=3; adversaries.share=1"},
};

/// Keys that a run of a few rounds on drawn digits in one process cannot show, and why.
struct other_keys {
  std::string_view why;
  std::string_view keys;  ///< Separated by blanks.
};

inline const std::vector<other_keys> keys_not_tried{
    {"they are meant not to change the result",
     "swarm.name links.kind model.recompute strategy.micro_batches aggregation.threads "
     "objective.optimum"},
    {"they only decide when a run that is failing gives up",
     "rounds.deadlines_missed_max supervision.restarts_max supervision.window "
     "strategy.answer_within"},
    {"it needs a node that stops attacking", "aggregation.reputation.parole"},
    {"they need Python or a file, and have their own tests",
     "environment.id environment.kwargs strategy.action_mask strategy.episodes"},
    {"they need a user's objective; the simulator and tests/integration/search try them",
     "objective.command objective.variables objective.constraints objective.time_limit"},
    {"every case sets it", "checkpoint.every"},
    {"it only says when a checkpoint is written", "checkpoint.interval"},
    {"they need a run folder; tests/integration/run_folder_test.py tries them",
     "evaluation.keep_every swarm.starting_model"},
    {"it divides the examples before there is a run; tests/integration/held_out_test.py tries it",
     "evaluation.validate"},
    {"they name a file, a device or a rule of the program's own",
     "topology.file model.path model.embedder strategy.device aggregation.name "
     "aggregation.reputation.path checkpoint.path checkpoint.key checkpoint.passphrase"},
    {"they say how data files are read, before there is a run",
     "data.tokenizer data.vocabulary data.colour data.inputs data.labels "
     "data.arrays data.label data.regression data.scale data.columns data.given data.separator "
     "data.decimal data.header data.encoding data.sheet data.variables data.mapping "
     "data.derive data.shape data.where data.detect_regression data.person data.non_identifying"},
    {"tests/actors/privacy and tests/integration/privacy_test.py try them with files",
     "privacy.ledger privacy.classes privacy.columns privacy.public_test_set"},
    {"they decide how a run's files are kept; tests/integration/compliance_test.py tries them",
     "compliance.encrypt compliance.key compliance.passphrase compliance.log_access "
     "compliance.retention_days"},
    {"it needs secure sums and one plain step; secure_aggregation_test.py trains with it",
     "privacy.shared_noise"},
    {"a federated program replaces the training; program_test.cpp pairs it with every feature",
     "program.file program.hash program.policy program.approvals program.log program.noise"},
    {"they need a script; tests/python pairs scripts with the other features",
     "script.file script.python script.ranks script.data script.config script.answer_within "
     "script.adapters_only script.train data.name script.module script.arguments script.output "
     "script.divide_gpus script.wait_for_model script.share_attached"},
    {"it shapes the text of split.prompt; split_run_test.cpp generates", "split.temperature"},
    {"it makes a run one round without a checkpoint; split_run_test.cpp tries it", "split.train"},
    {"the cut must not change the result; split_run_test.cpp checks that", "split.blocks"},
    {"it needs many examples; tests/integration/tables_test.py tries it", "strategy.scale_batch"},
    {"it needs large running statistics; bucket_words_test.cpp tries it",
     "secure_aggregation.wide_statistics"},
    {"they describe radios", "radio.region radio.megahertz radio.key radio.images"},
    {"they log in to a broker",
     "radio.mqtt.user radio.mqtt.password_file radio.mqtt.ca_file radio.mqtt.cert_file "
     "radio.mqtt.key_file"},
    {"they describe the network between hosts; pairs_on_hosts_test.cpp runs pairs there",
     "hosts.list hosts.start_within hosts.finish_within hosts.return_within hosts.heartbeat "
     "hosts.silence_max hosts.queue_max hosts.compression hosts.bandwidth hosts.beacon "
     "hosts.policy hosts.ask_gateway hosts.keep_majority hosts.bans hosts.ban_after "
     "hosts.peers_max hosts.buffer_max hosts.minimum hosts.backup_roots hosts.through_root "
     "rounds.work_max exchange.send_ahead hosts.prefer_swarm_model"},
    {"they concern hosts that fail; healing_test.cpp and the simulator draw them with the features",
     "hosts.continue_with hosts.sparse checkpoint.automatic"},
    {"it needs the default deadline; emulated_delays_test.cpp pairs it with every feature",
     "rounds.wait_for_emulation"},
    {"it only sets other keys; a case of its own pairs it with every feature", "swarm.edition"},
};

}  // namespace pair_matrix

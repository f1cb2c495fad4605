#pragma once

#include <string_view>
#include <vector>

// The features that the fault simulator draws, and that the tests of pairs combine. Settings are
// KEY=VALUE as after --set, separated by "; ". None may need a file or another program.

namespace starling::actors {

/// Seven nodes, six rounds, a model of 118 parameters. Runs take the topology from a feature.
inline constexpr std::string_view small_swarm_file = R"(
swarm: {nodes: 7}
rounds: {max: 6, deadline: 10s}
model: {kind: mlp, layers: [16, 4, 10], hidden: tanh}
strategy: {batch: 4, local_steps: 2}
data: {samples: 120, side: 4}
)";

/// What must change when a setting is switched off.
enum class feature_effect : unsigned char {
  model,   ///< The models: of the swarm in some round, or the nodes' personal ones.
  report,  ///< That, or anything else that is reported: times, bytes, rejections, metrics.
};

struct swarm_feature {
  std::string_view name;
  std::string_view settings;
  std::string_view needs{};  ///< Stays when the feature is switched off.
  feature_effect changes = feature_effect::model;
};

/// The tests of pairs rely on the star and the mesh being first.
inline const std::vector<swarm_feature> swarm_topologies{
    {"star", "topology.kind=star"},
    {"mesh", "topology.kind=mesh"},
    {"hierarchy", "topology.kind=hierarchical; topology.branching=3; swarm.nodes=9"},
    {"gossip", "topology.kind=gossip; topology.fanout=3"},
    {"ring", "topology.kind=ring"},
    {"pairs", "topology.kind=pairs"},
};

inline const std::vector<swarm_feature> swarm_features{
    // Rounds.
    {"quorum", "rounds.quorum=0.66", "faults.work=20ms; faults.slow=1", feature_effect::report},
    {"semi", "rounds.mode=semi_synchronous",
     "rounds.quorum=0.66; faults.work=20ms; links.emulate.latency=4ms; links.emulate.jitter=3ms",
     feature_effect::report},
    {"async", "rounds.mode=asynchronous", "rounds.max=15"},
    {"buffer", "rounds.buffer=5", "rounds.mode=asynchronous"},
    {"fedbuff", "rounds.fedbuff=true", "rounds.mode=asynchronous; rounds.buffer=5; rounds.max=15"},
    {"adaptive_gossip", "topology.adaptive=true", "rounds.mode=asynchronous; rounds.max=15"},
    {"sample", "rounds.sample=0.85"},
    {"vote", "coordination.mode=vote", "", feature_effect::report},
    {"patience", "rounds.patience=4", "rounds.min_delta=1e9", feature_effect::report},
    {"rare_evaluation", "evaluation.every=2", "", feature_effect::report},

    // Defences.
    {"defence", "aggregation.rule=auto; aggregation.byzantine=1",
     "adversaries.count=1; adversaries.scale=8"},
    {"median", "aggregation.rule=median"},
    {"trimmed", "aggregation.rule=trimmed_mean; aggregation.byzantine_ratio=0.34"},
    {"krum", "aggregation.rule=krum; aggregation.byzantine=1"},
    {"centered", "aggregation.rule=centered_clipping; aggregation.radius=0.002"},
    {"foolsgold", "aggregation.rule=foolsgold"},
    {"fltrust", "aggregation.rule=fltrust; aggregation.trusted=3"},
    {"clipping", "aggregation.before=[clipping]; aggregation.norm_max=0.002"},
    {"rule_change", "aggregation.changes=[{round: 2, rule: geometric_median}]"},
    {"by_loss", "aggregation.by_loss.drop=1"},
    {"detect", "aggregation.detect=distance", "adversaries.count=1; adversaries.scale=8",
     feature_effect::report},
    {"reputation", "aggregation.weights.reputation=true",
     "aggregation.detect=distance; adversaries.count=1; adversaries.scale=8"},
    // Attacks.
    {"sign_flip", "adversaries.count=1; adversaries.attack=sign_flip; adversaries.scale=8"},
    {"label_flip", "adversaries.count=1; adversaries.attack=label_flip"},
    {"little", "adversaries.count=1; adversaries.attack=a_little_is_enough; adversaries.scale=1.5"},
    {"false_best", "adversaries.count=1; adversaries.attack=false_best", "",
     feature_effect::report},
    // What the nodes do.
    {"adamw", "strategy.kind=adamw"},
    {"fedprox", "strategy.kind=fedprox; strategy.mu=1"},
    {"scaffold", "strategy.kind=scaffold"},
    {"feddyn", "strategy.kind=feddyn; strategy.alpha=0.5"},
    {"fednova", "strategy.kind=fednova"},
    {"sharded", "strategy.sharded=true", "strategy.kind=adam; strategy.local_steps=1"},
    {"particles", "strategy.kind=pso; strategy.particles=3",
     "objective.kind=function; objective.shared=false"},
    {"descent", "objective.kind=function"},
    {"cosine", "strategy.schedule=cosine"},
    {"epochs", "strategy.local_epochs=2"},
    {"gradient_clip", "strategy.clip=0.05"},
    {"adaptive_steps", "strategy.local_steps_max=8", "", feature_effect::report},
    {"personal", "strategy.personal=[layers.0.]"},
    {"trainable", "strategy.trainable=[layers.0.]"},
    {"ditto", "strategy.ditto=0.5"},
    {"batch_norm", "model.kind=network; model.stack=[conv 2, batch_norm, dropout 0.2, dense auto]",
     "data.side=4"},
    {"non_iid", "data.partition.kind=dirichlet; data.partition.alpha=2"},
    {"class_weights", "strategy.class_weights=[3: 5]"},
    {"threshold", "evaluation.threshold=0.01; evaluation.positive=3", "", feature_effect::report},
    {"nesterov", "server.kind=nesterov"},
    {"yogi", "server.kind=yogi"},
    // Differential privacy, with room in the budget for the steps that a restart repeats.
    {"private_rows",
     "privacy.epsilon=1000; privacy.noise_multiplier=1; privacy.sample_rate=0.3; "
     "privacy.danger_seeded_noise=true; privacy.unit=row"},
    {"private_members",
     "privacy.epsilon=1000; privacy.noise_multiplier=0.5; privacy.clip=0.2; "
     "privacy.danger_seeded_noise=true; privacy.unit=member"},
    // Exchange and faults.
    {"fragments", "exchange.fragments=2"},
    {"overlap", "exchange.overlap=true"},
    {"flush", "exchange.flush=false", "exchange.overlap=true"},
    {"compression", "exchange.compression=top_k:0.3+int8"},
    {"compression_down", "exchange.compression_down=top_k:0.5+int8"},
    {"shards", "exchange.shards=on", "", feature_effect::report},
    {"secure", "secure_aggregation.enabled=true", "", feature_effect::report},
    {"secure_buckets", "secure_aggregation.enabled=true", "swarm.nodes=12", feature_effect::report},
    {"secure_vote", "secure_aggregation.enabled=true", "swarm.nodes=12; coordination.mode=vote",
     feature_effect::report},
    {"lossy_links", "links.emulate.loss=0.1", "rounds.deadline=4s", feature_effect::report},
    {"absence", "faults.absences=[{node: 1, from: 2, until: 5}]", "rounds.quorum=0.66",
     feature_effect::report},
    {"crash", "faults.crashes=[{node: 2, round: 2}]", "", feature_effect::report},
    {"retire", "population.retire=[{node: 0, round: 2}]", "", feature_effect::report},
    {"move", "population.move=[{from: 1, to: 4, round: 2}]", "", feature_effect::report},
};

/// It follows the run, so the simulator adds it to scenarios that it has drawn already.
inline constexpr swarm_feature alone_feature{"alone", "evaluation.alone=true", "",
                                             feature_effect::report};

/// So are these, which leave the seeds' other draws as they were.
inline constexpr swarm_feature agreed_model_feature{"agreed_model", "hosts.agree_on_model=true", "",
                                                    feature_effect::report};
inline constexpr swarm_feature monitor_feature{"monitor", "rounds.monitor_mode=max",
                                               "rounds.patience=2", feature_effect::report};
inline constexpr swarm_feature start_feature{
    "start", "objective.start=[0.3, -1.7, 2.9, -4.1, 0.7, 1.3, -2.3, 3.7, -0.9, 4.3]",
    "objective.kind=function"};

/// Episodes span rounds, so a checkpoint falls into one.
inline constexpr std::string_view small_grid =
    "environment.kind=grid; environment.side=3; environment.max_steps=9; strategy.local_steps=16; "
    "evaluation.samples=4";

inline const std::vector<swarm_feature> reinforcement_learners{
    {"q_learning", "strategy.kind=q_learning", small_grid},
    {"sarsa", "strategy.kind=sarsa", small_grid},
    {"double_q", "strategy.kind=double_q", small_grid},
    {"monte_carlo", "strategy.kind=monte_carlo", small_grid},
    {"td_lambda", "strategy.kind=td_lambda", small_grid},
    {"actor_critic", "strategy.kind=actor_critic; strategy.hidden_layers=[4]", small_grid},
    {"dqn",
     "strategy.kind=dqn; strategy.hidden_layers=[4]; strategy.gradient_steps=4; "
     "strategy.replay_size=40; strategy.target_interval=20",
     small_grid},
    {"ppo", "strategy.kind=ppo; strategy.hidden_layers=[4]; strategy.epochs=2",
     "environment.kind=robots; environment.count=3; environment.max_steps=9; "
     "environment.evaluation_steps=9; strategy.local_steps=16"},
    {"decision_transformer",
     "strategy.kind=decision_transformer; strategy.width=4; strategy.context=2; "
     "strategy.gradient_steps=2; strategy.replay_size=40",
     small_grid},
};

}  // namespace starling::actors

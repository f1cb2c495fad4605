#pragma once

#include <string_view>
#include <vector>

#include "actors/simulator/swarm_features.hpp"

// What pairs_test.cpp tries: the features of actors/simulator/swarm_features.hpp, where a new one
// belongs, and those that need a file or a plug-in. Every key of the swarm file is among them or in
// pair_parameters.hpp. One setting is no key: `clients` has Python's plug-ins train, with a model
// of their own (`plain`, or `supporting` all that a Member does) or that of the file
// (`on_model`).

namespace pair_matrix {

using effect = starling::actors::feature_effect;
using feature = starling::actors::swarm_feature;

/// Each is paired with every feature. The first two are also where two features meet.
inline const std::vector<feature>& topologies = starling::actors::swarm_topologies;

inline const std::vector<feature> features_with_plug_ins{
    {"clients", "strategy.kind=process; strategy.command=[client]"},
    {"python", "clients=plain"},
    {"supporting_python", "clients=supporting"},
    {"python_on_model", "clients=on_model"},
    {"pretrained",
     "model.kind=pretrained; model.folder=tests/conformance/gpt2/model; data.kind=text; "
     "data.path=tests/conformance/gpt2/text.txt; data.length=2",
     // "layers.0." would be all of this model; pair_parameters.hpp tries these two keys with it.
     "strategy.personal=[]; strategy.trainable=[]"},
    {"agents", "radio.agents=[{name: lamp, port: native}]; radio.speed=100", "model.hidden=relu",
     effect::report},
};

/// Episodes span rounds, so a checkpoint falls into one.
inline constexpr std::string_view small_grid =
    "environment.kind=grid; environment.side=3; environment.max_steps=9; strategy.local_steps=16; "
    "evaluation.samples=4";

inline const std::vector<feature> reinforcement_learners{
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

inline const std::vector<feature> features = [] {
  auto all = starling::actors::swarm_features;
  all.push_back(starling::actors::alone_feature);
  all.insert(all.end(), features_with_plug_ins.begin(), features_with_plug_ins.end());
  all.insert(all.end(), reinforcement_learners.begin(), reinforcement_learners.end());
  return all;
}();

}  // namespace pair_matrix

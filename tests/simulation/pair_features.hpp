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

inline constexpr auto small_split_model =
    "split.parts=2; split.tokens=2; swarm.nodes=14; model.kind=pretrained; "
    "model.folder=tests/conformance/gpt2/model; data.kind=text; "
    "data.path=tests/conformance/gpt2/text.txt; data.length=2; strategy.trainable=[]";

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
    {"split", "split.parts=2",
     "swarm.nodes=14; model.kind=pretrained; model.folder=tests/conformance/gpt2/model; "
     "data.kind=text; data.path=tests/conformance/gpt2/text.txt; data.length=2; "
     "strategy.trainable=[]"},  // as above; split_run_test.cpp trains adapters
    {"split_prompt", "split.prompt=The", small_split_model, effect::report},

    {"validation", "data.validation_fraction=0.2",
     "data.kind=csv; data.path=tests/conformance/tables/visits.csv; data.reader=3"},
    {"shared_search", "objective.shared=true", "objective.kind=function; strategy.kind=pso",
     effect::report},
    {"agents", "radio.agents=[{name: lamp, port: native}]; radio.speed=100", "model.hidden=relu",
     effect::report},
    {"shared_radio", "radio.shared_medium=true",
     "radio.agents=[{name: lamp, port: native, link: lora, data_rate: 5, loss: 0.1}, {name: door, "
     "port: native}, {name: bell, port: native, link: lora, data_rate: 5}, {name: gate, port: "
     "native, link: lora, data_rate: 5}]; radio.speed=100000; model.hidden=relu",
     effect::report},
};

using starling::actors::reinforcement_learners;
using starling::actors::small_grid;

inline const std::vector<feature> features = [] {
  auto all = starling::actors::swarm_features;
  all.push_back(starling::actors::alone_feature);
  all.push_back(starling::actors::agreed_model_feature);
  all.push_back(starling::actors::start_feature);
  all.push_back(starling::actors::monitor_feature);
  all.push_back({"silent", "adversaries.count=1; adversaries.attack=drop",
                 "aggregation.rule=auto; aggregation.byzantine=1", effect::report});
  all.insert(all.end(), features_with_plug_ins.begin(), features_with_plug_ins.end());
  all.insert(all.end(), reinforcement_learners.begin(), reinforcement_learners.end());
  return all;
}();

}  // namespace pair_matrix

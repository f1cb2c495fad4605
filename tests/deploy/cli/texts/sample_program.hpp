#pragma once

#include "deploy/cli/texts/command_tree.hpp"

/// A program with two levels of commands, each kind of value, and signs that shells take amiss.
inline starling::deploy::command_description sample_program() {
  using starling::deploy::command_description;
  using starling::deploy::flag_description;
  const flag_description help{{"-h", "--help"}, "", "Explain", {}, false, false};
  command_description run{"run", "Run a swarm's file", "Ctrl-C ends it.", {help}, {}, {}};
  run.flags.push_back(
      {{"--set"}, "KEY=VALUE", "Override [one] key", {"a.kind=x", "a.n="}, false, true, true});
  run.flags.push_back({{"--report"}, "DIR", "Write here", {}, false, false});
  run.flags.push_back({{"-o", "--output"}, "FILE", "Write it", {}, false, false});
  run.arguments.push_back({{"FILE"}, "FILE", "A swarm file", {}, true, false});
  run.group = "Training";
  run.page = "running.md";
  command_description train{"train", "Measure it", "", {help}, {}, {}};
  train.flags.push_back({{"--topology"}, "KIND", "Who hears whom", {"star", "ring"}, false, false});
  train.flags.back().default_value = "star";
  command_description bench{"bench", "Measure one thing", "", {help}, {}, {train}};
  bench.group = "Experiments";
  return {"starling", "Nodes that learn", "Exit status: 0.", {help}, {}, {run, bench}};
}

#include "deploy/config/key.hpp"

namespace starling::deploy {

std::vector<key> split_keys() {
  const auto head = [](const char* path, hold held) {
    return key_head{path, set_by::file, held, scope::training};
  };
  auto counts = list(whole<std::size_t>(0, 4'096), 2, 64);
  auto blocks = or_word(counts, "auto", "auto, or " + counts.accepted);
  blocks.is_list = true;
  return {
      make_key(head("split.parts", hold::all_hosts), whole<std::size_t>(1, 64),
               "So many consecutive nodes form a pipeline, which holds one replica of the model. "
               "It must divide `swarm.nodes`. Above 1, the topology is a mesh.",
               [](auto& o) { return &o.split.parts; }),
      make_key(head("split.blocks", hold::free), std::move(blocks),
               "The transformer blocks of each part. Part 0 also has the embedding and the output "
               "layer, and may have no block. `auto` goes by the hosts' speed and memory.",
               [](auto& o) { return &o.split.blocks; }),
      make_key(head("split.compression", hold::all_hosts), text(64, false),
               "How activations and their gradients travel: `none`, `fp16` or `int8:128`.",
               [](auto& o) { return &o.split.compression; }),
      make_key(
          head("split.train", hold::all_hosts), flag(),
          "False: the run is one round that evaluates the starting model, and saves no checkpoint.",
          [](auto& o) { return &o.split.train; }),
      make_key(head("split.prompt", hold::free), text(65'536, true),
               "A text that the model continues after the last round. Only stage 0 needs it.",
               [](auto& o) { return &o.split.prompt; }),
      make_key(head("split.tokens", hold::free), whole<std::size_t>(1, 100'000),
               "The most tokens that follow the prompt.", [](auto& o) { return &o.split.tokens; }),
      make_key(head("split.temperature", hold::free), real<double>({0, 100}),
               "For drawing those tokens. With 0, the most likely one is always chosen.",
               [](auto& o) { return &o.split.temperature; })};
}

}  // namespace starling::deploy

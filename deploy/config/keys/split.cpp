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
               [](auto& o) { return &o.split.compression; })};
}

}  // namespace starling::deploy

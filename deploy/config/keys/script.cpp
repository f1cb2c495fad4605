#include "deploy/config/key.hpp"

namespace starling::deploy {

std::vector<key> script_keys() {
  const auto head = [](const char* path, set_by who) {
    return key_head{path, who, hold::free, scope::training};
  };
  auto paths = list(path(), 0, 1024);
  paths.type = "list of paths";
  return {
      make_key(head("script.file", set_by::file), path(true),
               "A script that calls `starling.attach`. It brings the model, the data and the loop.",
               [](auto& o) { return &o.script.file; }),
      make_key(head("script.python", set_by::file), text(4'096, true),
               "The interpreter, which needs the package `starling`. Empty: the one that this "
               "program was installed with, or else `python3`.",
               [](auto& o) { return &o.script.python; }),
      make_key(head("script.ranks", set_by::file), whole<std::size_t>(1, 64),
               "The processes of each node, which `torchrun` starts if they are more than one.",
               [](auto& o) { return &o.script.ranks; }),
      make_key(head("script.data", set_by::file), std::move(paths),
               "The script's `node.data_path`: one for all nodes of the process, or one for each.",
               [](auto& o) { return &o.script.data; }),
      make_key(head("script.config", set_by::anybody), list(text(4'096, false), 0, 256),
               "The script's `node.config`, such as `[rate=0.1, model=resnet18]`.",
               [](auto& o) { return &o.script.config; }),
      make_key(head("script.answer_within", set_by::anybody),
               duration(std::chrono::microseconds(0)),
               "The run fails if a script neither answers nor takes an optimizer step for this "
               "long. 0 disables the limit.",
               [](auto& o) { return &o.script.answer_within; }),
      make_key(head("script.adapters_only", set_by::anybody), flag(),
               "For a PEFT model: the result has PEFT's adapter files, and no frozen weights.",
               [](auto& o) { return &o.script.adapters_only; }),
      make_key(head("script.train", set_by::anybody), flag(),
               "False: the script gets no round to train, and only evaluates the starting model.",
               [](auto& o) { return &o.script.train; })};
}

}  // namespace starling::deploy

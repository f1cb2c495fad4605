#include "deploy/config/key.hpp"
#include "deploy/config/retired_keys.hpp"
#include "deploy/config/script_source.hpp"

namespace starling::deploy {

namespace {

/// It also names the file, because only now is the swarm file's folder known.
key module_key() {
  auto made =
      make_key({"script.module", set_by::plan, hold::free, scope::training}, text(1'024, true),
               "Instead of a file: a module such as `project.train`, which runs as with `python "
               "-m`. It is in "
               "the swarm file's folder, or installed.",
               [](auto& o) { return &o.script.module; });
  made.read = [read = made.read](const node& from, const std::filesystem::path& folder,
                                 swarm_options& options) -> outcome {
    if (auto wrong = read(from, folder, options)) return wrong;
    auto& script = options.script;
    if (script.module.empty()) return std::nullopt;
    if (!is_module_name(script.module))
      return complain(from, describe(from) + " is not a module",
                      "a name such as project.train, without .py");
    if (script.file.empty())
      script.file = absolute(file_of_module(folder, script.module)).lexically_normal();
    return std::nullopt;
  };
  return made;
}

}  // namespace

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
      module_key(),
      make_key(head("script.arguments", set_by::plan), list(text(4'096, true), 0, 1024),
               "The script's command line. `{data}`, `{output}`, `{number}`, `{nodes}`, `{index}`, "
               "`{count}` and `{seed}` stand for those of its node; `{{data}}` is `{data}` itself.",
               [](auto& o) { return &o.script.arguments; }),
      make_key(head("script.output", set_by::file), path(true),
               "A node's `{output}` is the folder `node-NUMBER` in this one. Empty: the working "
               "directory.",
               [](auto& o) { return &o.script.output; }),
      make_key(head("script.divide_gpus", set_by::anybody), flag(),
               "Each node of a process sees only its own share of the GPUs.",
               [](auto& o) { return &o.script.divide_gpus; }),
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
               [](auto& o) { return &o.script.train; }),
      retired_switch(head("script.wait_for_model", set_by::anybody)),
      make_key(head("script.share_attached", set_by::anybody), flag(),
               "All modules that are passed to `attach` are aggregated, and not only the first. So "
               "is the average of Lightning's `WeightAveraging`.",
               [](auto& o) { return value_in(o.script.share_attached); })};
}

}  // namespace starling::deploy

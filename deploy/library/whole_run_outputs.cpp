// No output of a run replaces one of its inputs.
#include <system_error>

#include "actors/audit/manifest/directory_driver.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/earlier/earlier_run_driver.hpp"
#include "deploy/library/earlier/replaced_inputs.hpp"
#include "deploy/library/whole_run.hpp"

namespace starling::deploy {

namespace {

/// Whether the file is as `write_swarm` leaves it, without a word of the user's.
bool is_generated(const std::filesystem::path& file) {
  const auto read = read_swarm_file(file);
  if (!read) return false;
  const auto written = to_yaml(read->options);
  const auto text = actors::read_bounded(file, written.size());
  return text && *text == written;
}

}  // namespace

void reject_outputs_over_inputs(const swarm_options& options, const run_wishes& wishes,
                                const std::filesystem::path& json) {
  auto inputs = inputs_of(options);
  const auto host = wishes.host.value_or(host_flags{});
  inputs.insert(inputs.end(), {{"--start-from", wishes.start_from.value_or("")},
                               {"--key", wishes.signing_key.value_or(host.key)},
                               {"--data", host.data},
                               {"--certificate", host.certificate},
                               {"--tls-key", host.tls_key},
                               {"--ca", host.authority},
                               {"--ledger", host.ledger}});
  const auto reject = [&inputs](const char* output, const std::filesystem::path& file) {
    if (auto why = why_replaces_input(file, inputs); !why.empty()) throw invalid_swarm(output, why);
  };
  // A run may replace the checkpoint that it resumes from.
  std::erase_if(inputs, [](const auto& one) { return one.named_by == "checkpoint.path"; });
  if (options.checkpoint.enabled()) reject("checkpoint.path", options.checkpoint.path);
  inputs.insert(inputs.end(), {{"checkpoint.path", options.checkpoint.path},
                               {"--resume", wishes.resume.value_or("")}});
  reject("--json", json);
  reject("--outgoing", host.outgoing);
  if (!wishes.report) return;
  // The files of an earlier run there are kept, so a run may start from them.
  const std::filesystem::path folder = *wishes.report;
  std::error_code missing;
  const bool has_run = exists(folder / "run.json", missing);
  const bool is_signed = exists(folder / actors::manifest_file, missing);
  for (const auto& name : run_file_names()) {
    if (!json.empty() && name != "run.json" &&
        weakly_canonical(absolute(json), missing) ==
            weakly_canonical(absolute(folder / name), missing))
      throw invalid_swarm("--json", json.string() + " is a file of --report; name another place");
    const auto why = why_replaces_input(folder / name, inputs);
    if (why.empty()) continue;
    const bool edited = name == "swarm.yaml" && is_signed && !is_unchanged_output(folder / name);
    if (name == "swarm.yaml" && is_generated(folder / name)) continue;
    if (!has_run || edited) throw invalid_swarm("--report", why);
  }
}

}  // namespace starling::deploy

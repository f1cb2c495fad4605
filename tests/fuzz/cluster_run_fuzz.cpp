#include <cstddef>
#include <cstdint>
#include <string_view>

#include "deploy/fleet/cluster/cluster_run.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling::deploy;

/// Any text is rejected with a sentence, or describes a run whose hosts' folders are in its own.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);  // NOLINT
  const auto run = parse_cluster_run(text, "/run.cluster");
  require(run ? run->host_folder(0).parent_path() == "/run.cluster/hosts" : !run.error().empty());
  if (run) require(static_cast<bool>(parse_cluster_run(to_json(*run), run->folder)));
  return 0;
}

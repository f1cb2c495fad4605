#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "actors/core/checkpoint/live_changes.hpp"
#include "actors/core/checkpoint/resume.hpp"
#include "actors/core/checkpoint/saved_rules.hpp"
#include "actors/core/compatibility/swarm_facts.hpp"
#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "deploy/library/state/checkpoint_file.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;

/// The seeds are of a swarm called `swallows`. Any bytes are refused with a sentence or are a
/// checkpoint no larger than they, which reads the same once it is written again.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);  // NOLINT
  // A mutation never gets past the hash, so the archive is also given the bytes as they are.
  actors::archive parts(std::as_bytes(std::span(bytes)), 3);
  std::vector<actors::member_report> reports;
  parts(reports);
  require(reports.size() <= size);
  actors::checkpoint noted{{1}, {{}, {}, {}}};
  noted.notes[actors::live_changes_note] = bytes;
  try {
    require(actors::with_live_changes({}, noted).nodes <= 3);
  } catch (const invalid_swarm& error) {
    require(error.key() == "--resume");
  }
  noted.notes["rules"] = bytes;
  try {
    auto run = actors::plan_swarm({}, {}, {});
    actors::restore_rules(run, &noted);
  } catch (const invalid_swarm& error) {
    require(error.key() == "--resume");
  }
  const deploy::swarm_names swallows{"swallows", "swallows"};
  const auto read = deploy::read_checkpoint(bytes, swallows);
  if (!read) {
    require(!read.error().empty());
    return 0;
  }
  std::size_t held = 0;
  for (const auto& state : read->states) held += state.size();
  require(held < size);
  const auto again =
      deploy::read_checkpoint(deploy::checkpoint_bytes(*read, swallows.now), swallows);
  require(again && again->round == read->round && again->states == read->states);
  require(again->extras == read->extras && again->snapshot == read->snapshot);
  static_cast<void>(actors::progress_of(*read));
  return 0;
}

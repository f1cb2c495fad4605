#include "deploy/library/extension/start_model.hpp"

#include <doctest/doctest.h>

#include "deploy/library/training.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;

namespace {

/// Two programs, each of which adds 1 to `size` zeros in the one round.
training counting_programs(std::size_t size) {
  swarm_options o;
  o.nodes = 2;
  o.topology = topology::mesh{};
  o.rounds.max = 1;
  o.strategy = strategy::process{
      {"python3", "-c",
       "import json, sys\n"
       "from array import array\n"
       "for line in sys.stdin.buffer:\n"
       "  given = array('f', sys.stdin.buffer.read(4 * json.loads(line).get('parameters', 0)))\n"
       "  out = array('f', [x + 1 for x in given] or [0] * int(sys.argv[1]))\n"
       "  said = json.dumps({'parameters': len(out), 'examples': 1})\n"
       "  sys.stdout.buffer.write(said.encode() + b'\\n' + out.tobytes())\n"
       "  sys.stdout.buffer.flush()\n",
       std::to_string(size)}};
  return {o, {}, {}};
}

}  // namespace

TEST_CASE("programs go on from the model of an earlier run, if it is there and fits") {
  const support::scratch_folder folder;
  const auto report = folder.path() / "first";
  CHECK(counting_programs(3).report(report).run().model.values()[2] == 1);
  CHECK(counting_programs(3).start_from(report).run().model.values()[2] == 2);
  CHECK_THROWS_AS(counting_programs(3).start_from(folder.path() / "none").run(), invalid_swarm);
  const auto other = counting_programs(4).start_from(report).run();
  CHECK_FALSE(other.succeeded());
  CHECK(other.detail.ends_with("holds 3 parameters, and the program has 4"));
}

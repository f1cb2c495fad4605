#include "deploy/cli/texts/fish_completion.hpp"

#include <doctest/doctest.h>

#include "tests/deploy/cli/texts/sample_program.hpp"

// tests/integration/words_test.py has fish itself complete the program's own commands.

TEST_CASE("fish is told each command and flag with its sentence, and what may follow") {
  const auto script = starling::deploy::fish_completion(sample_program());
  const auto has = [&](const char* line) { return script.find(line) != script.npos; };
  CHECK(has(R"(complete -c starling -n '__starling_at \'\'' -a run -d 'Run a swarm\'s file')"));
  CHECK(has(R"(-n '__starling_at \' run\'' -l set -x -a 'a.kind=x a.n=' -d 'Override [one] key')"));
  CHECK(has(R"(-n '__starling_at \' run\'' -s o -l output -r -F -d 'Write it')"));
  CHECK(has(R"(-n '__starling_at \' run\'' -F)"));
  CHECK(has(R"(-l topology -x -a 'star ring' -d 'Who hears whom')"));
}

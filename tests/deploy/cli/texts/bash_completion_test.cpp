#include "deploy/cli/texts/bash_completion.hpp"

#include <doctest/doctest.h>

#include "tests/deploy/cli/texts/sample_program.hpp"

// tests/integration/words_test.py has bash itself complete the program's own commands.

TEST_CASE("bash is told each command, flag, word and kind of value once") {
  const auto script = starling::deploy::bash_completion(sample_program());
  const auto has = [&](const char* line) { return script.find(line) != script.npos; };
  CHECK(has("' run'|' bench'|' bench train') path+="));
  CHECK(has("' run --set') words='a.kind=x a.n=' ;;"));
  CHECK(has("' run --report') kind=folder ;;"));
  CHECK(has("' run -o'|' run --output') kind=file ;;"));
  CHECK(has("' bench train --topology') words='star ring' ;;"));
  CHECK(has("' run -') words='-h --help --set --report -o --output' ;;"));
  CHECK(has("' ') words='run bench' ;;"));
  CHECK(has("' run ') kind=file ;;"));
  CHECK(script.ends_with("complete -F _starling starling\n"));
}

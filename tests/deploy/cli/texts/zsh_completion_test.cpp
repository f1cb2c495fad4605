#include "deploy/cli/texts/zsh_completion.hpp"

#include <doctest/doctest.h>

#include "tests/deploy/cli/texts/sample_program.hpp"

// tests/integration/words_test.py has zsh itself complete the program's own commands.

TEST_CASE("zsh is told each command and flag with its sentence, and what may follow") {
  const auto script = starling::deploy::zsh_completion(sample_program());
  const auto has = [&](const char* line) { return script.find(line) != script.npos; };
  CHECK(script.starts_with("#compdef starling\n"));
  CHECK(has(R"('*--set=[Override \[one\] key]:KEY=VALUE:{compadd -S "" -- a.kind=x a.n=}')"));
  CHECK(has("'(-o --output)-o+[Write it]:FILE:_files'"));
  CHECK(has("'(-o --output)--output=[Write it]:FILE:_files'"));
  CHECK(has("'(--report)--report=[Write here]:DIR:_files -/'"));
  CHECK(has("'(--topology)--topology=[Who hears whom]:KIND:(star ring)'"));
  CHECK(has(R"('run:Run a swarm'\''s file')"));
  CHECK(has("train) _starling_bench_train ;;"));
}

#include "deploy/cli/texts/command_reference.hpp"

#include <doctest/doctest.h>

#include "tests/deploy/cli/texts/sample_program.hpp"

TEST_CASE("the command reference has an index, and a section for each command and subcommand") {
  auto program = sample_program();
  program.commands[0].flags.back().sentence = "Write a|b";
  const auto page = starling::deploy::command_reference(program);
  const auto has = [&](const char* text) { return page.find(text) != page.npos; };
  CHECK(has("| Training | Description |\n|---|---|\n| [`run`](#starling-run) | Run a swarm's"));
  CHECK(has("\n## Training\n\n### starling run\n"));
  CHECK(has("(running.md).\n\n```text\nstarling run [OPTIONS] FILE\n```\n"));
  CHECK(has("| `FILE` | A swarm file. |\n"));
  CHECK(has("| `-o`, `--output FILE` | Write a\\|b. |\n\nCtrl-C ends it.\n"));
  CHECK(has("| [`train`](#starling-bench-train) | Measure it. |\n\n#### starling bench train\n"));
  CHECK(has("| `--topology KIND` | Who hears whom. One of `star`, `ring`. Default: `star`. |\n"));
}

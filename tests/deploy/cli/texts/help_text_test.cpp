#include "deploy/cli/texts/help_text.hpp"

#include <doctest/doctest.h>

#include "tests/deploy/cli/texts/sample_program.hpp"

TEST_CASE("the help of a program lists its commands by group") {
  CHECK(starling::deploy::help_text("starling", sample_program()) == R"(Nodes that learn

Usage: starling COMMAND ...

Training:
  run           Run a swarm's file

Experiments:
  bench         Measure one thing

Options:
  -h,--help               Explain.

Exit status: 0.
)");
}

TEST_CASE("help is wrapped at 80 columns, and a long option gets a line of its own") {
  auto run = sample_program().commands[0];
  const std::string fills_the_line(54, 'x');
  run.flags = {{{"--a-very-long-option"}, "VALUE", '`' + fills_the_line + "` `a b`", {}}};
  const std::string indent(26, ' ');
  const std::string expected = "\nOptions:\n  --a-very-long-option VALUE\n" + indent +
                               fills_the_line + '\n' + indent + "`a b`.\n";
  CHECK(starling::deploy::help_text("starling run", run).find(expected) != std::string::npos);
}

TEST_CASE("a command in backticks is not broken across lines") {
  auto run = sample_program().commands[0];
  const std::string opening(70, 'x');
  run.closing = opening + " `starling run`";
  const auto text = starling::deploy::help_text("starling run", run);
  CHECK(text.ends_with(opening + "\n`starling run`\n"));
}

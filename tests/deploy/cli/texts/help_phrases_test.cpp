#include "deploy/cli/texts/help_phrases.hpp"

#include <doctest/doctest.h>

#include "tests/deploy/cli/texts/sample_program.hpp"

namespace deploy = starling::deploy;

TEST_CASE("a usage line shows required options, and which arguments are optional or repeat") {
  auto run = sample_program().commands[0];
  run.flags.push_back({{"-k", "--key"}, "KEY", "A key", {}, true, false});
  run.arguments.push_back({{"MORE"}, "MORE", "More files", {}, false, true});
  CHECK(deploy::usage_line("starling run", run) ==
        "starling run [OPTIONS] FILE [MORE ...] --key KEY");
  CHECK(deploy::usage_line("starling", sample_program()) == "starling COMMAND ...");
}

TEST_CASE("the description of an option states its constraints and its default") {
  deploy::flag_description flag{{"--kind"}, "KIND", "The kind", {"a", "b"}, true, true};
  flag.default_value = "a";
  flag.environment = "KIND";
  flag.needs = {"--x"};
  flag.excludes = {"--y", "--z"};
  CHECK(deploy::full_description(flag) ==
        "The kind. One of `a`, `b`. Required. May be repeated. Requires `--x`. Cannot be used with "
        "`--y`, `--z`. Environment variable: `KIND`. Default: `a`.");
}

TEST_CASE("values that only serve completion are not presented as the valid ones") {
  deploy::flag_description flag{{"--rule"}, "RULE", "The rule.", {"mean"}};
  flag.words_are_examples = true;
  CHECK(deploy::full_description(flag) == "The rule.");
}

TEST_CASE("plain text keeps backticks only around code of several words") {
  CHECK(deploy::plain_text("`a.b` as in `starling run`") == "a.b as in `starling run`");
}

#include "deploy/cli/texts/command_tree.hpp"

#include <doctest/doctest.h>

#include "tests/deploy/cli/texts/sample_program.hpp"

namespace deploy = starling::deploy;

TEST_CASE("the commands of a program come with the words that lead to them") {
  const auto program = sample_program();
  const auto all = deploy::all_commands(program);
  REQUIRE(all.size() == 4);
  CHECK(all[0].path.empty());
  CHECK(all[1].path == " run");
  CHECK(all[2].path == " bench");
  CHECK(all[3].path == " bench train");
  CHECK(all[3].command->sentence == "Measure it");
}

TEST_CASE("what stands for a file or a folder in the help is one to a shell") {
  using deploy::value_kind;
  CHECK(deploy::kind_of("FILE") == value_kind::file);
  CHECK(deploy::kind_of("OUT") == value_kind::file);
  CHECK(deploy::kind_of("MODEL") == value_kind::file);
  CHECK(deploy::kind_of("IN.npy") == value_kind::file);
  CHECK(deploy::kind_of("DIR") == value_kind::folder);
  CHECK(deploy::kind_of("KEY=VALUE") == value_kind::text);
}

TEST_CASE("text in single quotes is one word to a shell, whatever it has") {
  CHECK(deploy::single_quoted("a $b") == "'a $b'");
  CHECK(deploy::single_quoted("a swarm's") == R"('a swarm'\''s')");
}

#include "deploy/cli/texts/manual.hpp"

#include <doctest/doctest.h>

#include <algorithm>

#include "tests/deploy/cli/texts/sample_program.hpp"

TEST_CASE("the manual page has every command with its flags, words and closing lines") {
  const auto page = starling::deploy::manual_page(sample_program(), "1.2.3");
  const auto has = [&](const char* line) { return page.find(line) != page.npos; };
  CHECK(page.starts_with(".TH STARLING 1 \"\" \"starling 1.2.3\" \"User Commands\"\n"));
  CHECK(has(".SH COMMANDS: TRAINING\n.SS starling run\nRun a swarm's file.\n"));
  CHECK(has("Usage: starling run [OPTIONS] FILE\n"));
  CHECK(has(".SH COMMANDS: EXPERIMENTS\n.SS starling bench\n"));
  CHECK(has(".SS starling bench train\n"));
  CHECK(has("\\fB\\-o\\fR, \\fB\\-\\-output\\fR \\fIFILE\\fR\nWrite it.\n"));
  CHECK(has("Who hears whom. One of star, ring. Default: star.\n"));
  CHECK(has("Ctrl\\-C ends it.\n"));
}

TEST_CASE("no word of a sentence becomes a request of troff, and the page is ASCII") {
  auto program = sample_program();
  program.commands[0].closing = ".so /etc/passwd\n'quoted' and \\e\n1 … 5";
  const auto page = starling::deploy::manual_page(program, "1");
  CHECK(page.find("\\&.so /etc/passwd\n.PP\n\\&'quoted' and \\ee\n.PP\n1 \\[u2026] 5") !=
        page.npos);
  CHECK(std::ranges::all_of(page, [](char c) { return static_cast<unsigned char>(c) < 0x80; }));
}

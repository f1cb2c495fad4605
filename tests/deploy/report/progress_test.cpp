#include "deploy/report/progress.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <sstream>
#include <string>
#include <vector>

#include "tests/deploy/report/markup_checker.hpp"
#include "tests/deploy/report/sample_run.hpp"

using namespace starling;
using namespace starling::deploy;
using testing::not_a_number;
using testing::occurrences;
using testing::sample_round;
using testing::sample_run;

TEST_CASE("without a terminal each round is one plain line") {
  std::ostringstream out;
  progress p(out, {});
  round_report r = sample_round(3);
  r.loss = 0.51234;
  r.accuracy = 0.875;
  p.on_round(r, 40);
  r.round = 4;
  r.loss = r.accuracy = not_a_number;
  p.on_round(r, 0);
  CHECK(out.str() ==
        "round 3/40  loss 0.5123  accuracy 87.50 %  accepted 18  rejected 2  live 10  250 ms  12.0 "
        "KiB\n"
        "round 4  loss -  accuracy -  accepted 18  rejected 2  live 10  250 ms  12.0 KiB\n");
}

TEST_CASE("on a terminal one line is redrawn with bar, rate and time left") {
  std::ostringstream out;
  progress p(out, {.terminal = true, .columns = 120, .elapsed = {}});
  round_report r = sample_round(1);
  r.round = 10;
  r.loss = 0.5;
  r.accuracy = 0.875;
  p.on_round(r, 40);
  const std::string line = out.str();
  CHECK(line ==
        "\r█████                10/40  loss 0.5000  acc 87.50 %  rejected 2  7.50 s left  4 "
        "rounds/s"
        "\x1b[K");
  r.round = 11;
  r.loss = r.accuracy = not_a_number;  // the last known figures stay
  p.on_round(r, 40);
  CHECK(out.str().substr(line.size()).find("11/40  loss 0.5000  acc 87.50 %") != std::string::npos);
  CHECK(out.str().find('\n') == std::string::npos);
}

TEST_CASE("a fast run redraws its line ten times a second, and its last round always") {
  std::ostringstream out;
  double now = 0;
  progress p(out, {.terminal = true, .columns = 80, .elapsed = [&] {
                     return std::chrono::duration<double>(now);
                   }});
  for (std::uint64_t i = 1; i <= 1000; ++i) {
    now += 0.001;
    p.on_round(sample_round(i), 1000);
  }
  CHECK(occurrences(out.str(), "\r") >= 10);
  CHECK(occurrences(out.str(), "\r") <= 12);
  CHECK(out.str().find("1000/1000") != std::string::npos);
}

TEST_CASE("a narrow terminal has a shorter bar, then fewer figures, and each of them whole") {
  const auto line = [](std::size_t columns) {
    std::ostringstream out;
    progress p(out, {.terminal = true, .columns = columns, .elapsed = {}});
    round_report r = sample_round(1);
    r.round = 20;
    r.loss = 0.5;
    r.accuracy = 0.875;
    r.refused = {};
    p.on_round(r, 40);
    return out.str();
  };
  const std::string figures = "20/40  loss 0.5000  acc 87.50 %  5.00 s left  4 rounds/s\x1b[K";
  CHECK(line(80) == "\r██████████           " + figures);
  CHECK(line(79) == "\r█████      " + figures);
  CHECK(line(60) == "\r█████      20/40  loss 0.5000  acc 87.50 %  5.00 s left\x1b[K");
  CHECK(line(24) == "\r20/40  loss 0.5000\x1b[K");
  CHECK(line(5) == "\r\x1b[K");
}

TEST_CASE("a line leaves room for what Ctrl-C shows, however long its figures are") {
  round_report r = sample_round(123'456);
  r.refused[6] = 98'765'432;
  for (std::size_t columns = 1; columns < 130; ++columns) {
    std::ostringstream out;
    progress p(out, {.terminal = true, .columns = columns, .elapsed = {}});
    p.on_round(r, 1'234'567);
    const std::string line = out.str();
    const auto starts = [](char c) { return (c & 0xC0) != 0x80; };
    const auto width = std::count_if(line.begin(), line.end(), starts) - 1 - 3;  // \r and \x1b[K
    CHECK(width + 3 <= std::max<std::ptrdiff_t>(static_cast<std::ptrdiff_t>(columns), 3));
  }
}

TEST_CASE("where lines would follow fast, the first, the last and one now and then are told") {
  std::ostringstream out;
  double now = 0;
  progress_options every_three{.line_seconds_min = 3,
                               .elapsed = [&] { return std::chrono::duration<double>(now); }};
  progress p(out, every_three);
  for (std::uint64_t i = 1; i <= 100; ++i) {
    now = 0.125 * static_cast<double>(i);
    p.on_round(sample_round(i), 100);
  }
  std::istringstream lines(out.str());
  std::vector<std::string> rounds;
  for (std::string line; std::getline(lines, line);) rounds.push_back(line.substr(0, 9));
  const std::vector<std::string> expected = {"round 1/1", "round 25/", "round 49/",
                                             "round 73/", "round 97/", "round 100"};
  CHECK(rounds == expected);
}

TEST_CASE("a run that ends before its time tells its last round as well") {
  std::ostringstream out;
  progress p(out, {.line_seconds_min = 3, .elapsed = [] { return std::chrono::seconds(1); }});
  for (std::uint64_t i = 1; i <= 5; ++i) p.on_round(sample_round(i), 100);
  CHECK(out.str().find("round 5/") == std::string::npos);
  run_result r = sample_run(5).result;
  r.stopped_by = stop_reason::interrupted;
  p.finish(r);
  CHECK(out.str().find("\nround 5/100  loss") < out.str().find("\ninterrupted after 5 rounds"));
  CHECK(occurrences(out.str(), "round 5/") == 1);
}

TEST_CASE("the end is told in a line of its own") {
  std::ostringstream out;
  progress p(out, {.terminal = true, .columns = 80, .elapsed = {}});
  p.on_round(sample_round(1), 40);
  run_result r = sample_run(12).result;
  r.stopped_by = stop_reason::quorum_lost;
  r.detail = "node 3\x1b[2J is missing";
  p.finish(r);
  CHECK(out.str().ends_with("\nquorum_lost after 12 rounds in 3.25 s: node 3?[2J is missing\n"));
}

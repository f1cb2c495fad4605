#include "deploy/report/run_summary.hpp"

#include <doctest/doctest.h>

#include <string>

#include "tests/deploy/report/markup_checker.hpp"
#include "tests/deploy/report/sample_run.hpp"

using namespace starling;
using namespace starling::deploy;
using testing::occurrences;
using testing::sample_run;

TEST_CASE("the summary is a block of label and value") {
  run_result r = sample_run(3).result;
  r.loss = 0.123456;
  r.accuracy = 0.9712;
  CHECK(summary(r) ==
        "digits: 10 nodes, seed 7\n"
        "  stopped by   rounds_done\n"
        "  rounds       3\n"
        "  loss         0.1235\n"
        "  accuracy     97.12 %   worst honest node 90.00 %\n"
        "  examples     38.4 k   39.4 k a second\n"
        "  time         3.25 s\n"
        "  sent         118 MiB\n"
        "  rejected     outvoted 6\n"
        "  unused       3 that came late, 0 that came twice\n"
        "  adversaries  8, 9\n"
        "  excluded     8 and 9 (counted 2 % and 2 % of an equal share)\n"
        "  restarts     1\n"
        "  memory       64.0 MiB at peak\n"
        "  model hash   " +
            std::string(64, 'a') + "\n");
}

TEST_CASE("the summary of a large swarm stays short and clean") {
  run_result r;
  r.name = "a\x1b]0;b\n";
  r.nodes = 1'000'000;
  for (std::uint32_t i = 0; i < 1000; ++i) r.adversaries.push_back({i});
  const std::string text = summary(r);
  CHECK(text.starts_with("a?]0;b?: 1,000,000 nodes"));
  CHECK(text.find("8, 9 and 990 more\n") != std::string::npos);
  CHECK(text.find("rejected     none") != std::string::npos);
}

TEST_CASE("a host's summary names it, and says what its accuracy and its bytes are of") {
  const auto text = summary(testing::sample_host_run().result);
  CHECK(occurrences(text, "  host         south, node numbers: 1\n") == 1);
  CHECK(occurrences(text, "  accuracy     89.00 %   on this host's data\n") == 1);
  CHECK(occurrences(text, "2.00 KiB to other hosts   all messages, uncompressed: 3.00 MiB\n") == 1);
  CHECK(occurrences(text, "excluded") == 0);
}

TEST_CASE("the summary points at an agent that lies") {
  run_result r = sample_run(3).result;
  r.groups = {{"door", 7, 1}, {"shed", 8, 1}};
  r.agents = {{"door", {}}, {"shed", {}}};
  const auto text = summary(r);
  CHECK(occurrences(text, "  agent        door: ") == 1);
  CHECK(occurrences(text, "  agent        shed (adversary): ") == 1);
  CHECK(occurrences(text, "  adversaries  8 (shed), 9\n") == 1);
  CHECK(occurrences(text, "  excluded     8 (shed) and 9 ") == 1);
}

#include "deploy/report/members/counted_figure.hpp"

#include <doctest/doctest.h>

#include "tests/deploy/report/markup_checker.hpp"
#include "tests/deploy/report/sample_run.hpp"

using namespace starling;
using namespace starling::deploy;
using testing::flaw;
using testing::not_a_number;
using testing::occurrences;

namespace {

run_result counting(std::size_t nodes, std::size_t liars, std::size_t places) {
  run_result r;
  for (std::uint32_t i = 0; i < nodes; ++i) {
    const bool liar = i + liars >= nodes;
    if (liar) r.adversaries.push_back({i});
    r.counted.mean.push_back({liar ? 0.0 : 0.1, 0.1});
    r.counted.over_rounds.emplace_back(places, liar ? 0.0F : 1.0F);
  }
  return r;
}

}  // namespace

TEST_CASE("each node has a row with how much it counted, liars marked") {
  const std::string text = counted_figure(counting(10, 2, 40));
  CHECK(flaw(text) == "");
  CHECK(text.find("<title>node 0: 100 %</title>") != std::string::npos);
  CHECK(text.find("<g class=\"adversary\"><title>adversary 9: 0.0 %</title>") != std::string::npos);
  CHECK(occurrences(text, "<polyline") == 10);
  CHECK(occurrences(text, "class=\"bar\"") == 8);
}

TEST_CASE("of a thousand nodes the liars and those that counted least are drawn") {
  run_result r = counting(1000, 3, 64);
  r.counted.mean[500].share = 0.01;
  const std::string text = counted_figure(r);
  CHECK(flaw(text) == "");
  CHECK(occurrences(text, "<title>") == 24);
  for (const char* one : {"node 500:", "adversary 997:", "adversary 999:", "24 of 1,000 nodes"}) {
    CHECK(text.find(one) != std::string::npos);
  }
  CHECK(text.size() < 40'000);
}

TEST_CASE("a node that was heard now and then has a line with gaps, one never heard says so") {
  run_result r = counting(2, 0, 5);
  const auto gap = static_cast<float>(not_a_number);
  r.counted.over_rounds[0] = {1, 1, gap, 1, gap};
  r.counted.mean[1] = {0, 0};
  r.counted.over_rounds[1].assign(5, gap);
  const std::string text = counted_figure(r);
  CHECK(flaw(text) == "");
  CHECK(occurrences(text, "<polyline") == 2);
  CHECK(text.find("node 1: no update") != std::string::npos);
  CHECK(text.find("nan") == std::string::npos);
}

TEST_CASE("where nobody counted there is no figure") {
  CHECK(counted_figure({}).empty());
}

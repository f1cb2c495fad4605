#include "deploy/experiments/sweep/sweep_page.hpp"

#include <doctest/doctest.h>

#include <string>

#include "tests/deploy/experiments/sweep/sample_sweep.hpp"
#include "tests/deploy/report/markup_checker.hpp"

using namespace starling::deploy;
using namespace starling::deploy::testing;

namespace {

bool has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

}  // namespace

TEST_CASE("the page has a figure for each key, the curves, and a table with links") {
  const auto page = sweep_page(sample_sweep());
  CHECK(flaw(page) == "");
  CHECK(has(page, "<h2>Loss by learning_rate</h2>"));
  CHECK(has(page, "<h2>Loss by label</h2>"));
  CHECK(has(page, "<h2>The best runs</h2>"));
  CHECK(has(page, "Best <b>learning_rate=1, label=a,b</b>"));
  CHECK(has(page, "<a href=\"3/report.html\">"));
  CHECK(has(page, "no data there"));
}

TEST_CASE("names and values stay text, and figures that are none break nothing") {
  auto s = sample_sweep();
  s.name = "<script>alert(1)</script>";
  s.over[1].values[0] = s.runs[0].values[1] = s.runs[2].values[1] = "\"><img src=x>";
  s.runs[1].why = "</td><b>";
  CHECK(flaw(sweep_page(s)) == "");
  CHECK_FALSE(has(sweep_page(s), "<img"));
  CHECK_FALSE(has(sweep_page(s), "<script>alert"));
  for (auto& run : s.runs) {
    if (run.found) run.found->result.loss = not_a_number;
  }
  CHECK(flaw(sweep_page(s)) == "");
  for (auto& run : s.runs) run.found.reset();
  CHECK(flaw(sweep_page(s)) == "");
  CHECK(has(sweep_page(s), "0 of 4"));
}

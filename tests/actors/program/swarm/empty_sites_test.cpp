#include <doctest/doctest.h>

#include "actors/program/swarm/empty_sites.hpp"

using namespace starling;

TEST_CASE("a site without a row in an analysis is not among its contributors") {
  programs::named_outputs outputs{{"rows", {}}};
  programs::store_empty_sites({{"a.table", 2}, {"a.all_rows", 1}, {"b.table", 1}}, outputs);
  const auto counts = programs::extract_empty_sites(outputs);
  CHECK(outputs.size() == 1);
  // The empty site of b has sat it out, and is not subtracted twice.
  programs::program_results study{.analyses = {{.analysis = "a", .contributors = 3},
                                               {.analysis = "b", .contributors = 2},
                                               {.analysis = "ab", .contributors = 3}}};
  programs::discount_empty_sites(counts, 3, study);
  CHECK(study.analyses[0].contributors == 1);
  CHECK(study.analyses[1].contributors == 2);
  CHECK(study.analyses[2].contributors == 3);
  programs::program_results own;  // of a program that is not bundled
  programs::discount_empty_sites({{"table", 2}}, 3, own);
  CHECK(own.contributors == 1);
}

TEST_CASE("a site without a value of a column is not among the contributors") {
  const auto contributors = [](const programs::empty_sites& counts, std::size_t present) {
    programs::program_results results{.contributors = present};
    programs::discount_empty_sites(counts, 4, results);
    return results.contributors;
  };
  CHECK(contributors({{"table\nsugar", 3}}, 4) == 1);
  CHECK(contributors({{"table\nage", 1}, {"table\nsugar", 1}}, 4) == 3);
  CHECK(contributors({{"table", 1}, {"table\nsugar", 2}}, 4) == 1);
  CHECK(contributors({{"table\nsugar", 2}}, 3) == 1);  // the site that sits out may have values
  CHECK(contributors({{"table\nsugar", 3}}, 2) == 1);  // 0 would mean that it is unknown
  CHECK(contributors({{"table\nsugar", 4}}, 4) == 4);
}

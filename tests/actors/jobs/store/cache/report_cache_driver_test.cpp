#include "actors/jobs/store/cache/report_cache_driver.hpp"

#include <doctest/doctest.h>

using namespace starling::actors;

namespace {

job_report cacheable_report(const std::string& id, std::int64_t created = 0) {
  return {.job = {.id = id, .phase = job_phase::completed, .created = created},
          .results = {{.receipt = "receipt", .output = "output of " + id}}};
}

}  // namespace

TEST_CASE("a cached report is given out once, and only for its full id") {
  report_cache cache;
  cache.add(cacheable_report("abc"));
  cache.add(cacheable_report("abc"));
  CHECK_FALSE(cache.take("ab"));
  CHECK(cache.take("abc").value_or(job_report{}).results.at(0).output == "output of abc");
  CHECK_FALSE(cache.take("abc"));
}

TEST_CASE("the report cache keeps only the newest reports, and no large one") {
  report_cache cache;
  for (std::size_t i = 0; i <= report_cache::reports_max; ++i)
    cache.add(cacheable_report(std::to_string(i)));
  auto large = cacheable_report("large");
  large.results[0].receipt.resize(report_cache::report_bytes_max);
  cache.add(large);
  CHECK_FALSE(cache.take("large"));
  CHECK_FALSE(cache.take("0"));
  CHECK(cache.take("1"));
  CHECK(cache.take(std::to_string(report_cache::reports_max)));
}

TEST_CASE("the report cache removes old jobs in whatever order they have finished") {
  report_cache cache;
  cache.add(cacheable_report("new", 11));
  cache.add(cacheable_report("old", 10));
  cache.remove_created_by(10);
  CHECK_FALSE(cache.take("old"));
  CHECK(cache.take("new"));
}

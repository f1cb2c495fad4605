#include "deploy/report/memory_report.hpp"

#include <doctest/doctest.h>

#include "tests/actors/core/resources/sample_swarms.hpp"

using namespace starling;

TEST_CASE("the memory report has one process and each host, and says what it leaves out") {
  const auto options = sample_swarms::on_hosts(sample_swarms::of(2, topology::star{}));
  const auto forecast = actors::forecast_memory(options, {}, {.client_parameters = 1'000'000});
  const auto text = deploy::memory_text(forecast);
  for (const char* part : {"\none process ", "\nhost root ", "\nhost host-1 ", "not counted: "}) {
    CHECK(text.find(part) != std::string::npos);
  }
  const auto root = R"("root":{"peak":)" + std::to_string(forecast.hosts.front().peak());
  CHECK(deploy::memory_json(forecast).find(root) != std::string::npos);
}

#include "actors/metrics/metric_text_driver.hpp"

#include <doctest/doctest.h>

TEST_CASE("a metric's text has its type, all digits of a count, and escaped labels") {
  using starling::actors::metric_text;
  CHECK(metric_text("a", "Help.", 123'456'789'012) ==
        "# HELP a Help.\n# TYPE a gauge\na 123456789012\n");
  CHECK(metric_text("b_total", "Help.", "why", {{"x\"y", 2}}) ==
        "# HELP b_total Help.\n# TYPE b_total counter\nb_total{why=\"x\\\"y\"} 2\n");
}

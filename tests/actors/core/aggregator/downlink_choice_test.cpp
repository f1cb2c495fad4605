#include "actors/core/aggregator/downlink_choice.hpp"

#include <doctest/doctest.h>

namespace downlink_choice_test {

starling::swarm_options compressing(const char* up, const char* down = "auto") {
  starling::swarm_options options;
  options.exchange.compression = up;
  options.exchange.compression_down = down;
  return options;
}

std::string chosen(const starling::swarm_options& options, std::size_t dimension = 100'000) {
  const auto chain = starling::actors::choose_downlink(options, dimension).value();
  return chain ? to_text(*chain) : "whole";
}

TEST_CASE("the automatic downlink is the chain of the updates with four times its fraction") {
  CHECK(chosen(compressing("top_k:0.05+int4")) == "top_k:0.2+int4");
  CHECK(chosen(compressing("delta+top_k:0.5+int8")) == "int8");
  CHECK(chosen(compressing("fp16")) == "fp16");
}

TEST_CASE("there is no automatic downlink where it saves nothing or cannot be exact") {
  for (const char* up : {"none", "zstd", "top_k:0.5"}) CHECK(chosen(compressing(up)) == "whole");
  auto options = compressing("int4");
  CHECK(chosen(options, 50) == "whole");
  options.rounds.sample = 0.2;
  CHECK(chosen(options) == "int4");
  options.rounds.sample = 0.1;
  CHECK(chosen(options) == "whole");
  options.rounds.sample = 1;
  options.hosts.compression = "zstd";
  CHECK(chosen(options) == "int4");
  for (const char* lossy : {"auto", "int8"}) {
    options.hosts.compression = lossy;
    CHECK(chosen(options) == "whole");
  }
}

TEST_CASE("a downlink can be named, turned off, and misspelt") {
  CHECK(chosen(compressing("none", "delta+int8")) == "int8");
  CHECK(chosen(compressing("int4", "none")) == "whole");
  const auto wrong = starling::actors::choose_downlink(compressing("int4", "int3"), 1000);
  CHECK(wrong.error().find("int3") != std::string::npos);
}

}  // namespace downlink_choice_test

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "deploy/report/html_report.hpp"
#include "deploy/report/verify_run.hpp"
#include "tests/fuzz/require.hpp"

/// Any bytes in place of compared.json give an error, or runs that can be drawn.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);  // NOLINT
  const auto runs = starling::deploy::parse_compared_runs(text);
  if (runs && !runs->empty()) require(!starling::deploy::html_report(runs->front(), *runs).empty());
  return 0;
}

#include <cstdint>

#include "actors/knowledge/agent/agent_driver.hpp"
#include "actors/knowledge/mcp/mcp_driver.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling::knowledge;

/// Any text gives one line of JSON or no answer, and nothing is thrown.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static auto* const local = new agent({.dimension = 8});  // outlives the statics that it uses
  const auto answer = answer_mcp_message(*local, {reinterpret_cast<const char*>(data), size}, "1");
  require(answer.empty() ||
          (answer.find_first_of("{[") == 0 && answer.find('\n') == std::string::npos));
  return 0;
}

#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/system/child_driver.hpp"
#include "deploy/experiments/bench/bench.hpp"

namespace starling::deploy {

/// A program that measures other libraries on request; see tests/benchmarks/knowledge/peers.py.
class peer_libraries {
 public:
  /// With an empty command there is no program, and nothing is compared.
  explicit peer_libraries(const std::string& command);

  /// Sends `request` as a JSON array on one line, and makes the answer the limit of `row`. Several
  /// answers for one row give their median. Throws: invalid_swarm if the program fails.
  void compare(measurement& row, const std::vector<std::string>& request);

  explicit operator bool() const { return program_ != nullptr; }

 private:
  std::unique_ptr<actors::child> program_;
  std::map<std::vector<std::string>, std::vector<double>> answers_;
};

}  // namespace starling::deploy

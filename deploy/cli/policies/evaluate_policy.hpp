#pragma once

#include <string>
#include <vector>

#include "messages/types/result.hpp"

namespace starling::deploy {

struct policy_arguments {
  std::string policy;
  std::string swarm_file;
  std::vector<std::string> sets;  ///< `KEY=VALUE`, for the swarm file.
  bool json = false;
};

/// Plays a saved policy in a swarm file's environment, and returns its figures as text.
/// Errors: the exit status; the reason was printed.
messages::result<std::string, int> evaluate_saved_policy(const policy_arguments& given);

}  // namespace starling::deploy

#pragma once

#include <map>
#include <string>

#include "messages/types/result.hpp"
#include "optimizers/reinforcement/policies/policy.hpp"

namespace starling::optimizers {

/// The entry of a model file's metadata that marks it as a policy.
inline constexpr const char* policy_metadata_key = "policy";

/// The metadata of a policy's model file: its shape, and the names and scaling of its inputs.
std::map<std::string, std::string> policy_metadata(const policy_shape& shape);

/// The architecture and the spaces in words. Policies can share parameters if these are equal.
std::string describe_policy(const policy_shape& shape);

/// Reads the entry `policy_metadata_key`. A policy can be built from every shape that it returns.
messages::result<policy_shape, std::string> read_policy_shape(const std::string& text);

/// Why a run with the policy `wanted` cannot start from `stored`; empty if it can.
std::string policy_difference(const policy_shape& stored, const policy_shape& wanted);

}  // namespace starling::optimizers

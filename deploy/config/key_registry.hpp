#pragma once

#include <vector>

#include "deploy/config/key.hpp"
#include "messages/types/hook.hpp"

namespace starling::deploy {

/// The keys that modules add to the swarm file. Each group has a fixed place, because the order of
/// keys is part of stored hashes.
struct key_registry {
  using group = module_hook<std::vector<key>()>;

  group objective{"workloads"}, environment{"workloads"};
  group search{"workloads"}, reinforcement{"workloads"}, until_return{"workloads"};
  group privacy{"privacy"};
  group secure_aggregation{"secure"};
  group radio{"edge"};
  group hosts{"network"};
};

void add_modules(key_registry& into);
inline const key_registry& module_keys() {
  return filled_registry<key_registry>();
}

inline std::vector<key> if_present(const key_registry::group& keys) {
  return keys ? keys() : std::vector<key>();
}

/// For an unknown key: says which absent module has keys of its section. Empty if none has.
std::string why_keys_missing(std::string_view path);

}  // namespace starling::deploy

#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "deploy/config/config_error.hpp"
#include "deploy/config/overrides.hpp"
#include "messages/types/result.hpp"

namespace starling::deploy {

/// A key of the swarm file, and the values that it has in turn.
struct varied_key {
  std::string key;                  ///< "strategy.learning_rate".
  std::vector<std::string> values;  ///< As they would stand in the file; at least one.

  bool operator==(const varied_key&) const = default;
};

/// Reads KEY=A,B,C. A comma within brackets, braces or quotes parts no values.
///
/// Errors: no key, no value, an empty value, or one that comes twice.
messages::result<varied_key, config_error> parse_over(std::string_view text);

inline constexpr std::size_t combinations_max = 1000;

/// Every choice of one value for each key, the last key changing fastest; by key: its value.
///
/// Errors: a key that comes twice, and more than `combinations_max`.
messages::result<std::vector<std::vector<std::string>>, config_error> combinations(
    std::span<const varied_key> keys);

/// What a combination overrides in the swarm file.
std::vector<override_value> overrides_of(std::span<const varied_key> keys,
                                         std::span<const std::string> values);

/// "learning_rate" for "strategy.learning_rate", as long as no other key here ends so.
std::vector<std::string> short_names(std::span<const varied_key> keys);

/// "learning_rate=0.1, batch=32".
std::string in_words(std::span<const varied_key> keys, std::span<const std::string> values);

}  // namespace starling::deploy

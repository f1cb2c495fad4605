#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "optimizers/datasets/typed/profile.hpp"

// What a host tells the others of its table: the map of `to_msgpack`, its profile, or both.

namespace starling::optimizers {

/// At least one of the two is not null.
std::vector<std::uint8_t> table_notice(const table_schema* by_names, const table_profile* profile);

struct notice_parts {
  bool has_names = false;  ///< `schema_from_msgpack` is meant to read it.
  std::optional<table_profile> profile{};
};
/// Any bytes give parts or one sentence.
messages::result<notice_parts, std::string> parts_of_notice(std::span<const std::uint8_t> notice);

}  // namespace starling::optimizers

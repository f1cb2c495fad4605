#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/table_schema.hpp"

namespace starling::optimizers {

/// What one member tells another of its data, as msgpack: a map with the keys label, classes,
/// target (offset, factor), inputs, offset, factor and missing; with a `summary` also rows, mean,
/// deviation, class_counts, constants and label_guessed.
std::vector<std::uint8_t> to_msgpack(const table_schema& told);

/// Reads what another member tells; keys that are not known here do not count.
///
/// Errors: what it lacks or has wrong; more than `inputs_told_max` inputs or `classes_max` classes,
///         a name of more than `name_bytes_max` or with control characters but tab and line feed,
///         a number that is not finite (`missing` may be NaN), a factor that is not positive.
messages::result<table_schema, std::string> schema_from_msgpack(std::span<const std::uint8_t> told);

/// Whether others accept this as a name.
bool can_be_told(const std::string& name);

inline constexpr std::size_t inputs_told_max = 100'000;
inline constexpr std::size_t name_bytes_max = 1'000;

}  // namespace starling::optimizers

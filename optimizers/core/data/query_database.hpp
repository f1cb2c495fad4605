#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace starling::optimizers {

/// A query's file begins with the line `-- database: ADDRESS`.
struct query_parts {
  std::string address;
  std::string statement;
};

/// Nothing without that line.
std::optional<query_parts> split_query(std::string text);

}  // namespace starling::optimizers

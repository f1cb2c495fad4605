#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "messages/types/result.hpp"

namespace starling::actors {

/// The data set of a job.
struct integer_list {
  std::vector<std::int32_t> items;
  std::string remark{};  ///< How many were read, where the text can be read in two ways.
};
struct integer_list_error {
  std::size_t line = 0;
  std::string why;
};

/// 32-bit integers between white space, commas, semicolons, quotes or brackets, in UTF-8 or UTF-16.
/// "2.0", "+2" and "2e+00" are 2. A comma always separates: "1,201" is two numbers, and a remark.
messages::result<integer_list, integer_list_error> read_integer_list(std::string bytes);

}  // namespace starling::actors

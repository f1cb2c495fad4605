#pragma once

#include <string>
#include <string_view>

#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/data/table_schema.hpp"
#include "optimizers/datasets/schema/naming_rule.hpp"

namespace starling::optimizers {

/// What one member tells the others of its table: names, and a few numbers for each input.
struct member_schema {
  std::string name;  ///< Of the member, for people.
  table_schema schema;
};

/// What a member may tell of data that it has read by itself.
member_schema schema_to_tell(const data_split& own, std::string name, std::size_t smallest_cell = 0,
                             const shared_names& shared = {});

/// The name of an input, taken apart: "age", "sex=f" or "age missing".
struct input_name {
  enum class kind : unsigned char { number, word, missing };
  std::string column;
  kind what = kind::number;
  std::string word{};
};
input_name parse_input_name(std::string_view name);
std::string to_string(const input_name& input);

/// Whether only numbers that are all 0 or 1 would have this mean and standard deviation.
bool are_zeros_and_ones(double mean, double deviation);

}  // namespace starling::optimizers

#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "optimizers/datasets/schema/member_schema.hpp"
#include "optimizers/options.hpp"

// Finds a site whose column is in another unit, from means and standard deviations alone.

namespace starling::optimizers {

struct column_moments {
  double mean = 0;
  double deviation = 0;
  double rows = 0;
};

struct scale_difference {
  double factor = 1;     ///< How many times as large the numbers are.
  bool shifted = false;  ///< No factor explains it: the zero is another, as of °C and K.
};

/// Another population moves the mean and the spread apart; another unit multiplies both alike. So
/// this reports means that differ by the factor of a common unit or by more than 8, beyond sampling
/// error, where the spread follows; spreads that differ by 2 or more around zero; and temperatures.
/// Nothing for constants and for columns of 0 and 1.
std::optional<scale_difference> compare_scales(const column_moments& own,
                                               const column_moments& other);

/// A line for each site and column, the real target among them, whose scale differs from that of
/// most other sites.
std::vector<std::string> compare_units(std::span<const member_schema> sites);

struct site_column {
  std::string site;
  std::string name;
  column_moments moments;
};
/// The same for one column, of which each site has an entry.
std::vector<std::string> compare_column_units(std::span<const site_column> all);

/// The same for one site that is none of `others`, such as a guest.
std::vector<std::string> compare_units(const member_schema& own,
                                       std::span<const member_schema> others);

/// The same against the scales that the swarm file gives.
std::vector<std::string> compare_units_with_given(
    const member_schema& own, const std::vector<starling::dataset::given_scale>& given);

}  // namespace starling::optimizers

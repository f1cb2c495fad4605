#pragma once

#include <map>
#include <utility>

#include "actors/program/member/protected_sums.hpp"

namespace starling::programs {

/// A site's side of the cell rule on masked totals. Before a sum leaves, the sites add the rows of
/// its cells under masks among themselves, so each checks the total without the centre. A site with
/// enough rows in a cell sends a random number, and that cell's total then says nothing.
class total_cells {
 public:
  total_cells(std::size_t sites, std::size_t smallest) : totals_(sites), smallest_(smallest) {}

  /// Keeps the sum, and returns the site's counts for all sites, itself included.
  [[nodiscard]] masked_item hold(part_message sum, const site_masks& masks,
                                 messages::key_stream& entropy);

  /// Once all sites' counts for a sum are there and pass, returns that sum.
  /// Errors: why the run must stop, and whether that is for a small cell.
  messages::result<std::optional<part_message>, std::pair<std::string, bool>> add(
      std::size_t site, masked_item counts);

 private:
  masked_totals totals_;
  std::size_t smallest_;
  std::map<std::pair<std::uint64_t, std::uint64_t>, part_message> held_;
};

}  // namespace starling::programs

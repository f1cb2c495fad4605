#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace starling::optimizers {

// What ReadStat misreads in SAS files. These functions throw std::runtime_error.

/// Returns the bytes of a file at an offset; fewer where it ends.
using file_reader = std::function<std::string(std::uint64_t offset, std::uint64_t size)>;

/// SAS deletes a row in place by marking it. ReadStat up to 1.1.9 delivers it all the same.
struct sas_rows {
  std::uint64_t stored = 0;  ///< With the deleted ones.
  std::uint64_t deleted = 0;
  std::vector<std::uint64_t> marked{};  ///< Ascending. None is found in a compressed file.
};
sas_rows read_sas_rows(const file_reader& read);

/// A transport file may have several data sets, which ReadStat reads as the rows of the first.
void require_one_sas_member(const file_reader& read);

}  // namespace starling::optimizers

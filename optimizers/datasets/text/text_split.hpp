#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace starling::optimizers {

struct text_halves {
  std::string train;
  std::string test;
};

/// Cuts a text into passages of about 2 KB, at the ends of lines where it has any, and holds each
/// out with probability `test_fraction`. Both halves keep their order.
///
/// A cut and the place of the passage behind it follow from the bytes before the cut. So text that
/// is appended moves no earlier byte, and an insertion only moves the passages around it. The first
/// passage is trained on. White space does not count, so other line ends give the same passages.
[[nodiscard]] text_halves split_text(std::string_view text, double test_fraction,
                                     std::uint64_t seed);

}  // namespace starling::optimizers

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/core/reports/run_event.hpp"

namespace starling::deploy {

inline constexpr std::size_t event_line_bytes_max = 256 << 10;

/// One JSON object and a line end. The text is cut after 2,000 bytes.
std::string to_line(const run_event& event);

/// Any bytes give events or nothing. It skips what is malformed, too long or of an unknown kind.
class event_reader {
 public:
  std::vector<run_event> read(std::string_view bytes);

 private:
  std::string unfinished_;
};

}  // namespace starling::deploy

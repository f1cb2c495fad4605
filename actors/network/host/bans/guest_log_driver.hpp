#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <utility>

#include "messages/security/peer_id.hpp"

namespace starling::actors {

/// Which guests were invited to which seat, and which took it, so that `starling ban` can take a
/// seat's name. A text file beside the ban file, with a line "PEER joined|invited SEAT" for each.
class guest_log {
 public:
  enum class event : unsigned char { invited, joined };

  explicit guest_log(std::filesystem::path ban_file) : file_(std::move(ban_file += ".guests")) {}

  /// Appends a line, unless it repeats the last for this seat. False: the file cannot be written.
  bool add(event what, const std::string& seat, const messages::peer_id& guest) const;
  /// The last guest of a seat with this event.
  [[nodiscard]] std::optional<messages::peer_id> last(event what, const std::string& seat) const;

 private:
  std::filesystem::path file_;
};

}  // namespace starling::actors

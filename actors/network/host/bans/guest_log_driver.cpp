#include "actors/network/host/bans/guest_log_driver.hpp"

#include <fstream>
#include <string_view>

#include "messages/security/octets.hpp"

namespace starling::actors {

namespace {

std::string guest_line_end(guest_log::event what, const std::string& seat) {
  return (what == guest_log::event::joined ? " joined " : " invited ") + seat;
}

}  // namespace

bool guest_log::add(event what, const std::string& seat, const messages::peer_id& guest) const {
  if (last(what, seat) == guest) return true;
  std::ofstream out(file_, std::ios::app | std::ios::binary);
  const auto line = messages::to_hex(guest.bytes()) + guest_line_end(what, seat) + '\n';
  return static_cast<bool>(out << line << std::flush);
}

std::optional<messages::peer_id> guest_log::last(event what, const std::string& seat) const {
  const auto end = guest_line_end(what, seat);
  std::optional<messages::peer_id> found;
  std::ifstream in(file_, std::ios::binary);
  for (std::string line; std::getline(in, line);) {
    if (!line.ends_with(end)) continue;
    const auto digits = std::string_view(line).substr(0, line.size() - end.size());
    if (const auto id = messages::octets_from_hex<messages::peer_id>(digits)) found = *id;
  }
  return found;
}

}  // namespace starling::actors

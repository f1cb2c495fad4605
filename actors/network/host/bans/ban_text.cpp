#include "actors/network/host/bans/ban_text.hpp"

#include <algorithm>

namespace starling::actors {

std::string to_text(const banned_peers& all) {
  std::string out;
  for (const auto& [peer, why] : all) {
    out += messages::to_hex(peer.bytes()) + ' ';
    std::ranges::transform(why, std::back_inserter(out), [](char c) {
      return c == '\n' || c == '\r' ? ' ' : c;  // one line each, whatever somebody has said
    });
    out += '\n';
  }
  return out;
}

messages::result<banned_peers, std::string> banned_from_text(std::string_view text) {
  if (text.size() > ban_text_max) return messages::failure{std::string("longer than 16 MiB")};
  banned_peers all;
  for (std::size_t line = 1; !text.empty(); ++line) {
    auto said = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(said.size() + 1, text.size()));
    said.remove_prefix(std::min(said.find_first_not_of(" \t\r"), said.size()));
    if (said.empty() || said.front() == '#') continue;
    const auto digits = said.substr(0, said.find_first_of(" \t\r"));
    const auto peer = messages::octets_from_hex<messages::peer_id>(digits);
    if (!peer) {
      return messages::failure{"line " + std::to_string(line) +
                               " does not begin with a peer id: 64 hexadecimal digits"};
    }
    auto why = said.substr(digits.size());
    why.remove_prefix(std::min(why.find_first_not_of(" \t"), why.size()));
    while (!why.empty() && (why.back() == '\r' || why.back() == ' ')) why.remove_suffix(1);
    all[*peer] = std::string(why);
  }
  return all;
}

}  // namespace starling::actors

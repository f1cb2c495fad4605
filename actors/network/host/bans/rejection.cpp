#include "actors/network/host/bans/rejection.hpp"

#include <algorithm>
#include <array>
#include <string_view>

namespace starling::actors {

namespace {

constexpr std::string_view rejection_topic = "starling/rejection";
constexpr std::array<std::string_view, 4> rejection_sentences = {
    "has banned this host", "rejects this host, whose attestation failed",
    "rejects this host: it has as many connections as hosts.peers_max allows",
    "rejects this host, whose settings differ"};

}  // namespace

messages::posting to_posting(const rejection& what) {
  messages::posting out;
  out.topic = rejection_topic;
  const auto detail = std::string_view(what.detail).substr(0, rejection::detail_max);
  out.content.resize(1 + detail.size(), static_cast<std::uint8_t>(what.why));
  std::ranges::copy(detail, out.content.begin() + 1);
  return out;
}

std::optional<rejection> rejection_in(const messages::posting& what) {
  if (what.topic != rejection_topic || what.key != decltype(what.key){}) return std::nullopt;
  const auto& bytes = what.content;
  if (bytes.empty() || bytes.size() > 1 + rejection::detail_max) return std::nullopt;
  if (bytes[0] >= rejection_sentences.size()) return std::nullopt;
  rejection out{static_cast<rejection::kind>(bytes[0]), {bytes.begin() + 1, bytes.end()}};
  std::ranges::replace_if(
      out.detail, [](unsigned char c) { return c < ' ' || c == 0x7f; }, '?');
  return out;
}

std::string to_string(const rejection& what) {
  std::string text(rejection_sentences[static_cast<std::size_t>(what.why)]);
  return what.detail.empty() ? text : text + ": " + what.detail;
}

}  // namespace starling::actors

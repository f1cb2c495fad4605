#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace starling::actors {

/// Why two hosts have no connection.
struct connection_failure {
  enum kind : std::uint8_t { unreachable, proxy, certificate, key, clock, settings };
  static constexpr std::array<std::string_view, 6> names = {"unreachable", "proxy", "certificate",
                                                            "key",         "clock", "settings"};

  kind why = unreachable;
  std::string text{};  ///< Follows the other host's name in the log.

  /// From what a transport says of a failed attempt.
  static connection_failure of_attempt(const std::string& error) {
    const auto has = [&](const char* word) { return error.find(word) != std::string::npos; };
    const bool by_tls = has("certificate") || has("alert unknown ca") || has("alert decrypt");
    return {by_tls ? certificate : has("proxy") ? proxy : unreachable, "cannot connect: " + error};
  }
};

}  // namespace starling::actors

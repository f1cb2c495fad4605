#pragma once

#include <chrono>
#include <memory>

#include "actors/federation/format/run_messages.hpp"

namespace starling::actors::federation {

inline constexpr const char* session_path = "/api/v1/federation/session";
inline constexpr const char* link_path = "/api/v1/federation/link";

/// Who a hub or a site is, and where the hub is.
struct link_identity {
  std::string name;
  std::shared_ptr<const messages::identity> key;
  std::string url;
  std::string ca_file;  ///< Empty: the system's authorities are trusted.
  std::string authority;
  std::string hub;
};

inline wall_time wall_now() {
  return std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now())
      .time_since_epoch()
      .count();
}

}  // namespace starling::actors::federation

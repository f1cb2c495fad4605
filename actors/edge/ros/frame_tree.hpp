#pragma once

#include <map>
#include <optional>
#include <string>

#include "actors/edge/ros/ros_messages.hpp"
#include "messages/types/time.hpp"

namespace starling::actors::ros {

inline constexpr std::size_t frames_max = 1024;

/// The latest transform from each coordinate frame to its parent.
class frame_tree {
 public:
  /// Replaces the child's transform. A static one expires at `time_point::max()`.
  ///
  /// Errors: a sentence if the link is invalid, which removes the child's transform, or if there
  ///         are `frames_max` others; else empty.
  std::string update(const frame_link& link, messages::time_point expires);

  /// The pose of `source` in `target`; nothing unless unexpired transforms connect them.
  [[nodiscard]] std::optional<transform> lookup(const std::string& target,
                                                const std::string& source,
                                                messages::time_point now) const;

  /// Whether `frame` is `root` or lies below it.
  [[nodiscard]] bool is_within(const std::string& frame, const std::string& root,
                               messages::time_point now) const;

 private:
  struct edge {
    std::string parent;
    transform pose;
    messages::time_point expires;
  };

  /// The pose of a frame in itself and in each of its ancestors; nothing if they form a cycle.
  [[nodiscard]] std::map<std::string, transform> ancestors(const std::string& frame,
                                                           messages::time_point now) const;

  std::map<std::string, edge> edges_;  ///< By child.
};

}  // namespace starling::actors::ros

#include "actors/edge/ros/frame_tree.hpp"

#include <algorithm>

namespace starling::actors::ros {

namespace {

/// Drivers that were ported from ROS 1 write "/odom" for "odom".
std::string canonical_frame(const std::string& name) {
  return name.starts_with('/') ? name.substr(1) : name;
}

}  // namespace

std::string frame_tree::update(const frame_link& link, messages::time_point expires) {
  const std::string child = canonical_frame(link.child);
  const std::string parent = canonical_frame(link.parent);
  edges_.erase(child);
  if (child.empty() || parent.empty() || child == parent ||
      std::max(child.size(), parent.size()) > frame_name_max) {
    return "a transform needs two different frame names of 1 to " + std::to_string(frame_name_max) +
           " bytes";
  }
  const auto pose = normalized(link.pose);
  if (!pose)
    return "the transform of '" + child + "' needs a finite position and a unit quaternion";
  if (edges_.size() >= frames_max) {
    return "there are more than " + std::to_string(frames_max) + " frames; new ones are ignored";
  }
  edges_[child] = {parent, *pose, expires};
  return {};
}

std::optional<transform> frame_tree::lookup(const std::string& target, const std::string& source,
                                            messages::time_point now) const {
  const auto of_target = ancestors(target, now);
  for (const auto& [name, pose] : ancestors(source, now)) {
    const auto shared = of_target.find(name);
    if (shared != of_target.end()) return inverse(shared->second) * pose;
  }
  return std::nullopt;
}

bool frame_tree::is_within(const std::string& frame, const std::string& root,
                           messages::time_point now) const {
  return ancestors(frame, now).contains(canonical_frame(root));
}

std::map<std::string, transform> frame_tree::ancestors(const std::string& frame,
                                                       messages::time_point now) const {
  std::map<std::string, transform> poses;
  transform pose;
  std::string name = canonical_frame(frame);
  while (poses.emplace(name, pose).second) {
    const auto up = edges_.find(name);
    if (up == edges_.end() || up->second.expires <= now) return poses;
    pose = up->second.pose * pose;
    name = up->second.parent;
  }
  return {};
}

}  // namespace starling::actors::ros

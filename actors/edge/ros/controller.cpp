#include "actors/edge/ros/controller.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "messages/text/printable.hpp"

namespace starling::actors::ros {

namespace {

using messages::failure;
using messages::time_point;

constexpr auto driving_status = "driving";
constexpr std::size_t distinct_warnings_max = 32;
/// In sensor timeouts. Localisation often publishes less frequently than the sensors do.
constexpr int transform_lifetime = 4;

std::string quoted_frame(const std::string& name) {
  return "'" + name.substr(0, frame_name_max) + "'";
}

velocity velocity_of(std::size_t action, double speed) {
  const double steps_per_second = speed / robot::motion_of(robot::actions - 1).advance;
  const robot::motion motion = robot::motion_of(action);
  return {motion.advance * steps_per_second, motion.turn * steps_per_second};
}

}  // namespace

controller::controller(policy choose, const controller_options& options)
    : choose_(std::move(choose)), options_(options) {}

controller::effects controller::step(const event& input, time_point now) {
  std::visit([this, now](const auto& message) { this->handle(message, now); }, input);
  return std::exchange(pending_, {});
}

time_point controller::next_deadline() const {
  if (status_ != driving_status) return last_command_ + options_.timeout;
  return std::min(last_scan_->time, last_odometry_->time) + options_.timeout;
}

stamped_velocity controller::stop_command(time_point now) const {
  // Bases drop commands that are old by their own clock, which may be a simulator's.
  stamped_velocity zero;
  if (last_odometry_ && last_odometry_->stamp.count() != 0) {
    zero.header.stamp = last_odometry_->stamp + (now - last_odometry_->time);
  }
  if (odometry_) zero.header.frame = odometry_->robot_frame;
  return zero;
}

void controller::handle(const laser_scan& scan, time_point now) {
  if (!record(last_scan_, {scan.header.stamp, now}, "scan")) return;
  if (const auto twist = decide(scan, now)) {
    command(*twist, driving_status, now);
  } else {
    stop(twist.error(), now);
  }
}

void controller::handle(const odometry& message, time_point now) {
  if (!record(last_odometry_, {message.header.stamp, now}, "odometry")) return;
  if (const auto pose = normalized(message.pose)) {
    odometry_ = odometry{message.header, message.robot_frame, *pose};
    return;
  }
  odometry_.reset();
  stop(sensor_error(now), now);
}

void controller::handle(const goal_pose& goal, time_point now) {
  if (is_valid(goal.position)) {
    goal_ = goal;
    return;
  }
  goal_.reset();
  why_no_goal_ = "the goal's position is not finite, or too large";
  stop(why_no_goal_, now);
}

void controller::handle(const frame_links& message, time_point now) {
  const time_point expires =
      message.is_static ? time_point::max() : now + transform_lifetime * options_.timeout;
  for (const frame_link& link : message.links) {
    if (const auto error = frames_.update(link, expires); !error.empty()) warn(error);
  }
}

void controller::handle(deadline_passed, time_point now) {
  // Each scan is answered, so at a deadline one of the sensors is stale.
  if (now >= next_deadline()) stop(sensor_error(now), now);
}

bool controller::record(std::optional<receipt>& latest, const receipt& next,
                        const std::string& sensor) {
  if (latest && next.stamp.count() != 0 && next.stamp == latest->stamp) {
    warn(sensor + " messages that repeat a stamp are ignored");
    return false;
  }
  latest = next;
  return true;
}

std::string controller::sensor_error(time_point now) const {
  if (!last_scan_) return "waiting for a scan";
  if (now - last_scan_->time >= options_.timeout) return "no scan within the timeout";
  if (!last_odometry_) return "waiting for odometry";
  if (now - last_odometry_->time >= options_.timeout) return "no odometry within the timeout";
  if (!odometry_) return "the odometry needs a finite position and a unit quaternion";
  const bool are_stamped = last_scan_->stamp.count() != 0 && last_odometry_->stamp.count() != 0;
  if (are_stamped && abs(last_scan_->stamp - last_odometry_->stamp) > options_.timeout) {
    return "the stamps of scan and odometry differ by more than the timeout";
  }
  return {};
}

messages::result<velocity, std::string> controller::decide(const laser_scan& scan, time_point now) {
  if (const auto error = sensor_error(now); !error.empty()) return failure{error};
  const auto ranges = measure(scan, now);
  if (!ranges) return failure{ranges.error()};
  if (!goal_) return failure{why_no_goal_};
  const auto goal = locate_goal(now);
  if (!goal) {
    return failure{"no transform from the goal's frame " + quoted_frame(goal_->header.frame) +
                   " to the odometry's " + quoted_frame(odometry_->header.frame)};
  }
  const vector3& here = odometry_->pose.translation;
  if (std::hypot(goal->x - here.x, goal->y - here.y) < robot::goal_radius) {
    goal_.reset();
    why_no_goal_ = "arrived";
    return failure{why_no_goal_};
  }
  const robot::pose self{{here.x, here.y}, yaw_of(odometry_->pose.rotation)};
  const auto action = choose_(robot::observe(*ranges, self, {goal->x, goal->y}));
  if (!action) return failure{"the model's output is not finite"};
  return without_oscillation(velocity_of(*action, options_.speed));
}

velocity controller::without_oscillation(velocity wanted) {
  constexpr int reversals_max = 2;
  if (wanted.linear != 0) {
    turn_ = {};
  } else if (turn_.reversals == reversals_max) {
    wanted.angular = turn_.angular;
  } else if (wanted.angular != 0) {
    if (wanted.angular * turn_.angular < 0) ++turn_.reversals;
    turn_.angular = wanted.angular;
  }
  return wanted;
}

messages::result<robot::sector_ranges, std::string> controller::measure(const laser_scan& scan,
                                                                        time_point now) {
  const auto mount = frames_.lookup(odometry_->robot_frame, scan.header.frame, now);
  if (!mount) {
    return failure{"no transform from the scan's frame " + quoted_frame(scan.header.frame) +
                   " to the robot's " + quoted_frame(odometry_->robot_frame)};
  }
  const auto sectors = to_sectors(scan, *mount, options_.scan);
  if (!sectors) return failure{sectors.error()};
  if (!sectors->measured[robot::sector_of(0)])
    return failure{"the scan has no valid reading ahead"};
  if (sectors->has_contact) return failure{"the scan reports contact"};
  if (4 * sectors->valid_beams < scan.ranges.size()) {
    return failure{"fewer than a quarter of the scan's readings are valid"};
  }
  if (!sectors->measured.all()) {
    warn("the scan covers " + std::to_string(sectors->measured.count()) + " of " +
         std::to_string(robot::sectors) + " sectors; the others count as free");
  }
  if (scan.range_max < options_.scan.robot_radius + robot::sensor_range) {
    warn("the scanner's range_max is shorter than the range with which policies are trained");
  }
  return sectors->ranges;
}

std::optional<vector3> controller::locate_goal(time_point now) {
  const std::string& fixed = odometry_->header.frame;
  const std::string& frame = goal_->header.frame;
  auto pose = frames_.lookup(fixed, frame, now);
  if (!pose) {  // the odometry itself connects its two frames
    const auto on_robot = frames_.lookup(odometry_->robot_frame, frame, now);
    if (!on_robot) return std::nullopt;
    pose = odometry_->pose * *on_robot;
  }
  const vector3 position = *pose * goal_->position;
  // A goal on a map follows the corrections of localisation. Any other frame may move with the
  // robot, which would then never arrive, so such a goal is converted only once.
  if (!frames_.is_within(fixed, frame, now)) goal_ = goal_pose{{.frame = fixed}, position};
  return position;
}

void controller::stop(const std::string& reason, time_point now) {
  turn_ = {};
  command({}, "stopped: " + reason, now);
}

void controller::command(const velocity& twist, const std::string& status, time_point now) {
  pending_.command = stamped_velocity{stop_command(now).header, twist};
  last_command_ = now;
  if (status != status_) pending_.log.push_back(messages::printable(status));
  status_ = status;
}

void controller::warn(const std::string& text) {
  if (warned_.size() < distinct_warnings_max && warned_.insert(text).second) {
    pending_.log.push_back("warning: " + messages::printable(text));
  }
}

}  // namespace starling::actors::ros

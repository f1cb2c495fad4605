#include <algorithm>
#include <cmath>
#include <cstdint>
#include <cstring>
#include <span>

#include "actors/edge/ros/controller.hpp"
#include "actors/edge/ros/topic_routes.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling::actors::ros;

namespace {

/// Cyclone DDS parses the wire format, so the input supplies the values of the fields.
struct field_reader {
  std::span<const std::uint8_t> rest;

  template <class T>
  T read() {
    T value{};
    const std::size_t size = std::min(sizeof value, rest.size());
    if (size > 0) std::memcpy(&value, rest.data(), size);
    rest = rest.subspan(size);
    return value;
  }
  std::string frame() {
    constexpr std::array names{"odom", "base", "laser", "map", "/odom", "", "/", "\x1b"};
    return names[read<std::uint8_t>() % names.size()];
  }
  message_header header() { return {std::chrono::seconds(read<std::int32_t>()), frame()}; }

  controller::event event() {
    switch (read<std::uint8_t>() % 5) {
      case 0: {
        laser_scan scan{header(), read<float>(), read<float>(), read<float>(), read<float>()};
        scan.ranges.resize(read<std::uint8_t>());
        for (float& range : scan.ranges) range = read<float>();
        return scan;
      }
      case 1:
        return odometry{header(), frame(), read<transform>()};
      case 2:
        return goal_pose{header(), read<vector3>()};
      case 3:
        return frame_links{{{frame(), frame(), read<transform>()}}, read<char>() != 0};
      default:
        return deadline_passed{};
    }
  }
};

std::optional<std::size_t> checking_policy(const observation& seen) {
  require(std::ranges::all_of(seen, [](float x) { return std::abs(x) <= 3; }));
  return robot::actions - 1;
}

}  // namespace

/// Whatever arrives, the policy sees numbers in its range, only a scan moves the robot, and it
/// stops within one timeout of that scan.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const controller_options options;
  controller core(checking_policy, options);
  starling::messages::time_point now;
  starling::messages::time_point commanded;
  bool is_moving = false;
  for (field_reader input{{data, size}}; !input.rest.empty();) {
    now += std::chrono::milliseconds(4 * input.read<std::uint8_t>());
    for (const auto& event : {input.event(), controller::event(deadline_passed{})}) {
      const auto command = core.step(event, now).command;
      if (!command) continue;
      commanded = now;
      is_moving = command->twist != velocity{};
      require(!is_moving || std::holds_alternative<laser_scan>(event));
    }
    require(core.next_deadline() > now);
    require(!is_moving || core.next_deadline() <= commanded + options.timeout);
  }
  const std::string text(data, data + size);
  require(!is_forwardable(text) || std::strlen(text.c_str()) == size);
  const auto routes = parse_routes({&text, 1}, {}, "");
  require(routes ? routes->from_ros.at(0).ros_topic.starts_with('/') : !routes.error().empty());
  return 0;
}

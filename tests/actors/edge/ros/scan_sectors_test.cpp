#include "actors/edge/ros/scan_sectors.hpp"

#include <cmath>
#include <numbers>

#include <doctest/doctest.h>

using namespace starling::actors::ros;

namespace {

constexpr float degree = std::numbers::pi_v<float> / 180;

/// Angles are in degrees. The only obstacle is 1 m to the scanner's left, which is sector 3.
laser_scan sweep(int first, int step, int beams) {
  laser_scan scan{
      {}, static_cast<float>(first) * degree, static_cast<float>(step) * degree, 0.1F, 10};
  for (int i = 0; i < beams; ++i) {
    scan.ranges.push_back((first + i * step - 90) % 360 == 0 ? 1 : INFINITY);
  }
  return scan;
}

void check_only_obstacle(const scan_sectors& sectors, std::size_t sector, double range) {
  CHECK(sectors.ranges[sector] == doctest::Approx(range));
  for (std::size_t k = 0; k < robot::sectors; ++k) {
    CHECK(std::isinf(sectors.ranges[k]) == (k != sector));
  }
}

}  // namespace

TEST_CASE("scans of any angle range and direction give the same sectors") {
  for (const auto& scan :
       {sweep(0, 1, 360), sweep(-180, 1, 361), sweep(180, -2, 180), sweep(-720, 5, 80)}) {
    const auto sectors = to_sectors(scan, {}, {}).value();
    check_only_obstacle(sectors, 3, 1);
    CHECK(sectors.measured.all());
  }
  const auto half = to_sectors(sweep(-90, 1, 181), {}, {}).value();
  check_only_obstacle(half, 3, 1);
  CHECK(half.measured.to_string() == "111000001111");
}

TEST_CASE("a scanner may face backwards, hang upside down, or be off the centre of a wider robot") {
  const auto scan = sweep(0, 1, 360);
  check_only_obstacle(*to_sectors(scan, {{}, from_yaw(std::numbers::pi)}, {}), 9, 1);
  check_only_obstacle(*to_sectors(scan, {{}, {1, 0, 0, 0}}, {}), 9, 1);
  check_only_obstacle(*to_sectors(scan, {{0.75, 0, 2}}, {}), 2, 1.25);
  check_only_obstacle(*to_sectors(scan, {}, {.robot_radius = 0.5}), 3, 0.7);
  CHECK_FALSE(to_sectors(scan, {{}, {0, 0.6, 0, 0.8}}, {}));
}

TEST_CASE("special ranges of a scan mean contact, free space or no measurement") {
  auto scan = sweep(0, 30, 0);
  scan.ranges = {-INFINITY, INFINITY, 10, 11, NAN, 0, 0.05F, -1};
  check_only_obstacle(*to_sectors(scan, {}, {}), 0, 0);
  CHECK(to_sectors(scan, {}, {})->measured.to_ulong() == 0x07);
  CHECK(to_sectors(scan, {}, {.invalid_is_free = true})->measured.to_ulong() == 0xff);
}

TEST_CASE("a scan with an invalid size, angles or limits is rejected") {
  CHECK_FALSE(to_sectors(sweep(0, 1, 0), {}, {}));
  CHECK_FALSE(to_sectors(sweep(0, 0, 360), {}, {}));
  CHECK_FALSE(to_sectors(sweep(0, 57, 360), {}, {}));  // degrees instead of radians
  laser_scan dense{{}, 0, 1e-5F, 0, 10, std::vector<float>(beams_max, 1)};
  CHECK(to_sectors(dense, {}, {}));
  dense.ranges.push_back(1);
  CHECK_FALSE(to_sectors(dense, {}, {}));
  for (const auto field : {&laser_scan::angle_min, &laser_scan::angle_increment,
                           &laser_scan::range_min, &laser_scan::range_max}) {
    auto scan = sweep(0, 1, 360);
    scan.*field = NAN;
    CHECK_FALSE(to_sectors(scan, {}, {}));
  }
}

#include <doctest/doctest.h>

#include <cstdlib>

#include <fcntl.h>
#include <termios.h>
#include <unistd.h>

#include "transports/radio/serial_driver.hpp"

using starling::transports::open_serial;

namespace {

struct pseudo_terminal {
  int master = ::posix_openpt(O_RDWR | O_NOCTTY);
  std::string path;

  pseudo_terminal() {
    REQUIRE(::unlockpt(master) == 0);
    path = ::ptsname(master);
  }
  ~pseudo_terminal() { ::close(master); }

  [[nodiscard]] termios settings() const {
    termios now{};
    REQUIRE(::tcgetattr(master, &now) == 0);
    return now;
  }
  [[nodiscard]] speed_t speed() const {
    const auto now = settings();
    return ::cfgetospeed(&now);
  }
};

}  // namespace

TEST_CASE_FIXTURE(pseudo_terminal, "a serial device becomes 8N1 without flow control") {
  auto before = settings();
  before.c_cflag |= CSTOPB | CRTSCTS;
  before.c_iflag |= IXON | IXOFF;
  REQUIRE(::tcsetattr(master, TCSANOW, &before) == 0);
  REQUIRE(settings().c_cflag == before.c_cflag);
  const auto line = open_serial(path);
  REQUIRE(line);
  CHECK((settings().c_cflag & (CSIZE | PARENB | CSTOPB | CRTSCTS)) == CS8);
  CHECK((settings().c_iflag & (IXON | IXOFF)) == 0);
  CHECK(speed() == B115200);
}

TEST_CASE_FIXTURE(pseudo_terminal, "a serial device has one user at a time, who sets its speed") {
  auto first = open_serial(path, 9600);
  REQUIRE(first);
  const auto second = open_serial(path, 921'600);
  REQUIRE_FALSE(second);
  CHECK(second.error() == path + ": another program or agent is using it");
  CHECK(speed() == B9600);
  first->reset();
  CHECK(open_serial(path, 921'600));
  CHECK(speed() == B921600);
}

TEST_CASE_FIXTURE(pseudo_terminal, "a speed that the serial device lacks is rejected") {
  const auto line = open_serial(path, 12'345);
  REQUIRE_FALSE(line);
  CHECK(line.error().starts_with(path + ": it does not support 12345 baud"));
}

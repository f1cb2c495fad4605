#include "transports/ip/io_thread_driver.hpp"

#include <doctest/doctest.h>
#include <sys/wait.h>
#include <unistd.h>

TEST_CASE("the I/O thread works in a child that is forked after it has started") {
  int calls = 0;
  const auto call = [&calls] { starling::transports::do_on_io_thread([&calls] { ++calls; }); };
  call();
  const pid_t child = fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    alarm(60);  // ends a child that waits for its parent's thread
    call();
    _exit(calls);
  }
  int status = 0;
  REQUIRE(waitpid(child, &status, 0) == child);
  REQUIRE(WIFEXITED(status));
  CHECK(WEXITSTATUS(status) == 2);
  call();
  CHECK(calls == 2);
}

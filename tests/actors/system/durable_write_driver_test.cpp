#include "actors/system/durable_write_driver.hpp"

#include <doctest/doctest.h>

#include <cerrno>
#include <csignal>

#include <fcntl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "actors/system/descriptor_driver.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;

TEST_CASE("an appended line never joins an unfinished one") {
  const support::scratch_folder folder;
  for (const std::string before : {"", "a", "a\n"}) {
    const actors::descriptor file(::open(folder.write("log", before).c_str(), O_RDWR | O_APPEND));
    CHECK(actors::append_lines(file.number(), "b\n"));
    CHECK(folder.text("log") == (before.empty() ? "b\n" : "a\nb\n"));
  }
}

TEST_CASE("a line that fits only in part is not appended") {
  const support::scratch_folder folder;
  const actors::descriptor file(::open(folder.write("log", "a\n").c_str(), O_RDWR | O_APPEND));
  const pid_t child = ::fork();
  if (child == 0) {
    const rlimit bytes{5, 5};
    if (std::signal(SIGXFSZ, SIG_IGN) == SIG_ERR || ::setrlimit(RLIMIT_FSIZE, &bytes) != 0)
      ::_exit(1);
    ::_exit(actors::append_lines(file.number(), "too long\n") ? 0 : errno);
  }
  int status = 0;
  REQUIRE(::waitpid(child, &status, 0) == child);
  CHECK(WEXITSTATUS(status) == EFBIG);
  CHECK(folder.text("log") == "a\n");
}

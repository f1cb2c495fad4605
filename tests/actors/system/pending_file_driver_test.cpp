#include "actors/system/pending_file_driver.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <fstream>
#include <string>
#include <thread>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tests/support/scratch_folder.hpp"

using starling::actors::pending_file;
namespace fs = std::filesystem;

namespace {

constexpr auto owner_only = fs::perms::owner_read | fs::perms::owner_write;

}  // namespace

TEST_CASE("two threads that write one file each publish their own content") {
  const support::scratch_folder here;
  pending_file first(here.path() / "state");
  REQUIRE(first.write("one", owner_only).empty());
  std::thread([&] {
    CHECK(pending_file(here.path() / "state").replace_with("two").empty());
  }).join();
  CHECK(here.text("state") == "two");
  CHECK(first.publish(true).empty());
  CHECK(here.text("state") == "one");
}

TEST_CASE("what is written takes its place when it is published, and not before") {
  const support::scratch_folder here;
  {
    pending_file first(here.path() / "state");
    REQUIRE(first.write("one", owner_only).empty());
    CHECK_FALSE(fs::exists(here.path() / "state"));
    REQUIRE(first.publish(true).empty());
  }
  CHECK(here.text("state") == "one");
  CHECK(fs::status(here.path() / "state").permissions() == owner_only);
  pending_file second(here.path() / "state");
  REQUIRE(second.write("two", owner_only).empty());
  CHECK(here.text("state") == "one");
  CHECK(second.publish(false).find("is there already") != std::string::npos);
  CHECK(here.text("state") == "one");
  REQUIRE(second.publish(true).empty());
  CHECK(here.text("state") == "two");
}

TEST_CASE("nothing is left of what was never published") {
  const support::scratch_folder here;
  { CHECK(pending_file(here.path() / "state").write("half", owner_only).empty()); }
  CHECK(fs::is_empty(here.path()));
  const auto problem = pending_file(here.path() / "no" / "state").write("half", owner_only);
  CHECK(problem.find("cannot be written") != std::string::npos);
}

TEST_CASE("what a killed process of the same number has left does not stand in the way") {
  const support::scratch_folder here;
  std::ofstream(here.path() / ("state.part-" + std::to_string(getpid()))) << "half";
  pending_file next(here.path() / "state");
  REQUIRE(next.write("whole", owner_only).empty());
  REQUIRE(next.publish(true).empty());
  CHECK(here.text("state") == "whole");
}

TEST_CASE("a link is followed, and stays; a file keeps who may read it") {
  const support::scratch_folder here;
  const auto target = here.write("target", "one");
  fs::permissions(target, owner_only);
  fs::create_symlink("target", here.path() / "link");
  fs::create_symlink(here.path() / "link", here.path() / "further");
  for (const char* name : {"link", "further"}) {
    pending_file next(here.path() / name);
    REQUIRE(next.write(name).empty());
    REQUIRE(next.publish(true).empty());
    CHECK(here.text("target") == name);
    CHECK(fs::is_symlink(here.path() / name));
    CHECK(fs::status(target).permissions() == owner_only);
  }
  fs::create_symlink("not/there", here.path() / "astray");
  CHECK(pending_file(here.path() / "astray").write("x").find("cannot be written") !=
        std::string::npos);
}

TEST_CASE("a pipe is written into, by whatever name, and stays") {
  const support::scratch_folder here;
  const auto pipe = here.path() / "pipe";
  REQUIRE(::mkfifo(pipe.c_str(), 0600) == 0);
  fs::create_symlink(pipe, here.path() / "link");
  const int reader = ::open(pipe.c_str(), O_RDONLY | O_NONBLOCK);
  REQUIRE(reader >= 0);
  const auto own = fs::path("/dev/fd") / std::to_string(::open(pipe.c_str(), O_WRONLY));
  for (const auto& name : {pipe, here.path() / "link", own}) {
    pending_file next(name);
    CHECK(next.write("whole").empty());
    CHECK(next.publish(true).empty());
    std::string heard(100, '\0');
    heard.resize(static_cast<std::size_t>(std::max<ssize_t>(0, ::read(reader, heard.data(), 100))));
    CHECK(heard == "whole");
  }
  CHECK(fs::is_fifo(pipe));
  ::close(reader);
  pending_file alone(pipe, pending_file::reader::expected);
  CHECK(alone.write("whole") == pipe.string() + ": cannot be written: No such device or address");
}

TEST_CASE("what is open already is written at its place, not over its beginning") {
  const support::scratch_folder here;
  const int log = ::open((here.path() / "log").c_str(), O_WRONLY | O_CREAT | O_APPEND, 0600);
  REQUIRE(::write(log, "before ", 7) == 7);
  pending_file next(fs::path("/proc/self/fd") / std::to_string(log));
  CHECK(next.write("after").empty());
  CHECK(next.publish(true).empty());
  CHECK(here.text("log") == "before after");
  ::close(log);
}

TEST_CASE("parts that a killed process left are removed, others are not") {
  const support::scratch_folder here;
  constexpr int nobody = 4'194'305;  // above the largest process number of Linux
  here.write("state.part-" + std::to_string(nobody), "half");
  here.write("state.part-" + std::to_string(getpid()), "half");
  for (const char* name : {"state.part-", "state.part-1x", "state.part", "other.part-4194305"}) {
    here.write(name, "mine");
  }
  pending_file other(here.path() / "state");
  REQUIRE(other.write("being written").empty());
  starling::actors::remove_abandoned_parts(here.path() / "state");
  CHECK_FALSE(fs::exists(here.path() / ("state.part-" + std::to_string(nobody))));
  for (const char* name : {"state.part-", "state.part-1x", "state.part", "other.part-4194305"}) {
    CHECK(here.text(name) == "mine");
  }
  REQUIRE(other.publish(true).empty());
  CHECK(here.text("state") == "being written");
}

TEST_CASE("what could not be written is known before there is anything to write") {
  using starling::actors::why_unwritable;
  const support::scratch_folder here;
  CHECK(why_unwritable(here.path() / "new").empty());
  CHECK(why_unwritable("/dev/null").empty());
  CHECK(why_unwritable("") == "names no file");
  CHECK(why_unwritable(here.path()) == here.path().string() + " is a folder, not a file");
  CHECK(why_unwritable(here.path() / "no" / "file") ==
        "there is no folder " + (here.path() / "no").string());
  CHECK(why_unwritable("/dev/fd/1000000") == "/dev/fd/1000000: Bad file descriptor");
}

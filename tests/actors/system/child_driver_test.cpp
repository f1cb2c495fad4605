#include "actors/system/child_driver.hpp"

#include <doctest/doctest.h>
#include <poll.h>

#include <csignal>
#include <filesystem>
#include <thread>

#include "tests/support/scratch_folder.hpp"

using starling::actors::child;

namespace {

/// Reads the child's output until it closes, and returns it once the child has ended.
std::string output_until_exit(child& process) {
  std::string text;
  while (process.out() >= 0) {
    pollfd readable{process.out(), POLLIN, 0};
    REQUIRE(::poll(&readable, 1, 60'000) == 1);
    text += process.read_out();
  }
  while (!process.ended()) std::this_thread::yield();
  return text;
}

std::unique_ptr<child> cat_from_a_finished_thread(child::lifetime bound) {
  std::unique_ptr<child> process;
  std::thread([&] { process = child::start({"cat"}, bound).value(); }).join();
  return process;
}

}  // namespace

TEST_CASE("child: the kernel kills a bound child when its starting thread ends") {
  const auto process = cat_from_a_finished_thread(child::lifetime::starting_thread);
  CHECK(output_until_exit(*process).empty());
  CHECK(process->ended() == 128 + SIGKILL);
}

TEST_CASE("child: an independent child outlives its starting thread") {
  const auto process = cat_from_a_finished_thread(child::lifetime::independent);
  process->send("still here");
  process->flush();
  process->end_input();
  CHECK(output_until_exit(*process) == "still here");
  CHECK(process->ended() == 0);
}

TEST_CASE("child: it has its own process group, and SIGPIPE is not ignored") {
  const auto before = std::signal(SIGPIPE, SIG_IGN);
  const auto process = child::start({"sh", "-c", "kill -PIPE -$$"}).value();
  std::signal(SIGPIPE, before);
  CHECK(output_until_exit(*process).empty());
  CHECK(process->ended() == 128 + SIGPIPE);
}

TEST_CASE("child: a program that cannot be executed is reported with the reason") {
  CHECK(child::start({"no-such-program"}, child::lifetime::starting_thread).error() ==
        "no-such-program: cannot be started: No such file or directory");
  const support::scratch_folder folder;
  folder.write("text", "not a program");
  const auto text = folder.path() / "text";
  std::filesystem::permissions(text, std::filesystem::perms::owner_all);
  CHECK(child::start({text}).error().ends_with("Exec format error"));
}

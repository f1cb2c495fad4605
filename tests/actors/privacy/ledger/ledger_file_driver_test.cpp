#include "actors/privacy/ledger/ledger_file_driver.hpp"

#include <array>
#include <csignal>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include <doctest/doctest.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "optimizers/privacy/accounting/accountant.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using actors::ledger_file;
using optimizers::ledger_error;

namespace {

optimizers::ledger_charge one_step_of(std::uint64_t steps_allowed) {
  return {{10, 1, 1}, {optimizers::epsilon_spent({10, 1, steps_allowed}, 1e-5), 1e-5}};
}

std::uint64_t steps_in(const std::filesystem::path& path) {
  const auto ledger = ledger_file(path).read();
  REQUIRE(ledger);
  return ledger->entries.empty() ? 0 : ledger->entries[0].steps;
}

/// Runs `work` in a child process, whose exit status is its result.
template <class Work>
pid_t in_child(Work work) {
  const pid_t child = ::fork();
  if (child == 0) ::_exit(work());
  REQUIRE(child > 0);
  return child;
}

int exit_status_of(pid_t child) {
  int status = 0;
  REQUIRE(::waitpid(child, &status, 0) == child);
  return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

}  // namespace

TEST_CASE("a ledger file is created by its first charge, and counts later runs") {
  const support::scratch_folder folder;
  const auto path = folder.path() / "new" / "folder" / "data.ledger";
  CHECK(steps_in(path) == 0);
  CHECK(!std::filesystem::exists(folder.path() / "new"));
  CHECK(ledger_file(path).charge(one_step_of(2)));
  CHECK(ledger_file(path).charge(one_step_of(2)));
  const auto third = ledger_file(path).charge(one_step_of(2));
  CHECK(third.error().cause == ledger_error::kind::over_budget);
  CHECK(third.error().message.starts_with(path.string() + ": epsilon "));
  CHECK(steps_in(path) == 2);
}

TEST_CASE("a limit that is stored during a run applies to its next charge") {
  const support::scratch_folder folder;
  ledger_file run(folder.path() / "data.ledger");
  ledger_file owner(run.path());
  REQUIRE(run.charge(one_step_of(100)));
  REQUIRE(owner.set_limit(one_step_of(1).budget));
  CHECK(!run.charge(one_step_of(100)));
  CHECK(owner.set_limit(optimizers::privacy_budget{-1, 1e-5}).error().cause ==
        ledger_error::kind::invalid);
  REQUIRE(owner.set_limit({}));
  CHECK(run.charge(one_step_of(100)));
}

TEST_CASE("processes that share a ledger file spend its budget exactly once") {
  const support::scratch_folder folder;
  const auto path = folder.path() / "data.ledger";
  std::filesystem::create_symlink("data.ledger", folder.path() / "link");
  std::vector<pid_t> children;
  for (const char* name : {"data.ledger", "link", "data.ledger", "link"}) {
    children.push_back(in_child([&] {
      ledger_file file(folder.path() / name);
      int taken = 0;
      while (taken < 200 && file.charge(one_step_of(60))) ++taken;
      return taken;
    }));
  }
  int taken = 0;
  for (const pid_t child : children) taken += exit_status_of(child);
  CHECK(taken == 60);
  CHECK(steps_in(path) == 60);
  CHECK(std::filesystem::is_symlink(folder.path() / "link"));
}

TEST_CASE("a killed process leaves a ledger with every charge that it acted on") {
  const support::scratch_folder folder;
  const auto path = folder.path() / "data.ledger";
  std::uint64_t released = 0;
  for (std::uint64_t kills = 1; kills <= 6; ++kills) {
    std::array<int, 2> ends{};
    REQUIRE(::pipe(ends.data()) == 0);
    const pid_t child = in_child([&] {
      ledger_file file(path);
      while (file.charge(one_step_of(100'000)) && ::write(ends[1], "u", 1) == 1) continue;
      return 1;
    });
    ::close(ends[1]);
    char update = 0;
    for (std::uint64_t seen = 1; ::read(ends[0], &update, 1) == 1; ++seen, ++released) {
      if (seen == kills) ::kill(child, SIGKILL);
    }
    ::close(ends[0]);
    CHECK(exit_status_of(child) == -1);
    CHECK(steps_in(path) >= released);
    CHECK(steps_in(path) <= released + kills);
  }
}

TEST_CASE("a write that fails halfway is an error and leaves the old ledger") {
  const support::scratch_folder folder;
  const auto path = folder.path() / "data.ledger";
  REQUIRE(ledger_file(path).charge(one_step_of(9)));
  const pid_t child = in_child([&] {
    const rlimit bytes{40, 40};
    if (std::signal(SIGXFSZ, SIG_IGN) == SIG_ERR || ::setrlimit(RLIMIT_FSIZE, &bytes) != 0)
      return 2;
    const auto charged = ledger_file(path).charge(one_step_of(9));
    return !charged && charged.error().cause == ledger_error::kind::storage ? 0 : 1;
  });
  CHECK(exit_status_of(child) == 0);
  CHECK(folder.text("data.ledger.new").size() == 40);
  CHECK(steps_in(path) == 1);
  CHECK(ledger_file(path).charge(one_step_of(9)));
  CHECK(steps_in(path) == 2);
}

TEST_CASE("a file that is not an intact ledger is never charged or overwritten") {
  const support::scratch_folder folder;
  REQUIRE(ledger_file(folder.path() / "whole").charge(one_step_of(9)));
  for (const auto& text :
       {std::string(), std::string("a,b\n1,2\n"), folder.text("whole").substr(0, 39)}) {
    ledger_file file(folder.write("other", text));
    CHECK(file.read().error().cause == ledger_error::kind::storage);
    CHECK(file.charge(one_step_of(9)).error().cause == ledger_error::kind::storage);
    CHECK(!file.set_limit({}));
    CHECK(folder.text("other") == text);
  }
  CHECK(!ledger_file(folder.path()).read());
  CHECK(!ledger_file(folder.path()).charge(one_step_of(9)));
  CHECK(!ledger_file(folder.path() / "whole" / "below").charge(one_step_of(9)));
  std::filesystem::create_hard_link(folder.path() / "whole", folder.path() / "twin");
  CHECK(!ledger_file(folder.path() / "twin").charge(one_step_of(9)));
}

TEST_CASE("a ledger file keeps its permissions") {
  const support::scratch_folder folder;
  ledger_file file(folder.path() / "data.ledger");
  REQUIRE(file.charge(one_step_of(9)));
  const auto owner_only = std::filesystem::perms::owner_read | std::filesystem::perms::owner_write;
  std::filesystem::permissions(file.path(), owner_only);
  REQUIRE(file.charge(one_step_of(9)));
  CHECK(std::filesystem::status(file.path()).permissions() == owner_only);
}

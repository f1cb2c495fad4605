#include "actors/system/file_lock_driver.hpp"

#include <fcntl.h>

#include <doctest/doctest.h>

#include "tests/support/scratch_folder.hpp"

using namespace starling;
using actors::file_lock;
using actors::lock_error;

TEST_CASE("a lock tells a holder from a missing file, and is taken on a writable descriptor") {
  const support::scratch_folder folder;
  const auto file = folder.path() / "lock";
  CHECK(file_lock::take(file, {}).error().what == lock_error::kind::no_file);
  {
    const auto reader = file_lock::take(file, {.shared = true, .creates_with = 0600});
    REQUIRE(reader);
    CHECK(file_lock::take(file, {.shared = true}));
    CHECK(file_lock::take(file, {}).error().what == lock_error::kind::held);
  }
  auto writer = file_lock::take(file, {});
  REQUIRE(writer);
  const auto held = std::move(*writer).release();
  CHECK((::fcntl(held.number(), F_GETFL) & O_ACCMODE) == O_RDWR);
  CHECK(file_lock::take(file, {.shared = true}).error().what == lock_error::kind::held);
}

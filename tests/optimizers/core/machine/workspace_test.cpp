#include "optimizers/core/machine/workspace.hpp"

#include <thread>

#include <doctest/doctest.h>

using namespace starling::optimizers;

namespace {

using marked_workspace = workspace<int, struct workspace_mark>;
constexpr std::size_t large_workspace = marked_workspace::small_numbers_max + 1;

int mark_on_another_thread(std::size_t numbers) {
  int found = -1;
  std::thread([&] { found = *marked_workspace(numbers); }).join();
  return found;
}

}  // namespace

TEST_CASE("a large workspace follows its user to another thread, and is freed when that ends") {
  *marked_workspace(large_workspace) = 7;
  CHECK(mark_on_another_thread(large_workspace) == 7);
  CHECK(*marked_workspace(large_workspace) == 0);
}

TEST_CASE("a small workspace stays with its thread") {
  *marked_workspace(1) = 7;
  CHECK(mark_on_another_thread(1) == 0);
  CHECK(*marked_workspace(1) == 7);
}

TEST_CASE("nested workspaces do not overlap") {
  for (const std::size_t numbers : {std::size_t{1}, large_workspace}) {
    const marked_workspace outer(numbers);
    const marked_workspace inner(numbers);
    CHECK(&*outer != &*inner);
  }
}

TEST_CASE("a workspace of floats has the size that was asked for") {
  CHECK(gradient_workspace(9).values().size() == 9);
  CHECK(gradient_workspace(4).values().size() == 4);
}

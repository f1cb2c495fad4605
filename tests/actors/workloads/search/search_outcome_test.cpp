#include "actors/workloads/search/search_outcome.hpp"

#include <doctest/doctest.h>

#include <memory>
#include <span>
#include <utility>

using namespace starling;

TEST_CASE("search outcome: the journal of an agreed point ends before a better one") {
  const auto point = [](double x) { return messages::tensor(std::span<const double>(&x, 1)); };
  optimizers::journal all;
  for (const double x : {5.0, 3.0, 4.0, 1.0, 2.0}) {
    optimizers::journal_entry entry{.number = all.size() + 1, .point = point(x)};
    entry.result.outputs = {x};
    all.push_back(std::make_shared<const optimizers::journal_entry>(std::move(entry)));
  }
  CHECK(actors::entries_with_best(all, point(5)).size() == 1);
  CHECK(actors::entries_with_best(all, point(3)).size() == 3);
  CHECK(actors::entries_with_best(all, point(1)).size() == 5);
  CHECK(actors::entries_with_best(all, point(4)).size() == 5);
}

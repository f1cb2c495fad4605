#include "aggregation/kernels/change_marks.hpp"

#include <doctest/doctest.h>

#include "aggregation/catalogue/rules.hpp"
#include "messages/types/change_mark.hpp"

using namespace starling;

TEST_CASE("f + 1 of nine nodes move a cell of a table, and f do not") {
  // Node 0 lies about all three cells; nodes 1 and 2 have visited two and one of them.
  const std::vector<std::vector<float>> changed{{99, 99, 99}, {0, 2, 2}, {0, 0, 3}};
  std::vector<messages::contribution> updates(9);
  for (std::uint32_t i = 0; i < updates.size(); ++i) {
    updates[i].sender = {i};
    updates[i].parameters = messages::tensor(3);
    for (std::size_t k = i; k < 3; ++k)
      updates[i].parameters.mutate()[k] = messages::with_change_mark(changed[i][k], true);
  }
  for (const rule::options& how : {rule::options(rule::median{}), {rule::trimmed_mean{}}}) {
    const auto cells =
        aggregation::make_rule(how)
            .value()
            ->combine(updates, {.byzantine = 1, .changes_marked = true, .revised = true})
            .value()
            .parameters;
    CHECK(cells.values()[0] == 0);
    CHECK(cells.values()[1] == doctest::Approx(2));
    CHECK(cells.values()[2] == doctest::Approx(3));
  }
}

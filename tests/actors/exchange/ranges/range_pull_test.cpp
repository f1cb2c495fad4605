#include "actors/exchange/ranges/range_pull.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <numeric>

namespace range_pull_test {

using namespace std::chrono_literals;
using namespace starling::messages;
using starling::actors::range_layout;
using starling::actors::range_pull;
using requests = std::vector<range_pull::request>;
using members = std::vector<node_id>;

/// Ten ranges; the last has 6 parameters.
constexpr range_layout layout{150, 16};

tensor update_of(std::uint32_t member) {
  tensor update(layout.elements);
  const auto values = update.mutate();
  std::iota(values.begin(), values.end(), 1000 * static_cast<float>(member));
  return update;
}

/// Members 0 and 1 have announced their updates; member 2 has sent its own whole.
struct three_members {
  three_members() {
    std::vector<range_pull::member> all;
    for (std::uint32_t i = 0; i < 3; ++i) {
      all.push_back({{{i}, i == 2 ? update_of(i) : tensor(), {1}}});
      for (std::size_t index = 0; i < 2 && index < layout.count(); ++index) {
        all.back().hashes.push_back({layout.of(update_of(i), index).digest()});
      }
    }
    pull = range_pull({layout, 2, 4s, 10s}, std::move(all), now);
    first = pull.requests(now);
  }
  void send(std::uint32_t member, std::size_t index) {
    CHECK_FALSE(pull.accept({member}, index, layout.of(update_of(member), index), now));
  }

  time_point now{};
  range_pull pull;
  requests first;
};

TEST_CASE_FIXTURE(three_members, "a pull yields each range of all members within its window") {
  CHECK(first == requests{{{0}, 0, 2}, {{1}, 0, 2}});
  for (std::uint32_t index = 0; index < layout.count(); ++index) {
    send(1, index);
    CHECK_FALSE(pull.take(now));
    CHECK(pull.requests(now).empty());
    send(0, index);
    const auto ranges = pull.take(now).value();
    for (std::uint32_t i = 0; i < 3; ++i) {
      CHECK(ranges.at(i).parameters == layout.of(update_of(i), index));
    }
    const auto next = index + 2;
    CHECK(pull.requests(now) ==
          (next < layout.count() ? requests{{{0}, next, 1}, {{1}, next, 1}} : requests{}));
  }
  CHECK(pull.complete());
  CHECK(pull.unfinished().empty());
  CHECK_FALSE(pull.next_deadline());
}

TEST_CASE_FIXTURE(three_members, "a range that was not requested is not kept") {
  send(0, 2);
  for (const std::uint32_t sender : {2U, 7U}) CHECK_FALSE(pull.accept({sender}, 0, {}, now));
  CHECK_FALSE(pull.accept({0}, SIZE_MAX, {}, now));
  for (const std::size_t index : {0U, 1U}) {
    send(0, index);
    send(1, index);
    CHECK(pull.take(now));
  }
  CHECK(pull.requests(now) == requests{{{0}, 2, 2}, {{1}, 2, 2}});
}

TEST_CASE_FIXTURE(three_members, "a range must be the one that was announced") {
  CHECK(pull.accept({0}, 0, layout.of(update_of(0), 1), now) == refusal::wrong_model);
  CHECK(pull.accept({0}, 0, tensor(15), now) == refusal::wrong_shape);
  CHECK(pull.accept({0}, 0, tensor(std::vector<double>(16)), now) == refusal::wrong_shape);
}

TEST_CASE_FIXTURE(three_members, "missing ranges are requested again until their member stalls") {
  send(0, 0);
  send(1, 1);
  for (const auto at : {1s, 2s, 3s}) {
    now = pull.next_deadline().value();
    CHECK(now == time_point(at));
    CHECK(pull.stalled(now).empty());
    CHECK(pull.requests(now) == requests{{{0}, 1, 1}, {{1}, 0, 1}});
  }
  CHECK(pull.stalled(time_point(4s)) == members{{1}});
  pull.postpone(time_point(4s));
  CHECK(pull.stalled(time_point(7s)).empty());
}

TEST_CASE_FIXTURE(three_members, "a member that sends each range just in time stalls too") {
  while (pull.stalled(now).empty()) {
    REQUIRE_FALSE(pull.complete());
    send(0, pull.head());
    now += 3s;
    if (!pull.stalled(now).empty()) break;
    send(1, pull.head());
    CHECK(pull.take(now));
    CHECK_FALSE(pull.requests(now).empty());
  }
  CHECK(pull.head() == 3);
  CHECK(pull.stalled(now) == members{{1}});
}

TEST_CASE("the window shrinks with the number of members, down to two ranges") {
  CHECK(range_pull::window_for(1) == 16);
  CHECK(range_pull::window_for(4) == 4);
  CHECK(range_pull::window_for(100) == 2);
}

}  // namespace range_pull_test

#include "optimizers/programs/statistics/quartiles.hpp"

#include <cmath>

#include "optimizers/programs/recorder/operators.hpp"

namespace starling::programs {

namespace {

/// Stands for infinity, and still fits a masked sum.
constexpr double unbounded_value = 1e28;

/// Quickselect with the mean as its pivot, so an outlier costs one round. Returns bounds on the
/// value at each rank, from 1. They are equal unless the rounds have run out.
std::pair<value, value> order_statistics(const value& x, const value& group, const value& ranks) {
  auto& g = x.owner();
  enum : std::uint8_t { low, high, pivot, rank, found };
  const auto zero = ranks * 0;
  const auto last = g.repeat(
      64, {zero - 2 * unbounded_value, zero + 2 * unbounded_value, zero, ranks, zero > 0},
      [&](const values& now, const value& round) {
        const auto above = [&](const value& limit) {
          return x > gather(g.broadcast(limit), maximum(group, 0));
        };
        const auto side = [&](const std::string& name, const value& rows) {
          const auto count = g.sum("counts_" + name, sum_by(cast(rows), group, ranks.shape()[0]));
          return std::pair{
              count, g.sum("sums_" + name, sum_by(where(rows, x, 0), group, ranks.shape()[0])) /
                         maximum(count, 1)};
        };
        const auto beyond = above(now[pivot]);
        const auto left = side("below", above(now[low]) & !beyond);
        const auto right = side("above", beyond & !above(now[high]));
        const auto is_left = now[rank] <= left.first;
        const auto all_equal = (minimum(left.first, right.first) < 1) & (round > 0);
        return until(
            min(cast(all_equal)) > 0,
            values{where(is_left, now[low], now[pivot]), where(is_left, now[pivot], now[high]),
                   where(is_left, left.second, right.second),
                   where(is_left, now[rank], now[rank] - left.first), all_equal});
      });
  return {where(last[found], last[pivot], last[low]), where(last[found], last[pivot], last[high])};
}

}  // namespace

value record_quartiles(const value& lower, const value& upper, const value& group,
                       const value& counts, const std::vector<double>& percentiles) {
  const auto groups = counts.shape()[0], columns = counts.shape()[1];
  const auto steps = maximum(counts - 1, 0);
  values positions{steps / 4, steps / 2, 3 * steps / 4};
  for (const double percent : percentiles) positions.push_back(steps * percent / 100);
  const auto position = concat(positions, 1);
  const auto neighbours = concat({floor(position) + 1, 1 - floor(-position)}, 1);
  values copies;
  for (const auto& x : {lower, upper})
    copies.insert(copies.end(), 2 * positions.size(),
                  where(x < -unbounded_value, -unbounded_value,
                        where(x > unbounded_value, unbounded_value, x)));
  const auto found =
      order_statistics(concat(copies, 1), group, concat({neighbours, neighbours}, 1));
  const auto interpolated = [&](const value& all, std::size_t first) {
    const auto parts = split(where(abs(all) < unbounded_value / 2, all, std::nan("")), 1, 4);
    return parts[first] + (position - floor(position)) * (parts[first + 1] - parts[first]);
  };
  return reshape(concat({interpolated(found.first, 0), interpolated(found.second, 2)}, 1),
                 {groups, 2, std::ssize(positions), columns});
}

}  // namespace starling::programs

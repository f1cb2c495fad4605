#include "optimizers/onnx/stage/withholding.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <stdexcept>
#include <utility>

#include "optimizers/onnx/operators/elements.hpp"
#include "optimizers/onnx/operators/shapes.hpp"

namespace starling::optimizers {

namespace {

/// Values with their positions in the tensor.
using placed_values = std::vector<std::pair<double, std::size_t>>;

std::size_t smallest_of(const onnx_call& call) {
  return static_cast<std::size_t>(std::max<std::int64_t>(call.whole("smallest", 0), 1));
}

/// The groups are given for each row, or for each value.
std::int64_t group_at(const onnx_call& call, std::size_t position, std::size_t width) {
  const auto& groups = call.at(1);
  return groups.wholes.at(groups.shape == call.at(0).shape ? position : position / width);
}

std::map<std::int64_t, placed_values> column_by_group(const onnx_call& call, std::size_t column,
                                                      std::size_t width) {
  std::map<std::int64_t, placed_values> groups;
  const auto& x = call.at(0).doubles;
  for (auto i = column; i < x.size(); i += width) {
    const auto group = group_at(call, i, width);
    if (group >= 0 && !std::isnan(x[i])) groups[group].emplace_back(x[i], i);
  }
  return groups;
}

/// The number in (low, high] with the fewest binary digits. It says little about either, and sites
/// with similar rows choose the same.
double roundest_between(double low, double high) {
  if (low < 0 && high >= 0) return 0;
  for (int exponent = std::min(std::ilogb(std::max(-low, high)), 1023); exponent >= -1074;
       --exponent) {
    const double candidate = std::ldexp(std::floor(std::ldexp(high, -exponent)), exponent);
    if (candidate > low && candidate <= high) return candidate;
  }
  return high;
}

struct value_interval {
  std::span<const placed_values::value_type> rows;  ///< Ascending; at least the smallest cell.
  double lower;
  double upper;
};

/// Its parts; none if it cannot be divided.
std::vector<value_interval> divided(const value_interval& whole, std::size_t k) {
  const auto rows = whole.rows;
  if (rows.size() < 2 * k) return {};
  const double low = rows[k - 1].first;
  if (const double high = rows[rows.size() - k].first; low < high) {
    const double cut = roundest_between(low, high);
    const auto middle = std::ranges::lower_bound(rows, std::pair{cut, std::size_t{0}});
    return {{{rows.begin(), middle}, whole.lower, std::nextafter(cut, -HUGE_VAL)},
            {{middle, rows.end()}, cut, whole.upper}};
  }
  // Most rows are equal. Some of them fill up the few on either side.
  const auto below = rows.front().first < low ? k : 0;
  const auto above = rows.back().first > low ? k : 0;
  if (below + above == 0 || rows.size() < below + above + k) return {};
  std::vector<value_interval> parts{{rows.subspan(below, rows.size() - below - above), low, low}};
  if (below > 0) parts.push_back({rows.first(k), whole.lower, low});
  if (above > 0) parts.push_back({rows.last(k), low, whole.upper});
  return parts;
}

void write_intervals(const placed_values& sorted, std::size_t k, std::vector<onnx_tensor>& out) {
  for (std::vector<value_interval> open{{sorted, -HUGE_VAL, HUGE_VAL}}; !open.empty();) {
    const auto [rows, lower, upper] = open.back();
    const auto parts = divided(open.back(), k);
    open.pop_back();
    open.insert(open.end(), parts.begin(), parts.end());
    if (!parts.empty()) continue;
    const double first = rows.front().first, last = rows.back().first;
    double excess = 0;
    for (const auto& row : rows) excess += row.first - first;
    for (const auto& row : rows) {
      out[0].doubles[row.second] = rows[k - 1].first == first ? first : lower;
      out[1].doubles[row.second] = rows[rows.size() - k].first == last ? last : upper;
      out[2].doubles[row.second] = first + excess / static_cast<double>(rows.size());
    }
  }
}

/// The count, the sum and the sum of squares tell how often each of three values occurs.
bool has_rare_third_value(const std::vector<double>& values, std::size_t k) {
  std::map<double, std::size_t> counts;
  for (std::size_t i = 0; i < values.size() && counts.size() <= 3; ++i) ++counts[values[i]];
  return counts.size() == 3 && values.size() > 3 &&
         std::ranges::any_of(counts, [k](const auto& one) { return one.second < k; });
}

/// A row or a column of a table, whose total may be known.
struct table_line {
  std::size_t first;
  std::size_t size;
  std::size_t stride;
};

/// Withholds the smallest other cell if the total would reveal a withheld one. True if it did.
bool add_complement(const table_line& line, const std::vector<std::size_t>& counts, std::size_t k,
                    std::vector<double>& withheld) {
  std::size_t cells = 0, rows = 0, best = SIZE_MAX;
  for (auto i = line.first; i < line.first + line.size * line.stride; i += line.stride) {
    if (withheld[i] != 0) {
      ++cells;
      rows += counts[i];
    } else if (counts[i] > 0 && (best == SIZE_MAX || counts[i] < counts[best])) {
      best = i;
    }
  }
  if (cells == 0 || (cells > 1 && rows >= k) || best == SIZE_MAX) return false;
  withheld[best] = 1;
  return true;
}

/// Whether a withheld cell follows from the totals of the rows and columns, although each of them
/// has another withheld cell: it does unless it lies on a cycle of withheld cells.
bool follows_from_totals(std::size_t cell, std::size_t width, const std::vector<double>& withheld) {
  const auto height = withheld.size() / width;
  std::vector<std::size_t> parent(height + width);
  std::iota(parent.begin(), parent.end(), std::size_t{0});
  const auto root = [&](std::size_t line) {
    while (parent[line] != line) line = parent[line] = parent[parent[line]];
    return line;
  };
  for (std::size_t i = 0; i < withheld.size(); ++i) {
    if (withheld[i] != 0 && i != cell) parent[root(i / width)] = root(height + i % width);
  }
  const auto row = cell / width, column = height + cell % width;
  std::size_t with_row = 0, with_column = 0;
  for (std::size_t line = 0; line < parent.size(); ++line) {
    with_row += root(line) == root(row) ? 1 : 0;
    with_column += root(line) == root(column) ? 1 : 0;
  }
  return root(row) != root(column) && with_row > 1 && with_column > 1;
}

}  // namespace

std::size_t rows_singled_out(std::span<const double> values, std::size_t smallest) {
  std::map<double, std::size_t> counts;
  std::size_t all = 0, most = 0;
  for (const double x : values) {
    if (std::isnan(x)) continue;
    most = std::max(most, ++counts[x]);
    if (++all - most >= smallest) return 0;
  }
  return counts.size() == 2 || 2 * most > all ? all - most : 0;
}

std::vector<onnx_tensor> coarsen_operation(const onnx_call& call) {
  const auto k = smallest_of(call);
  const auto width = layout_around(call.at(0).shape, 0).inner;
  auto start = call.at(0);
  for (std::size_t i = 0; i < start.doubles.size(); ++i) {
    if (k > 1 || group_at(call, i, width) < 0) start.doubles[i] = NAN;
  }
  std::vector out(3, start);
  for (std::size_t column = 0; column < width && k > 1; ++column) {
    for (auto& [group, rows] : column_by_group(call, column, width)) {
      std::ranges::sort(rows);
      if (rows.size() >= k) write_intervals(rows, k, out);
    }
  }
  return out;
}

std::vector<onnx_tensor> small_cells_operation(const onnx_call& call) {
  const auto k = smallest_of(call);
  auto out =
      zero_tensor(onnx_element::float64, {call.whole("groups", 1), call.whole("categories", 1)});
  auto& withheld = out.doubles;
  const auto height = static_cast<std::size_t>(out.shape[0]),
             width = static_cast<std::size_t>(out.shape[1]);
  std::vector<std::size_t> counts(withheld.size());
  for (const auto cell : call.at(0).wholes) {
    if (cell >= 0 && cell < std::ssize(counts)) ++counts[static_cast<std::size_t>(cell)];
  }
  for (std::size_t i = 0; i < counts.size(); ++i)
    withheld[i] = counts[i] > 0 && counts[i] < k ? 1 : 0;
  for (bool grown = true; std::exchange(grown, false);) {
    for (std::size_t i = 0; i < height; ++i)
      grown = add_complement({i * width, width, 1}, counts, k, withheld) || grown;
    for (std::size_t j = 0; j < width; ++j)
      grown = add_complement({j, height, width}, counts, k, withheld) || grown;
    grown = grown || add_complement({0, counts.size(), 1}, counts, k, withheld);
  }
  for (std::size_t i = 0; i < counts.size(); ++i) {
    if (counts[i] == 0 || counts[i] >= k || !follows_from_totals(i, width, withheld)) continue;
    std::ranges::transform(counts, withheld.begin(), [](auto rows) { return rows > 0 ? 1 : 0; });
    break;
  }
  // Empty cells beside a withheld one go too, or the marks would show where the few rows are.
  for (std::size_t first = 0; first < counts.size(); first += width) {
    if (std::ranges::count(std::span(withheld).subspan(first, width), 1) == 0) continue;
    for (auto i = first; i < first + width; ++i) withheld[i] += counts[i] == 0 ? 1 : 0;
  }
  return {out};
}

std::vector<onnx_tensor> small_groups_operation(const onnx_call& call) {
  const auto k = smallest_of(call);
  const auto width = layout_around(call.at(0).shape, 0).inner;
  auto shape = call.at(0).shape;
  shape[0] = call.whole("groups", 1);
  auto out = zero_tensor(onnx_element::float64, shape);
  std::vector<std::size_t> counts(out.size());
  for (std::size_t column = 0; column < width && k > 1; ++column) {
    for (const auto& [group, rows] : column_by_group(call, column, width)) {
      if (group >= shape[0]) break;
      std::vector<double> x(rows.size());
      std::ranges::transform(rows, x.begin(), &placed_values::value_type::first);
      const auto terms = x.size() - static_cast<std::size_t>(std::ranges::count(x, 0));
      const auto cell = static_cast<std::size_t>(group) * width + column;
      counts[cell] = x.size();
      if (x.size() < k || (terms > 0 && terms < k) || rows_singled_out(x, k) > 0 ||
          has_rare_third_value(x, k))
        out.doubles[cell] = 1;
    }
    add_complement({column, static_cast<std::size_t>(shape[0]), width}, counts, k, out.doubles);
  }
  return {out};
}

}  // namespace starling::optimizers

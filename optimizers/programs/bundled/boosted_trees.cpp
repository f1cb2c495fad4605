#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>
#include <stdexcept>

#include "optimizers/programs/bundled/analysis.hpp"

// Gradient boosting on histograms over public bins, with one round for each level of a tree. A
// split is the position of a bin among those of all columns; rows in later bins of its column go
// right. The last bin of the first column, which sends every row left, stands for no split.
// Missing values have a bin after the others. They go left if the number of all bins is added to
// the split.
//
// Paper: Chen and Guestrin, "XGBoost: A Scalable Tree Boosting System", KDD 2016.

namespace starling::programs {
namespace {

struct boosting_plan {
  model_terms terms;
  std::int64_t trees;
  std::int64_t depth;
  std::int64_t bins;
  std::int64_t columns;
  double rate;
  double lambda;
  double child_min;

  explicit boosting_plan(const bundled_options& options)
      : terms(options, option_family(options), false),
        trees(static_cast<std::int64_t>(option_integer(options, "trees", 1, 2000))),
        depth(static_cast<std::int64_t>(option_integer(options, "depth", 1, 8))),
        bins(std::stoi(option_choice(options, "bins", {"4", "8", "16", "32", "64", "128", "256"}))),
        columns(std::ssize(terms.columns)),
        rate(option_real(options, "rate", 1e-6, 1)),
        lambda(option_real(options, "lambda", 0, 1e9)),
        child_min(option_real(options, "min-child-weight", 0, 1e9)) {
    if (terms.family != model_family::gaussian && !binomial()) {
      throw std::invalid_argument("--family: expected gaussian or binomial");
    }
    if (columns == 0 || !terms.formula.offsets.empty()) {
      throw std::invalid_argument("--formula: expected columns after ~, and no offset");
    }
  }
  [[nodiscard]] bool binomial() const { return terms.family == model_family::binomial; }
  [[nodiscard]] std::int64_t inner_nodes() const { return (std::int64_t{1} << depth) - 1; }
  /// A tree is the splits of its inner nodes, level by level, then their gains, then the leaves.
  [[nodiscard]] std::int64_t tree_size() const { return 3 * inner_nodes() + 1; }
};

/// Edges near the quantiles: [columns, bins]. A first histogram has a cell for each power of two,
/// and each later one has its cells where the last found rows. No cell counts for more than one
/// bin.
value quantile_edges(const boosting_plan& plan, const value& x, const value& rows) {
  auto& g = x.owner();
  std::vector<double> powers{0};
  for (int exponent = -63; exponent <= 64; ++exponent)
    powers.insert(powers.end(), {-std::ldexp(1, exponent), std::ldexp(1, exponent)});
  std::ranges::sort(powers);
  auto edges = rows * g.zeros({plan.columns, 1}) + g.constant({std::ssize(powers)}, powers);
  for (int rounds_left = 3;; --rounds_left) {
    const auto count = edges.shape()[1] - 1;
    const auto flat = [&](const value& of) { return reshape(of, {plan.columns * count}); };
    const auto lower = flat(slice(edges, 1, 0, count)), upper = flat(slice(edges, 1, 1, count + 1));
    const auto firsts = range(g, plan.columns) * static_cast<double>(count);
    const auto cell =
        count_edges(x, g.broadcast(upper), firsts, static_cast<std::size_t>(count), true);
    const auto own =
        sum_by(g.data(complete_rows_slot).ones(), where(is_nan(x), -1, cell), plan.columns * count);
    const auto mass =
        minimum(relu(g.sum("fine_histograms", own)), rows / static_cast<double>(plan.bins));
    const auto below = cumsum(reshape(mass, {plan.columns, count}), 1);
    const auto next = rounds_left == 0 ? plan.bins : std::max<std::int64_t>(8 * plan.bins, 256);
    const auto wanted = slice(below, 1, count - 1, count) *
                        maximum(cast(range(g, next + 1)) / static_cast<double>(next), 1e-300);
    const auto reached = count_edges(wanted, flat(below), unsqueeze(firsts, 1),
                                     static_cast<std::size_t>(count), false);
    if (rounds_left == 0) return slice(gather(upper, reached), 1, 1, next + 1);
    const auto beyond =
        (gather(flat(below), reached) - wanted) / maximum(gather(mass, reached), 1e-9);
    edges = gather(upper, reached) - beyond * gather(upper - lower, reached);
  }
}

value equal_edges(const boosting_plan& plan, const value& x) {
  auto& g = x.owner();
  const auto pooled = [&](const char* name, const value& rows) {
    return g.sum(name, total(where(is_nan(x), 0, rows), {0}));
  };
  const auto rows = maximum(pooled("column_counts", x * 0 + 1), 1);
  const auto means = pooled("column_sums", x) / rows;
  const auto spread =
      sqrt(abs(pooled("squared_deviations", pow(x - g.broadcast(means), 2))) / rows);
  return unsqueeze(means, 1) +
         unsqueeze(spread, 1) *
             ((cast(range(g, plan.bins)) + 1) * (6 / static_cast<double>(plan.bins)) - 3);
}

/// The upper edge of every bin: from `--breaks`, near the quantiles, or at equal distances over the
/// mean ± 3 standard deviations.
value boosting_edges(const boosting_plan& plan, const bundled_options& options, const value& x,
                     const value& rows) {
  auto& g = x.owner();
  const auto names = plan.terms.names();
  const auto breaks = option_breaks(options, names);
  std::vector<double> given;
  std::vector<double> is_given;
  for (const auto& name : names) {
    auto edges = breaks.contains(name) ? breaks.at(name) : std::vector<double>();
    if (std::ssize(edges) >= plan.bins) {
      throw std::invalid_argument("--breaks: '" + name + "' needs fewer edges than --bins");
    }
    is_given.push_back(edges.empty() ? 0 : 1);
    edges.resize(static_cast<std::size_t>(plan.bins), std::numeric_limits<double>::max());
    given.insert(given.end(), edges.begin(), edges.end());
  }
  const auto declared = g.constant({plan.columns}, is_given) > 0;
  const auto coarse = coarsen(x, cast(g.data(complete_rows_slot).ones(), element::int64))[2];
  record_unit_check(coarse);
  const auto found = option_choice(options, "binning", {"quantile", "equal"}) == "equal"
                         ? equal_edges(plan, x)
                         : quantile_edges(plan, where(declared, std::nan(""), coarse), rows);
  return reshape(where(unsqueeze(declared, 1), g.constant({plan.columns, plan.bins}, given), found),
                 {plan.columns * plan.bins});
}

struct tree_level {
  value split;     ///< int64[nodes]
  value gain;      ///< [nodes]
  value children;  ///< [2 nodes]: their values as leaves.
};

/// `histogram`: the sums of gradients and Hessians, [nodes, columns, bins + 1, 2].
tree_level best_splits(const boosting_plan& plan, const value& histogram, std::int64_t nodes) {
  const auto cells = plan.columns * plan.bins;
  const auto twice = [](const value& of) { return concat({of, of}, 1); };
  const auto missing = slice(histogram, 2, plan.bins, plan.bins + 1);
  const auto present = cumsum(slice(histogram, 2, 0, plan.bins), 2);
  const auto left = concat({present, present + missing}, 1);
  const auto both = twice(slice(present, 2, plan.bins - 1, plan.bins) + missing);
  const auto right = both - left;
  const auto weight = [&](const value& sums) {
    return -pick(sums, 3, 0) / maximum(pick(sums, 3, 1) + plan.lambda, 1e-12);
  };
  const auto score = [&](const value& sums) { return -weight(sums) * pick(sums, 3, 0); };
  const auto flat = [&](const value& of) { return reshape(of, {nodes, 2 * cells}); };
  const auto heavy = minimum(pick(left, 3, 1), pick(right, 3, 1)) >= plan.child_min;
  const auto gain = score(left) + score(right) - score(both);
  // Without missing values to learn from, they will go to the heavier side.
  const auto sends_left =
      unsqueeze(range(histogram.owner(), 2 * plan.columns) >= static_cast<double>(plan.columns), 1);
  const auto is_open =
      (pick(twice(missing), 3, 1) > 0) | equal(sends_left, pick(left - right, 3, 1) >= 0);
  const auto gains = flat(where(heavy & is_open & (gain > 1e-12 * score(both)), gain, 0));
  const auto best = max(gains, {1});
  const auto chosen = where(best > 0, argmax(gains, 1), static_cast<double>(cells + plan.bins - 1));
  const auto leaf = [&](const value& sums) {
    return gather_elements(flat(weight(sums)), unsqueeze(chosen, 1), 1);
  };
  return {chosen, best, plan.rate * reshape(concat({leaf(left), leaf(right)}, 1), {2 * nodes})};
}

/// Returns the tree, and the value of each row's leaf. `slopes` is [rows, 2].
///
/// In each node a site merges bins with few rows. The tree grows on the merged bins, so that no
/// child has few rows either.
std::pair<value, value> grow_tree(const boosting_plan& plan, const value& positions,
                                  const value& slopes) {
  auto& g = slopes.owner();
  const auto cells = plan.columns * plan.bins;
  auto at = pick(positions, 1, 0) * 0;
  auto merged_at = at;
  const auto bins = static_cast<double>(plan.bins);
  values splits;
  values gains;
  tree_level level;
  for (std::int64_t nodes = 1; nodes <= plan.inner_nodes(); nodes *= 2) {
    const auto coarse = coarsen(cast(positions), merged_at)[2];
    const auto merged = cast(where(is_nan(coarse), 0, coarse + 0.5), element::int64);
    const auto cell = merged + (unsqueeze(merged_at, 1) * static_cast<double>(plan.columns) +
                                range(g, plan.columns)) *
                                   (bins + 1);
    const auto own = sum_by(slopes, cell, nodes * (cells + plan.columns));
    const auto sums = g.sum("histogram_" + std::to_string(splits.size() + 1), own);
    level = best_splits(plan, reshape(sums, {nodes, plan.columns, plan.bins + 1, 2}), nodes);
    const auto sent = g.broadcast(level.split);
    const auto missing_left = sent >= static_cast<double>(cells);
    const auto chosen = where(missing_left, sent - static_cast<double>(cells), sent);
    const auto child = [&](const value& row_bins, const value& parent) {
      const auto bin =
          squeeze(gather_elements(row_bins, unsqueeze(gather(chosen / bins, parent), 1), 1), 1);
      const auto is_later = bin > gather(chosen - chosen / bins * bins, parent);
      return 2 * parent +
             cast(is_later & !(equal(bin, bins) & gather(missing_left, parent)), element::int64);
    };
    at = child(positions, at);
    merged_at = child(merged, merged_at);
    splits.push_back(cast(level.split));
    gains.push_back(level.gain);
  }
  return {concat({concat(splits, 0), concat(gains, 0), level.children}, 0),
          gather(g.broadcast(level.children), at)};
}

void record_boosted_trees(graph& g, const bundled_options& options) {
  const boosting_plan plan(options);
  model_frame frame(g, plan.terms);
  const auto x = frame.design();
  const auto y = frame.response();
  const auto ones = g.data(complete_rows_slot).ones();
  const auto rows = maximum(frame.count(sum_of_all_sites(g)), 1);
  const auto mean = g.sum("response_sum", total(y)) / rows;
  const auto fraction = minimum(maximum(mean, 1e-9), 1 - 1e-9);
  const auto base = plan.binomial() ? log(fraction / (1 - fraction)) : mean;
  const auto edges = boosting_edges(plan, options, x, rows);
  const auto firsts = range(g, plan.columns) * static_cast<double>(plan.bins);
  const auto positions =
      where(is_nan(x), static_cast<double>(plan.bins),
            count_edges(x, g.broadcast(edges), firsts, static_cast<std::size_t>(plan.bins), true) -
                firsts);
  const auto predicted = [&](const value& margin) {
    return plan.binomial() ? sigmoid(minimum(maximum(margin, -30), 30)) : margin;
  };
  const auto last =
      g.repeat(plan.trees, {ones * g.broadcast(base), g.zeros({plan.trees, plan.tree_size()})},
               [&](const values& now, const value& index) {
                 const auto p = predicted(now[0]);
                 const auto curvature = plan.binomial() ? p * (1 - p) : ones;
                 const auto grown = grow_tree(
                     plan, positions, concat({unsqueeze(p - y, 1), unsqueeze(curvature, 1)}, 1));
                 const auto line = g.zeros({1, plan.tree_size()}, element::int64) + index;
                 return values{now[0] + grown.second,
                               scatter_elements(now[1], line, unsqueeze(grown.first, 0), 0)};
               });
  const auto miss = y - predicted(last[0]);
  g.output("loss",
           g.sum("loss", total(plan.binomial() ? -log(1 - abs(miss)) : miss * miss)) / rows);
  g.output("base", base);
  g.output("edges", edges);
  g.output("forest", last[1]);
}

void interpret_boosted_trees(const program_outputs& outputs, program_results& results) {
  const boosting_plan plan(results.options);
  if (!report_model_rows(plan.terms, outputs, results)) return;
  report_unit_check(plan.terms.names(), outputs, results);
  const auto& columns = plan.terms.columns;
  const auto bins = static_cast<std::size_t>(plan.bins);
  const auto inner = static_cast<std::size_t>(plan.inner_nodes());
  const auto size = static_cast<std::size_t>(plan.tree_size());
  const auto edges = outputs.numbers("edges", columns.size() * bins);
  const auto all = outputs.numbers(outputs.has("forest") ? "forest" : "trees",
                                   static_cast<std::size_t>(plan.trees) * size);
  std::vector<double> gains(columns.size());
  result_table nodes{"nodes", {"tree", "node", "name", "threshold", "value", "missing"}, {}, false};
  for (std::size_t tree = 0; tree * size < all.size(); ++tree) {
    const double* const numbers = &all[tree * size];
    std::vector<std::size_t> reached{0};
    for (std::size_t next = 0; next < reached.size(); ++next) {
      auto at = reached[next];
      nodes.rows.push_back(
          {static_cast<double>(tree), static_cast<double>(at), "", std::nan(""), std::nan(""), ""});
      auto& row = nodes.rows.back();
      if (at < inner && numbers[inner + at] > 0 && numbers[at] >= 0 &&
          numbers[at] < static_cast<double>(2 * edges.size())) {
        const auto chosen = static_cast<std::size_t>(numbers[at]) % edges.size();
        gains[chosen / bins] += numbers[inner + at];
        row[2] = columns[chosen / bins].name;
        row[3] = chosen % bins + 1 == bins ? std::numeric_limits<double>::max() : edges[chosen];
        if (outputs.has("forest"))
          row[5] = numbers[at] < static_cast<double>(edges.size()) ? "right" : "left";
        reached.insert(reached.end(), {2 * at + 1, 2 * at + 2});
      } else {
        while (at < inner) at = 2 * at + 1;
        row[4] = numbers[inner + at];
      }
    }
  }
  const double gain = std::accumulate(gains.begin(), gains.end(), 0.0);
  if (gain == 0) results.warnings.emplace_back("no split lowers the loss: the model is a constant");
  result_table importance{"importance", {"name", "gain", "fraction"}};
  for (std::size_t i = 0; i < gains.size(); ++i) {
    importance.rows.push_back({columns[i].name, gains[i], gain > 0 ? gains[i] / gain : 0});
  }
  results.facts.emplace_back("base_margin", outputs.number("base"));
  results.facts.emplace_back("training_loss", outputs.number("loss"));
  results.tables = {importance, nodes};
}

}  // namespace

bundled_program boosted_trees_program() {
  return analysis_program<boosted_trees_program>(
      {"boosted_trees",
       "Gradient-boosted trees for regression or two classes",
       {formula_option(),
        {"family", "NAME", "`gaussian` (squared error) or `binomial` (two classes)", "gaussian"},
        levels_option(),
        breaks_option(),
        dot_columns_option(),
        {"trees", "N", "The number of trees", "50"},
        {"depth", "N", "The levels of a tree, each of which is a round", "4"},
        {"rate", "X", "The learning rate", "0.3"},
        {"bins", "N", "The bins of each column: a power of two from 4 to 256", "256"},
        {"binning", "NAME", "Where the edges lie without `--breaks`: `quantile` or `equal`",
         "quantile"},
        {"lambda", "X", "The L2 penalty on the values of leaves", "1"},
        {"min-child-weight", "X", "The minimum sum of Hessians in a leaf", "1"}},
       nullptr,
       interpret_boosted_trees,
       record_boosted_trees});
}

}  // namespace starling::programs

#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>
#include <stdexcept>

#include "optimizers/programs/bundled/catalogue.hpp"
#include "optimizers/programs/statistics/model_frame.hpp"

// Gradient boosting on histograms over public bins, with one round for each level of a tree. A
// split is the position of a bin among those of all columns; rows in later bins of its column go
// right. The last bin of the first column, which sends every row left, stands for no split.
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
    if (terms.family == model_family::poisson) {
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

/// Edges near the quantiles, in standard deviations from the mean: [columns, bins]. They come from
/// a histogram of `z` with 32 cells for each bin, from -4 to 4, in which no cell counts for more
/// than one bin. The columns in `skipped` are not counted.
value quantile_steps(const boosting_plan& plan, const value& z, const value& skipped,
                     const value& rows) {
  auto& g = z.owner();
  const auto count = 32 * plan.bins;
  const auto cells = static_cast<double>(count);
  const auto bins = static_cast<double>(plan.bins);
  const auto firsts = range(g, plan.columns) * cells;
  const auto cell = cast(minimum(maximum((z + 4) * (cells / 8), 0), cells - 1), element::int64);
  const auto own = sum_by(g.data(complete_rows_slot).ones(), where(skipped, -1, cell + firsts),
                          plan.columns * count);
  const auto histogram = reshape(g.sum("fine_histograms", own), {plan.columns, count});
  const auto below = cumsum(minimum(maximum(histogram, 0), rows / bins), 1);
  const auto wanted = slice(below, 1, count - 1, count) * ((cast(range(g, plan.bins)) + 1) / bins);
  const auto reached = count_edges(wanted, reshape(below, {plan.columns * count}),
                                   unsqueeze(firsts, 1), static_cast<std::size_t>(count), false);
  return (cast(reached - unsqueeze(firsts, 1)) + 1) * (8 / cells) - 4;
}

/// The upper edge of every bin: from `--breaks`, near the quantiles, or at equal distances over the
/// mean ± 3 standard deviations.
value boosting_edges(const boosting_plan& plan, const bundled_options& options, const value& x,
                     const value& rows) {
  auto& g = x.owner();
  std::vector<std::string> names;
  for (const auto& column : plan.terms.columns) names.push_back(column.name);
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
  const auto mean = g.sum("column_sums", total(x, {0})) / rows;
  const auto centred = x - g.broadcast(mean);
  const auto spread = sqrt(abs(g.sum("squared_deviations", total(centred * centred, {0}))) / rows);
  const auto declared = g.constant({plan.columns}, is_given) > 0;
  const auto steps =
      option_choice(options, "binning", {"quantile", "equal"}) == "equal"
          ? (cast(range(g, plan.bins)) + 1) * (6 / static_cast<double>(plan.bins)) - 3
          : quantile_steps(plan, centred / g.broadcast(where(spread > 0, spread, 1)), declared,
                           rows);
  const auto found = unsqueeze(mean, 1) + unsqueeze(spread, 1) * steps;
  return reshape(where(unsqueeze(declared, 1), g.constant({plan.columns, plan.bins}, given), found),
                 {plan.columns * plan.bins});
}

struct tree_level {
  value split;     ///< int64[nodes]
  value gain;      ///< [nodes]
  value children;  ///< [2 nodes]: their values as leaves.
};

/// `histogram`: the sums of gradients and Hessians, [nodes, columns, bins, 2].
tree_level best_splits(const boosting_plan& plan, const value& histogram, std::int64_t nodes) {
  const auto cells = plan.columns * plan.bins;
  const auto left = cumsum(histogram, 2);
  const auto both = slice(left, 2, plan.bins - 1, plan.bins);
  const auto right = both - left;
  const auto weight = [&](const value& sums) {
    return -pick(sums, 3, 0) / maximum(pick(sums, 3, 1) + plan.lambda, 1e-12);
  };
  const auto score = [&](const value& sums) { return -weight(sums) * pick(sums, 3, 0); };
  const auto flat = [&](const value& of) { return reshape(of, {nodes, cells}); };
  const auto heavy = minimum(pick(left, 3, 1), pick(right, 3, 1)) >= plan.child_min;
  const auto gain = score(left) + score(right) - score(both);
  const auto gains = flat(where(heavy & (gain > 1e-12 * score(both)), gain, 0));
  const auto best = max(gains, {1});
  const auto chosen = where(best > 0, argmax(gains, 1), static_cast<double>(plan.bins - 1));
  const auto leaf = [&](const value& sums) {
    return gather_elements(flat(weight(sums)), unsqueeze(chosen, 1), 1);
  };
  return {chosen, best, plan.rate * reshape(concat({leaf(left), leaf(right)}, 1), {2 * nodes})};
}

/// Returns the tree, and the value of each row's leaf. `slopes` is [rows, 2].
std::pair<value, value> grow_tree(const boosting_plan& plan, const value& positions,
                                  const value& slopes) {
  auto& g = slopes.owner();
  const auto cells = plan.columns * plan.bins;
  auto at = pick(positions, 1, 0) * 0;
  values splits;
  values gains;
  tree_level level;
  for (std::int64_t nodes = 1; nodes <= plan.inner_nodes(); nodes *= 2) {
    const auto own = sum_by(slopes, positions + at * static_cast<double>(cells), nodes * cells);
    const auto sums = g.sum("histogram_" + std::to_string(splits.size() + 1), own);
    level = best_splits(plan, reshape(sums, {nodes, plan.columns, plan.bins, 2}), nodes);
    const auto chosen = gather(g.broadcast(level.split), at);
    const auto column = unsqueeze(chosen / static_cast<double>(plan.bins), 1);
    at = 2 * at + cast(squeeze(gather_elements(positions, column, 1), 1) > chosen, element::int64);
    splits.push_back(cast(level.split));
    gains.push_back(level.gain);
  }
  return {concat({concat(splits, 0), concat(gains, 0), level.children}, 0),
          gather(g.broadcast(level.children), at)};
}

program_file build_boosted_trees(const bundled_options& options) {
  const boosting_plan plan(options);
  return compile_for_tables(module("boosted_trees", [&](graph& g) {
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
        count_edges(x, g.broadcast(edges), firsts, static_cast<std::size_t>(plan.bins), true);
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
    g.output("trees", last[1]);
  }));
}

void interpret_boosted_trees(const program_outputs& outputs, program_results& results) {
  const boosting_plan plan(results.options);
  if (!report_model_rows(plan.terms, outputs, results)) return;
  const auto& columns = plan.terms.columns;
  const auto bins = static_cast<std::size_t>(plan.bins);
  const auto inner = static_cast<std::size_t>(plan.inner_nodes());
  const auto size = static_cast<std::size_t>(plan.tree_size());
  const auto edges = outputs.numbers("edges", columns.size() * bins);
  const auto all = outputs.numbers("trees", static_cast<std::size_t>(plan.trees) * size);
  std::vector<double> gains(columns.size());
  result_table nodes{"nodes", {"tree", "node", "name", "threshold", "value"}, {}, false};
  for (std::size_t tree = 0; tree * size < all.size(); ++tree) {
    const double* const numbers = &all[tree * size];
    std::vector<std::size_t> reached{0};
    for (std::size_t next = 0; next < reached.size(); ++next) {
      auto at = reached[next];
      nodes.rows.push_back(
          {static_cast<double>(tree), static_cast<double>(at), "", std::nan(""), std::nan("")});
      auto& row = nodes.rows.back();
      if (at < inner && numbers[inner + at] > 0 && numbers[at] >= 0 &&
          numbers[at] < static_cast<double>(edges.size())) {
        const auto chosen = static_cast<std::size_t>(numbers[at]);
        gains[chosen / bins] += numbers[inner + at];
        row[2] = columns[chosen / bins].name;
        row[3] = edges[chosen];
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
  return {"boosted_trees",
          "Gradient-boosted trees for regression or two classes",
          {formula_option(),
           {"family", "NAME", "`gaussian` (squared error) or `binomial` (two classes)", "gaussian"},
           levels_option(),
           breaks_option(),
           {"trees", "N", "The number of trees", "50"},
           {"depth", "N", "The levels of a tree, each of which is a round", "4"},
           {"rate", "X", "The learning rate", "0.3"},
           {"bins", "N", "The bins of each column: a power of two from 4 to 256", "256"},
           {"binning", "NAME", "Where the edges lie without `--breaks`: `quantile` or `equal`",
            "quantile"},
           {"lambda", "X", "The L2 penalty on the values of leaves", "1"},
           {"min-child-weight", "X", "The minimum sum of Hessians in a leaf", "1"}},
          build_boosted_trees,
          interpret_boosted_trees};
}

}  // namespace starling::programs

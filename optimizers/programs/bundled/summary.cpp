#include "optimizers/programs/bundled/summary.hpp"

#include <algorithm>
#include <cmath>

#include "optimizers/programs/statistics/merged_bins.hpp"
#include "optimizers/programs/statistics/quartiles.hpp"

namespace starling::programs {

// Each column with all the values that it has. Squares are taken around the pooled mean in a second
// round, because the one-pass formula loses the variance of a column with a large mean.
namespace {

/// Added to the upper bound of a count that a site withholds.
constexpr double withheld_count = 1e12;

class summary_recorder {
 public:
  summary_recorder(graph& g, const summary_layout& layout)
      : graph_(g),
        layout_(layout),
        table_(g.data(complete_rows_slot)),
        groups_(std::ssize(layout.groups)),
        ones_(table_.ones()) {}

  /// Above 0 if the site would withhold a count or a mean.
  [[nodiscard]] value withheld_cells() const {
    const auto group = group_of_row();
    auto count = total(small_groups(ones_, group, groups_));
    if (!layout_.numeric.empty())
      count = count + total(small_groups(numeric_columns(), group, groups_));
    for (const auto& column : layout_.columns) {
      if (!layout_.levels.contains(column)) continue;
      count = count + total(small_cells(cell_of_row(column, group), groups_,
                                        std::ssize(layout_.levels.at(column))));
    }
    return count;
  }

  void record() {
    auto& g = graph_;
    const auto group = group_of_row();
    const auto withheld = small_groups(ones_, group, groups_);
    group_ = released_groups(group, withheld);
    withheld_groups_ = unsqueeze(withheld, 1);
    const auto rows = sum_by(ones_, group_, groups_);
    g.output("all_rows", g.sum("all_rows", total(ones_)));
    g.output("rows", g.sum("rows", total(rows) + total(cast(group > group_))));
    const auto pooled = g.sum("group_rows", rows);
    g.output("group_rows", where(g.sum("withheld_groups", withheld) > 0, std::nan(""), pooled));
    if (!layout_.numeric.empty()) record_moments();
    for (const auto& column : layout_.columns) {
      if (layout_.levels.contains(column)) add_categories(column);
      if (std::ranges::count(layout_.ranked, column) > 0) add_ranked(column);
    }
    if (!lower_.empty())
      g.output("quartiles", record_quartiles(concat(lower_, 1), concat(upper_, 1), group_,
                                             concat(ranked_counts_, 1), layout_.percentiles));
    if (layout_.bins == 0) return;
    const auto least = g.sum("histograms_min", concat(least_, 1));
    const auto most = g.sum("histograms_max", concat(most_, 1) + withheld_groups_ * withheld_count);
    g.output("histograms", where(equal(least, most), least, std::nan("")));
    g.output("histograms_min", least);
    g.output("histograms_max", where(most < withheld_count, most, std::nan("")));
  }

 private:
  static constexpr auto keep = table_slot::missing::keep;

  [[nodiscard]] value group_of_row() const {
    return layout_.by.empty() ? cast(ones_, element::int64) * 0
                              : table_.category(layout_.by, layout_.groups, keep);
  }

  [[nodiscard]] value numeric_columns() const {
    values columns;
    for (const auto& name : layout_.numeric)
      columns.push_back(unsqueeze(table_.column(name, keep), 1));
    return concat(columns, 1);
  }

  [[nodiscard]] value cell_of_row(const std::string& column, const value& group) const {
    const auto& levels = layout_.levels.at(column);
    const auto level = table_.category(column, levels, keep);
    return where(level < 0, -1, group * static_cast<double>(levels.size()) + level);
  }

  void record_moments() {
    auto& g = graph_;
    const auto all = numeric_columns();
    const auto own = maximum(group_, 0);
    withheld_ = small_groups(all, group_, groups_);
    x_ = where((gather(withheld_, own) > 0) | (group_ < 0), std::nan(""), all);
    const auto missing = is_nan(x_);
    const auto by_group = [&](const std::string& name, const value& rows) {
      return g.sum(name, sum_by(where(missing, 0, rows), group_, groups_));
    };
    counts_ = by_group("counts", cast(!missing));
    const auto means = by_group("sums", x_) / maximum(counts_, 1);
    const auto deviation = x_ - gather(g.broadcast(means), own);
    const auto incomplete = g.sum("withheld", withheld_ + withheld_groups_) > 0;
    g.output("count", where(incomplete, std::nan(""), counts_));
    g.output("mean", where(incomplete, std::nan(""), means));
    g.output("squares", where(incomplete, std::nan(""),
                              by_group("squared_deviations", deviation * deviation)));
    record_unit_check(x_);
  }

  void add_categories(const std::string& column) {
    const auto width = std::ssize(layout_.levels.at(column));
    const auto cell = cell_of_row(column, group_);
    const auto withheld = small_cells(cell, groups_, width);
    const auto released = released_groups(cell, reshape(withheld, {groups_ * width}));
    least_.push_back(reshape(sum_by(ones_, released, groups_ * width), {groups_, width}));
    most_.push_back(least_.back() + withheld * withheld_count);
  }

  void add_ranked(const std::string& column) {
    const auto at = std::ranges::find(layout_.numeric, column) - layout_.numeric.begin();
    const auto x = pick(x_, 1, at);
    const auto edges =
        layout_.breaks.contains(column) ? layout_.breaks.at(column) : std::vector<double>();
    const auto width = std::ssize(edges) + 1;
    const merged_bins bins(group_ * 0 + count_edges(x, edges, true), width,
                           where(is_nan(x), -1, group_), groups_);
    const auto bounds = bins.refine(x, edges);
    lower_.push_back(unsqueeze(bounds.first, 1));
    upper_.push_back(unsqueeze(bounds.second, 1));
    ranked_counts_.push_back(slice(counts_, 1, at, at + 1));
    if (edges.empty()) return;
    const auto covering = [&](const value& rows) {
      const auto begun = bins.cumulative(rows, bins.first);
      return begun - bins.cumulative(rows, bins.last + 1);
    };
    least_.push_back(covering(cast(equal(bins.first, bins.last))));
    most_.push_back(covering(ones_) + slice(withheld_, 1, at, at + 1) * withheld_count);
  }

  graph& graph_;
  const summary_layout& layout_;
  table_slot table_;
  std::int64_t groups_;
  value ones_, group_, withheld_groups_;
  value x_, withheld_, counts_;           ///< Of the numeric columns.
  values least_, most_;                   ///< Bounds on the counts of each column that has bins.
  values lower_, upper_, ranked_counts_;  ///< Of each column that gets quartiles.
};

void record_private_summary(graph& g, const summary_layout& layout,
                            const bundled_options& options) {
  for (const auto& column : layout.numeric) {
    if (!layout.breaks.contains(column) &&
        (option_flag(options, "quartiles") || !layout.bounds.contains(column)))
      throw std::invalid_argument(
          "--epsilon: '" + column +
          "' needs --bounds for a mean, --breaks for quartiles, or --levels");
  }
  const auto sums = layout.privacy(options);
  values histograms, counts, means, squares;
  for (const auto& column : layout.columns) {
    if (layout.levels.contains(column)) {
      histograms.push_back(sums.histogram(g, column));
      continue;
    }
    values moments(3, g.full({std::ssize(layout.groups), 1}, std::nan("")));
    if (layout.breaks.contains(column))
      moments[0] = unsqueeze(
          total(histograms.emplace_back(sums.histogram(g, column, layout.breaks.at(column))), {1}),
          1);
    if (layout.bounds.contains(column))
      moments = sums.moments(g, column, parse_numbers("bounds", layout.bounds.at(column)));
    counts.push_back(moments[0]);
    means.push_back(moments[1]);
    squares.push_back(moments[2]);
  }
  for (const auto& [name, parts] : {std::pair{"histograms", histograms},
                                    {"count", counts},
                                    {"mean", means},
                                    {"squares", squares}}) {
    if (!parts.empty()) g.output(name, concat(parts, 1));
  }
}

void record_summary(graph& g, const bundled_options& options) {
  const summary_layout layout(options);
  if (wants_privacy(options)) return record_private_summary(g, layout, options);
  summary_recorder(g, layout).record();
}

value record_summary_inexactness(graph& g, const bundled_options& options) {
  const summary_layout layout(options);
  const auto withheld = summary_recorder(g, layout).withheld_cells();
  return inexactness(withheld, withheld);
}

}  // namespace

bundled_program summary_program() {
  using use = option_description::use;
  return analysis_program<summary_program>(
      {"summary",
       "Counts, missing values, means, standard deviations, histograms, quartiles and t-tests",
       {columns_option(),
        levels_option(),
        breaks_option(),
        {"by", "COLUMN", "Summarise each category of this column. Two get Welch's t-test"},
        {"quartiles", "",
         "Find the quartiles of all numeric columns, not only of those with `--breaks`", "",
         use::flag},
        {"percentiles", "GRID", "Also find these percentiles of all numeric columns, as in `5,95`"},
        epsilon_option(),
        delta_option(),
        {"bounds", "COLUMN=LOW,HIGH",
         "With `--epsilon`: the range to which values are cut for a mean", "", use::repeated}},
       nullptr,
       interpret_summary,
       record_summary,
       record_summary_inexactness});
}

}  // namespace starling::programs

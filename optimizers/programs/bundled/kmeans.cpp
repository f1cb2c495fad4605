#include <cmath>
#include <limits>
#include <numeric>
#include <stdexcept>

#include "messages/types/random.hpp"
#include "optimizers/programs/bundled/analysis.hpp"

// Lloyd's algorithm. No row can serve as a first centre, so these lie at random around the mean,
// and the centre of an empty cluster moves next to that of the cluster with the most variation.
//
// Paper: Lloyd, "Least Squares Quantization in PCM", IEEE Trans. Information Theory 28, 1982.

namespace starling::programs {
namespace {

std::size_t kmeans_clusters(const bundled_options& options) {
  return option_integer(options, "clusters", 1, 1000);
}

/// The centres of `--start`, row by row; none without it.
std::vector<double> kmeans_given_start(const bundled_options& options, std::size_t columns) {
  std::vector<double> all;
  const auto texts = option_values(options, "start");
  for (const auto& text : texts) {
    const auto one = parse_numbers("start", text);
    if (one.size() != columns || texts.size() != kmeans_clusters(options)) {
      throw std::invalid_argument("--start: expected it once for each of --clusters, with a " +
                                  std::string("number for each of --columns"));
    }
    all.insert(all.end(), one.begin(), one.end());
  }
  return all;
}

void record_kmeans(graph& g, const bundled_options& options) {
  const auto columns = option_names(options, "columns");
  const auto k = static_cast<std::int64_t>(kmeans_clusters(options));
  const auto iterations = option_integer(options, "max-iterations", 1, 10'000);
  const auto given = kmeans_given_start(options, columns.size());
  messages::random_source random(option_integer(options, "seed", 0, std::size_t{1} << 53));
  std::vector<double> offsets(kmeans_clusters(options) * columns.size());
  for (auto& offset : offsets) offset = 2 * random.uniform() - 1;
  const auto table = g.data(complete_rows_slot);
  const auto x = table.matrix(columns);
  const auto rows = count_rows(g, sum_of_all_sites(g));
  record_unit_check(x);
  g.label("column_sums", columns);
  const auto mean = g.sum("column_sums", total(x, {0})) / maximum(rows, 1);
  const auto centred = x - g.broadcast(mean);
  const auto squares = g.sum("squared_deviations", total(centred * centred, {0}));
  const auto spread = sqrt(abs(squares) / maximum(rows - 1, 1));
  const auto unit = option_flag(options, "scale") ? where(spread > 0, spread, 1) : spread * 0 + 1;
  const auto z = centred / g.broadcast(unit);
  const sizes shape{k, std::ssize(columns)};
  const auto scattered = g.constant(shape, offsets) * spread;
  const auto start = given.empty() ? mean + scattered : mean * 0 + g.constant(shape, given);
  const auto zero = g.scalar(0);
  const auto last = g.repeat(
      static_cast<std::int64_t>(iterations), {start, g.zeros({k}), g.zeros({k}), zero, zero},
      [&](const values& now, const value&) {
        const auto c = g.broadcast((now[0] - mean) / unit);
        const auto nearest = argmin(total(c * c, {1}) - 2 * matmul(z, transpose(c)), 1);
        const auto apart = z - gather(c, nearest);
        const auto count = g.sum("counts", sum_by(table.ones(), nearest, k));
        const auto within = g.sum("squares", sum_by(total(apart * apart, {1}), nearest, k));
        const auto sums = g.sum("sums", sum_by(x, nearest, k));
        const auto means = sums / unsqueeze(maximum(count, 1), 1);
        const auto spare = gather(means, argmax(within, 0)) + 1e-3 * scattered;
        const auto next = where(unsqueeze(count, 1) > 0.5, means, spare);
        const auto settled = max(abs(next - now[0]) - 1e-10 * spread) <= 0;
        return until(settled, values{next, count, within, cast(settled), now[4] + 1});
      });
  g.output("centres", last[0]);
  g.output("counts", last[1]);
  g.output("within", last[2]);
  g.output("converged", last[3]);
  g.output("iterations", last[4]);
  g.output("units", unit);
}

void interpret_kmeans(const program_outputs& outputs, program_results& results) {
  if (!report_rows(outputs, results)) return;
  const auto columns = option_names(results.options, "columns");
  report_unit_check(columns, outputs, results);
  const auto k = kmeans_clusters(results.options);
  const auto counts = outputs.numbers("counts", k);
  const auto within = outputs.numbers("within", k);
  const auto places = outputs.numbers("centres", k * columns.size());
  const auto units = outputs.numbers("units", columns.size());
  result_table centres{"centres", {"column", "scale"}};
  result_table clusters{"clusters", {"cluster", "rows", "sum_of_squares"}};
  for (std::size_t j = 0; j < columns.size(); ++j) centres.rows.push_back({columns[j], units[j]});
  for (std::size_t i = 0; i < k; ++i) {
    const auto number = std::to_string(i + 1);
    centres.columns.push_back("cluster_" + number);
    for (std::size_t j = 0; j < columns.size(); ++j) {
      centres.rows[j].emplace_back(places[i * columns.size() + j]);
    }
    clusters.rows.push_back({static_cast<double>(i + 1), counts[i], within[i]});
    if (counts[i] < 0.5) results.warnings.push_back("no row is in cluster " + number);
  }
  results.facts.emplace_back("iterations", outputs.number("iterations"));
  results.facts.emplace_back("inertia", std::accumulate(within.begin(), within.end(), 0.0));
  if (outputs.number("converged") == 0) {
    results.warnings.emplace_back("no convergence: the centres still move; raise --max-iterations");
  }
  results.tables = {centres, clusters};
}

}  // namespace

bundled_program kmeans_program() {
  using use = option_description::use;
  return analysis_program<kmeans_program>(
      {"kmeans",
       "k-means clustering",
       {columns_option(),
        {"clusters", "K", "The number of clusters", "", use::required},
        {"start", "X,Y", "A first centre, once for each cluster. Default: random", "",
         use::repeated},
        {"seed", "N", "The seed of the random first centres", "1"},
        {"scale", "", "Measure distances in standard deviations", "", use::flag},
        {"max-iterations", "N", "The most iterations, each of which is a round", "100"}},
       nullptr,
       interpret_kmeans,
       record_kmeans});
}

}  // namespace starling::programs

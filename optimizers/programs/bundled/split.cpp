#include <algorithm>
#include <chrono>
#include <cmath>
#include <stdexcept>
#include <utility>

#include "messages/types/random.hpp"
#include "optimizers/programs/bundled/catalogue.hpp"
#include "optimizers/programs/recorder/control.hpp"
#include "optimizers/programs/statistics/cohort_options.hpp"
#include "optimizers/programs/statistics/model_frame.hpp"
#include "optimizers/programs/statistics/network_training.hpp"

// Gradient descent on a network with one hidden layer, whose first weights are split by columns.
// Each site sends its term of the hidden units' inputs, per row, to the site with the target, and
// receives the derivative of the loss by them. The result equals that of the joined table.
//
// No row is dropped, since the sites would then lose their alignment: a missing input counts as the
// mean of its column, and a row without a target has no weight.
//
// Paper: Vepakomma et al., "Split learning for health", 2018.

namespace starling::programs {
namespace {

struct split_site {
  std::string name;
  std::vector<std::string> columns;
  std::string slot = name + ".table";
};

std::string split_site_name(const std::string& option, const std::string& name) {
  if (is_identifier(name) && name != centre && name != all_sites) return name;
  throw std::invalid_argument("--" + option + ": expected a site's name of letters, digits, _, - " +
                              "and ., other than centre and sites, not '" + name + "'");
}

std::vector<split_site> split_sites(const bundled_options& options) {
  std::vector<split_site> sites;
  for (const auto& text : option_values(options, "site")) {
    const auto equals = text.find('=');
    const auto name = text.substr(0, equals);
    if (equals == std::string::npos || std::ranges::count(sites, name, &split_site::name) > 0) {
      throw std::invalid_argument("--site: expected NAME=A,B, once for each site");
    }
    sites.push_back({split_site_name("site", name),
                     option_names({{"site", {text.substr(equals + 1)}}}, "site")});
  }
  if (sites.empty()) throw std::invalid_argument("--site: expected NAME=A,B for at least one site");
  return sites;
}

split_site split_target_site(const bundled_options& options) {
  const auto name = split_site_name("target-site", option_text(options, "target-site"));
  for (const auto& site : split_sites(options)) {
    if (site.name == name) return site;
  }
  return {name, {}};
}

/// Standard scores, with 0 for a missing value. Records their means and scales at the site.
value split_scores(const std::string& name, const value& x) {
  const auto present = !is_nan(x);
  const auto count = maximum(total(cast(present), {0}), 1);
  const auto mean = total(where(present, x, 0), {0}) / count;
  const auto centred = where(present, x - mean, 0);
  const auto spread = sqrt(total(centred * centred, {0}) / count);
  const auto unit = where(spread > 1e-12 * abs(mean), spread, 1);
  x.owner().output(name + ".mean", mean);
  x.owner().output(name + ".scale", unit);
  return centred / unit;
}

/// The site with the target, then the others.
std::vector<split_site> all_split_sites(const bundled_options& options) {
  std::vector<split_site> all{split_target_site(options)};
  for (const auto& site : split_sites(options)) {
    if (site.name != all.front().name) all.push_back(site);
  }
  return all;
}

/// Stops the run unless all tables have the same length and ids. Returns a value at the centre that
/// only arrives if they do.
value split_length_check(graph& g, const bundled_options& options) {
  values lengths, checksums;
  for (const auto& site : all_split_sites(options)) {
    const auto rows = total(g.data(site.slot, site.name).ones());
    lengths.push_back(unsqueeze(g.send("table_rows", rows, centre), 0));
    if (!options.contains("id")) continue;
    const auto table = g.data(site.slot, site.name);
    cohort_texts(options).record(table);
    const auto id =
        table.column(hashed_column(option_text(options, "id")), table_slot::missing::keep);
    const auto mixed = where(is_nan(id), 0, id) / 0x1p52 *
                       (risk_sums(table.ones(), table.ones(), risk_set::tied_before) + 1009);
    checksums.push_back(
        unsqueeze(g.send("id_checksum", total(floor((mixed - floor(mixed)) * 0x1p24)), centre), 0));
  }
  const auto all = concat(lengths, 0);
  g.output("table_rows", all);
  auto differ = max(all) > min(all);
  if (!checksums.empty()) {
    differ = differ | (max(concat(checksums, 0)) > min(concat(checksums, 0)));
    g.output("ids_differ", cast(differ));
  }
  return control::after(control::stop(differ), std::chrono::milliseconds(1));
}

value split_inputs(graph& g, const split_site& site) {
  values columns;
  for (const auto& name : site.columns) {
    const auto column = g.data(site.slot, site.name).column(name, table_slot::missing::keep);
    columns.push_back(unsqueeze(column, 1));
  }
  return split_scores(site.name + ".inputs", concat(columns, 1));
}

/// The loss of a network's outputs, at the site with the target.
struct split_objective {
  split_objective(graph& g, const split_site& site, const network_target& target)
      : classifies(!target.classes.empty()) {
    const auto table = g.data(site.slot, site.name);
    if (classifies) {
      label = table.category(target.column, target.classes, table_slot::missing::keep);
      weight = cast(label >= 0);
      wanted = cast(equal(unsqueeze(label, 1), range(g, target.outputs())));
    } else {
      const auto y = table.column(target.column, table_slot::missing::keep);
      weight = cast(!is_nan(y));
      wanted = unsqueeze(split_scores(site.name + ".target", y), 1);
    }
    rows = total(weight);
  }

  [[nodiscard]] value mean_of(const value& x) const { return total(x * weight) / maximum(rows, 1); }
  /// The mean loss, and its derivative by the outputs.
  [[nodiscard]] std::pair<value, value> of(const value& outputs) const {
    const auto share = weight / maximum(rows, 1);
    if (!classifies) return {mean_of(pow(outputs - wanted, 2) / 2), (outputs - wanted) * share};
    const auto shifted = outputs - max(outputs, {1});
    const auto logs = shifted - log(total(exp(shifted), {1}));
    return {-mean_of(total(logs * wanted, {1})), (exp(logs) - wanted) * share};
  }

  bool classifies;
  value label{};
  value weight{};  ///< 0 for a row without a target.
  value wanted{};
  value rows{};
};

/// The first weights of each site, then the hidden bias and the output's weights and bias.
values split_start(graph& g, const bundled_options& options, std::int64_t outputs) {
  const auto width = static_cast<std::int64_t>(option_integer(options, "hidden", 1, 4096));
  messages::random_source random(option_integer(options, "seed", 0, std::size_t{1} << 53));
  const auto glorot = [&](std::int64_t rows, std::int64_t columns, std::int64_t inputs) {
    const double bound = std::sqrt(6 / static_cast<double>(inputs + columns));
    std::vector<double> weights(static_cast<std::size_t>(rows * columns));
    for (auto& one : weights) one = random.uniform(-bound, bound);
    return g.constant({rows, columns}, weights);
  };
  const auto sites = split_sites(options);
  std::int64_t inputs = 0;
  for (const auto& site : sites) inputs += std::ssize(site.columns);
  values start;
  for (const auto& site : sites) start.push_back(glorot(std::ssize(site.columns), width, inputs));
  start.insert(start.end(), {g.zeros({width}), glorot(width, outputs, width), g.zeros({outputs})});
  return start;
}

void record_split(graph& g, const bundled_options& options) {
  const auto sites = split_sites(options);
  const auto top = split_target_site(options);
  const network_target target(options, top.columns);
  const auto rounds = option_rounds(options);
  const double rate = option_real(options, "rate", 1e-9, 100);
  const split_objective objective(g, top, target);
  values x;
  for (const auto& site : sites) x.push_back(split_inputs(g, site));
  const auto moved = [&](const char* name, const value& rows, auto& from, auto& to) {
    return from.name == to.name ? rows : g.send(name, g.reveal(rows), to.name);
  };
  const auto n = sites.size();
  auto start = split_start(g, options, target.outputs());
  start.insert(start.end(), 2, g.zeros({rounds}));
  const auto aligned = split_length_check(g, options);
  for (std::size_t i = 0; i < n; ++i) {
    start[i] = control::gate(start[i], g.send("aligned", aligned, sites[i].name));
  }
  const auto last = g.repeat(rounds, start, [&](const values& now, const value& round) {
    auto sum = now[n];
    for (std::size_t i = 0; i < n; ++i) {
      sum = sum + moved("activations", matmul(x[i], now[i]), sites[i], top);
    }
    const auto hidden = tanh(sum);
    const auto outputs = matmul(hidden, now[n + 1]) + now[n + 2];
    const auto loss = objective.of(outputs);
    const auto back = matmul(loss.second, transpose(now[n + 1])) * (1 - hidden * hidden);
    values next;
    for (std::size_t i = 0; i < n; ++i) {
      next.push_back(now[i] - rate * cross(x[i], moved("gradients", back, top, sites[i])));
    }
    const auto is_now = equal(range(g, rounds), round);
    next.insert(next.end(),
                {now[n] - rate * total(back, {0}), now[n + 1] - rate * cross(hidden, loss.second),
                 now[n + 2] - rate * total(loss.second, {0}), where(is_now, loss.first, now[n + 3]),
                 now[n + 4]});
    if (!objective.classifies) return next;
    const auto is_right = equal(argmax(outputs, 1), objective.label);
    next.back() = where(is_now, objective.mean_of(cast(is_right)), now[n + 4]);
    return next;
  });
  for (std::size_t i = 0; i < n; ++i) g.output(sites[i].name + ".weights", last[i]);
  g.output(top.name + ".hidden_bias", last[n]);
  g.output(top.name + ".output_weights", last[n + 1]);
  g.output(top.name + ".output_bias", last[n + 2]);
  g.output("rows", g.send("rows", objective.rows, centre));
  // Activations from another site could single out one row of these sums, so they need `reveal`.
  const bool is_alone = n == 1 && sites[0].name == top.name;
  const auto report = [&](const char* name, const value& history) {
    g.output(name, g.send(name, is_alone ? history : g.reveal(history), centre));
  };
  report("loss", last[n + 3]);
  if (objective.classifies) report("accuracy", last[n + 4]);
}

program_file build_split(const bundled_options& options) {
  return compile_for_tables(module("split", [&](graph& g) { record_split(g, options); }));
}

void interpret_split(const program_outputs& outputs, program_results& results) {
  const auto sites = all_split_sites(results.options);
  const auto lengths = outputs.numbers("table_rows", sites.size());
  if (std::ranges::count(lengths, lengths.front()) != std::ssize(lengths)) {
    results.failure = "the tables must have the same rows in the same order, but";
    for (std::size_t i = 0; i < sites.size(); ++i) {
      results.failure.append(i == 0 ? " " : ", ").append(sites[i].name).append(" has ");
      results.failure += number_text(lengths[i]);
    }
    return;
  }
  if (outputs.has("ids_differ") && outputs.number("ids_differ") != 0) {
    results.failure = "the tables have other ids, or the same in another order; sort each by '" +
                      option_text(results.options, "id") + "'";
    return;
  }
  if (!outputs.has("ids_differ") && sites.size() > 1)
    results.warnings.emplace_back("rows are matched by their order, which only --id can check");
  results.facts.emplace_back("rows", outputs.number("rows"));
  if (outputs.number("rows") == 0) {
    results.failure = "no row has a target";
    return;
  }
  if (!report_training(outputs, {results.options, {}}, "lower --rate", results)) return;
  // A run in one process also has the outputs that stay at the sites, as SITE/NAME.
  result_table weights{"weights", {"name", "index", "value"}, {}, false};
  for (const auto& [name, numbers] : outputs.values) {
    const auto slash = name.find('/');
    if (slash == std::string::npos) continue;
    double index = 0;
    for (const double one : values_of(numbers)) {
      weights.rows.push_back({name.substr(slash + 1), index++, one});
    }
  }
  if (!weights.rows.empty()) results.tables.push_back(std::move(weights));
}

}  // namespace

bundled_program split_program() {
  using use = option_description::use;
  return {"split",
          "A neural network over sites that hold different columns of the same rows",
          {{"site", "NAME=A,B", "A site and its input columns", "", use::repeated},
           {"target", "COLUMN", "The column to predict: a number, unless it has --levels", "",
            use::required},
           {"target-site", "NAME", "The site that has the target", "", use::required},
           levels_option(),
           {"id", "COLUMN",
            "A column that all tables have, to check that their rows are in the same order"},
           {"hidden", "N", "The width of the hidden layer", "8"},
           {"rounds", "N", "The number of rounds", "200"},
           {"rate", "X", "The learning rate", "0.5"},
           {"seed", "N", "The seed of the first weights", "1"}},
          build_split,
          interpret_split};
}

}  // namespace starling::programs

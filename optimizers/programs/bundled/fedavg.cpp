#include <optional>
#include <stdexcept>
#include <utility>

#include "optimizers/programs/bundled/catalogue.hpp"
#include "optimizers/programs/compiler/compiler.hpp"
#include "optimizers/programs/recorder/control.hpp"
#include "optimizers/programs/recorder/slots.hpp"
#include "optimizers/programs/statistics/model_frame.hpp"
#include "optimizers/programs/statistics/network_training.hpp"
#include "optimizers/programs/statistics/site_units.hpp"

// In each round the sites take steps of stochastic gradient descent from the common parameters, and
// a rule combines their results, weighted by their rows.
//
// Paper: McMahan et al., "Communication-Efficient Learning of Deep Networks from Decentralized
//        Data", AISTATS 2017.

namespace starling::programs {
namespace {

/// The network that `--hidden` describes; any other model is a user's component.
bool fedavg_uses_mlp(const bundled_options& options) {
  return option_text(options, "model") == "mlp";
}

std::int64_t fedavg_dimension(const bundled_options& options) {
  const bool is_mlp = fedavg_uses_mlp(options);
  if (is_mlp != option_text(options, "parameters").empty()) {
    throw std::invalid_argument("--parameters: required with --model, and not accepted for mlp");
  }
  if (is_mlp) return static_cast<std::int64_t>(network_parameters(network_layers(options)));
  if (option_text(options, "hidden") != "32") {
    throw std::invalid_argument("--hidden: only the model mlp takes it");
  }
  return static_cast<std::int64_t>(option_integer(options, "parameters", 1, std::size_t{1} << 28));
}

/// With a robust rule, the scales and the figures are medians over the sites.
bool fedavg_is_robust(const bundled_options& options) {
  return option_text(options, "rule") != "mean";
}

value median_of_sites(const std::string& name, const value& own, const value& own_rows) {
  return cast(own.owner().combine(name, "median", cast(own, element::float32), own_rows));
}

/// Maps values at the sites to standard scores over all rows, or with `scale` false to themselves.
class fedavg_scaling {
 public:
  /// Records the outputs `NAME_mean` and `NAME_scale`. `site_rows`: for medians; null: pooled.
  fedavg_scaling(const std::string& name, const value& x, const value& rows, bool scale,
                 const value* site_rows) {
    auto& g = x.owner();
    const auto shape = x.shape();
    auto mean = g.zeros({shape.begin() + 1, shape.end()});
    auto unit = mean + 1;
    if (scale) {
      const auto per_row = [&](const char* suffix, const value& sum) {
        return site_rows == nullptr
                   ? g.sum(name + suffix, sum) / rows
                   : median_of_sites(name + suffix, sum / maximum(*site_rows, 1), *site_rows);
      };
      mean = per_row("_sums", total(x, {0}));
      mean_ = g.broadcast(mean);
      const auto spread = sqrt(per_row("_squares", total(pow(x - *mean_, 2), {0})));
      unit = where(spread > (site_rows == nullptr ? 1e-12 : 1e-6) * abs(mean), spread, 1);
      unit_ = g.broadcast(unit);
    }
    g.output(name + "_mean", mean);
    g.output(name + "_scale", unit);
  }

  value operator()(const value& x) const {
    return cast(mean_ ? (cast(x) - *mean_) / unit_ : x, element::float32);
  }

 private:
  std::optional<value> mean_;
  value unit_;
};

void record_fedavg(graph& g, const bundled_options& options) {
  const auto columns = option_names(options, "columns");
  const network_target target(options, columns);
  const bool is_regression = target.classes.empty();
  const auto rounds = option_rounds(options);
  const auto steps = static_cast<std::int64_t>(option_integer(options, "steps", 1, 100'000));
  const auto batch = static_cast<std::int64_t>(option_integer(options, "batch", 1, 1'000'000));
  const double rate = option_real(options, "rate", 1e-9, 100);
  const bool scale = option_flag(options, "scale");

  const auto table = g.data(complete_rows_slot);
  const auto own_rows = total(table.ones());
  const auto rows = maximum(count_rows(g, sum_of_all_sites(g)), 1);
  const auto x = table.matrix(columns);
  const auto y = is_regression ? table.column(target.column)
                               : cast(table.category(target.column, target.classes));
  const bool robust = fedavg_is_robust(options);
  if (scale && !robust) record_unit_check(x);
  const fedavg_scaling inputs("input", x, rows, scale, robust ? &own_rows : nullptr);
  const fedavg_scaling targets("target", y, rows, scale && is_regression,
                               robust ? &own_rows : nullptr);
  const auto all_x = inputs(x);
  const auto all_y = targets(y);

  const model_slot model(g, "model", fedavg_dimension(options));
  const auto start = model_slot(g, "start", fedavg_dimension(options), centre).parameters();
  model.load(g.broadcast(start));
  const auto last = g.repeat(
      rounds, {start, g.zeros({rounds}), g.zeros({rounds}), g.scalar(0)},
      [&](const values& now, const value& round) {
        const auto before = model.parameters();
        g.repeat(steps, g.scalar(0), [&](const value&) {
          const auto some = next_batch(table, {columns, target.column, target.classes}, batch);
          const auto gradient = model.backward(inputs(some.first), targets(some.second));
          model.apply_change(-rate * gradient.first);
          return gradient.second;
        });
        const auto after = model.parameters();
        const auto diverged = is_nan(total(after * 0));
        const auto next = g.combine("parameters", "rule", where(diverged, before, after), own_rows);
        model.load(g.broadcast(next));
        const auto measured = model.loss(all_x, all_y);
        // The gate makes it travel with the loss.
        const auto failures = g.sum("diverged", cast(control::gate(diverged, measured.first)));
        const auto with_mean = [&](const char* name, const value& own, const value& history) {
          return where(
              equal(range(g, rounds), round),
              robust ? median_of_sites(name, own, own_rows) : g.sum(name, own * own_rows) / rows,
              history);
        };
        return values{next, with_mean("loss", measured.first, now[1]),
                      is_regression ? now[2] : with_mean("accuracy", measured.second, now[2]),
                      now[3] + failures};
      });
  g.output("parameters", last[0]);
  g.output("loss", last[1]);
  g.output("diverged", last[3]);
  if (!is_regression) g.output("accuracy", last[2]);
}

program_file build_fedavg(const bundled_options& options) {
  const module program("fedavg", [&](graph& g) {
    record_fedavg(g, options);
    const auto byzantine = option_integer(options, "byzantine", 0, 1'000'000);
    if (byzantine > 0 && option_text(options, "rule") == "mean") {
      throw std::invalid_argument("--byzantine: the mean withstands none; choose another --rule");
    }
    if (option_text(options, "rule") == "sum") {
      throw std::invalid_argument("--rule: a sum of parameters is not a model; use mean");
    }
    if (byzantine > 0) configure(g, "rule", "byzantine", std::to_string(byzantine));
    if (!fedavg_uses_mlp(options)) return;
    std::string layers;
    for (const auto width : network_layers(options)) {
      layers.append(layers.empty() ? "" : ",").append(std::to_string(width));
    }
    for (const char* slot : {"model", "start"}) configure(g, slot, "layers", layers);
  });
  try {
    compiler slots;
    if (fedavg_is_robust(options)) slots.bind(role::aggregator, "median", "median");
    const auto compiled = slots.bind(role::data, complete_rows_slot, "csv_table")
                              .bind(role::data, all_rows_slot, "csv_table")
                              .bind(role::model, "model", option_text(options, "model"))
                              .bind(role::model, "start", option_text(options, "model"))
                              .bind(role::aggregator, "rule", option_text(options, "rule"))
                              .compile(program.build());
    if (!compiled) throw std::invalid_argument(compiled.error().what());
    return read_program(*compiled);
  } catch (const program_error& error) {
    throw std::invalid_argument(error.what());
  }
}

void interpret_fedavg(const program_outputs& outputs, program_results& results) {
  const auto columns = option_names(results.options, "columns");
  const network_target target(results.options, columns);
  const std::string remedy = option_flag(results.options, "scale")
                                 ? "lower --rate, or look for extreme values in the tables"
                                 : "lower --rate, or add --scale";
  if (!report_rows(outputs, results)) return;
  report_unit_check(columns, outputs, results);
  if (!(outputs.number("diverged") < 0.5)) {
    const auto text = "training diverged at a site; " + remedy;
    if (option_integer(results.options, "byzantine", 0, 1'000'000) == 0) {
      results.failure = text;
      return;
    }
    results.warnings.push_back(text);
  }
  if (!report_training(outputs, target, remedy, results)) return;
  result_table scaling{"scaling", {"column", "mean", "scale"}, {}, false};
  const auto mean = outputs.numbers("input_mean", columns.size());
  const auto unit = outputs.numbers("input_scale", columns.size());
  for (std::size_t i = 0; i < columns.size(); ++i) {
    scaling.rows.push_back({columns[i], mean[i], unit[i]});
  }
  scaling.rows.push_back(
      {target.column, outputs.number("target_mean"), outputs.number("target_scale")});
  result_table parameters{"parameters", {"value"}, {}, false};
  const auto dimension = static_cast<std::size_t>(fedavg_dimension(results.options));
  for (const double one : outputs.numbers("parameters", dimension))
    parameters.rows.push_back({one});
  results.tables.push_back(std::move(scaling));
  results.tables.push_back(std::move(parameters));
}

}  // namespace

bundled_program fedavg_program() {
  using use = option_description::use;
  return {"fedavg",
          "A neural network, trained by federated averaging",
          {columns_option(),
           {"target", "COLUMN", "The column to predict: a number, unless it has --levels", "",
            use::required},
           levels_option(),
           {"hidden", "N,N", "The widths of the hidden layers, or 0 for none", "32"},
           {"model", "NAME", "The model component", "mlp"},
           {"parameters", "N", "The number of parameters of a model other than mlp"},
           {"rule", "NAME", "The aggregation rule", "mean"},
           {"byzantine", "F", "The number of Byzantine sites that the rule must withstand", "0"},
           {"rounds", "N", "The number of rounds", "20"},
           {"steps", "N", "The steps of gradient descent at each site in a round", "50"},
           {"batch", "N", "The rows of one step", "32"},
           {"rate", "X", "The learning rate", "0.1"},
           {"scale", "", "Standardise the columns over all sites", "", use::flag}},
          build_fedavg,
          interpret_fedavg};
}

}  // namespace starling::programs

#include "optimizers/programs/statistics/predict.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <numeric>
#include <optional>
#include <stdexcept>

#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/datasets/table/column_choice.hpp"
#include "optimizers/datasets/table/left_out_rows.hpp"
#include "optimizers/programs/statistics/cohort_options.hpp"
#include "optimizers/programs/statistics/fitted_reader.hpp"
#include "optimizers/programs/statistics/model_frame.hpp"
#include "optimizers/programs/statistics/network_training.hpp"
#include "optimizers/programs/statistics/stored_factors.hpp"

namespace starling::programs {
namespace {

using number_row = std::vector<double>;

/// A fitted model as a function of a row of numbers.
struct row_predictor {
  std::vector<std::string> inputs;
  declared_levels levels;
  std::vector<std::string> outputs;
  std::function<number_row(const number_row&)> apply;
  bool takes_missing = false;
};

[[noreturn]] void reject_fitted(const std::string& table) {
  throw std::invalid_argument("its '" + table + "' do not fit its options");
}

/// The product of variables in a row of the columns `inputs`.
double product_in_row(const formula_term& variables, const std::vector<std::string>& inputs,
                      const number_row& row) {
  using function = formula_variable::function;
  double product = 1;
  for (const auto& of : variables) {
    double x = row[static_cast<std::size_t>(std::ranges::find(inputs, of.column) - inputs.begin())];
    if (std::isnan(x)) return x;
    if (of.level) x = x == static_cast<double>(*of.level) ? 1 : 0;
    if (of.applied == function::log) x = x < 0 ? HUGE_VAL : std::log(x);
    if (of.applied == function::sqrt) x = x < 0 ? HUGE_VAL : std::sqrt(x);
    product *= of.applied == function::power ? std::pow(x, of.exponent) : x;
  }
  return product;
}

/// Sums the terms of a model. `margin` takes a row of the design matrix.
row_predictor formula_predictor(const model_terms& terms,
                                const std::function<double(const number_row&)>& margin) {
  const auto inputs = terms.formula.predictors();
  std::vector<std::string> outputs{"prediction"};
  if (terms.family == model_family::binomial) outputs = {"probability"};
  if (terms.family == model_family::survival) outputs = {"linear_predictor"};
  return {inputs, terms.levels, outputs, [=](const number_row& row) {
            number_row design;
            for (const auto& column : terms.columns) {
              design.push_back(product_in_row(column.variables, inputs, row));
              if (std::isinf(design.back())) return number_row{std::nan("")};
            }
            double eta = margin(design);
            for (const auto& one : terms.formula.offsets) eta += product_in_row({one}, inputs, row);
            if (terms.has_log_link) return number_row{eta > 0 ? std::nan("") : std::exp(eta)};
            if (terms.family == model_family::binomial) eta = 1 / (1 + std::exp(-eta));
            return number_row{terms.family == model_family::poisson ||
                                      terms.family == model_family::negative_binomial
                                  ? std::exp(eta)
                                  : eta};
          }};
}

row_predictor regression_predictor(const program_results& fitted) {
  const bool cox = fitted.program == "cox";
  const model_terms terms(fitted.options,
                          cox ? model_family::survival : option_family(fitted.options), !cox);
  const auto& table = fitted.table("coefficients");
  if (table.texts("name") != terms.names()) reject_fitted(table.name);
  return formula_predictor(terms, [beta = table.numbers("estimate")](const number_row& design) {
    return std::inner_product(beta.begin(), beta.end(), design.begin(), 0.0);
  });
}

/// Adds the survival at each time of the baseline hazard of `site`, or of every site.
void add_survival(const program_results& fitted, const std::string& site, row_predictor& model) {
  const auto& table = fitted.table("baseline");
  const auto sites = table.texts("site"), strata = table.texts("stratum");
  const auto times = table.numbers("time"), hazards = table.numbers("hazard");
  if (!site.empty() && std::ranges::count(sites, site) == 0)
    throw std::invalid_argument("it has no baseline hazard for the site " + site);
  const auto by = option_formula(fitted.options).strata;
  const auto levels =
      by.empty() ? std::vector<std::string>{"all"} : option_values(model.levels, by[0]);
  if (levels.empty()) reject_fitted(table.name);
  if (!by.empty()) model.inputs.push_back(by[0]);
  std::map<std::string, number_row> curves;
  for (std::size_t i = 0; i < sites.size(); ++i) {
    if (!site.empty() && sites[i] != site) continue;
    curves[strata[i]].push_back(hazards[i]);
    if (strata[i] == levels[0])
      model.outputs.push_back("survival_" + number_text(times[i]) +
                              (site.empty() && sites[0] != sites.back() ? '_' + sites[i] : ""));
  }
  for (const auto& level : levels) {
    if (curves[level].size() + 1 != model.outputs.size()) reject_fitted(table.name);
  }
  model.apply = [=, linear = model.apply,
                 reference = fitted.number("baseline_predictor")](const number_row& row) {
    auto result = linear(row);
    for (const double hazard :
         curves.at(levels[by.empty() ? 0 : static_cast<std::size_t>(row.back())]))
      result.push_back(std::exp(-hazard * std::exp(result[0] - reference)));
    return result;
  };
}

row_predictor trees_predictor(const program_results& fitted) {
  struct tree_node {
    std::size_t column;
    double threshold;
    double leaf;
    std::size_t left = 0;  ///< The right child follows it. 0 in a leaf.
  };
  const model_terms terms(fitted.options, option_family(fitted.options), false);
  const auto columns = terms.names();
  const auto& table = fitted.table("nodes");
  const auto tree = table.numbers("tree");
  const auto number = table.numbers("node");
  const auto name = table.texts("name");
  const auto threshold = table.numbers("threshold");
  const auto leaf = table.numbers("value");
  const auto missing = std::ranges::count(table.columns, "missing") > 0
                           ? table.texts("missing")
                           : std::vector<std::string>(name.size());
  std::vector<tree_node> nodes;
  std::vector<std::size_t> roots;
  std::size_t next_child = 0;  // each tree lists its nodes level by level
  for (std::size_t i = 0; i < name.size(); ++i) {
    if (i == next_child) {
      if (number[i] != 0) reject_fitted(table.name);
      roots.push_back(next_child++);
    }
    const auto column = std::ranges::find(columns, name[i]) - columns.begin();
    nodes.push_back({static_cast<std::size_t>(column), threshold[i], leaf[i]});
    if (name[i].empty()) continue;
    if (column == std::ssize(columns) || next_child + 1 >= name.size() ||
        tree[next_child + 1] != tree[i] || number[next_child] != 2 * number[i] + 1) {
      reject_fitted(table.name);
    }
    nodes.back().left = next_child;
    next_child += 2;
  }
  if (roots.size() != option_integer(fitted.options, "trees", 1, 2000)) reject_fitted(table.name);
  auto model =
      formula_predictor(terms, [=, base = fitted.number("base_margin")](const number_row& x) {
        double margin = base;
        for (auto at : roots) {
          while (nodes[at].left != 0) {
            const double cell = x[nodes[at].column];
            at =
                nodes[at].left +
                ((std::isnan(cell) ? missing[at] == "right" : cell >= nodes[at].threshold) ? 1 : 0);
          }
          margin += nodes[at].leaf;
        }
        return margin;
      });
  model.takes_missing = std::ranges::count(missing, "") < std::ssize(missing);
  return model;
}

/// The columns of a table whose names start with `prefix`.
std::vector<number_row> numbered_columns(const result_table& table, const std::string& prefix) {
  std::vector<number_row> all;
  for (const auto& name : table.columns) {
    if (name.starts_with(prefix)) all.push_back(table.numbers(name));
  }
  if (all.empty()) reject_fitted(table.name);
  return all;
}

row_predictor cluster_predictor(const program_results& fitted) {
  const auto& table = fitted.table("centres");
  const auto apply = [centres = numbered_columns(table, "cluster_"),
                      unit = table.numbers("scale")](const number_row& x) {
    number_row nearest;
    for (std::size_t i = 0; i < centres.size(); ++i) {
      double squares = 0;
      for (std::size_t j = 0; j < x.size(); ++j) {
        squares += std::pow((x[j] - centres[i][j]) / unit[j], 2);
      }
      const double distance = std::sqrt(squares);
      if (i == 0 || distance < nearest[1]) nearest = {static_cast<double>(i + 1), distance};
    }
    return nearest;
  };
  return {table.texts("column"), {}, {"cluster", "distance"}, apply};
}

row_predictor component_predictor(const program_results& fitted) {
  const auto& table = fitted.table("loadings");
  const auto directions = numbered_columns(table, "PC");
  const auto apply = [directions, mean = table.numbers("mean"),
                      unit = table.numbers("scale")](const number_row& x) {
    number_row scores(directions.size());
    for (std::size_t i = 0; i < scores.size(); ++i) {
      for (std::size_t j = 0; j < x.size(); ++j) {
        scores[i] += (x[j] - mean[j]) / unit[j] * directions[i][j];
      }
    }
    return scores;
  };
  std::vector<std::string> names;
  for (std::size_t i = 1; i <= directions.size(); ++i) names.push_back("PC" + std::to_string(i));
  return {table.texts("column"), {}, names, apply};
}

row_predictor network_predictor(const program_results& fitted) {
  if (option_text(fitted.options, "model") != "mlp") {
    throw std::invalid_argument("only the model mlp can be read from its parameters");
  }
  const auto columns = option_names(fitted.options, "columns");
  const auto layers = network_layers(fitted.options);
  const auto parameters = fitted.table("parameters").numbers("value");
  const auto mean = fitted.table("scaling").numbers("mean");  // the target comes last
  const auto unit = fitted.table("scaling").numbers("scale");
  if (static_cast<double>(parameters.size()) != network_parameters(layers) ||
      mean.size() != columns.size() + 1) {
    reject_fitted("parameters");
  }
  auto outputs = network_target(fitted.options, columns).classes;
  for (auto& name : outputs) name.insert(0, "probability_");
  if (outputs.empty()) outputs = {"prediction"};
  return {columns, {}, outputs, [=](const number_row& row) {
            auto x = row;
            for (std::size_t j = 0; j < x.size(); ++j) x[j] = (x[j] - mean[j]) / unit[j];
            auto result = network_outputs(layers, parameters, x);
            if (result.size() == 1) result[0] = mean.back() + unit.back() * result[0];
            return result;
          }};
}

row_predictor predictor_of(const program_results& fitted) {
  if (!fitted.failure.empty()) throw std::invalid_argument("its run failed: " + fitted.failure);
  if (fitted.program == "study")
    throw std::invalid_argument("it is a study; give the file ANALYSIS.results.json of its report");
  if (fitted.program == "glm" || fitted.program == "cox") return regression_predictor(fitted);
  if (fitted.program == "boosted_trees") return trees_predictor(fitted);
  if (fitted.program == "kmeans") return cluster_predictor(fitted);
  if (fitted.program == "pca") return component_predictor(fitted);
  if (fitted.program == "fedavg") return network_predictor(fitted);
  throw std::invalid_argument("'" + fitted.program +
                              "' makes no model to predict with (accepted: " +
                              "glm, cox, boosted_trees, kmeans, pca, fedavg)");
}

optimizers::column_values read_model_inputs(const program_results& fitted,
                                            const row_predictor& model,
                                            const optimizers::column_table& table,
                                            const std::string& site) {
  std::vector<optimizers::column_request> requests;
  requests.reserve(model.inputs.size());
  for (const auto& name : model.inputs) {
    requests.push_back({name, option_values(model.levels, name)});
  }
  auto cohort = cohort_texts(fitted.options).parsed;
  cohort.filter.reset();
  std::erase_if(cohort.missing_codes, [&](const auto& codes) {
    return !optimizers::find_column(table.names(), codes.first);
  });
  optimizers::cohort_reading reading{site};
  return optimizers::read_cohort(cohort, table, requests, reading);
}

/// The first output for each complete row. At a tree's threshold, even a rounding changes it.
number_row first_outputs(const row_predictor& model, optimizers::column_values inputs) {
  if (!model.takes_missing) optimizers::drop_incomplete_rows(inputs);
  number_row outputs(inputs.rows), row(inputs.columns.size());
  for (std::size_t i = 0; i < inputs.rows; ++i) {
    for (std::size_t j = 0; j < row.size(); ++j) row[j] = inputs.columns[j][i];
    outputs[i] = model.apply(row)[0];
  }
  return outputs;
}

/// For results that record no reader. Unspecified where it makes no difference.
reader_version find_fitted_reader(const program_results& fitted, const row_predictor& model,
                                  const optimizers::column_table& table, const std::string& site,
                                  std::vector<std::string>& remarks) {
  const auto read_by = [&](reader_version reader) -> std::optional<optimizers::column_values> {
    const auto rows = table.with_reader(reader);
    if (!rows) return std::nullopt;
    try {
      return read_model_inputs(fitted, model, *rows, site);
    } catch (const std::invalid_argument&) {
      return std::nullopt;
    }
  };
  const auto v1 = read_by(reader_version::v1);
  if (!v1) return reader_version::unspecified;  // no release with reader 1 has accepted this table
  const auto v2 = read_by(reader_version::v2);
  std::vector<optimizers::reader_difference> differences;
  for (std::size_t i = 0; v2 && i < model.inputs.size(); ++i) {
    if (!optimizers::are_same_values(v1->columns[i], v2->columns[i]))
      differences.push_back({model.inputs[i], v1->columns[i], v2->columns[i], std::nan("")});
  }
  if (v2 && differences.empty() &&
      (fitted.program != "boosted_trees" ||
       optimizers::are_same_values(first_outputs(model, *v1), first_outputs(model, *v2))))
    return reader_version::unspecified;
  const auto centres = training_centres(fitted);
  for (auto& one : differences) {
    if (centres.contains(one.column)) one.training_centre = centres.at(one.column);
  }
  const auto reader = optimizers::infer_reader(differences);
  const auto column = differences.empty() ? "" : differences[0].column;
  if (reader == reader_version::unspecified)
    throw std::invalid_argument(optimizers::unknown_reader_error("the model", column));
  remarks.push_back(optimizers::inferred_reader_remark(reader, column));
  return reader;
}

optimizers::column_table with_fitted_reader(const program_results& fitted,
                                            const row_predictor& model,
                                            const optimizers::column_table& table,
                                            const std::string& site,
                                            std::vector<std::string>& remarks) {
  if (auto text = optimizers::ignored_reader_warning(fitted.reader, table.reader()); !text.empty())
    remarks.push_back(std::move(text));
  auto reader = fitted.reader == reader_version::unspecified ? table.reader() : fitted.reader;
  if (reader == reader_version::unspecified)
    reader = find_fitted_reader(fitted, model, table, site, remarks);
  auto rows = table.with_reader(reader);
  if (!rows) throw std::invalid_argument(optimizers::to_string(rows.error()));
  return *std::move(rows);
}

}  // namespace

predicted_rows predict_rows(const program_results& fitted, const optimizers::column_table& table,
                            const std::string& site, const std::string& id) {
  row_predictor model;
  try {
    model = predictor_of(fitted);
    if (fitted.program == "cox" && fitted.options.contains("grid"))
      add_survival(fitted, site, model);
  } catch (const std::invalid_argument& error) {
    throw std::invalid_argument(std::string("the model: ") + error.what());
  }
  if (!site.empty() && !depends_on_site(fitted))
    throw std::invalid_argument(
        "--site: the model is the same at every site, and has no unit factors");
  std::vector<std::string> remarks;
  const auto rows = with_fitted_reader(
      fitted, model, with_stored_factors(fitted, table, site, remarks).with_every_row(), site,
      remarks);
  compare_with_variables(fitted, rows, remarks);
  const auto read = read_model_inputs(fitted, model, rows, site);
  predicted_rows predicted{{"predictions", model.outputs}, read.remarks};
  predicted.warnings.insert(predicted.warnings.end(), remarks.begin(), remarks.end());
  const auto finite = [](const number_row& row) {
    return std::ranges::all_of(row, [](double x) { return std::isfinite(x); });
  };
  std::vector<std::uint64_t> empty;
  bool has_gaps = false;
  number_row row(model.inputs.size());
  for (std::size_t i = 0; i < read.rows; ++i) {
    for (std::size_t j = 0; j < row.size(); ++j) row[j] = read.columns[j][i];
    auto result = model.takes_missing || finite(row) ? model.apply(row) : number_row{std::nan("")};
    if (!std::isfinite(result[0]) || (fitted.program != "cox" && !finite(result))) {
      result.assign(model.outputs.size(), std::nan(""));
      empty.push_back(read.line(i));
    } else {
      has_gaps = has_gaps || !finite(result);
    }
    predicted.table.rows.emplace_back(result.begin(), result.end());
  }
  if (!empty.empty()) {
    predicted.warnings.push_back(
        std::to_string(empty.size()) + " of " + std::to_string(read.rows) +
        " rows have no prediction: a value is missing or out of range on " +
        optimizers::lines_text(empty));
  }
  if (has_gaps)
    predicted.warnings.emplace_back(
        "survival is empty at times around which the site has too few events");
  if (id.empty()) return predicted;
  const auto ids = rows.texts(id);
  if (!ids) throw std::invalid_argument("--id: " + optimizers::to_string(ids.error()));
  if (std::ranges::count(model.outputs, id) > 0)
    throw std::invalid_argument("--id: the predictions have a column of this name");
  predicted.table.columns.insert(predicted.table.columns.begin(), id);
  for (std::size_t i = 0; i < read.rows; ++i)
    predicted.table.rows[i].emplace(predicted.table.rows[i].begin(), ids->at(i));
  return predicted;
}

optimizers::column_table table_for_evaluation(const program_results& fitted,
                                              const optimizers::column_table& table,
                                              const std::string& site,
                                              std::vector<std::string>& remarks) {
  const bool has_outcome =
      fitted.program == "glm" || fitted.program == "cox" || fitted.program == "boosted_trees";
  if (!has_outcome || !fitted.failure.empty()) return table;  // the evaluation rejects it
  auto model = predictor_of(fitted);
  for (const auto& name : option_formula(fitted.options).columns()) {
    if (std::ranges::count(model.inputs, name) == 0) model.inputs.push_back(name);
  }
  return with_fitted_reader(fitted, model, table, site, remarks);
}

bool depends_on_site(const program_results& fitted) {
  auto cohort = cohort_texts(fitted.options).parsed;
  cohort.filter.reset();
  return cohort.names_site() || fitted.options.contains("grid") ||
         std::ranges::count(fitted.tables, unit_factors_table, &result_table::name) > 0;
}

}  // namespace starling::programs

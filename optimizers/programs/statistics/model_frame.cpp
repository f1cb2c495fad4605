#include "optimizers/programs/statistics/model_frame.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <limits>
#include <optional>
#include <stdexcept>
#include <utility>

#include "optimizers/programs/analysis/validation.hpp"
#include "optimizers/programs/compiler/compiler.hpp"

namespace starling::programs {
namespace {

/// From the weakest requirement to the strongest.
enum class column_domain : std::uint8_t { non_negative, positive, binary };

std::map<std::string, column_domain> column_domains(const model_terms& terms) {
  std::map<std::string, column_domain> domains;
  const auto require = [&](const std::string& column, column_domain domain) {
    if (!terms.levels.contains(column)) domains[column] = std::max(domains[column], domain);
  };
  const auto& formula = terms.formula;
  auto variables = formula.offsets;
  variables.push_back(formula.response);
  for (const auto& term : formula.terms)
    variables.insert(variables.end(), term.begin(), term.end());
  for (const auto& one : variables) {
    using function = formula_variable::function;
    if (one.applied == function::log) require(one.column, column_domain::positive);
    if (one.applied == function::sqrt) require(one.column, column_domain::non_negative);
  }
  if (terms.family == model_family::survival) require(formula.event, column_domain::binary);
  if (terms.family != model_family::gaussian) {
    const bool binary = terms.family == model_family::binomial && formula.failures.empty();
    require(formula.response.column, binary ? column_domain::binary : column_domain::non_negative);
  }
  if (!formula.failures.empty()) require(formula.failures, column_domain::non_negative);
  if (!terms.weights.empty()) require(terms.weights, column_domain::positive);
  return domains;
}

bool names_log_link(const bundled_options& options) {
  auto family = option_text(options, "family");
  std::erase_if(family, [](char c) { return c == ' ' || c == '"' || c == '\''; });
  return family == "binomial(link=log)" || family == "binomial(log)";
}

void check_model_response(const model_terms& terms) {
  if (terms.has_log_link &&
      (terms.keeps_missing || !terms.formula.failures.empty() || !terms.formula.intercept))
    throw std::invalid_argument(
        "--family: the log link is for glm, with an intercept and an outcome of 0 or 1");
  using function = formula_variable::function;
  const auto& response = terms.formula.response;
  const auto& event = terms.formula.event;
  const bool survival = terms.family == model_family::survival;
  if (survival == event.empty()) {
    throw std::invalid_argument(survival ? "--formula: expected Surv(TIME, EVENT) before ~"
                                         : "--formula: Surv() is for cox and kaplan_meier");
  }
  const bool binomial = terms.family == model_family::binomial;
  if (!survival && !terms.formula.strata.empty())
    throw std::invalid_argument("--formula: strata() is for cox");
  if (!terms.formula.failures.empty() && (!binomial || terms.keeps_missing))
    throw std::invalid_argument("--formula: cbind() is for glm --family binomial");
  for (const auto& column : {terms.formula.start, terms.formula.failures, terms.weights}) {
    if (terms.levels.contains(column))
      throw std::invalid_argument("--levels: '" + column + "' must hold numbers");
  }
  if (response.applied == function::category ||
      (response.applied != function::none && terms.family != model_family::gaussian)) {
    throw std::invalid_argument("--formula: the response must be a plain column here, not " +
                                response.name());
  }
  if (!binomial && terms.levels.contains(response.column)) {
    throw std::invalid_argument("--levels: '" + response.column + "' must hold numbers; only the " +
                                "response of --family binomial can have categories");
  }
  const auto binary = terms.levels.find(survival ? event : response.column);
  if (binary != terms.levels.end() && binary->second.size() != 2) {
    throw std::invalid_argument("--levels: '" + binary->first +
                                "' needs two categories, of which the second is the event");
  }
}

/// Counts the rows of each category of each term, and of each outcome, which puts them under the
/// cell rule. The design omits the reference, but its sums are the total minus the others.
std::optional<value> count_categories(model_frame& frame, const model_terms& terms,
                                      const table_slot& table) {
  values cells;
  std::vector<std::string> labels;
  const auto add = [&](const value& cell, const std::vector<std::string>& names) {
    cells.push_back(unsqueeze(where(cell < 0, -1, cell + static_cast<double>(labels.size())), 1));
    labels.insert(labels.end(), names.begin(), names.end());
  };
  for (const auto& term : terms.formula.terms) {
    std::optional<value> cell;
    std::vector<std::string> names(1);
    for (const auto& factor : term) {
      if (!terms.levels.contains(factor.column)) continue;
      const auto level = frame.category(factor.column);
      cell = cell ? where(minimum(*cell, level) < 0, -1,
                          *cell + level * static_cast<double>(names.size()))
                  : level;
      const auto earlier = std::exchange(names, {});
      for (const auto& text : terms.levels.at(factor.column)) {
        for (const auto& name : earlier)
          names.push_back((name + (name.empty() ? "" : " with "))
                              .append(factor.column)
                              .append("=")
                              .append(text));
      }
    }
    if (cell) add(*cell, names);
  }
  if (terms.family != model_family::gaussian && terms.family != model_family::survival) {
    const auto positive = cast(frame.response() > 0, element::int64);
    const bool both = terms.family == model_family::binomial && terms.formula.failures.empty();
    add(both ? positive : 2 * positive - 1, {"rows without the outcome", "rows with the outcome"});
  }
  if (cells.empty()) return std::nullopt;
  table.owner().label("category_check", labels);
  return sum_by(table.ones(), concat(cells, 1), std::ssize(labels));
}

}  // namespace

program_file compile_for_tables(const module& program) {
  try {
    compiler tables;
    const auto recorded = program.build();
    for (const auto& slot : slots_of(read_program(recorded).nodes))
      tables.bind(role::data, slot.first, "csv_table");
    const auto compiled = tables.compile(recorded);
    if (!compiled) throw std::invalid_argument(compiled.error().what());
    return read_program(*compiled);
  } catch (const program_error& error) {
    throw std::invalid_argument(error.what());
  }
}

site_total sum_of_all_sites(graph& g) {
  return [&g](const std::string& name, const value& at_sites) { return g.sum(name, at_sites); };
}

value count_rows(graph& g, const site_total& pooled) {
  g.output("all_rows", pooled("all_rows", total(g.data(all_rows_slot).ones())));
  auto rows = pooled("rows", total(g.data(complete_rows_slot).ones()));
  g.output("rows", rows);
  return rows;
}

bool report_rows(const program_outputs& outputs, program_results& results) {
  const double rows = std::round(outputs.number("rows"));
  const double dropped = std::round(outputs.number("all_rows")) - rows;
  results.facts.emplace_back("rows", rows);
  results.facts.emplace_back("dropped_rows", dropped);
  if (outputs.has("unfiltered_rows"))
    results.facts.emplace_back("excluded_rows", outputs.number("unfiltered_rows") - rows - dropped);
  if (dropped > 0) {
    results.warnings.push_back("dropped " + number_text(dropped) + " of " +
                               number_text(rows + dropped) + " rows because a value is missing");
  }
  if (rows < 1) results.failure = "no site has a row with values in all of these columns";
  return results.failure.empty();
}

value count_edges(const value& x, const value& edges, value start, std::size_t count,
                  bool at_or_below) {
  for (auto half = count / 2; half > 0; half /= 2) {
    const auto step = static_cast<double>(half);
    const auto edge = gather(edges, start + (step - 1));
    start = cast(at_or_below ? x >= edge : x > edge, element::int64) * step + start;
  }
  return start;
}

value count_edges(const value& x, std::vector<double> edges, bool at_or_below) {
  for (auto& edge : edges) edge += (at_or_below ? -1e-11 : 1e-11) * std::min(std::abs(edge), 1.0);
  edges.resize(std::bit_ceil(edges.size() + 1), std::numeric_limits<double>::max());
  auto& g = x.owner();
  const auto padded = g.constant({std::ssize(edges)}, edges);
  return count_edges(x, padded, g.scalar(0, element::int64), edges.size(), at_or_below);
}

model_terms::model_terms(const bundled_options& options, model_family of, bool keep_intercept)
    : family(of),
      formula(option_formula(options)),
      levels(option_levels(options, formula.columns())),
      columns(design_columns(formula, levels)),
      weights(option_text(options, "weights")),
      keeps_missing(options.contains("trees")),
      has_log_link(of == model_family::binomial && names_log_link(options)) {
  check_model_response(*this);
  if (keep_intercept) return;
  formula.intercept = true;
  columns = design_columns(formula, levels, !keeps_missing);
  columns.erase(columns.begin());
}

model_family option_family(const bundled_options& options) {
  if (names_log_link(options)) return model_family::binomial;
  const auto name = option_choice(options, "family",
                                  {"gaussian", "binomial", "poisson", "negative_binomial", "linear",
                                   "logistic", "binomial(link=log)"});
  if (name == "negative_binomial") return model_family::negative_binomial;
  if (name == "poisson") return model_family::poisson;
  return name == "gaussian" || name == "linear" ? model_family::gaussian : model_family::binomial;
}

model_frame::model_frame(graph& g, const model_terms& terms)
    : graph_(g), terms_(terms), table_(g.data(complete_rows_slot)) {
  for (const auto& [column, domain] : column_domains(terms)) {
    const auto x = table_.column(column, missing_in(column));
    auto valid = domain == column_domain::binary     ? equal(x * (1 - x), 0)
                 : domain == column_domain::positive ? x > 0
                                                     : x >= 0;
    if (terms.keeps_missing) valid = valid | is_nan(x);
    numbers_[column] = where(valid, x, 1);
    valid_.push_back(unsqueeze(cast(valid), 1));
  }
}

value model_frame::category(const std::string& column) {
  if (!categories_.contains(column)) {
    categories_[column] = table_.category(column, terms_.levels.at(column), missing_in(column));
  }
  return categories_[column];
}

value model_frame::variable(const formula_variable& of) {
  if (of.level) {
    const auto indicator = cast(equal(category(of.column), static_cast<double>(*of.level)));
    return terms_.keeps_missing ? where(category(of.column) < 0, std::nan(""), indicator)
                                : indicator;
  }
  if (terms_.levels.contains(of.column)) return cast(category(of.column));
  if (!numbers_.contains(of.column))
    numbers_[of.column] = table_.column(of.column, missing_in(of.column));
  const auto& x = numbers_[of.column];
  if (of.applied == formula_variable::function::log) return log(x);
  if (of.applied == formula_variable::function::sqrt) return sqrt(x);
  return of.applied == formula_variable::function::power ? pow(x, of.exponent) : x;
}

value model_frame::design() {
  const auto is_plain = [](const design_column& column) {
    return column.variables.empty() ||
           (column.variables.size() == 1 && column.name == column.variables.front().column);
  };
  if (!terms_.keeps_missing && !terms_.formula.terms.empty() &&
      std::ranges::all_of(terms_.columns, is_plain)) {
    std::vector<std::string> names;
    for (const auto& term : terms_.formula.terms) names.push_back(term.front().column);
    return names.size() < terms_.columns.size() ? table_.design(names) : table_.matrix(names);
  }
  values columns;
  for (const auto& column : terms_.columns) {
    const auto& factors = column.variables;
    auto product = factors.empty() ? table_.ones() : variable(factors.front());
    for (std::size_t i = 1; i < factors.size(); ++i) product = product * variable(factors[i]);
    columns.push_back(unsqueeze(product, 1));
  }
  return concat(columns, 1);
}

value model_frame::plus_offsets(value predictor) {
  for (const auto& offset : terms_.formula.offsets) predictor = predictor + variable(offset);
  return predictor;
}

value model_frame::count(const site_total& pooled, bool check_categories) {
  if (!valid_.empty()) {
    graph_.output("valid_rows", pooled("valid_rows", total(concat(valid_, 1), {0})));
  }
  if (const auto counts =
          check_categories ? count_categories(*this, terms_, table_) : std::nullopt) {
    // The site checks each count, and sends only a 0 that depends on them.
    graph_.output("category_check", pooled("category_check", total(*counts) * 0));
  }
  return count_rows(graph_, pooled);
}

bool report_model_rows(const model_terms& terms, const program_outputs& outputs,
                       program_results& results) {
  if (!report_rows(outputs, results)) return false;
  const auto domains = column_domains(terms);
  std::size_t place = 0;
  for (const auto& [column, domain] : domains) {
    const double valid = std::round(outputs.numbers("valid_rows", domains.size())[place++]);
    const double invalid = results.number("rows") - valid;
    if (invalid <= 0) continue;
    auto& text = results.failure;
    text.append("'").append(column).append("' is ");
    text += domain == column_domain::binary ? "neither 0 nor 1"
            : domain == column_domain::positive
                ? "not positive, as a logarithm or a weight requires,"
                : "negative";
    text.append(" in ").append(number_text(invalid)).append(invalid == 1 ? " row" : " rows");
    if (domain == column_domain::binary) {
      text.append("; declare two other values with --levels ").append(column).append("=NO,YES");
    }
    return false;
  }
  return true;
}

option_description formula_option() {
  return {"formula", "TEXT", "The model, as in `died ~ age + sex` or `Surv(time, died) ~ arm`", "",
          option_description::use::required};
}

option_description levels_option() {
  return {"levels", "COLUMN=A,B", "The categories of a column. The first is the reference", "",
          option_description::use::repeated};
}

option_description columns_option() {
  return {"columns", "A,B", "The columns to analyse, separated by commas", "",
          option_description::use::required};
}

option_description breaks_option() {
  return {"breaks", "COLUMN=GRID",
          "The edges between a column's bins, as `age=40,50,65` or `age=FIRST:LAST:STEP`", "",
          option_description::use::repeated};
}

option_description dot_columns_option() {
  return {"columns", "A,B",
          "What `.` stands for in the formula. Default in a local run: all columns"};
}

std::vector<std::string> model_terms::names() const {
  std::vector<std::string> all(columns.size());
  std::ranges::transform(columns, all.begin(), &design_column::name);
  return all;
}

table_slot::missing model_frame::missing_in(const std::string& column) const {
  return terms_.keeps_missing && column != terms_.formula.response.column
             ? table_slot::missing::keep
             : table_slot::missing::drop;
}

}  // namespace starling::programs

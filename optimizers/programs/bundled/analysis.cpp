#include "optimizers/programs/bundled/analysis.hpp"

#include <algorithm>
#include <cmath>
#include <stdexcept>

#include "optimizers/programs/statistics/distributions.hpp"

namespace starling::programs {

namespace {

program_outputs outputs_of_site(const program_outputs& all, std::size_t site) {
  auto own = all.below("site.");
  own.sites = {all.sites[site]};
  for (auto& [name, stacked] : own.values) {
    const auto numbers = values_of(stacked);
    const auto size = numbers.size() / all.sites.size();
    const auto entry = std::span(numbers).subspan(site * size, size);
    stacked = make_tensor(element::float64, {std::ssize(entry)}, {entry.begin(), entry.end()});
  }
  return own;
}

/// Appends the rows to the table site_NAME, which has the columns of `like`.
void append_site_rows(const std::string& site, const result_table& own,
                      const std::vector<std::string>& like, program_results& to) {
  auto table = std::ranges::find(to.tables, "site_" + own.name, &result_table::name);
  if (table == to.tables.end()) {
    table = to.tables.insert(table, {"site_" + own.name, like});
    table->columns.insert(table->columns.begin(),
                          std::ranges::count(like, "site") == 0 ? "site" : "(site)");
  }
  for (const auto& row : own.rows) {
    auto& cells = table->rows.emplace_back(1, site);
    for (const auto& column : std::span(table->columns).subspan(1)) {
      const auto at = std::ranges::find(own.columns, column);
      cells.push_back(at == own.columns.end() ? std::nan("")
                                              : row.begin()[at - own.columns.begin()]);
    }
  }
}

result_table table_of_facts(const program_results& results) {
  result_table table{"facts", {}, {{}}};
  for (const auto& [name, cell] : results.facts) {
    table.columns.push_back(name);
    table.rows[0].push_back(cell);
  }
  return table;
}

/// Paper: DerSimonian and Laird, "Meta-analysis in clinical trials", Controlled Clinical Trials 7,
/// 1986.
result_table heterogeneity_of(const std::vector<std::string>& terms, const result_table& fits) {
  const auto estimates = fits.numbers("estimate"), errors = fits.numbers("standard_error");
  const auto sites = estimates.size() / terms.size();
  const auto degrees = static_cast<double>(sites - 1);
  result_table table{"heterogeneity",
                     {"name", "sites", "q", "p_value", "i_squared", "tau_squared", "random_effects",
                      "standard_error"}};
  for (std::size_t term = 0; term < terms.size() && sites > 1; ++term) {
    double between = 0;
    const auto weighted = [&](const auto& of) {
      double sum = 0;
      for (auto i = term; i < errors.size(); i += terms.size())
        sum += of(i) / (errors[i] * errors[i] + between);
      return sum;
    };
    const auto weight = [&] { return weighted([](auto) { return 1.0; }); };
    const auto average = [&] { return weighted([&](auto i) { return estimates[i]; }) / weight(); };
    const double q =
        weighted([&, fixed = average()](auto i) { return std::pow(estimates[i] - fixed, 2); });
    between = std::max(0.0, q - degrees) /
              (weight() - weighted([&](auto i) { return std::pow(errors[i], -2); }) / weight());
    table.rows.push_back({terms[term], degrees + 1, q, chi_squared_p(q, static_cast<int>(degrees)),
                          std::max(0.0, 1 - degrees / q), between, average(),
                          1 / std::sqrt(weight())});
  }
  return table;
}

void interpret_with_sites(const bundled_program& program, const program_outputs& outputs,
                          const std::vector<std::string>& absent, program_results& results) {
  program.interpret(outputs, results);
  for (auto& table : results.tables) {
    if (table.name != "baseline") continue;
    std::erase_if(table.rows, [&](const auto& row) {
      return std::ranges::count(absent, std::get<std::string>(row[0])) > 0;
    });
  }
  if (!option_flag(results.options, "by-site") || !results.failure.empty()) return;
  const auto facts = table_of_facts(results).columns;
  for (std::size_t i = 0; i < outputs.sites.size(); ++i) {
    const auto& site = outputs.sites[i];
    if (std::ranges::count(absent, site) > 0) continue;
    program_results own{results.program, results.options};
    program.interpret(outputs_of_site(outputs, i), own);
    if (!own.failure.empty())
      results.warnings.push_back(site + " has no result of its own: " + own.failure);
    append_site_rows(site, table_of_facts(own), facts, results);
    for (const auto& table : own.tables) {
      if (table.printed) append_site_rows(site, table, table.columns, results);
    }
  }
  if (std::ranges::count(results.tables, "site_coefficients", &result_table::name) > 0)
    results.tables.push_back(heterogeneity_of(results.table("coefficients").texts("name"),
                                              results.table("site_coefficients")));
}

}  // namespace

void record_analysis(const bundled_program& program, graph& g, const bundled_options& options) {
  const cohort_texts cohort(options);
  const bool by_site = option_flag(options, "by-site");
  const bool drops_sites =
      options.contains("byzantine") && option_text(options, "byzantine") != "0";
  if (by_site && (drops_sites || options.contains("epsilon")))
    throw std::invalid_argument("--by-site does not work with --byzantine or --epsilon");
  const bool sits_out = option_flag(options, "sit-out");
  const bool on_total = options.contains("total-cell");
  if (on_total) option_integer(options, "total-cell", 2, 1'000'000);
  if ((sits_out || on_total) && (drops_sites || options.contains("epsilon")))
    throw std::invalid_argument(
        "--sit-out and --total-cell do not work with --byzantine or --epsilon");
  if (sits_out && on_total)
    throw std::invalid_argument("--sit-out does not work with masks, which --total-cell needs");
  if (!sits_out && options.contains("sit-out-share"))
    throw std::invalid_argument("--sit-out-share needs --sit-out");
  if (sits_out) g.mark_analysis(true);
  cohort.record(g.data(complete_rows_slot));
  if (options.contains("epsilon")) return program.record(g, options);
  if (!cohort.where.empty()) cohort.record(g.data(all_rows_slot));
  const auto record = [&] {
    if (!cohort.where.empty() && !drops_sites)
      g.output("unfiltered_rows", g.sum("unfiltered_rows", total(g.data("unfiltered").ones())));
    program.record(g, options);
  };
  if (sits_out && program.record_inexactness != nullptr) {
    g.only_at_sites(
        sites_taking_part(g, options, [&] { return program.record_inexactness(g, options); }),
        [&] { record_until_sites_stay(g, record); });
  } else {
    sits_out ? record_until_sites_stay(g, record) : record();
  }
  if (by_site) g.at_each_site("site.", record);
}

void interpret_analysis(const bundled_program& program, const program_outputs& outputs,
                        program_results& results) {
  program_results sites{.options = results.options};
  const auto absent =
      program.record == nullptr ? std::vector<std::string>() : report_sites(outputs, sites);
  results.warnings.insert(results.warnings.end(), sites.warnings.begin(), sites.warnings.end());
  results.failure = sites.failure;
  results.contributors = sites.contributors;
  if (results.failure.empty()) interpret_with_sites(program, outputs, absent, results);
  results.facts.insert(results.facts.end(), sites.facts.begin(), sites.facts.end());
}

}  // namespace starling::programs

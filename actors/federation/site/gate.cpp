#include "actors/federation/site/gate.hpp"

#include <algorithm>
#include <cmath>
#include <ranges>

#include "actors/federation/site/score_gate.hpp"
#include "actors/federation/site/site_findings.hpp"
#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/core/data/typed_schema.hpp"
#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/programs/statistics/stored_factors.hpp"

namespace starling::actors::federation {

namespace {

bool trains(const release_terms& terms) {
  return traits_of(terms.kind).origin == result_origin::swarm;
}

bool is_measured(const release_terms& terms) {
  return !terms.is_private && !terms.is_masked &&
         (trains(terms) || terms.kind == run_kind::evaluation);
}

struct release_rule {
  release what;
  bool (*applies)(const release_terms&);
  const char* words;  ///< CELL stands for the smallest cell.
};

using terms_ref = const release_terms&;
constexpr std::array<release_rule, 19> release_rules{{
    {release::model, trains, "this site's final model, if at least SITES sites have contributed"},
    {release::description,
     [](terms_ref t) { return t.kind == run_kind::training && !t.is_private; },
     "its columns' names, types and scaling, their categories of at least PEOPLE people, and the "
     "number of rows of all sites"},
    {release::tables, [](terms_ref t) { return t.kind == run_kind::statistics; },
     "from the first site, the results to which at least SITES sites have contributed"},
    {release::files, [](terms_ref t) { return t.kind == run_kind::flower; },
     "from the first site, the files that the ServerApp writes"},
    {release::figures, is_measured,
     "the number of rows that it evaluates, and the loss and accuracy on them, if they are at "
     "least CELL"},
    {release::curve, [](terms_ref t) { return is_measured(t) && trains(t); },
     "that loss and accuracy after each round"},
    {release::metrics, [](terms_ref t) { return is_measured(t) && t.kind == run_kind::client; },
     "the code's own metrics on those rows, and its arrays that have no value between 0 and CELL"},
    {release::scores,
     [](terms_ref t) {
       return !t.is_private && (t.kind == run_kind::training || t.kind == run_kind::evaluation);
     },
     "the AUC, and counts of at least CELL rows by class, answer and predicted risk"},
    {release::noisy_scores,
     [](terms_ref t) { return t.is_private && t.kind == run_kind::evaluation; },
     "counts of rows by class, answer and predicted risk, or the sum of errors, with noise"},
    {release::masks, [](terms_ref t) { return t.is_masked; },
     "those counts are masked, so that only their sum over all sites can be read"},
    {release::header_findings, [](terms_ref t) { return t.kind == run_kind::check; },
     "for each variable, whether the table has it, and in the declared unit"},
    {release::cell_findings, [](terms_ref t) { return t.compares_cells; },
     "whether at least CELL rows differ from its declared type, levels or range; repeated checks "
     "with other ranges can locate a value"},
    {release::provenance, [](terms_ref) { return true; },
     "times, versions, a digest that shows whether the data has changed, and the head of this "
     "site's record"},
    {release::factors, [](terms_ref t) { return !t.factors.empty(); }, "this site's unit factors"},
    {release::spending, [](terms_ref t) { return t.is_private; },
     "the privacy that the data set and the projects with a share have spent, which other sites "
     "keep too"},
    // The time of a private step depends on the number of rows in it.
    {release::timing, [](terms_ref t) { return !t.is_private; }, "how long a round takes"},
    {release::progress, [](terms_ref) { return true; }, "the round, and which site is slowest"},
    {release::causes, [](terms_ref) { return true; },
     "the causes of warnings and errors, without any cell"},
    {release::record, trains, "the hosts' signed record of the run"},
}};

/// The warnings that say nothing of the rows, or only what the noisy updates do.
bool keeps_privacy(run_cause cause) {
  using enum run_cause;
  constexpr std::array safe{write_failed,     no_agreement,  node_failed,     ignored_setting,
                            unusual_setting,  weak_defence,  data_changed,    sites_changed,
                            began_again,      sums_clipped,  sums_inexact,    privacy_warning,
                            budget_ended_run, silent_node,   fewer_sites,     host_lost,
                            host_rejected,    host_accused,  settings_differ, older_release,
                            root_changed,     result_warning};
  return std::ranges::count(safe, cause) > 0;
}

std::string named_subject(const attribution& why, const release_terms& terms) {
  return std::ranges::count(terms.subjects, why.subject) > 0 ? why.subject : "";
}

std::string in_public_words(const attribution& why, const release_terms& terms) {
  const auto subject = named_subject(why, terms);
  return std::string(public_sentence(why.cause)) + (subject.empty() ? "" : " (" + subject + ')');
}

void release_warnings(const std::vector<attribution>& all, const release_terms& terms,
                      site_result& into) {
  for (const auto& why : all) {
    std::string note(sentence_of_finding(why));
    const bool is_finding = !note.empty();
    if (!is_finding && (terms.is_private || terms.is_masked) && !keeps_privacy(why.cause)) continue;
    if (!is_finding)
      note = why.cause == run_cause::unspecified ? "its log has warnings"
                                                 : in_public_words(why, terms);
    if (std::ranges::count(into.notes, note) > 0) continue;
    into.notes.push_back(note);
    into.warnings.push_back(
        {std::string(to_string(why.cause)), is_finding ? why.subject : named_subject(why, terms)});
  }
}

curve_points released_curve(const run_observer& seen, const release_terms& terms) {
  curve_points points;
  for (const auto& one : seen.curve) {
    if (may_leave(release::curve, terms) && one.examples >= terms.smallest_cell)
      points.push_back({static_cast<double>(one.round), one.loss,
                        std::isfinite(one.accuracy) ? one.accuracy : -1});
  }
  return points;
}

/// A site of an older release is not counted in the record.
std::size_t contributors_in(const json& record) {
  const auto& sites = record.at("sites");
  return static_cast<std::size_t>(std::count_if(sites.begin(), sites.end(), [](const json& site) {
    return site.at("rounds") > 0 || site.at("state") == "older release";
  }));
}

/// Results without contributors have failed already, or are of a program that is not bundled.
bool has_too_few_sites(const programs::program_results& results, const release_terms& terms) {
  return results.contributors > 0 && results.contributors < terms.minimum_sites;
}

void withhold_tables(programs::program_results& results) {
  results.failure = "fewer sites have contributed than a site's policy.minimum_sites: only " +
                    std::to_string(results.contributors);
  results.facts.clear();
  results.tables.clear();
  results.warnings.clear();
}

/// Those of training are left out: nobody knows of how many rows they are.
void release_metrics(const std::map<std::string, double>& metrics, site_result& into) {
  constexpr std::size_t figures_max = 64;
  for (const auto& [name, value] : metrics) {
    const bool is_plain = !name.empty() && name.size() <= 64 &&
                          std::ranges::all_of(name, [](char c) { return c >= ' ' && c <= '~'; });
    const bool is_taken =
        name == "epsilon" || name.starts_with("train_") || name.starts_with("unweighted_");
    if (is_plain && !is_taken && std::isfinite(value) && into.figures.size() < figures_max)
      into.figures.emplace(name, value);
  }
}

/// An array is withheld whole, because its total would reveal a single withheld cell.
bool release_sums(const summed_arrays& sums, const release_terms& terms, site_result& into) {
  const auto is_small = [&terms](double value) {
    return value != 0 && std::abs(value) < static_cast<double>(terms.smallest_cell);
  };
  for (const auto& [name, one] : sums) {
    if (terms.smallest_cell <= 1 || std::ranges::none_of(one.values, is_small))
      into.sums.emplace(name, one);
  }
  return into.sums.size() == sums.size();
}

struct classified_fields {
  sent_object object;
  field_source source;
  std::string_view fields;  ///< With spaces between them.
};

constexpr auto sent_fields = std::to_array<classified_fields>({
    {sent_object::message, field_source::administration,
     "roster unmerged spending offer status finished others deleted recovered plan receipt "
     "request"},
    {sent_object::offer, field_source::administration,
     "datasets parallel_runs protocol version projects record_head"},
    {sent_object::offer, field_source::catalogue, "catalogue"},
    {sent_object::status, field_source::administration,
     "id attempt state reason approval stop denial is_obstructed"},
    {sent_object::status, field_source::approved_run,
     "result round curve phases slowest cause notes"},
    {sent_object::result, field_source::administration, "plan sites left factors record_head"},
    {sent_object::result, field_source::approved_run,
     "files figures curve notes record warnings sums scores provenance"},
});

json classified_part(sent_object object, const json& all) {
  auto kept = json::object();
  for (const auto& one : all.items()) {
    if (source_of(object, one.key())) kept[one.key()] = one.value();
  }
  return kept;
}

}  // namespace

bool may_leave(release what, const release_terms& terms) {
  const auto* rule = std::ranges::find(release_rules, what, &release_rule::what);
  return rule != release_rules.end() && rule->applies(terms);
}

std::string release_statement(const release_terms& terms) {
  std::string text = "To the hub and the researcher:\n";
  for (const auto& rule : release_rules) {
    if (rule.applies(terms)) text.append("- ").append(rule.words) += '\n';
  }
  for (const auto& [mark, count] : {std::pair{std::string_view("CELL"), terms.smallest_cell},
                                    {"SITES", terms.minimum_sites},
                                    {"PEOPLE", terms.people.value_or(terms.smallest_cell)}}) {
    for (auto at = text.find(mark); at != std::string::npos; at = text.find(mark))
      text.replace(at, mark.size(), std::to_string(count));
  }
  return text;
}

void release_progress(const run_observer& seen, const release_terms& terms, bool is_first,
                      run_status& into) {
  site_result warned;
  release_warnings(seen.warnings, terms, warned);
  into.notes = std::move(warned.notes);
  into.round = seen.round;
  into.slowest = seen.slowest.substr(0, 32);
  into.curve = is_first ? released_curve(seen, terms) : curve_points();
  if (may_leave(release::timing, terms)) into.phases = seen.phases;
}

void release_failure(const attribution& why, int status, const release_terms& terms,
                     run_status& into) {
  into.cause = to_string(why.cause);
  into.reason = why.cause == run_cause::unspecified
                    ? "its process has ended with status " + std::to_string(status)
                    : in_public_words(why, terms);
  if (why.cause != run_cause::interrupted && why.cause != run_cause::too_few_contributors)
    into.reason += "; the site's log has the details";
}

messages::result<site_result, run_cause> release_result(const run_observer& seen,
                                                        const host_report& report,
                                                        const release_terms& terms) {
  site_result result;
  auto warnings = seen.warnings;
  if (may_leave(release::record, terms) && report.record.is_object()) {
    if (contributors_in(report.record) < terms.minimum_sites)
      return messages::failure{run_cause::too_few_contributors};
    result.record = report.record;
    if (may_leave(release::spending, terms))
      result.figures["epsilon"] = report.record.value("epsilon", 0.0);
  }
  if (may_leave(release::factors, terms)) result.factors = terms.factors;
  if (may_leave(release::provenance, terms)) result.provenance = report.provenance;
  const bool is_noisy = report.scores.whole.noise > 0;
  if (may_leave(is_noisy ? release::noisy_scores : release::scores, terms)) {
    result.scores = release_scores(report.scores, terms.smallest_cell);
    if (is_noisy) result.figures["epsilon"] = report.scores.epsilon;
  }
  if (report.ended_by_budget) warnings.push_back({run_cause::budget_ended_run});
  if (report.has_warnings && !seen.ending)
    warnings.emplace_back();  // a report that release 0.3.0 has left has no events
  auto figures = report.figures;
  if (auto rounds = figures.extract("rounds")) result.figures.insert(std::move(rounds));
  if (seen.ending && terms.kind == run_kind::client)
    figures["examples"] = static_cast<double>(seen.ending->examples);
  const auto metrics = seen.ending && may_leave(release::metrics, terms) ? seen.ending->metrics
                                                                         : decltype(figures)();
  const auto sums =
      seen.ending && may_leave(release::metrics, terms) ? seen.ending->sums : summed_arrays();
  const bool has_figures =
      figures.size() > figures.count("examples") || !metrics.empty() || !sums.empty();
  if (may_leave(release::figures, terms) && has_figures) {
    if (figures.contains("examples") &&
        figures["examples"] < static_cast<double>(terms.smallest_cell)) {
      warnings.push_back({run_cause::figures_withheld});
    } else {
      if (report.left_rows_out) warnings.push_back({run_cause::rows_left_out});
      result.figures.merge(figures);
      release_metrics(metrics, result);
      if (!release_sums(sums, terms, result)) warnings.push_back({run_cause::array_withheld});
    }
  }
  result.curve = released_curve(seen, terms);
  release_warnings(warnings, terms, result);
  if (report.was_restored) {
    result.notes.emplace_back(
        "its folder was restored, and its data steward has reconciled it with what it had signed");
    result.warnings.push_back({"site_restored", ""});
  }
  return result;
}

programs::program_results release_tables(programs::program_results results,
                                         const release_terms& terms) {
  // The first site knows only its own factors. Each site signs them with its result.
  const auto is_factors = [](const auto& one) { return one.name == programs::unit_factors_table; };
  std::erase_if(results.tables, is_factors);
  if (results.analyses.empty() && has_too_few_sites(results, terms)) withhold_tables(results);
  names withheld;
  for (auto& one : results.analyses) {
    std::erase_if(one.tables, is_factors);
    // A validation has the coefficients of its model.
    const bool lacks_model =
        std::ranges::count(withheld, programs::option_text(one.options, "model")) > 0;
    if (!lacks_model && !has_too_few_sites(one, terms)) continue;
    for (const auto& line : programs::warnings_in_study(one)) std::erase(results.warnings, line);
    if (lacks_model) {
      one = {
          .program = one.program, .failure = "its model has no result", .analysis = one.analysis};
    } else {
      withhold_tables(one);
    }
    withheld.push_back(one.analysis);
    for (auto& line : programs::warnings_in_study(one)) results.warnings.push_back(std::move(line));
  }
  return results;
}

std::optional<field_source> source_of(sent_object object, std::string_view field) {
  for (const auto& row : sent_fields) {
    for (const auto word : std::views::split(row.fields, ' ')) {
      if (row.object == object && std::string_view(word) == field) return row.source;
    }
  }
  return std::nullopt;
}

json released_form(const site_message& message) {
  auto form = classified_part(sent_object::message, on_the_wire(message));
  for (const auto& [key, object] : {std::pair{"offer", sent_object::offer},
                                    {"status", sent_object::status},
                                    {"recovered", sent_object::status}}) {
    if (form.contains(key)) form[key] = classified_part(object, form[key]);
  }
  return form;
}

json released_form(const site_result& result) {
  return classified_part(sent_object::result, result);
}

site_message without_figures(site_message message) {
  if (auto* offer = std::get_if<site_offer>(&message)) {
    offer->catalogue.clear();
    offer->record_head = nullptr;
  }
  if (auto* status = std::get_if<run_status>(&message)) {
    status->curve.clear();
    status->notes.clear();
  }
  return message;
}

std::string release_model(const std::string& bytes) {
  constexpr auto may_be_released =
      std::to_array<std::string_view>({"format",          "name",
                                       "model_hash",      "output",
                                       "activation",      "stack",
                                       "shape",           "features",
                                       "outputs",         "token_pairs",
                                       "inputs",          "classes",
                                       "target",          "cell_units",
                                       "unit_factors",    "input_offset",
                                       "input_factor",    "input_missing",
                                       "target_offset",   "target_factor",
                                       "positive_class",  "decision_threshold",
                                       "privacy",         "privacy_epsilon",
                                       "privacy_delta",   "privacy_unit",
                                       "privacy_history", "privacy_omits_start",
                                       "table_variables"});
  auto model = optimizers::from_safetensors(bytes);
  if (!model) throw std::runtime_error(model.error());
  // Sites of release 0.5.0 let these leave only with a typed schema, and all need equal files.
  constexpr auto with_schema = std::to_array<std::string_view>(
      {optimizers::schema_key, optimizers::reader_key, "table_where"});
  const bool is_typed = model->metadata.contains(optimizers::schema_key);
  std::erase_if(model->metadata, [&](const auto& entry) {
    // A private model has no schema. Those sites take no part in one with reader 3.
    if (entry.first == optimizers::reader_key && entry.second == "3") return false;
    return std::ranges::count(may_be_released, entry.first) == 0 &&
           !(is_typed && std::ranges::count(with_schema, entry.first) > 0);
  });
  return optimizers::to_safetensors(model->parameters.values(), model->layout, model->metadata);
}

}  // namespace starling::actors::federation

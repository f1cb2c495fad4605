#include <algorithm>
#include <stdexcept>

#include "optimizers/datasets/dictionary/dictionary.hpp"
#include "optimizers/programs/bundled/analysis.hpp"

namespace starling::programs {

// Several analyses in one file, so that a site reads and approves them together.
namespace {

struct study_analysis {
  std::string name;
  bundled_origin own;  ///< Without the study's options.
  bundled_options options{};
};

template <class Work>
void within_analysis(const std::string& name, const Work& work) {
  try {
    work();
  } catch (const std::invalid_argument& error) {
    throw std::invalid_argument("analysis " + name + ": " + error.what());
  }
}

std::string as_items(const std::vector<std::string>& texts) {
  std::string items;
  for (const auto& text : texts) {
    if (text.find('"') != text.npos)
      throw std::invalid_argument("variables: a level or a code cannot have a double quote");
    items.append(items.empty() ? "" : ",") += text.find(',') == text.npos ? text : '"' + text + '"';
  }
  return items;
}

/// The levels and the missing-value codes of the study's variables.
void add_dictionary(const bundled_options& study, const bundled_program& program,
                    bundled_options& to) {
  const bool counts =
      program.name == "summary" || program.name == "crosstab" || program.name == "kaplan_meier";
  for (auto& one : optimizers::parse_dictionary(option_text(study, "variables"))) {
    const bool has_levels =
        std::ranges::any_of(option_values(study, "levels"),
                            [&](const auto& given) { return given.starts_with(one.name + '='); });
    if (one.type == dataset::variable::kind::binary && counts && !has_levels)
      one.levels = {"0", "1"};
    if (!one.missing.empty())
      to["missing"].push_back('`' + one.name + "`=" + as_items(one.missing));
    if (!one.levels.empty()) to[study_levels].push_back(one.name + '=' + as_items(one.levels));
  }
}

void complete_analysis(study_analysis& one, std::span<const study_analysis> earlier,
                       const bundled_options& study) {
  const auto& program = find_bundled(one.own.name);
  if (program.record == nullptr)
    throw std::invalid_argument(program.name + " cannot be part of a study");
  one.options = one.own.options;
  if (one.options.contains("model")) {
    const auto model =
        std::ranges::find(earlier, option_text(one.options, "model"), &study_analysis::name);
    if (model == earlier.end())
      throw std::invalid_argument("model: expected the name of an earlier analysis");
    add_model_options(model->own, one.options);
  }
  for (const auto* name : {"where", "derive", "missing"}) {
    const auto shared = option_values(study, name);
    one.options[name].insert(one.options[name].begin(), shared.begin(), shared.end());
  }
  if (one.options.contains("total-cell"))
    throw std::invalid_argument("total_cell is a key of the whole study");
  for (const auto* name : {"sit-out", "sit-out-share", "total-cell"}) {
    const bool has_chosen =
        one.own.options.contains("sit-out") && !option_flag(one.own.options, "sit-out");
    if (study.contains(name) && !has_chosen) one.options.emplace(name, study.at(name));
  }
  one.options[study_levels] = option_values(study, "levels");
  add_dictionary(study, program, one.options);
  one.options = complete_options(program.options, one.options);
}

std::vector<study_analysis> analyses_of(const bundled_options& options) {
  std::vector<study_analysis> all;
  for (const auto& text : option_values(options, "analysis")) {
    const auto end = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_");
    const auto name = text.substr(0, end);
    if (end == 0 || end > 32 || text[end] != '=' ||
        std::ranges::count(all, name, &study_analysis::name) > 0)
      throw std::invalid_argument(
          "analysis " + text + ": expected a new name of at most 32 small letters, digits and _");
    all.push_back({name, {text.substr(end + 1), {}}});
  }
  if (all.empty() || all.size() > 32) throw std::invalid_argument("a study needs 1 to 32 analyses");
  for (const auto& text : option_values(options, "option")) {
    const auto dot = text.find('.'), equals = text.find('=', dot);
    const auto one = std::ranges::find(all, text.substr(0, dot), &study_analysis::name);
    if (one == all.end() || equals == text.npos)
      throw std::invalid_argument("--option: expected ANALYSIS.OPTION=VALUE, found '" + text + "'");
    one->own.options[text.substr(dot + 1, equals - dot - 1)].push_back(text.substr(equals + 1));
  }
  for (auto& one : all)
    within_analysis(one.name, [&] { complete_analysis(one, {all.data(), &one}, options); });
  return all;
}

/// One analysis runs after the other, so that a site holds the working values of only one.
program_file build_study(const bundled_options& options) {
  return compile_for_tables(module("study", [&](graph& g) {
    std::optional<value> earlier;  // an output of the last analysis
    for (const auto& one : analyses_of(options)) {
      const auto record = [&] {
        g.mark_analysis(false);
        record_analysis(find_bundled(one.own.name), g, one.options);
      };
      const auto record_in_turn = [&] {
        // A private analysis has no values for each row.
        if (option_flag(options, "together") || one.options.contains("epsilon")) return record();
        if (!earlier) return void(earlier = g.attempt(1, record).at(0));
        const auto may_begin = g.broadcast(total(cast(is_nan(cast(*earlier)))) >= 0);
        earlier = g.attempt(1, [&] { g.only_at_sites(may_begin, record); }).at(0);
      };
      within_analysis(one.name, [&] { g.with_prefix(one.name + '.', record_in_turn); });
    }
  }));
}

void interpret_study(const program_outputs& outputs, program_results& results) {
  for (const auto& one : analyses_of(results.options)) {
    program_results own{.program = one.own.name, .options = one.options, .analysis = one.name};
    const auto model = std::ranges::find(results.analyses, option_text(one.options, "model"),
                                         &program_results::analysis);
    if (model != results.analyses.end() && !model->failure.empty()) {
      own.failure = "its model has no result";
    } else {
      interpret_analysis(find_bundled(own.program), outputs.below(one.name + '.'), own);
    }
    if (results.options.contains("variables"))
      own.options["variables"] = results.options["variables"];  // for `predict`
    for (auto& line : warnings_in_study(own)) results.warnings.push_back(std::move(line));
    results.analyses.push_back(std::move(own));
  }
}

}  // namespace

bundled_program study_program() {
  constexpr auto repeated = option_description::use::repeated;
  return {
      "study", "Several analyses under one approval, usually from a study file (`.yaml`)",
      with_small_site_options(with_cohort_options(
          {{"analysis", "NAME=PROGRAM", "An analysis", "", repeated},
           {"option", "NAME.OPTION=VALUE", "An option of an analysis", "", repeated},
           {"variables", "MAP", "The data dictionary, in JSON"},
           {"together", "", "Run the analyses at once, in fewer rounds and with the memory of all",
            "", option_description::use::flag},
           levels_option()})),
      build_study, interpret_study};
}

}  // namespace starling::programs

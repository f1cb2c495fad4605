#include "optimizers/programs/statistics/sitting_out.hpp"

#include "messages/text/listed.hpp"
#include "optimizers/programs/graph/setting_note.hpp"
#include "optimizers/programs/statistics/model_frame.hpp"

namespace starling::programs {

std::vector<option_description> with_small_site_options(std::vector<option_description> own) {
  own.push_back({"sit-out", "",
                 "Go on without a site whose policy would stop the analysis, and without the "
                 "smallest sites that would withhold or merge cells",
                 "", option_description::use::flag});
  own.push_back({"sit-out-share", "X",
                 "The largest share of the rows that sits out to make tables exact. Default: 0.2"});
  own.push_back({"total-cell", "N",
                 "With masked sums, apply the cell rule with N rows to the total of all sites, if "
                 "their policies allow that"});
  return own;
}

value inexactness(const value& withholds, const value& merges) {
  return where(withholds > 0, 2, cast(merges > 0));
}

value sites_taking_part(graph& g, const bundled_options& options,
                        const std::function<value()>& record_inexactness) {
  const double share =
      options.contains("sit-out-share") ? option_real(options, "sit-out-share", 0, 0.5) : 0.2;
  value takes_part;
  g.with_name_prefix("choice.", [&] {
    g.mark_analysis(false);
    const auto harm = g.collect("inexact", record_inexactness());
    const auto rows = g.collect("rows", total(g.data(complete_rows_slot).ones()));
    const auto allowed = total(rows) * (share + 1e-12);
    const auto may_go = (harm > 0) & (rows <= allowed);
    const auto turn = where(harm > 1, rows, rows + total(rows));
    const auto gone = total(cast(may_go & (turn <= unsqueeze(turn, 1))) * rows, {1});
    const auto goes = cast(may_go & (gone <= allowed));
    g.output("sits_out", goes);
    takes_part = g.scatter("sits_out", goes) < 1;
  });
  return takes_part;
}

void record_until_sites_stay(graph& g, const std::function<void()>& records) {
  constexpr std::int64_t attempts_max = 4;
  const auto one = total(g.data(complete_rows_slot).ones()) * 0 + 1;  // 0 once it has withdrawn
  value before;
  g.attempt(
      attempts_max,
      [&] {
        before = g.collect("present", one);
        g.output("present", before);
        g.only_at_sites(g.broadcast(total(before) >= 0), records);  // so no sum leaves earlier
      },
      [&](const values& outputs) {
        auto after_all = g.scalar(0);
        for (const auto& each : outputs) after_all = after_all + total(cast(is_nan(cast(each))));
        const auto after = g.collect("stayed", one * g.broadcast(cast(after_all >= 0)));
        return total(abs(after - before)) <= 0;
      });
}

std::vector<std::string> report_sites(const program_outputs& outputs, program_results& results) {
  const auto by_site = [&](const char* name) {
    const auto size = outputs.sites.size();
    return outputs.has(name) ? outputs.numbers(name, size) : std::vector<double>(size);
  };
  const auto withdrawals = by_site(withdrawals_output), chosen = by_site("choice.sits_out");
  const auto counted = by_site("present");
  const bool may_sit_out = option_flag(results.options, "sit-out");
  std::vector<std::string> present, absent, stopping;
  for (std::size_t i = 0; i < outputs.sites.size(); ++i) {
    const bool stops = chosen[i] == 0 && withdrawals[i] > 0 && (counted[i] > 0 || !may_sit_out);
    (stops                            ? stopping
     : withdrawals[i] + chosen[i] > 0 ? absent
                                      : present)
        .push_back(outputs.sites[i]);
  }
  if (!stopping.empty()) {
    results.failure = "the policy of " + messages::listed(stopping) + " has stopped it" +
                      (may_sit_out ? " too late to begin again; run it without that site"
                                   : "; with `sit_out: true` it can go on without such a site");
  } else if (present.empty() && !absent.empty()) {
    results.failure = "every site sits it out, for too few rows";
  }
  if (!results.failure.empty() || outputs.sites.empty()) return absent;
  for (const bool is_chosen : {false, true}) {
    std::vector<std::string> names;
    for (std::size_t i = 0; i < outputs.sites.size(); ++i) {
      if (is_chosen ? chosen[i] > 0 : chosen[i] == 0 && withdrawals[i] > 0)
        names.push_back(outputs.sites[i]);
    }
    if (names.empty()) continue;
    results.warnings.push_back("it is WITHOUT " + messages::listed(names) +
                               (is_chosen
                                    ? ", which would withhold or merge cells of its tables"
                                    : ", for too few rows in a cell, or none with all values"));
  }
  results.contributors = present.size();
  results.facts.emplace_back("site_names", messages::listed(present));
  if (!absent.empty()) results.facts.emplace_back("sites_sitting_out", messages::listed(absent));
  return absent;
}

}  // namespace starling::programs

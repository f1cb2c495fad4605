#pragma once

#include "optimizers/programs/bundled/catalogue.hpp"
#include "optimizers/programs/recorder/operators.hpp"
#include "optimizers/programs/statistics/cohort_options.hpp"
#include "optimizers/programs/statistics/model_frame.hpp"
#include "optimizers/programs/statistics/site_units.hpp"
#include "optimizers/programs/statistics/sitting_out.hpp"

namespace starling::programs {

// What all the statistics have around their own graph and tables: a cohort, and results by site.

void record_analysis(const bundled_program& program, graph& g, const bundled_options& options);
void interpret_analysis(const bundled_program& program, const program_outputs& outputs,
                        program_results& results);

/// Completes the description that `Self` returns.
template <bundled_program (*Self)()>
bundled_program analysis_program(bundled_program own) {
  own.options = with_small_site_options(with_cohort_options(std::move(own.options)));
  own.options.push_back({"by-site", "",
                         "Also give each site's own results. The centre then sees them", "",
                         option_description::use::flag});
  own.build = [](const bundled_options& options) {
    return compile_for_tables(
        module(Self().name, [&](graph& g) { record_analysis(Self(), g, options); }));
  };
  return own;
}

}  // namespace starling::programs

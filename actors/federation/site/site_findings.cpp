#include "actors/federation/site/site_findings.hpp"

namespace starling::actors::federation {

attribution raw_file_read() {
  return {run_cause::ignored_setting, "data.mapping"};
}

attribution cohort_ignored() {
  return {run_cause::ignored_setting, "data.where"};
}

attribution other_cohort() {
  return {run_cause::model_warning, "data.where"};
}

attribution trained_rows_scored() {
  return {run_cause::held_out_reused, "data"};
}

attribution unknown_model() {
  return {run_cause::held_out_reused, "model"};
}

std::string_view sentence_of_finding(const attribution& why) {
  if (why == raw_file_read())
    return "the code has read the raw file, without the site's mapping and unit factors; a script "
           "gets them from `table()` of its node";
  if (why == cohort_ignored())
    return "data.where has had no effect, because the script has not called `table()` of its node";
  if (why == other_cohort()) return "data.where selects other rows than in the model's training";
  if (why == trained_rows_scored())
    return "it cannot tell the rows that the model was trained on from the others, so the figures "
           "may be too good";
  if (why == unknown_model())
    return "it has no record of this model's training, and scores all rows; if the model was "
           "trained on them, the figures are too good";
  return {};
}

}  // namespace starling::actors::federation

#include "deploy/cli/flags/model_loading.hpp"

#include <iostream>

#include "deploy/cli/flags/event_flag.hpp"
#include "deploy/library/extension/installed_model.hpp"
#include "deploy/library/model_choice.hpp"
#include "deploy/library/saved_model_reader.hpp"
#include "deploy/report/figures/figures.hpp"

namespace starling::deploy {

void print_warnings(const std::vector<std::string>& warnings) {
  for (const auto& warning : warnings) {
    std::cerr << "warning: " << printable(warning) << '\n';
    emit_event(
        {.what = run_event::kind::warning, .why = {run_cause::model_warning}, .text = warning});
  }
}

messages::result<optimizers::trained_model, std::string> load_model(const std::string& path,
                                                                    const std::string& site,
                                                                    model_use use) {
  auto model = read_chosen_model(path, installed_model, use, site);
  if (model) print_warnings(model->warnings);
  return model;
}

}  // namespace starling::deploy

#include "deploy/server/federation/plan/run_output.hpp"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <cstdlib>

#include "deploy/config/key.hpp"
#include "optimizers/core/model_files/safetensors.hpp"

namespace starling::deploy::federation {

namespace {

using phrase = std::pair<std::string_view, const char*>;

constexpr std::array note_phrases{
    phrase{"another unit?",
           "a column differs much between the sites; their logs name it, in case its unit differs"},
    phrase{"and is not converted", "its table names units, which are not converted"},
    phrase{"learned nothing",
           "on its held-out rows, the model is not clearly better than guessing"},
    phrase{R"("level":"warning")", "its log has warnings"}};

constexpr std::array cause_phrases{
    phrase{"a cell of fewer than", "a cell has too few rows"},
    phrase{"more categories than", "a column has more categories than its policy allows"},
    phrase{"parameters per row", "it has too few rows for so many parameters"},
    phrase{"has no finite value", "a derived column has no finite value in some row"},
    phrase{"expected a date", "a column has no dates in the declared order"},
    phrase{"declare its levels", "a column has words, and no declared levels"},
    phrase{"expected a query", "its query has failed"},
    phrase{"expected privacy.columns", "a private table needs privacy.columns and privacy.classes"},
    phrase{"set data.decimal",
           "a column has no plain numbers: declare its words, or have the site set `decimal`"},
    phrase{"expected classes with",
           "the label has too many values: see data.label and data.regression"},
    phrase{"expected a declared level", "a column has a category that the plan does not declare"},
    phrase{"policy.memory_mb", "the run exceeds policy.memory_mb"},
    phrase{"expected one column named", "the table lacks a column that the plan names"},
    phrase{"budget", "the privacy budget is spent"},
    phrase{"the ledger's limit", "the privacy budget is spent"},
    phrase{"memory", "it has too little memory"},
    phrase{"No space left", "its disk is full"},
    phrase{"ModuleNotFoundError", "a Python module is missing"},
    phrase{"diverged", "the training has diverged"},
    phrase{"hosts_gone", "other sites are gone"},
    phrase{"quorum_lost", "too few updates have arrived"},
    phrase{"no_agreement", "the sites have not agreed on a model"},
    phrase{"program_stopped", "a site has stopped the program, or it has not converged"},
    phrase{"Traceback", "the code has raised an exception"}};

/// NaN where the text has none.
double number_after(const std::string& text, const std::string& prefix) {
  const auto at = text.find(prefix);
  if (at == std::string::npos) return NAN;
  const char* first = text.c_str() + at + prefix.size();
  char* end = nullptr;
  const double value = std::strtod(first, &end);
  return end == first ? NAN : value;
}

}  // namespace

void host_log::read(std::string_view text) {
  for (const char c : text) {
    if (c == '\n') {
      read_line(std::exchange(unfinished_, {}));
    } else if (unfinished_.size() < 4096) {
      unfinished_ += c;
    }
  }
}

void host_log::read_line(const std::string& line) {
  const auto has = [&](std::string_view part) { return line.find(part) != std::string::npos; };
  if (const double port = number_after(line, R"("message":"metrics on port )");
      port > 0 && port < 65'536)
    metrics_port = static_cast<unsigned>(port);
  if (const double number = number_after(line, R"("message":"round )");
      number > 0 && number <= 1e9) {
    round = static_cast<std::uint64_t>(number);
    const double loss = number_after(line, "  loss ");
    const double accuracy = number_after(line, "  accuracy ") / 100;
    std::erase_if(curve, [&](const auto& point) { return point[0] >= number; });
    if (is_private_ || !std::isfinite(loss) || round % stride_ != 0) return;
    curve.push_back({number, loss, std::isfinite(accuracy) ? accuracy : -1});
    while (curve.size() > curve_points_max) {
      stride_ *= 2;
      std::erase_if(curve, [this](const auto& point) {
        return static_cast<std::uint64_t>(point[0]) % stride_ != 0;
      });
    }
    return;
  }
  for (const auto& [part, note] : note_phrases) {
    if (!is_private_ && has(part) && std::ranges::count(notes, note) == 0) notes.emplace_back(note);
  }
  if (has(R"("level":"info")") || has(R"("level":"warning")") || line.starts_with(' ')) return;
  const auto* cause = std::ranges::find_if(cause_phrases, has, &phrase::first);
  if (cause != cause_phrases.end()) cause_ = cause->second;
  for (const auto& one : keys()) {
    if (!one.is_place() && has(' ' + one.path + ':')) key_ = one.path;
  }
}

std::string host_log::failure(int status) const {
  const auto cause = !cause_.empty() ? cause_
                     : status == 2   ? "the plan does not fit its data"
                                   : "its process has ended with status " + std::to_string(status);
  return cause + (key_.empty() ? "" : " (" + key_ + ')') + "; the site's log has the details";
}

void round_timing::read(const std::string& metrics, const names& sites, run_status& into) {
  const double rounds = number_after(metrics, "\nstarling_rounds_total ") - totals["rounds"];
  if (!(rounds > 0)) return;
  totals["rounds"] += rounds;
  for (const std::string phase : {"training", "aggregation", "waiting"}) {
    const double total =
        number_after(metrics, "\nstarling_phase_seconds_total{phase=\"" + phase + "\"} ");
    if (std::isfinite(total))
      into.phases[phase] = (total - std::exchange(totals[phase], total)) / rounds;
  }
  for (const auto& site : sites) {
    if (number_after(metrics, "\nstarling_peer_slowest{host=\"" + site + "\"} ") == 1)
      into.slowest = site;
  }
}

void add_figures(const json& report, bool is_private, std::size_t smallest_cell,
                 site_result& into) {
  const auto copy = [&](const json& from, const char* name) {
    if (from.contains(name) && from.at(name).is_number()) into.figures[name] = from.at(name);
  };
  copy(report, "rounds");
  into.record = report.value("result_record", json());
  if (report.value("stopped_by", "") == "privacy_budget")
    into.notes.emplace_back("the privacy budget has ended the run early");
  if (is_private) return copy(into.record, "epsilon");
  copy(report.value("held_out", json()), "examples");
  copy(report, "examples");
  if (into.figures.contains("examples") &&
      into.figures["examples"] < static_cast<double>(smallest_cell)) {
    into.figures.erase("examples");
    into.curve.clear();
    into.notes.emplace_back("its figures are withheld, because they are of too few rows");
    return;
  }
  if (report.value("left_out", 0) > 0)
    into.notes.emplace_back("rows without a known label were left out");
  for (const auto* name : {"loss", "accuracy"}) copy(report, name);
  copy(report.value("held_out", json()), "rmse");
  if (into.figures.contains("rmse")) into.figures.erase("accuracy");
}

std::string released_model(const std::string& bytes) {
  auto model = optimizers::from_safetensors(bytes);
  if (!model) throw std::runtime_error(model.error());
  std::erase_if(model->metadata, [](const auto& entry) {
    const auto& key = entry.first;
    return key == "input_min" || key == "input_max" || key.starts_with("site") ||
           key.starts_with("table_");
  });
  return optimizers::to_safetensors(model->parameters.values(), model->layout, model->metadata);
}

}  // namespace starling::deploy::federation

#include "deploy/server/federation/plan/run_details.hpp"

#include <algorithm>

#include "actors/federation/format/trained_rows.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
#include "messages/text/listed.hpp"
#include "messages/text/utc_time.hpp"

namespace starling::deploy::federation {

std::string minute_text(wall_time time) {
  return time == 0 ? ""
                   : messages::format_utc_time(
                         std::chrono::sys_seconds(std::chrono::seconds(time / 1000)))
                         .substr(0, 16);
}

void known_run::read_estimates(const std::function<std::string(const std::string&)>& piece) try {
  const auto file = results.files.find("results.json");
  if (plan.kind != run_kind::statistics || file == results.files.end()) return;
  require(file->second.size() == 1, "it has more than 4 MiB; fetch the run");
  estimates = programs::read_results(piece(file->second.front()));
} catch (const std::exception& error) {
  estimates.failure = std::string("results.json cannot be shown: ") + error.what();
}

json known_run::details() const {
  json all{{"id", plan.id},
           {"name", plan.label},
           {"project", plan.project},
           {"researcher", plan.researcher},
           {"kind", plan.kind},
           {"dataset", plan.dataset},
           {"settings", plan.settings},
           {"config", plan.config},
           {"started_from", plan.started_from},
           {"figures", results.figures},
           {"evaluation", results.evaluation},
           {"warnings", results.warnings},
           {"sites_with_trained_rows", sites_with_trained_rows(results)},
           {"files", results.files},
           {"sites", json::object()}};
  for (const auto* name : {"state", "tags", "submitted", "ended"})
    all[name] = state.value(name, json());
  for (const auto& [site, result] : results.by_site)
    (all["sites"][site] = result.provenance)["figures"] = result.figures;
  return all;
}

curve_points known_run::curve() const {
  if (results.by_site.empty()) return state.value("curve", curve_points());
  std::map<double, std::array<double, 3>> sums;  // by round: rows, loss and accuracy
  double all_rows = 0;
  for (const auto& entry : results.by_site) {
    const auto& own = entry.second;
    const double rows =
        own.figures.contains("examples") ? std::max(1.0, own.figures.at("examples")) : 1;
    if (!own.curve.empty()) all_rows += rows;
    for (const auto& point : own.curve) {
      auto& sum = sums[point[0]];
      sum = {sum[0] + rows, sum[1] + rows * point[1],
             point[2] < 0 || sum[2] < 0 ? -1 : sum[2] + rows * point[2]};
    }
  }
  curve_points points;
  for (const auto& [round, sum] : sums) {
    if (sum[0] == all_rows)
      points.push_back({round, sum[1] / all_rows, sum[2] < 0 ? -1 : sum[2] / all_rows});
  }
  return points;
}

std::map<std::string, std::string> known_run::directory_files() const {
  const json figures = results.figures;
  json run{{"name", plan.label},
           {"nodes", results.by_site.size()},
           {"rounds", figures.value("rounds", std::uint64_t{0})},
           {"loss", figures.value("loss", json())},
           {"accuracy", figures.value("accuracy", json())},
           {"accuracy_min", nullptr},
           {"per_round", json::array()},
           {"federation", details()}};
  if (!results.by_site.empty()) {
    const auto& first = results.by_site.begin()->second;
    run["seconds"] = static_cast<double>(first.provenance.ended - first.provenance.began) / 1000;
    run["stopped_by"] =
        "rounds_done";  // a run without a swarm has results only if it ran to its end
    for (const auto* name : {"model_hash", "stopped_by"}) {
      if (first.record.contains(name)) run[name] = first.record.at(name);
    }
  }
  if (plan.trains_in_swarm()) {
    rejection_by([&] {  // a colleague's later release may have other keys
      const auto options = options_of(plan);
      run.update({{"seed", options.seed},
                  {"nodes", options.nodes / plan.sites.size() * results.by_site.size()}});
    });
  }
  std::string rounds = "round,loss,accuracy\n";
  for (const auto& point : curve()) {
    const auto round = static_cast<std::uint64_t>(point[0]);
    auto& row =
        run["per_round"].emplace_back(json{{"round", round},
                                           {"loss", point[1]},
                                           {"accuracy", point[2] < 0 ? json() : json(point[2])}});
    for (const auto* unknown :
         {"loss_min", "loss_max", "accuracy_min", "accuracy_max", "train_loss", "seconds"})
      row[unknown] = nullptr;
    rounds += std::to_string(round) + ',' + json(point[1]).dump() + ',' +
              (point[2] < 0 ? "" : json(point[2]).dump()) + '\n';
  }
  return {{"run.json", run.dump(2) + '\n'}, {"rounds.csv", rounds}};
}

std::map<std::string, std::string> inputs_of(const known_run& run) {
  const auto& plan = run.plan;
  std::map<std::string, std::string> all{
      {"project", plan.project},
      {"researcher", plan.researcher},
      {"kind", to_string(plan.kind)},
      {"data.name", plan.dataset},
      {"sites", messages::listed(run.state.value("sites", plan.sites))},
      {"started from", short_id(plan.started_from)}};
  const auto text = [](const json& value) {
    auto shown = value.is_string() ? value.get<std::string>() : actors::as_text(value);
    if (!value.is_string()) std::erase(shown, '"');  // a plan has all scalars as texts
    return shown;
  };
  for (const auto& one : plan.settings.items()) all[one.key()] = text(one.value());
  for (const auto& one : plan.config.items())
    all["config " + one.key()] = actors::as_text(one.value());
  const auto add_options = [&](const programs::program_results& of, const std::string& prefix) {
    all[prefix + "program"] = of.program;
    for (const auto& [name, values] : of.options)
      all[(prefix + "--").append(name)] = messages::listed(values).substr(0, 1000);
  };
  if (run.estimates.analyses.empty()) add_options(run.estimates, "");
  for (const auto& one : run.estimates.analyses) add_options(one, one.analysis + ": ");
  for (const auto& [path, hashes] : plan.files)
    all["file " + path] =
        short_id(hashes.size() == 1 ? hashes[0] : actors::sha256(actors::as_text(hashes)));
  for (const auto& [site, result] : run.results.by_site) {
    const auto& made = result.provenance;
    all["data of " + site] = short_id(made.data_digest) +
                             (made.data_version.empty() ? "" : " (" + made.data_version + ')');
    all["program of " + site] = made.version;
  }
  std::erase_if(all, [](const auto& one) { return one.second.empty(); });
  return all;
}

std::map<std::string, names> differences_of(const std::vector<known_run>& runs) {
  std::map<std::string, names> all;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    for (auto& [name, value] : inputs_of(runs[i]))
      all.try_emplace(name, runs.size()).first->second[i] = std::move(value);
  }
  std::erase_if(all, [](const auto& one) {
    return std::ranges::count(one.second, one.second[0]) == std::ssize(one.second);
  });
  return all;
}

}  // namespace starling::deploy::federation

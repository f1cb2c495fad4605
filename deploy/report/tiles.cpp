#include "deploy/report/tiles.hpp"

#include <algorithm>
#include <cmath>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/node_names.hpp"
#include "deploy/report/page/markup.hpp"
#include "deploy/report/page/search/convergence.hpp"
#include "deploy/report/privacy/privacy_report.hpp"

namespace starling::deploy {

std::string tile(const char* name, const std::string& value, const std::string& note) {
  std::string out =
      "<dl class=\"tile\"><dt>" + std::string(name) + "</dt><dd>" + escaped(value) + "</dd>";
  if (!note.empty()) out += "<dd class=\"note\">" + escaped(note) + "</dd>";
  return out + "</dl>";
}

namespace {

std::string hashes(const report_input& input) {
  const run_result& r = input.result;
  std::string out;
  if (!r.model_hash.empty()) {
    const bool found = looked_for_least(input);
    out += std::string("<span>") + (found ? "Best point" : "Model") + ", BLAKE2b-256 <code>" +
           escaped(printable(r.model_hash)) + "</code></span>";
  }
  if (r.swarm_model && r.swarm_model->hash != r.model_hash) {
    out +=
        "<span>Swarm's model <code>" + escaped(printable(r.swarm_model->hash)) + "</code></span>";
  }
  if (!r.trace_hash.empty()) {
    out += "<span>Trace <code>" + escaped(printable(r.trace_hash)) + "</code></span>";
  }
  return out.empty() ? out : "<div class=\"hashes\">" + out + "</div>";
}

std::string speed(const run_result& r, const char* what) {
  if (!(r.samples_per_second > 0)) return "";
  return describe(measure::count, r.samples_per_second) + " " + what;
}

std::string number_of(std::uint64_t n) {
  return describe(measure::count, static_cast<double>(n));
}

std::string bytes(std::uint64_t n) {
  return describe(measure::bytes, static_cast<double>(n));
}

/// Where each host has its own data: the accuracy over all that have reported theirs, and the
/// worst.
std::string accuracy_of_hosts(const held_out_figures& held_out) {
  const held_out_figures::member* worst = nullptr;
  held_out_figures::member all;
  std::size_t hosts = 0;
  const auto accuracy = [](const held_out_figures::member& m) {
    return static_cast<double>(m.right) / static_cast<double>(m.examples);
  };
  for (const auto& one : held_out.members) {
    if (one.examples == 0) continue;
    if (worst == nullptr || accuracy(one) < accuracy(*worst)) worst = &one;
    all.examples += one.examples;
    all.right += one.right;
    ++hosts;
  }
  if (worst == nullptr || hosts < 2) return "";
  return tile("All hosts", describe(measure::fraction, accuracy(all)),
              "accuracy, as " + grouped(hosts) + " hosts report it") +
         tile("Worst host", describe(measure::fraction, accuracy(*worst)), printable(worst->name));
}

/// A host evaluates its own nodes only.
std::string accuracy_on_host(const run_result& r) {
  const auto host = printable(r.host);
  const bool own_data = r.held_out && !r.held_out->members.empty();
  auto out = tile("Accuracy", describe(measure::fraction, r.accuracy),
                  own_data ? "on the data of " + host : "of the model of " + host);
  if (own_nodes(r).count > 1) {
    out += tile("Worst node here", describe(measure::fraction, r.accuracy_min), "accuracy");
  }
  return own_data ? out + accuracy_of_hosts(*r.held_out) : out;
}

/// Where the target is a number, nothing is right or wrong.
std::string how_good(const run_result& r) {
  if (r.held_out && r.held_out->labels.empty()) {
    return tile("Typical error", describe(measure::real, r.held_out->rmse),
                "root mean square, in the target's unit");
  }
  if (std::isnan(r.accuracy) && !std::isnan(r.loss) && !r.held_out) return "";
  if (!r.host.empty()) return accuracy_on_host(r);
  const bool pooled = r.held_out && r.held_out->members.size() > 1;
  return tile("Accuracy", describe(measure::fraction, r.accuracy), "of the final model") +
         tile("Worst honest node", describe(measure::fraction, r.accuracy_min),
              pooled ? "accuracy on the data of all" : "accuracy");
}

std::string policy_tiles(const run_result& r) {
  const auto error = r.metrics.find("return_standard_error");
  auto out =
      tile("Return", describe(measure::real, 0 - r.loss),
           error == r.metrics.end() ? "mean in evaluation"
                                    : "standard error " + describe(measure::real, error->second));
  if (!std::isnan(r.accuracy))
    out += tile("Success", describe(measure::fraction, r.accuracy), "of the episodes");
  if (const auto rate = r.metrics.find("collision_rate"); rate != r.metrics.end()) {
    out += tile("Collisions", describe(measure::fraction, rate->second), "of the fleet's trips");
  }
  return out + tile("Environment steps", number_of(r.samples), speed(r, "a second"));
}

std::string learned(const run_result& r) {
  if (r.reinforcement) return policy_tiles(r);
  return how_good(r) +
         tile("Loss", describe(measure::real, r.loss),
              r.host.empty() ? "on held-out data" : "on held-out data, here") +
         tile("Examples processed", number_of(r.samples), speed(r, "samples/s"));
}

/// Where the best point lies, as long as one can read it; else in how many dimensions.
std::string where(const report_input& input) {
  const run_result& r = input.result;
  constexpr std::size_t shown_max = 3;
  if (r.model.precision() != messages::precision::float64) return "";
  if (input.objective && !input.objective->cities.empty()) {
    return "through " + grouped(r.model.size()) + " cities";
  }
  if (r.model.size() > shown_max) return "of " + grouped(r.model.size()) + " dimensions";
  std::string out;
  for (const double x : r.model.doubles()) {
    out += (out.empty() ? "at (" : ", ") + describe(measure::real, x);
  }
  return out.empty() ? out : out + ")";
}

std::string found(const report_input& input) {
  const run_result& r = input.result;
  std::string out = tile("Best value", describe(measure::real, r.loss), where(input));
  if (input.objective && input.objective->minimum) {
    const double least = *input.objective->minimum;
    out += tile("Above the minimum", describe(measure::real, std::max(r.loss - least, 0.0)),
                "which is " + describe(measure::real, least));
  }
  if (std::isfinite(r.accuracy)) {
    out += tile("Accuracy", describe(measure::fraction, r.accuracy), "on held-out data");
  }
  const auto calls = r.samples + (input.has_earlier_layout ? 0 : r.claims_checked);
  return out + tile("Evaluations", number_of(calls), speed(r, "a second")) +
         tile("Claims checked", grouped(r.claims_checked), "values that others reported");
}

std::string search_tiles(const run_result& r) {
  const auto& counts = r.search->counts;
  return tile("Best value", describe(measure::real, r.loss), "lower is better") +
         tile("Evaluations", grouped(counts.evaluations),
              counts.budget > 0 ? "of a budget of " + grouped(counts.budget) : "all calls") +
         tile("Failed", grouped(counts.failed), "with those that took too long") +
         tile("Checks", grouped(counts.checks), "of other hosts' values") +
         tile("Time", describe(measure::seconds, r.seconds),
              r.virtual_seconds > 0 ? describe(measure::seconds, r.virtual_seconds) + " virtual"
                                    : "since the last start");
}

}  // namespace

std::string tiles(const report_input& input) {
  const run_result& r = input.result;
  if (r.search) return "<div class=\"tiles\">" + search_tiles(r) + "</div>" + hashes(input);
  std::uint64_t refused = 0;
  std::uint64_t accepted = 0;
  std::uint64_t down_weighted = 0;
  for (const round_report& report : r.per_round) {
    accepted += report.used.value_or(report.accepted);
    refused += report.verdicts ? report.rejected() : total(report.refused);
    down_weighted += report.verdicts ? report.down_weighted() : 0;
  }
  std::string out = "<div class=\"tiles\">";
  out += looked_for_least(input) ? found(input) : learned(r);
  if (r.privacy) {
    out += tile(
        "Epsilon", epsilon_text(r.privacy->epsilon),
        r.privacy->seeded ? "NOT PRIVATE: seeded noise" : "for each " + printable(r.privacy->unit));
  }
  out += tile("Rounds", grouped(r.rounds),
              r.best_round == 0 ? "closed" : "the result is from round " + grouped(r.best_round));
  out += tile("Time", describe(measure::seconds, r.seconds),
              r.virtual_seconds > 0 ? describe(measure::seconds, r.virtual_seconds) + " virtual"
                                    : "wall clock");
  out += tile("Sent", bytes(r.bytes_sent),
              r.host.empty() ? "encoded size, within one process" : "to other hosts");
  out += tile("Updates rejected", number_of(refused),
              number_of(accepted) + " accepted" +
                  (down_weighted > 0 ? ", " + number_of(down_weighted) + " down-weighted" : ""));
  out += tile("Restarts", grouped(r.restarts), "of crashed nodes");
  out +=
      tile("Memory", r.peak_rss_bytes == 0 ? "–" : bytes(r.peak_rss_bytes),
           "resident at peak" + (r.script_peak_rss_bytes > 0
                                     ? ", and " + bytes(r.script_peak_rss_bytes) + " in the scripts"
                                     : ""));
  return out + "</div>" + hashes(input);
}

}  // namespace starling::deploy

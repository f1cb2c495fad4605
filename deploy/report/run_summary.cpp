#include "deploy/report/run_summary.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "actors/core/reports/program_outcome.hpp"
#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/node_names.hpp"
#include "deploy/report/held_out/precision_recall.hpp"
#include "deploy/report/members/kept_out.hpp"
#include "deploy/report/members/record_json.hpp"
#include "deploy/report/privacy/privacy_report.hpp"
#include "deploy/report/search/best_point.hpp"
#include "deploy/report/table_report.hpp"
#include "messages/text/printable.hpp"

namespace starling::deploy {

namespace {

std::string summary_text(measure unit, double value) {
  return describe(unit, value, "-");
}

std::string byte_size(std::uint64_t n) {
  return summary_text(measure::bytes, static_cast<double>(n));
}

std::string listed_adversaries(const run_result& result) {
  const auto& nodes = result.adversaries;
  constexpr std::size_t listed_max = 10;
  std::string out;
  for (std::size_t i = 0; i < std::min(nodes.size(), listed_max); ++i) {
    out += (i == 0 ? "" : ", ") + node_name(result, nodes[i].value);
  }
  if (nodes.size() > listed_max) out += " and " + grouped(nodes.size() - listed_max) + " more";
  return out;
}

std::string shown_point(std::span<const double> point) {
  constexpr std::size_t shown_max = 6;
  std::string out = "(";
  for (std::size_t i = 0; i < std::min(point.size(), shown_max); ++i) {
    out += (i == 0 ? "" : ", ") + summary_text(measure::real, point[i]);
  }
  if (point.size() > shown_max) out += ", … " + grouped(point.size() - shown_max) + " more";
  return out + ")";
}

/// Each update once.
refusal_counts counts_of(const run_result& result) {
  refusal_counts sum{};
  for (const round_report& r : result.per_round) {
    const auto counts = r.verdicts.value_or(r.refused);
    for (std::size_t i = 0; i < sum.size(); ++i) {
      sum[i] += is_unused(static_cast<messages::refusal>(i)) ? r.refused[i] : counts[i];
    }
  }
  return sum;
}

/// "ant.csv 93.5 %, bee.csv 81.2 %; 90.1 % over these 2", the least good first.
std::string by_member_text(const held_out_figures& f) {
  constexpr std::size_t shown_max = 4;
  const bool classes = !f.labels.empty();
  std::vector<std::pair<double, std::string>> all;
  for (const auto& m : f.members) {
    if (m.examples == 0) continue;
    const double right = static_cast<double>(m.right) / static_cast<double>(m.examples);
    all.emplace_back(classes ? right : -m.rmse,
                     printable(m.name) + ' ' +
                         (classes ? summary_text(measure::fraction, right)
                                  : summary_text(measure::real, m.rmse)));
  }
  std::ranges::stable_sort(all, {}, &std::pair<double, std::string>::first);
  std::string out;
  for (std::size_t i = 0; i < std::min(all.size(), shown_max); ++i) {
    out += (i == 0 ? "" : ", ") + all[i].second;
  }
  if (all.size() > shown_max) out += ", then " + grouped(all.size() - shown_max) + " better ones";
  if (all.size() < 2) return out;
  double examples = 0;
  double sum = 0;  // of what was right, or of squared errors
  for (const auto& m : f.members) {
    const auto count = static_cast<double>(m.examples);
    examples += count;
    sum += classes ? static_cast<double>(m.right) : m.rmse * m.rmse * count;
  }
  return out + "; " +
         (classes ? summary_text(measure::fraction, sum / examples)
                  : summary_text(measure::real, std::sqrt(sum / examples))) +
         " over these " + grouped(all.size());
}

/// Means over the nodes, each on what is held out for it.
std::string own_beside_joint(const std::vector<personal_result>& all) {
  double own = 0, joint = 0, count = 0;
  bool classes = true;
  for (const auto& one : all) {
    if (one.examples == 0) continue;
    classes = !std::isnan(one.accuracy);
    own += classes ? one.accuracy : one.loss;
    joint += classes ? one.joint_accuracy : one.joint_loss;
    ++count;
  }
  const auto unit = classes ? measure::fraction : measure::real;
  return (classes ? "" : "loss ") + summary_text(unit, own / count) +
         "   the joint model on the same examples " + summary_text(unit, joint / count);
}

/// A host evaluates its own nodes only.
std::string beside_accuracy(const run_result& result) {
  const auto worst = summary_text(measure::fraction, result.accuracy_min);
  if (result.host.empty()) return "   worst honest node " + worst;
  const bool own_data = result.held_out && !result.held_out->members.empty();
  return std::string(own_data ? "   on this host's data" : "   on this host") +
         (own_nodes(result).count > 1 ? ", its worst honest node " + worst : "");
}

std::string sent_in_words(const run_result& result) {
  if (result.host.empty()) return byte_size(result.bytes_sent);
  return byte_size(result.bytes_sent) +
         " to other hosts   all messages, uncompressed: " + byte_size(result.bytes_encoded);
}

std::string reasons_text(const refusal_counts& sum, reason_filter shown) {
  std::string out;
  for (std::size_t i = 0; i < sum.size(); ++i) {
    if (sum[i] == 0 || !shown(static_cast<messages::refusal>(i))) continue;
    out +=
        (out.empty() ? "" : ", ") + std::string(messages::refusal_names[i]) + " " + grouped(sum[i]);
  }
  return out.empty() ? "none" : out;
}

std::string agent_name(const run_result& result, const std::string& name) {
  const bool lies = std::ranges::any_of(
      result.adversaries, [&](auto id) { return group_name(result, id.value) == name; });
  return printable(name) + (lies ? " (adversary)" : "");
}

std::string agent_in_words(std::map<std::string, std::uint64_t> counted) {
  std::string text =
      "updates " + grouped(counted["updates"]) + ", on air " +
      summary_text(measure::seconds, static_cast<double>(counted["airtime_milliseconds"]) / 1000);
  for (const auto& [what, n] : counted) {
    const bool notable =
        what.starts_with("rounds_") || what.starts_with("refused") || what == "signatures_verified";
    if (notable && n > 0) text += ", " + what + ' ' + grouped(n);
  }
  return text;
}

std::string summary_line(std::string label, const std::string& value) {
  label.resize(std::max<std::size_t>(13, label.size() + 1), ' ');
  return "  " + label + value + "\n";
}

std::string privacy_lines(const privacy_summary& privacy) {
  const auto local = local_figures_text(privacy);
  return summary_line("privacy", privacy_text(privacy)) +
         (local.empty() ? "" : summary_line("not covered", local));
}

std::string peak_memory_text(const run_result& result) {
  const auto scripts = result.script_peak_rss_bytes;
  return byte_size(result.peak_rss_bytes) + " at peak" +
         (scripts > 0 ? ", and " + byte_size(scripts) + " in the scripts" : "");
}

/// The last lines of a summary.
std::string hash_lines(const run_result& result, bool particles) {
  std::string out;
  if (result.agreed) {
    out += summary_line("record", sites_text(*result.agreed));
    out += summary_line("run id", printable(result.run_id));
  }

  if (!result.model_scope.empty()) out += summary_line("saved", printable(result.model_scope));
  if (!result.model_hash.empty()) {
    out += summary_line(particles ? "point hash" : "model hash", printable(result.model_hash));
  }
  if (const auto& agreed = result.swarm_model) {
    out += summary_line("swarm", swarm_model_text(*agreed));
    if (agreed->hash != result.model_hash)
      out += summary_line("swarm hash", printable(agreed->hash));
  }
  if (!result.trace_hash.empty()) out += summary_line("trace hash", printable(result.trace_hash));
  return out;
}

/// Empty where no class is the positive one.
std::string positive_class_summary(const run_result& result) {
  const auto& f = result.held_out;
  if (!f || !has_positive_class(*f)) return "";
  return "'" + printable(f->labels[f->positive].name) + "'   " + positive_class_line(*f);
}

std::string secure_sums_text(const secure_aggregation_summary& sums) {
  auto text = grouped(sums.buckets) + (sums.buckets == 1 ? " bucket" : " buckets");
  if (sums.sums + sums.missing > 0) {
    text += ", " + grouped(sums.sums) + " summed, " + grouped(sums.missing) + " missing, " +
            grouped(sums.dropouts) + " dropouts";
  }
  if (sums.packets_rejected > 0)
    text += ", " + grouped(sums.packets_rejected) + " rejected packets";
  if (sums.values_clipped == 0) return text;
  return text + ", " + grouped(sums.values_clipped) + " values outside secure_aggregation.range";
}

std::string quality_lines(const run_result& result, bool particles) {
  std::string out;
  out += summary_line(particles ? "best" : "loss", summary_text(measure::real, result.loss));
  if (particles) {
    out += summary_line("at", shown_point(result.model.doubles()));
    out += summary_line("claims", grouped(result.claims_checked) + " checked");
  }
  if (result.held_out && result.held_out->labels.empty()) {
    out += summary_line("error", summary_text(measure::real, result.held_out->rmse) +
                                     " root mean square, in the target's unit");
  } else if (!particles || !std::isnan(result.accuracy)) {
    out += summary_line("accuracy", summary_text(measure::fraction, result.accuracy) +
                                        (particles ? "" : beside_accuracy(result)));
  }
  if (result.held_out && !particles && result.held_out->examples > 0 &&
      result.metrics.contains("validation_loss"))
    out += summary_line("test rows", beside_trivial_model(*result.held_out));
  if (const auto own = positive_class_summary(result); !own.empty())
    out += summary_line("class", own);
  for (const auto& [name, value] : result.metrics) {
    out += summary_line(printable(name), summary_text(measure::real, value));
  }
  return out;
}

std::string policy_lines(const run_result& result) {
  const auto beside = [&](const char* name, const char* label) {
    const auto found = result.metrics.find(name);
    return found == result.metrics.end() ? "" : label + summary_text(measure::real, found->second);
  };
  std::string out =
      summary_line("return", summary_text(measure::real, 0 - result.loss) +
                                 beside("return_standard_error", ", standard error ") +
                                 beside("initial_return", ", untrained "));
  if (!std::isnan(result.accuracy)) {
    out += summary_line("success",
                        summary_text(measure::fraction, result.accuracy) + beside_accuracy(result));
  }
  for (const auto& [name, value] : result.metrics) {
    if (name == "collision_rate") {
      out += summary_line("collisions", summary_text(measure::fraction, value) + " of the trips");
    } else if (name == "episode_length") {
      out += summary_line("episodes", summary_text(measure::real, value) + " steps on average");
    } else if (name == "arrivals") {
      out += summary_line(name, summary_text(measure::count, value));
    } else if (name != "return" && name != "return_standard_error" && name != "initial_return") {
      out += summary_line(printable(name), summary_text(measure::real, value));
    }
  }
  return out;
}

std::string summary_title(const run_result& result) {
  return printable(result.name) + ": " + grouped(result.nodes) +
         (result.nodes == 1 ? " node" : " nodes") + ", seed " + std::to_string(result.seed) + "\n";
}

std::string search_summary(const run_result& result) {
  constexpr std::size_t variables_max = 20;
  const auto& found = *result.search;
  std::string out = printable(result.name) + ": " + grouped(result.nodes) +
                    (result.nodes == 1 ? " worker" : " workers") + ", seed " +
                    std::to_string(result.seed) + "\n";
  if (!result.host.empty()) out += summary_line("host", printable(result.host));
  out += summary_line("stopped by", std::string(to_string(result.stopped_by)) +
                                        (result.detail.empty() ? "" : ": ") +
                                        printable(result.detail));
  for (const auto& warning : result.warnings)
    out += summary_line("warning", printable(warning.substr(0, warning.find('\n'))));
  if (std::isfinite(result.loss)) out += summary_line("best", value_text(result.loss));
  for (std::size_t i = 0; i < std::min(found.point.size(), variables_max); ++i) {
    out += summary_line(i == 0 ? "at" : "",
                        printable(found.point[i].name + " = " + value_text(found.point[i].value)));
  }
  if (found.point.size() > variables_max)
    out += summary_line("", "and " + grouped(found.point.size() - variables_max) + " more");
  for (const auto& one : found.constraints)
    out += summary_line("constraint", printable(one.name + " = " + value_text(one.value)));
  out += summary_line("evaluations", evaluations_text(found.counts));
  out += summary_line("rounds", grouped(result.rounds));
  out += summary_line("time", summary_text(measure::seconds, result.seconds));
  return out + hash_lines(result, true);
}

std::string program_summary(const run_result& result) {
  const auto& program = *result.program;
  std::string out = printable(result.name) + ": " + grouped(program.sites.size()) +
                    (program.sites.size() == 1 ? " site\n" : " sites\n");
  out += summary_line("program", program.hash);
  if (!result.host.empty()) out += summary_line("host", printable(result.host));
  out += summary_line("stopped by", std::string(to_string(result.stopped_by)) +
                                        (result.detail.empty() ? "" : ": ") +
                                        printable(result.detail));
  out += summary_line("rounds", grouped(result.rounds));
  if (program.masked) out += summary_line("sums", "masked: the centre sees only their totals");
  for (const auto& site : program.sites_here) {
    out +=
        summary_line("sent", printable(site.name) + ": " + grouped(site.numbers_sent) + " numbers" +
                                 (site.outputs.empty() ? "" : "; its outputs are in --json"));
  }
  out += hash_lines(result, false);
  return program.results_text.empty() ? out : out + '\n' + program.results_text;
}

}  // namespace

std::string summary(const run_result& result, std::string_view diagnosis) {
  if (result.program) return program_summary(result);
  if (result.search) return search_summary(result);
  std::string out = summary_title(result);
  const auto line = [&](const std::string& label, const std::string& value) {
    out += summary_line(label, value);
  };
  const bool told = !result.detail.empty() && diagnosis.empty();
  if (!result.host.empty()) {
    line("host", printable(result.host) + ", node numbers: " + node_range(own_nodes(result)));
  }
  line("stopped by",
       std::string(to_string(result.stopped_by)) + (told ? ": " + printable(result.detail) : ""));
  if (!diagnosis.empty()) line("diagnosis", printable(diagnosis));
  for (const auto& warning : result.warnings) line("warning", printable(warning));
  line("rounds",
       grouped(result.rounds) +
           (result.best_round == 0 ? ""
                                   : "   the result is from round " + grouped(result.best_round)));
  if (result.privacy) out += privacy_lines(*result.privacy);
  const bool particles = result.model.precision() == messages::precision::float64;
  out += result.reinforcement ? policy_lines(result) : quality_lines(result, particles);
  if (result.held_out && !result.held_out->members.empty()) {
    line("by site", by_member_text(*result.held_out));
  }
  if (!result.personal.empty()) line("personal", own_beside_joint(result.personal));
  if (!result.sites.empty() && !std::isnan(result.sites.front().loss))
    line("alone", own_beside_joint(result.sites));
  for (const auto& [name, counted] : result.agents)
    line("agent", agent_name(result, name) + ": " + agent_in_words(counted));
  const char* const samples = result.reinforcement ? "steps" : "examples";
  line(particles ? "evaluations" : samples,
       summary_text(measure::count, static_cast<double>(result.samples + result.claims_checked)) +
           "   " + summary_text(measure::count, result.samples_per_second) + " a second");
  line("time", summary_text(measure::seconds, result.seconds) +
                   (result.virtual_seconds > 0
                        ? "   virtual " + summary_text(measure::seconds, result.virtual_seconds)
                        : ""));
  line("sent", sent_in_words(result));
  if (const auto& sums = result.secure_aggregation) {
    line("secure sums", secure_sums_text(*sums));
    line("", printable(sums->protection));
  }
  const refusal_counts counts = counts_of(result);
  line("rejected", reasons_text(counts, is_rejection));
  if (total(counts, is_down_weighting) > 0)
    line("less weight", reasons_text(counts, is_down_weighting));
  if (const auto flagged = counts[static_cast<std::size_t>(messages::refusal::suspected)])
    line("suspected", grouped(flagged) + ", used all the same");
  if (late(counts) + repeated(counts) > 0) {
    line("unused", grouped(late(counts)) + " that came late, " + grouped(repeated(counts)) +
                       " that came twice");
  }
  if (result.guarantee_lost_in > 0) {
    line("guarantee", "gone since round " + grouped(result.guarantee_lost_in) +
                          ": more nodes are suspected than the rule tolerates");
  }
  if (!result.adversaries.empty()) line("adversaries", listed_adversaries(result));
  // Particles follow the best claim: that the others count for little says nothing about them.
  if (const auto who = kept_out(result); !particles && !who.empty()) line("excluded", who);
  if (result.restarts > 0) line("restarts", grouped(result.restarts));
  if (result.peak_rss_bytes > 0) line("memory", peak_memory_text(result));
  out += hash_lines(result, particles);
  return result.generated.empty()
             ? out
             : out + "generated:\n" + messages::printable_lines(result.generated) + '\n';
}

}  // namespace starling::deploy

#include "deploy/report/run_json.hpp"

#include <cmath>
#include <limits>
#include <nlohmann/json.hpp>
#include <optional>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/json_values.hpp"
#include "deploy/report/figures/program_json.hpp"
#include "deploy/report/held_out/held_out_json.hpp"
#include "deploy/report/members/counted_json.hpp"
#include "deploy/report/members/record_json.hpp"
#include "deploy/report/members/stages.hpp"
#include "deploy/report/privacy/privacy_report.hpp"
#include "deploy/report/reinforcement/reinforcement_json.hpp"
#include "deploy/report/search/search_json.hpp"

namespace starling::deploy {

namespace {

using json = nlohmann::json;
using ordered = nlohmann::ordered_json;  // inserts in linear time: for small objects only
using messages::failure;
using messages::node_id;
using messages::refusal_kinds;
using messages::refusal_names;

constexpr std::size_t run_bytes_max = 256U << 20U;

ordered to_object(const refusal_counts& counts, bool with_zeros) {
  ordered object = ordered::object();
  for (std::size_t i = 0; i < refusal_kinds; ++i) {
    const auto count = is_unused(static_cast<messages::refusal>(i)) ? 0 : counts[i];
    if (with_zeros || count > 0) object[std::string(refusal_names[i])] = count;
  }
  return object;
}

/// What came too late or twice.
ordered unused(const refusal_counts& counts) {
  return {{"late", late(counts)}, {"duplicate", repeated(counts)}};
}
/// Refused, or counted for less.
bool any_refused(const refusal_counts& counts) {
  return !to_object(counts, false).empty();
}
bool any_unused(const refusal_counts& counts) {
  return late(counts) + repeated(counts) > 0;
}

ordered to_object(const std::map<std::string, double>& metrics) {
  ordered out = ordered::object();
  for (const auto& [name, value] : metrics) out[printable(name)] = json_number<ordered>(value);
  return out;
}

ordered to_object(const round_report& r) {
  ordered out = {{"round", r.round},
                 {"loss", json_number<ordered>(r.loss)},
                 {"accuracy", json_number<ordered>(r.accuracy)},
                 {"loss_min", json_number<ordered>(r.loss_min)},
                 {"loss_max", json_number<ordered>(r.loss_max)},
                 {"accuracy_min", json_number<ordered>(r.accuracy_min)},
                 {"accuracy_max", json_number<ordered>(r.accuracy_max)},
                 {"train_loss", json_number<ordered>(r.train_loss)},
                 {"accepted", r.accepted},
                 {"refused", total(r.refused)},
                 {"refused_by_reason", to_object(r.refused, false)},
                 {"failed", r.failed},
                 {"live_nodes", r.live_nodes},
                 {"seconds", json_number<ordered>(r.seconds)},
                 {"bytes", r.bytes}};
  if (r.used) out["used"] = *r.used;
  if (r.verdicts) {
    out["rejected"] = r.rejected();
    out["down_weighted"] = r.down_weighted();
    out["verdicts"] = to_object(*r.verdicts, false);
  }
  if (r.silent > 0) out["silent"] = r.silent;
  if (any_unused(r.refused)) out["unused"] = unused(r.refused);
  if (!std::isnan(r.loss_median)) out["loss_median"] = json_number<ordered>(r.loss_median);
  if (!std::isnan(r.diversity)) out["diversity"] = json_number<ordered>(r.diversity);
  if (!std::isnan(r.epsilon)) out["epsilon"] = json_number<ordered>(r.epsilon);
  if (r.evaluations > 0) out["evaluations"] = r.evaluations;
  if (!r.positions.empty()) out["positions"] = r.positions;
  if (!r.metrics.empty()) out["metrics"] = to_object(r.metrics);
  if (!r.committed.empty()) {
    out["committed"] = printable(r.committed);
    out["term"] = r.term;
  }
  return out;
}

ordered to_object(const secure_aggregation_summary& sums) {
  return {{"protection", printable(sums.protection)},
          {"buckets", sums.buckets},
          {"sums", sums.sums},
          {"missing", sums.missing},
          {"dropouts", sums.dropouts},
          {"values_clipped", sums.values_clipped},
          {"packets_rejected", sums.packets_rejected}};
}

refusal_counts refused_in_all(const run_result& result) {
  refusal_counts sum{};
  for (const round_report& r : result.per_round) {
    for (std::size_t i = 0; i < refusal_kinds; ++i) sum[i] += r.refused[i];
  }
  return sum;
}

ordered summary_json(const run_result& result, std::string_view diagnosis) {
  ordered out = {{"name", printable(result.name)},
                 {"seed", result.seed},
                 // Many readers round a number above 2^53.
                 {"seed_text", std::to_string(result.seed)},
                 {"nodes", result.nodes},
                 {"rounds", result.rounds},
                 {"stopped_by", std::string(to_string(result.stopped_by))},
                 {"detail", printable(result.detail)},
                 {"diagnosis", printable(diagnosis)},
                 {"loss", json_number<ordered>(result.loss)},
                 {"accuracy", json_number<ordered>(result.accuracy)},
                 {"accuracy_min", json_number<ordered>(result.accuracy_min)},
                 {"samples", result.samples},
                 {"seconds", json_number<ordered>(result.seconds)}};
  if (result.stopped_by == stop_reason::hosts_gone || result.finished_elsewhere)
    out["finished_elsewhere"] = result.finished_elsewhere;
  if (!result.run_id.empty()) out["run_id"] = printable(result.run_id);
  if (!result.rule.empty()) out["rule"] = printable(result.rule);
  if (!result.model_scope.empty()) out["model_scope"] = printable(result.model_scope);
  for (const auto& warning : result.warnings) out["warnings"].push_back(printable(warning));
  if (!result.metrics.empty()) out["metrics"] = to_object(result.metrics);
  if (result.best_round > 0) out["best_round"] = result.best_round;
  if (!std::isnan(result.backdoor_success)) out["backdoor_success"] = result.backdoor_success;
  if (result.virtual_seconds > 0)
    out["virtual_seconds"] = json_number<ordered>(result.virtual_seconds);
  out["samples_per_second"] = json_number<ordered>(result.samples_per_second);
  out["bytes_sent"] = result.bytes_sent;
  if (!result.host.empty()) {
    out["bytes_encoded"] = result.bytes_encoded;
    out["host"] = printable(result.host);
  }
  for (const auto& g : result.groups) {
    out["node_groups"].push_back(
        {{"name", printable(g.name)}, {"first", g.first}, {"count", g.count}});
  }
  out["restarts"] = result.restarts;
  out["peak_rss_bytes"] = result.peak_rss_bytes;
  if (result.script_peak_rss_bytes > 0) out["script_peak_rss_bytes"] = result.script_peak_rss_bytes;
  if (!result.generated.empty()) out["generated"] = result.generated;
  out["model_hash"] = printable(result.model_hash);
  if (const auto& agreed = result.swarm_model) {
    out["swarm_model"] = {{"hash", printable(agreed->hash)},
                          {"loss", json_number<ordered>(agreed->loss)},
                          {"accuracy", json_number<ordered>(agreed->accuracy)},
                          {"hosts", agreed->hosts}};
  }
  if (const auto& own = result.host_model) {
    out["host_model"] = {{"hash", printable(own->hash)},
                         {"loss", json_number<ordered>(own->loss)},
                         {"accuracy", json_number<ordered>(own->accuracy)}};
  }
  if (!result.trace_hash.empty()) out["trace_hash"] = printable(result.trace_hash);
  if (result.model.precision() == messages::precision::float64) {
    const auto point = result.model.doubles();
    out["best_point"] = std::vector<double>(point.begin(), point.end());
    out["claims_checked"] = result.claims_checked;
  }
  if (result.guarantee_lost_in > 0) out["guarantee_lost_in"] = result.guarantee_lost_in;
  const refusal_counts all = refused_in_all(result);
  out["refused"] = to_object(all, true);
  out["unused"] = unused(all);
  if (const auto& sums = result.secure_aggregation) out["secure_aggregation"] = to_object(*sums);
  if (result.program) out["program"] = program_object(*result.program);
  if (!result.agents.empty()) out["agents"] = result.agents;
  if (!result.between_hosts.empty()) out["between_hosts"] = result.between_hosts;
  return out;
}

/// Appends `items` to an array or object that `open` and `close` delimit, one to a line.
template <class Items, class Write>
void append_lines(std::string& text, const char* open, const Items& items, const char* close,
                  const Write& write) {
  text += open;
  const char* separator = "\n    ";
  for (const auto& item : items) {
    text += separator;
    write(item);
    separator = ",\n    ";
  }
  text += (std::empty(items) ? "" : "\n  ") + std::string(close);
}

round_report to_round(const json& object, std::size_t index,
                      std::optional<std::string>& complaint) {
  round_report r;
  object_reader in(object, "per_round[" + std::to_string(index) + "].", complaint);
  in.require("round");
  in.read("round", r.round);
  in.read("loss", r.loss);
  in.read("accuracy", r.accuracy);
  in.read("loss_min", r.loss_min);
  in.read("committed", r.committed);
  in.read("term", r.term);
  in.read("loss_max", r.loss_max);
  in.read("accuracy_min", r.accuracy_min);
  in.read("accuracy_max", r.accuracy_max);
  in.read("train_loss", r.train_loss);
  in.read("accepted", r.accepted);
  in.read("refused_by_reason", r.refused);  // older files have all reasons there
  in.read("unused", r.refused);
  if (in.find("used") != nullptr) in.read("used", r.used.emplace());
  if (in.find("verdicts") != nullptr) in.read("verdicts", r.verdicts.emplace());
  in.read("silent", r.silent);
  in.read("failed", r.failed);
  in.read("live_nodes", r.live_nodes);
  in.read("seconds", r.seconds);
  in.read("bytes", r.bytes);
  in.read("loss_median", r.loss_median);
  in.read("epsilon", r.epsilon);
  in.read("diversity", r.diversity);
  in.read("evaluations", r.evaluations);
  in.read("metrics", r.metrics);
  std::vector<double> positions;
  in.read("positions", positions);
  r.positions.assign(positions.begin(), positions.end());
  return r;
}

void read_stop_reason(object_reader& in, stop_reason& out) {
  std::string name;
  in.require("stopped_by");
  in.read("stopped_by", name);
  for (unsigned char i = 0; i <= static_cast<unsigned char>(last_stop_reason); ++i) {
    if (name != to_string(static_cast<stop_reason>(i))) continue;
    out = static_cast<stop_reason>(i);
    return;
  }
  in.complain(
      "stopped_by",
      "one of rounds_done, loss_reached, interrupted, quorum_lost, node_failed, hosts_gone, "
      "no_improvement, banned, privacy_budget, program_stopped, nothing_trained, no_agreement, "
      "evaluations_done, evaluations_failed, nothing_found, diverged");
}

void read_adversaries(object_reader& in, std::vector<node_id>& out) {
  const json* adversaries = in.array("adversaries");
  if (adversaries == nullptr) return;
  for (const json& adversary : *adversaries) {
    if (!adversary.is_number_unsigned() ||
        adversary.get<std::uint64_t>() > std::numeric_limits<std::uint32_t>::max()) {
      return in.complain("adversaries", "an array of node numbers");
    }
    out.push_back(node_id{adversary.get<std::uint32_t>()});
  }
}

std::optional<node_id> to_node(const std::string& text) {
  if (text.empty() || text.size() > 10 ||
      text.find_first_not_of("0123456789") != std::string::npos) {
    return std::nullopt;
  }
  const unsigned long long number = std::stoull(text);
  if (number > std::numeric_limits<std::uint32_t>::max()) return std::nullopt;
  return node_id{static_cast<std::uint32_t>(number)};
}

void read_peers(object_reader& in, const char* member, std::map<node_id, refusal_counts>& out) {
  const json* peers = in.find(member);
  if (peers == nullptr) return;
  if (!peers->is_object()) return in.complain(member, "an object");
  for (const auto& [key, counts] : peers->items()) {
    const std::optional<node_id> peer = to_node(key);
    if (!peer) return in.complain(member, "an object keyed by node numbers");
    std::optional<std::string> complaint;
    object_reader reader(counts, "", complaint);
    for (std::size_t i = 0; i < refusal_kinds; ++i) {
      reader.read(std::string(refusal_names[i]).c_str(), out[*peer][i]);
    }
    if (complaint) {
      return in.complain(std::string(member) + "." + key, "an object of counts by reason");
    }
  }
}

void read_reputation(object_reader& in, std::map<node_id, double>& out) {
  const json* peers = in.find("reputation");
  if (peers == nullptr) return;
  if (!peers->is_object()) return in.complain("reputation", "an object");
  for (const auto& [key, value] : peers->items()) {
    const std::optional<node_id> peer = to_node(key);
    if (!peer || !value.is_number()) {
      return in.complain("reputation", "an object of numbers, keyed by node numbers");
    }
    out[*peer] = value.get<double>();
  }
}

void read_groups(object_reader& in, std::vector<node_group>& out,
                 std::optional<std::string>& complaint) {
  const json* groups = in.array("node_groups");
  for (std::size_t i = 0; groups != nullptr && i < groups->size() && !complaint; ++i) {
    object_reader one((*groups)[i], "node_groups[" + std::to_string(i) + "].", complaint);
    auto& group = out.emplace_back();
    one.read("name", group.name);
    one.read("first", group.first);
    one.read("count", group.count);
  }
}

void read_finished_elsewhere(object_reader& in, run_result& out) {
  const json* member = in.find("finished_elsewhere");
  if (member == nullptr) {  // releases up to 0.5.0 stored it only as these words
    out.finished_elsewhere = out.detail.ends_with(": the run has finished there");
  } else if (member->is_boolean()) {
    out.finished_elsewhere = member->get<bool>();
  } else {
    in.complain("finished_elsewhere", "true or false");
  }
}

void read_head(object_reader& in, run_result& out) {
  in.require("name");
  in.read("name", out.name);
  in.read("seed", out.seed);
  in.read("nodes", out.nodes);
  in.read("rounds", out.rounds);
  read_stop_reason(in, out.stopped_by);
  in.read("detail", out.detail);
  read_finished_elsewhere(in, out);
  in.read("run_id", out.run_id);
  in.read("rule", out.rule);
  in.read("model_scope", out.model_scope);
  in.read("loss", out.loss);
  in.read("accuracy", out.accuracy);
  in.read("accuracy_min", out.accuracy_min);
  in.read("best_round", out.best_round);
  in.read("backdoor_success", out.backdoor_success);
  in.read("metrics", out.metrics);
  in.read("samples", out.samples);
  in.read("seconds", out.seconds);
  in.read("virtual_seconds", out.virtual_seconds);
  in.read("samples_per_second", out.samples_per_second);
  in.read("bytes_sent", out.bytes_sent);
  in.read("bytes_encoded", out.bytes_encoded);
  in.read("host", out.host);
  in.read("restarts", out.restarts);
  in.read("peak_rss_bytes", out.peak_rss_bytes);
  in.read("script_peak_rss_bytes", out.script_peak_rss_bytes);
  in.read("generated", out.generated);
  in.read("model_hash", out.model_hash);
  in.read("trace_hash", out.trace_hash);
  in.read("claims_checked", out.claims_checked);
  in.read("guarantee_lost_in", out.guarantee_lost_in);
  std::vector<double> best;
  in.read("best_point", best);
  if (!best.empty()) out.model = messages::tensor(std::span<const double>(best));
}

}  // namespace

std::string to_json(const run_result& result, std::string_view diagnosis) {
  std::string text = summary_json(result, diagnosis).dump(2);
  text.erase(text.size() - 2);  // "\n}"
  if (result.privacy) text += ",\n  \"privacy\": " + privacy_json(*result.privacy);
  if (result.agreed) text += ",\n  \"result_record\": " + record_json(*result.agreed);
  const auto by_peer = [&](const char* open, const std::map<node_id, refusal_counts>& all,
                           bool wanted(const refusal_counts&), auto&& counts_of) {
    std::map<node_id, refusal_counts> some;
    for (const auto& [peer, counts] : all) {
      if (wanted(counts)) some.emplace(peer, counts);
    }
    append_lines(text, open, some, "}", [&](const auto& entry) {
      text += '"' + std::to_string(entry.first.value) + "\": " + counts_of(entry.second).dump();
    });
  };
  const auto by_reason = [](const refusal_counts& counts) { return to_object(counts, false); };
  by_peer(",\n  \"refused_by_peer\": {", result.refused_by_peer, any_refused, by_reason);
  by_peer(",\n  \"unused_by_peer\": {", result.refused_by_peer, any_unused, unused);
  if (!result.verdicts_by_peer.empty())
    by_peer(",\n  \"verdicts_by_peer\": {", result.verdicts_by_peer, any_refused, by_reason);
  text += counted_members(result.counted) + held_out_member(result.held_out.get()) +
          personal_member(result.personal) + sites_member(result.sites) + sums_member(result.sums) +
          reinforcement_member(result) + stages_member(result.stages) +
          search_member(result.search.get());
  if (!result.reputation.empty()) {
    append_lines(text, ",\n  \"reputation\": {", result.reputation, "}", [&](const auto& entry) {
      text += '"' + std::to_string(entry.first.value) +
              "\": " + json_number<ordered>(entry.second).dump();
    });
  }
  text += ",\n  \"adversaries\": [";
  for (const node_id adversary : result.adversaries) {
    if (text.back() != '[') text += ", ";
    text += std::to_string(adversary.value);
  }
  append_lines(text, "],\n  \"per_round\": [", result.per_round, "]",
               [&](const round_report& r) { text += to_object(r).dump(); });
  return text + "\n}\n";
}

messages::result<run_result, std::string> from_json(std::string_view text, std::string* diagnosis) {
  if (text.size() > run_bytes_max) return failure{std::string("the text exceeds 256 MiB")};
  const json root = json::parse(text, nullptr, false);
  if (root.is_discarded()) return failure{std::string("the text is not JSON")};
  run_result out;
  std::optional<std::string> complaint;
  object_reader in(root, "", complaint);
  read_head(in, out);
  if (const json* agreed = in.find("swarm_model")) {
    object_reader model(*agreed, "swarm_model.", complaint);
    model.read("hash", out.swarm_model.emplace().hash);
    model.read("loss", out.swarm_model->loss);
    model.read("accuracy", out.swarm_model->accuracy);
    model.read("hosts", out.swarm_model->hosts);
  }
  if (const json* own = in.find("host_model")) {
    object_reader model(*own, "host_model.", complaint);
    auto& into = out.host_model.emplace();
    model.read("hash", into.hash);
    model.read("loss", into.loss);
    model.read("accuracy", into.accuracy);
  }
  if (diagnosis != nullptr) in.read("diagnosis", *diagnosis);
  read_peers(in, "refused_by_peer", out.refused_by_peer);
  read_peers(in, "unused_by_peer", out.refused_by_peer);
  read_peers(in, "verdicts_by_peer", out.verdicts_by_peer);
  read_reputation(in, out.reputation);
  read_adversaries(in, out.adversaries);
  read_groups(in, out.groups, complaint);
  if (const json* rounds = in.array("per_round"); rounds != nullptr) {
    out.per_round.reserve(rounds->size());
    for (const json& r : *rounds) {
      out.per_round.push_back(to_round(r, out.per_round.size(), complaint));
      if (complaint) break;
    }
  }
  if (root.is_object() && !complaint) complaint = read_counted(root, out.counted);
  if (root.is_object() && !complaint) complaint = read_held_out(root, out.held_out);
  if (root.is_object() && !complaint) complaint = read_personal(root, out.personal);
  if (root.is_object() && !complaint) complaint = read_sites(root, out.sites);
  if (root.is_object() && !complaint) complaint = read_sums(root, out.sums);
  if (root.is_object() && !complaint) complaint = read_privacy(root, out.privacy);
  if (root.is_object() && !complaint) complaint = read_reinforcement(root, out);
  if (root.is_object() && !complaint) complaint = read_record(root, out);
  if (root.is_object() && !complaint) complaint = read_stages(root, out.stages);
  if (root.is_object() && !complaint) complaint = read_search(root, out);
  for (auto& round : out.per_round) round.seeded_noise = out.privacy && out.privacy->seeded;
  if (complaint) return failure{*complaint};
  return out;
}

}  // namespace starling::deploy

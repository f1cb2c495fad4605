#include "actors/audit/log/log_records.hpp"

#include <cmath>

#include <nlohmann/json.hpp>

#include "messages/text/printable.hpp"
#include "messages/types/octets.hpp"

namespace starling::actors {

namespace {

using record_json = nlohmann::ordered_json;

/// Non-finite numbers become null.
log_record record_of(std::string_view type, const record_json& content) {
  return {type, content.dump(-1, ' ', false, record_json::error_handler_t::replace)};
}

/// The nodes whose updates were received, as in "0-3,7".
std::string participants_of(const std::vector<counted_node>& nodes) {
  std::string text;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (nodes[i].equal <= 0) continue;
    const auto first = i;
    while (i + 1 < nodes.size() && nodes[i + 1].equal > 0) ++i;
    text += (text.empty() ? "" : ",") + std::to_string(first);
    if (i > first) text += '-' + std::to_string(i);
  }
  return text;
}

}  // namespace

std::string log_line(const log_record& record, std::uint64_t index, messages::wall_time time,
                     std::span<const std::byte> salt) {
  auto line = R"({"index":)" + std::to_string(index) + R"(,"type":")";
  line += record.type;
  line += R"(","time_us":)" + std::to_string(time.time_since_epoch().count());
  line += R"(,"salt":")" + messages::to_hex(salt) + "\",";
  return line.append(record.content, 1);
}

log_record start_record(const run_start& start) {
  record_json out = {{"version", audit_log_version}, {"name", start.name}};
  if (!start.host.empty()) out["host"] = start.host;
  out["first_round"] = start.first_round;
  if (!start.resumed_from.empty()) out["resumed_from"] = start.resumed_from;
  if (!start.started_from.empty()) out["started_from"] = start.started_from;
  if (!start.changes.empty()) out["changes"] = start.changes;
  if (start.seeded_noise) out["not_private"] = "the noise follows from the seed";
  out["configuration"] = start.configuration;
  return record_of("start", out);
}

log_record data_record(std::string_view use, std::string_view source, std::string_view commitment) {
  return record_of("data", {{"use", use}, {"source", source}, {"commitment", commitment}});
}

log_record access_record(const data_access& access) {
  record_json out = {{"user", access.user}, {"process", access.process}};
  if (!access.host.empty()) out["host"] = access.host;
  out["source"] = access.source;
  out["use"] = access.use;
  out["purpose"] = access.purpose;
  if (access.round > 0) out["round"] = access.round;
  return record_of("access", out);
}

log_record decision_record(const audit_record& decision) {
  using kind = audit_record::kind;
  record_json out = {{"what", to_string(decision.what)}, {"round", decision.round}};
  if (decision.what != kind::rule_in_force) out["by"] = decision.by.value;
  out["rule"] = messages::printable(decision.rule);
  if (decision.what == kind::refused || decision.what == kind::unused) {
    out["peer"] = decision.peer.value;
    out["why"] = messages::to_string(decision.why);
    out["measured"] = decision.measured;
    out["limit"] = decision.limit;
  } else {
    out["detail"] = messages::printable(decision.detail);
  }
  return record_of("decision", out);
}

log_record round_record(const round_report& round, const std::vector<std::string>& hosts,
                        std::string_view model_hash) {
  record_json out = {{"round", round.round}, {"accepted", round.accepted}};
  if (!round.counted.empty()) out["participants"] = participants_of(round.counted);
  for (std::size_t i = 0; i < round.hosts.size() && i < hosts.size(); ++i) {
    const auto state = round.hosts[i];
    if (state == host_state::self || state == host_state::connected ||
        state == host_state::indirect) {
      out["hosts"].push_back(hosts[i]);
    }
  }
  if (!model_hash.empty()) out["model_hash"] = model_hash;
  if (!round.committed.empty()) out["committed"] = round.committed;
  out["loss"] = round.loss;
  out["accuracy"] = round.accuracy;
  if (!std::isnan(round.epsilon)) out["epsilon"] = round.epsilon;
  if (round.seeded_noise) out["seeded_noise"] = true;
  return record_of("round", out);
}

log_record witness_record(std::string_view host, std::string_view finding) {
  return record_of("witness", {{"host", host}, {"finding", finding}});
}

log_record result_record(const run_result& result, const file_digests& files) {
  record_json out = {{"rounds", result.rounds},
                     {"stopped_by", to_string(result.stopped_by)},
                     {"succeeded", result.succeeded()},
                     {"model_hash", result.model_hash}};
  if (result.privacy) {
    out["epsilon"] = result.privacy->epsilon;
    out["delta"] = result.privacy->delta;
    if (result.privacy->seeded) out["seeded_noise"] = true;
  }
  out["files"] = files;
  return record_of("result", out);
}

std::optional<logged_result> parse_result_line(std::string_view line) {
  try {
    const auto record = nlohmann::json::parse(line);
    if (record.at("type") != "result") return std::nullopt;
    return logged_result{record.at("succeeded").get<bool>(),
                         record.at("files").get<file_digests>()};
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

}  // namespace starling::actors

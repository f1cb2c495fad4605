#include "deploy/report/members/record_json.hpp"

#include <nlohmann/json.hpp>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/json_values.hpp"

namespace starling::deploy {

namespace {

constexpr const char* result_record_format = "starling/result/1";

signed_result record_in(const nlohmann::json& object) {
  signed_result out;
  auto& record = out.record;
  object.at("run_id").get_to(record.run_id);
  object.at("model_hash").get_to(record.model_hash);
  object.at("rounds").get_to(record.rounds);
  object.at("best_round").get_to(record.best_round);
  const auto ending = object.at("stopped_by").get<std::string>();
  constexpr auto last = static_cast<std::uint8_t>(last_stop_reason);
  while (record.stopped_by < last &&
         to_string(static_cast<stop_reason>(record.stopped_by)) != ending)
    ++record.stopped_by;
  object.at("protections").get_to(record.protections);
  record.epsilon = object.at("epsilon").get<double>();
  for (const auto& one : object.at("sites")) {
    auto& site = record.sites.emplace_back();
    one.at("host").get_to(site.host);
    one.at("peer").get_to(site.peer);
    one.at("rounds").get_to(site.rounds);
    one.at("state").get_to(site.state);
    one.at("model_hash").get_to(site.model_hash);
  }
  for (const auto& one : object.at("signatures").items())
    out.signatures.push_back({one.key(), one.value().get<std::string>()});
  object.at("dissenters").get_to(out.dissenters);
  return out;
}

}  // namespace

std::string record_json(const signed_result& agreed) {
  using object = nlohmann::ordered_json;
  const auto& record = agreed.record;
  object out = {{"format", result_record_format},
                {"run_id", record.run_id},
                {"model_hash", record.model_hash},
                {"rounds", record.rounds},
                {"best_round", record.best_round},
                {"stopped_by", to_string(static_cast<stop_reason>(record.stopped_by))},
                {"protections", record.protections},
                {"epsilon", record.epsilon.value()},
                {"sites", object::array()},
                {"signatures", object::object()},
                {"dissenters", agreed.dissenters}};
  for (const auto& site : record.sites) {
    out["sites"].push_back({{"host", site.host},
                            {"peer", site.peer},
                            {"rounds", site.rounds},
                            {"state", site.state},
                            {"model_hash", site.model_hash}});
  }
  for (const auto& one : agreed.signatures) out["signatures"][one.host] = one.value;
  return out.dump(-1, ' ', false, object::error_handler_t::replace);
}

std::optional<std::string> read_record(const nlohmann::json& run, run_result& out) {
  try {
    if (run.contains("warnings")) run.at("warnings").get_to(out.warnings);
    const auto& record = json_member(run, "result_record");
    if (record.is_null()) return std::nullopt;
    if (record.at("format") != result_record_format)
      return "result_record is from a later version of Starling";
    out.agreed = record_in(record);
    return std::nullopt;
  } catch (const nlohmann::json::exception& problem) {
    return std::string("warnings or result_record is malformed: ") + problem.what();
  }
}

std::string swarm_model_text(const agreed_model& agreed) {
  std::string text = "agreed";
  if (!std::isnan(agreed.accuracy))
    text += ", accuracy " + describe(measure::fraction, agreed.accuracy);
  if (!std::isnan(agreed.loss)) text += ", loss " + describe(measure::real, agreed.loss);
  if (agreed.hosts > 0)
    text += " over " + std::to_string(agreed.hosts) + (agreed.hosts == 1 ? " host" : " hosts");
  return text;
}

std::string sites_text(const signed_result& agreed) {
  if (agreed.record.sites.empty()) return "not signed";
  constexpr std::size_t shown_max = 12;
  std::string text;
  std::size_t shown = 0;
  for (const auto& site : agreed.record.sites) {
    if (site.rounds == 0 || ++shown > shown_max) continue;
    text.append(text.empty() ? "rounds of " : ", ")
        .append(printable(site.host))
        .append(" ")
        .append(grouped(site.rounds));
  }
  if (shown > shown_max) text += ", …";
  return text + (text.empty() ? "" : "; ") + "signed by " + grouped(agreed.signatures.size()) +
         " of " + grouped(agreed.record.sites.size()) + " hosts";
}

}  // namespace starling::deploy

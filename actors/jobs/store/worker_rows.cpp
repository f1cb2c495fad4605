#include "actors/jobs/store/worker_rows.hpp"

namespace starling::actors {

json_value telemetry_json(const messages::worker_telemetry& telemetry) {
  return {{"name", telemetry.worker_name},
          {"free_mb", telemetry.free_mb.value()},
          {"cpu_percent", telemetry.cpu_percent.value()},
          {"load", telemetry.load.value()},
          {"capabilities", telemetry.capabilities}};
}

messages::worker_telemetry telemetry_from(const json_value& object) try {
  return {.worker_name = object.value("name", ""),
          .cpu_percent = {object.at("cpu_percent").get<double>()},
          .free_mb = {object.at("free_mb").get<double>()},
          .load = {object.value("load", 0.0)},
          .capabilities = object.at("capabilities").get<std::vector<std::string>>()};
} catch (const json_value::exception&) {
  throw job_error(job_fault::invalid,
                  "telemetry has the numbers free_mb and cpu_percent, and a list of capabilities");
}

std::optional<std::string_view> stored_name(assignment_state state) {
  if (state == assignment_state::started) return "claimed";
  if (state == assignment_state::answered) return "answered";
  if (state == assignment_state::lost) return "lost";
  return std::nullopt;
}

void from_name(std::string_view name, assignment_state& into) {
  for (const auto state :
       {assignment_state::started, assignment_state::answered, assignment_state::lost}) {
    if (stored_name(state) != name) continue;
    into = state;
    return;
  }
  throw job_error(job_fault::failed, "the job store has an assignment in an unknown state");
}

messages::peer_id peer_id_from(std::string_view text) {
  const auto id = messages::octets_from_hex<messages::peer_id>(text);
  if (!id) throw job_error(job_fault::invalid, "a peer id has 64 hexadecimal digits");
  return *id;
}

}  // namespace starling::actors

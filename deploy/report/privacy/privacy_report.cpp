#include "deploy/report/privacy/privacy_report.hpp"

#include <algorithm>
#include <cmath>
#include <sstream>

#include <nlohmann/json.hpp>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/json_values.hpp"

namespace starling::deploy {

namespace {

std::string general_number(double value) {
  std::ostringstream text;
  text.imbue(std::locale::classic());
  text << value;
  return text.str();
}

}  // namespace

std::string epsilon_text(double epsilon) {
  constexpr double thousandths_max = 1e15;
  const double thousandths = std::ceil(epsilon * 1000);
  if (!(thousandths >= 0 && thousandths < thousandths_max)) return general_number(epsilon);
  const auto whole = static_cast<std::uint64_t>(thousandths);
  return std::to_string(whole / 1000) + '.' + std::to_string(1000 + whole % 1000).substr(1);
}

std::string round_epsilon_text(const round_report& round) {
  if (std::isnan(round.epsilon)) return {};
  return "epsilon " + epsilon_text(round.epsilon) + (round.epsilon == 0 ? " on this host" : "") +
         (round.seeded_noise ? " (NOT PRIVATE)" : "");
}

namespace {

std::string guarantee_text(const privacy_summary& privacy, const std::string& steps) {
  std::string text = privacy.seeded ? "NOT PRIVATE (seeded noise); secret noise would give " : "";
  text += "epsilon " + epsilon_text(privacy.epsilon) +
          (privacy.epsilon > privacy.budget ? " with earlier runs"
                                            : " of " + general_number(privacy.budget)) +
          " at delta " + general_number(privacy.delta) + " for each " + printable(privacy.unit) +
          "; " + steps + (privacy.shared_noise ? "shared noise " : "noise ") +
          general_number(privacy.noise_multiplier) + ", clip " + general_number(privacy.clip);
  if (privacy.unit == "row") text += ", sample rate " + general_number(privacy.sample_rate);
  if (privacy.omits_start) text += "; the starting model is not counted";
  return text;
}

}  // namespace

std::string privacy_text(const privacy_summary& privacy) {
  return guarantee_text(privacy,
                        grouped(privacy.steps) + (privacy.steps == 1 ? " step, " : " steps, "));
}

std::string local_figures_text(const privacy_summary& privacy) {
  if (privacy.unit != "row") {
    return "only the model has noise: share its file, and keep this report local";
  }
  if (privacy.public_test_set) return {};
  return "figures of held-out rows have no noise: share the model file, and keep this report local";
}

std::string privacy_json(const privacy_summary& privacy) {
  using object = nlohmann::ordered_json;
  const object out = {{"private", !privacy.seeded},
                      {"epsilon", json_number<object>(privacy.epsilon)},
                      {"delta", privacy.delta},
                      {"budget", privacy.budget},
                      {"unit", printable(privacy.unit)},
                      {"noise_multiplier", privacy.noise_multiplier},
                      {"sample_rate", privacy.sample_rate},
                      {"clip", privacy.clip},
                      {"steps", privacy.steps},
                      {"shared_noise", privacy.shared_noise},
                      {"public_test_set", privacy.public_test_set},
                      {"history", privacy.history},
                      {"omits_start", privacy.omits_start},
                      {"local_figures", local_figures_text(privacy)}};
  return out.dump();
}

std::optional<std::string> read_privacy(const nlohmann::json& run,
                                        std::optional<privacy_summary>& out) {
  const auto& member = json_member(run, "privacy");
  if (member.is_null()) return std::nullopt;
  std::optional<std::string> complaint;
  object_reader in(member, "privacy.", complaint);
  const auto flag = [&in](const char* key) {
    const auto* value = in.find(key);
    if (value != nullptr && value->is_boolean()) return value->get<bool>();
    in.complain(key, "true or false");
    return false;
  };
  auto& privacy = out.emplace();
  privacy.seeded = !flag("private");
  in.require("epsilon");
  in.read("epsilon", privacy.epsilon);
  in.read("delta", privacy.delta);
  in.read("budget", privacy.budget);
  in.read("unit", privacy.unit);
  in.read("noise_multiplier", privacy.noise_multiplier);
  in.read("sample_rate", privacy.sample_rate);
  in.read("clip", privacy.clip);
  in.read("steps", privacy.steps);
  in.read("history", privacy.history);
  privacy.omits_start = in.find("omits_start") != nullptr && flag("omits_start");
  privacy.shared_noise = flag("shared_noise");
  privacy.public_test_set = flag("public_test_set");
  return complaint;
}

std::map<std::string, std::string> privacy_notes(const privacy_summary& privacy) {
  // The steps are those of one start at one host. The history has all that the model holds.
  std::map<std::string, std::string> notes{{"privacy", guarantee_text(privacy, "")}};
  if (privacy.seeded) return notes;
  notes["privacy_epsilon"] = nlohmann::json(privacy.epsilon).dump();
  notes["privacy_delta"] = nlohmann::json(privacy.delta).dump();
  notes["privacy_unit"] = privacy.unit;
  if (!privacy.history.empty()) {
    auto& line = notes["privacy_history"] = privacy.history;
    std::ranges::replace(line, '\n', ';');
  }
  if (privacy.omits_start) notes["privacy_omits_start"] = "true";
  return notes;
}

}  // namespace starling::deploy

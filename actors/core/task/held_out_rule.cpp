#include "actors/core/task/held_out_rule.hpp"

#include <cstdint>
#include <locale>
#include <map>
#include <sstream>
#include <string>
#include <variant>

#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/plan/swarm_options.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/data_options.hpp"

namespace starling::actors {

namespace {

held_out_options parse_held_out_rule(const std::string& text, const char* flag) {
  std::istringstream words(text);
  words.imbue(std::locale::classic());
  std::string rule;
  std::uint64_t seed = 0;
  if (!(words >> rule >> seed) || (rule != "hash" && rule != "position" && rule != "stored")) {
    throw invalid_swarm(flag, "unknown rule for held-out examples '" +
                                  messages::printable(text.substr(0, 40)) +
                                  "' (accepted: hash, position or stored, and a seed); a later "
                                  "one needs a later release of Starling");
  }
  return {.by_position = rule != "hash", .is_stored_run = rule == "stored", .seed = seed};
}

}  // namespace

std::string held_out_rule_text(const swarm_options& options) {
  const auto seed = std::to_string(reading_seed(options));
  if (options.held_out.is_stored_run) return "stored " + seed;
  return (options.held_out.by_position ? "position " : "hash ") + seed;
}

held_out_options held_out_of_checkpoint(const std::map<std::string, std::string>& notes) {
  const auto note = notes.find(held_out_rule_note);
  if (note == notes.end()) return {.by_position = true, .is_stored_run = true};
  return parse_held_out_rule(note->second, "--resume");
}

held_out_options held_out_of_model(const std::map<std::string, std::string>& notes) {
  const auto note = notes.find(held_out_rule_note);
  if (note == notes.end()) {
    const auto format = notes.find("format");
    return {.by_position = format != notes.end() && format->second == "starling"};
  }
  auto rule = parse_held_out_rule(note->second, "--start-from");
  rule.is_stored_run = false;
  return rule;
}

std::uint64_t reading_seed(const swarm_options& options) {
  const bool has_own_rule = std::holds_alternative<dataset::csv>(options.data) ||
                            std::holds_alternative<dataset::digits>(options.data) ||
                            options.privacy.enabled();
  return has_own_rule ? options.seed : options.held_out.seed.value_or(options.seed);
}

}  // namespace starling::actors

#include "deploy/library/process/event_lines.hpp"

#include <cmath>
#include <optional>
#include <utility>

#include <nlohmann/json.hpp>

namespace starling::deploy {

namespace {

std::map<std::string, double> finite_members(const nlohmann::json& line, const char* name) {
  std::map<std::string, double> found;
  const auto all = line.value(name, nlohmann::json::object());
  for (const auto& one : all.items()) {
    if (one.value().is_number()) found[one.key()] = one.value();
  }
  return found;
}

std::optional<run_event> event_in(const std::string& text) try {
  constexpr int depth_max = 4;
  const auto line =
      nlohmann::json::parse(text, [](int depth, auto, const auto&) { return depth <= depth_max; });
  run_event event;
  for (event.what = run_event::kind::started; to_string(event.what) != line.value("event", "");
       event.what = static_cast<run_event::kind>(static_cast<int>(event.what) + 1)) {
    if (event.what == run_event::kind::ended) return std::nullopt;
  }
  event.why = {run_cause_named(line.value("cause", "")), line.value("subject", "")};
  event.host = line.value("host", "");
  event.other_hosts = line.value("other_hosts", "");
  event.text = line.value("text", "");
  event.succeeded = line.value("succeeded", false);
  for (const auto& [name, into] :
       {std::pair{"round", &event.round}, {"examples", &event.examples}}) {
    if (line.contains(name) && !line.at(name).is_number_unsigned()) return std::nullopt;
    *into = line.value(name, std::uint64_t{0});
  }
  event.loss = line.value("loss", event.loss);
  event.accuracy = line.value("accuracy", event.accuracy);
  event.metrics = finite_members(line, "metrics");
  event.phases = finite_members(line, "phases");
  event.slowest = line.value("slowest", "");
  event.sums = line.value("sums", summed_arrays());
  if (!problem_of(event.sums).empty()) return std::nullopt;
  return event;
} catch (const nlohmann::json::exception&) {
  return std::nullopt;
}

}  // namespace

std::string to_line(const run_event& event) {
  nlohmann::json line{{"event", to_string(event.what)}};
  const auto add = [&line](const char* name, const auto& value) {
    if (!value.empty()) line[name] = value;
  };
  if (event.why.cause != run_cause::unspecified) line["cause"] = to_string(event.why.cause);
  add("subject", event.why.subject.substr(0, 256));
  add("host", event.host);
  add("other_hosts", event.other_hosts);
  add("text", event.text.substr(0, 2000));
  if (event.what == run_event::kind::ended) line["succeeded"] = event.succeeded;
  if (event.round > 0) line["round"] = event.round;
  if (event.examples > 0) line["examples"] = event.examples;
  if (std::isfinite(event.loss)) line["loss"] = event.loss;
  if (std::isfinite(event.accuracy)) line["accuracy"] = event.accuracy;
  add("metrics", event.metrics);
  add("phases", event.phases);
  add("slowest", event.slowest);
  add("sums", event.sums);
  return line.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + '\n';
}

std::vector<run_event> event_reader::read(std::string_view bytes) {
  std::vector<run_event> events;
  for (const char letter : bytes) {
    if (letter != '\n') {
      if (unfinished_.size() < event_line_bytes_max) unfinished_ += letter;
    } else if (auto event = event_in(std::exchange(unfinished_, {}))) {
      events.push_back(*std::move(event));
    }
  }
  return events;
}

}  // namespace starling::deploy
